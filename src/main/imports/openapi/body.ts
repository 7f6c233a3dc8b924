import { ofEach } from '../../../shared/records.ts'
import type { RequestSpec } from '../../../shared/task/task.ts'
import { decoded, formOf, multipartForm, multipartSpecs, urlEncodedForm, type TextPart } from '../common/bodies.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { member, record, text, type Foreign } from '../common/foreign.ts'
import { markedInText } from './made-up-ids.ts'
import { inQuery, scalar, type RequestParts } from './parameters.ts'

/** Creates the body of an operation. */

const PREFERENCE = [
  /^application\/json\b/,
  /\+json\b/,
  /^(?:\*\/\*|application\/\*)/,
  /^application\/x-www-form-urlencoded\b/,
  /^multipart\/form-data\b/,
  /^text\/(?!xml)/,
  /[/+]xml\b/,
]

/** Placeholder content for a file that the operation requires. */
const PLACEHOLDER = 'Replace this text with a real file.\n'

export interface Body extends Pick<RequestSpec, 'body' | 'form' | 'multipart'> {
  /** Null if the task sets the content type itself. */
  contentType: string | null
}

/**
 * If several media types are accepted, the first in the order of preference is used. If no body can be created, that is
 * reported; a required one is then a placeholder.
 */
export function operationBody(operation: Foreign, parts: RequestParts): Body | undefined {
  const { document, notes, name, samples } = parts
  const { content, required } = document.follow(operation['requestBody'])
  const known = preferredType(content)
  const chosen = known ?? Object.keys(record(content))[0]
  if (chosen === undefined) return undefined
  const media = document.follow(record(content)[chosen])
  const made = known === undefined ? asText(chosen, samples.exampleOf(media)) : write(chosen, media, parts)
  if (made !== undefined) return made
  const isFile = known === undefined && required === true && !chosen.includes('*')
  const what = `${name}: ${chosen}`
  if (required !== true) notes.skip(what, 'optional')
  else notes.skip({ what, step: name }, isFile ? 'placeholder-file' : 'no-sample')
  if (isFile) return asText(chosen, PLACEHOLDER)
  return required === true && /\bjson\b/i.test(chosen) ? asText(chosen, '{}') : undefined
}

/** Of the media types for which a body can be generated. */
export function preferredType(content: unknown): string | undefined {
  const types = Object.keys(record(content))
  return PREFERENCE.map((pattern) => types.find((type) => pattern.test(type.toLowerCase()))).find(Boolean)
}

function write(contentType: string, media: Foreign, parts: RequestParts): Body | undefined {
  const { samples, mark } = parts
  const type = contentType.toLowerCase()
  if (/[/+]xml\b/.test(type)) {
    const example = samples.exampleOf(media) ?? samples.schemaOf(media['schema']).example
    const xml = text(example) ?? samples.xmlOf(media['schema'])
    return asText(contentType, xml && markedInText(xml, mark))
  }
  const { value: sampled } = samples.of(media, '', mark) ?? {}
  if (sampled === undefined) return undefined
  const value = typeof sampled === 'string' ? markedInText(sampled, mark) : sampled
  if (type.startsWith('application/x-www-form-urlencoded'))
    return asText(contentType, value) ?? asForm(contentType, record(value), media)
  if (type.startsWith('multipart/')) return asMultipart(record(value), media, parts)
  if (type.startsWith('text/')) return asText(contentType, scalar(value))
  // Examples of JSON are often written as a text.
  const json = typeof value === 'string' && /^\s*[{[]/.test(value) ? value : JSON.stringify(value)
  return asText(contentType.includes('*') ? 'application/json' : contentType, json)
}

/** Undefined if the value is not a text. */
function asText(contentType: string, value: unknown): Body | undefined {
  return typeof value === 'string' ? { contentType, body: literally(value) } : undefined
}

/** Lists repeat their field. Objects are sent as JSON, unless `encoding` gives them a style. */
function asForm(contentType: string, values: Foreign, { encoding }: Foreign): Body {
  const fields = Object.entries(values).flatMap(([name, value]): [string, string][] => {
    const settings = record(member(encoding, name))
    const isStyled = Array.isArray(value) || settings['style'] !== undefined || settings['explode'] !== undefined
    return inQuery(name, isStyled ? value : scalar(value), settings).map((pair) => {
      const [key = '', written = ''] = pair.split('=')
      return [decoded(key) ?? key, decoded(written) ?? written]
    })
  })
  const form = formOf(fields.map(([name, value]) => [name, literally(value)]))
  return form === null ? { contentType, body: literally(urlEncodedForm(fields)) } : { contentType: null, form }
}

/** Optional files are left out, unless the form has nothing else. */
function asMultipart(values: Foreign, media: Foreign, { samples, notes, name: operation }: RequestParts): Body {
  const { properties, required } = samples.schemaOf(media['schema'])
  const files = [...properties].flatMap(([name, written]) => {
    const property = samples.schemaOf(...written)
    return property.isFile || samples.schemaOf(...property.all('items')).isFile ? [name] : []
  })
  const typeOf = (name: string): string | undefined =>
    /^[\w.+-]+\/[\w.+-]+/.exec(text(member(member(media['encoding'], name), 'contentType')) ?? '')?.[0]
  const parts = Object.entries(values)
    .filter(([name]) => !files.includes(name))
    .flatMap(([name, value]) =>
      (Array.isArray(value) && typeOf(name) !== 'application/json' ? (value as unknown[]) : [value]).map(
        (one): TextPart => {
          const contentType = typeOf(name) ?? (typeof one === 'object' && one !== null ? 'application/json' : undefined)
          return { name, value: scalar(one), ...(contentType === undefined ? {} : { contentType }) }
        },
      ),
    )
  for (const name of files) {
    const isNeeded = required.has(name) || parts.length === 0
    notes.skip(`${operation}: ${name}`, isNeeded ? 'placeholder-file' : 'optional')
    if (isNeeded)
      parts.push({ name, value: PLACEHOLDER, filename: 'file.txt', contentType: typeOf(name) ?? 'text/plain' })
  }
  const multipart = multipartSpecs(parts)?.map((part) => ({ ...part, value: literally(part.value ?? '') }))
  if (multipart !== undefined) return { contentType: null, multipart }
  const { contentType, body } = multipartForm(parts)
  return { contentType, body: literally(body) }
}

/** Applies a change to the texts that a body sends. */
export function withBodyTexts(whole: Body, change: (text: string) => string): Body {
  const { body, form, multipart } = whole
  return {
    ...whole,
    ...(body !== undefined && { body: change(body) }),
    ...(form && { form: ofEach(form, (value) => (Array.isArray(value) ? value.map(change) : change(value))) }),
    ...(multipart && { multipart: multipart.map((part) => ({ ...part, value: change(part.value ?? '') })) }),
  }
}
