import { unescape } from 'node:querystring'
import stripJsonComments from 'strip-json-comments'
import { mimeTypeOf } from '../../../shared/task/request/file-type.ts'
import type { AuthSpec, RequestSpec } from '../../../shared/task/task.ts'
import { accounted } from '../common/accounting.ts'
import { bodyOfBytes, encodeFormText, formOf, multipartForm, multipartSpecs } from '../common/bodies.ts'
import { encodeUrlText, isJson, list, literally, record, text, type Foreign } from '../common/foreign.ts'
import type { ImportHeaders } from '../common/headers.ts'
import type { ImportNotes, ReadFile } from '../common/notes.ts'
import type { PostmanVariables } from './variables.ts'

/**
 * Converts the URL of a Postman request, which is a text or an object with its parts. Variables may occur anywhere,
 * also in the host.
 */

const NOWHERE = 'http://127.0.0.1:8080'

interface PostmanUrl {
  url: string
  path: string
  /** The user and password before the host. They may contain variables of the collection. */
  login: AuthSpec | null
}

/** @param server base URL that replaces the one in the collection. */
export function postmanUrl(
  value: unknown,
  name: string,
  variables: PostmanVariables,
  server: string | undefined,
  notes: ImportNotes,
): PostmanUrl {
  const whole = (typeof value === 'string' ? value : fromParts(value, notes, name)).replace(/#.*$/s, '').trim()
  const resolvedLogin = loginIn(variables.resolved(whole))
  // Prefers the text as it is written, so that a secret variable stays a variable.
  const login = resolvedLogin === null ? null : (loginIn(whole) ?? resolvedLogin)
  // Notes quote this text, so it must not contain the password.
  const written = login === null ? whole : whole.replace(/^([^/?]*:\/\/)?[^/?]*@/, '$1')
  const { base, rest } = split(written, variables)
  const path = withPathVariables(rest, record(value)['variable'], variables, name, notes)
  const host = server ?? base ?? unknownHost(written, variables, notes)
  variables.server = host
  const url = `${host.replace(/\/+$/, '')}${path}`
  return { url, path: URL.parse(url.replace(/\{\{[^{}]*\}\}/g, '0'))?.pathname ?? path, login }
}

function loginIn(url: string): AuthSpec | null {
  const [, user = '', password = ''] = /^([^/?:]*)(?::([^/?]*))?@/.exec(url.replace(/^[^/?]*:\/\//, '')) ?? []
  return user === '' ? null : { type: 'basic', username: unescape(user), password: unescape(password) }
}

/** Prefers the parts to the complete text, because only they show which parameters are disabled. */
function fromParts(value: unknown, notes: ImportNotes, name: string): string {
  const { raw, protocol, auth, host, port, path, query } = record(value)
  const hostText = Array.isArray(host) ? host.map((label) => text(label) ?? '').join('.') : text(host)
  if (hostText === undefined || hostText === '') {
    accounted(host, path, query)
    return text(raw) ?? ''
  }
  const segments = Array.isArray(path)
    ? path.map((segment) => text(segment) ?? text(record(segment)['value']) ?? '').join('/')
    : (text(path) ?? '')
  for (const { key, disabled } of list(query).map(record))
    if (disabled === true && text(key)) notes.skip(`${name} ?${text(key)}`, 'disabled')
  const pairs = list(query)
    .map(record)
    .filter(({ disabled }) => disabled !== true)
    .map(({ key, value: content }) => {
      const encodedKey = encodedInQuery(key, /[&#=]/g)
      return content === null || content === undefined
        ? encodedKey
        : `${encodedKey}=${encodedInQuery(content, /[&#]/g)}`
    })
  const scheme = text(protocol) === undefined || /:\/\//.test(hostText) ? '' : `${text(protocol)}://`
  const { user, password } = record(auth)
  const login = text(user) ? `${text(user)}:${text(password) ?? ''}@` : ''
  return `${scheme}${login}${hostText}${text(port) === undefined || port === '' ? '' : `:${text(port)}`}${segments === '' ? '' : `/${segments.replace(/^\//, '')}`}${pairs.length === 0 ? '' : `?${pairs.join('&')}`}`
}

/** Encodes the characters that would end a name or a value in a query, except in the names of variables. */
function encodedInQuery(written: unknown, separators: RegExp): string {
  return (text(written) ?? '')
    .split(/(\{\{[^{}]*\}\})/)
    .map((piece, index) => (index % 2 === 0 ? piece.replace(separators, encodeURIComponent) : piece))
    .join('')
}

/**
 * Splits off scheme and host and resolves their variables, because a task allows none there. `base` is null if a value
 * is unknown.
 */
function split(written: string, variables: PostmanVariables): { base: string | null; rest: string } {
  const [address] = /^\{\{[^{}]*\}\}/.exec(written) ?? []
  if (address !== undefined && variables.isScripted(address)) return { base: null, rest: `/${written}` }
  const [, front = '', behind = ''] =
    /^((?:(?:[a-z][a-z0-9+.-]*|\{\{[^{}]*\}\}):\/\/)?(?:\{\{[^{}]*\}\}|[^/?{])*)([^]*)$/i.exec(written) ?? []
  const known = variables.resolved(front)
  const whole = /^[a-z][a-z0-9+.-]*:\/\//i.test(known) ? known : `http://${known}`
  const [, base = '', inside = ''] = /^([^/]*\/\/[^/?]*)([^]*)$/.exec(whole) ?? []
  const rest = `${inside}${behind}`
  const isKnown = !base.includes('{{') && URL.canParse(base)
  return {
    base: isKnown ? base.replace(/\/\/[^@/]*@/, '//') : null,
    rest: base.includes('{{') ? rest.replace(/^(?![/?]|$)/, '/') : rest,
  }
}

function unknownHost(written: string, variables: PostmanVariables, notes: ImportNotes): string {
  if (variables.server !== null && variables.isScripted(written)) {
    notes.skip(/^[^?]*/.exec(written)?.[0] ?? '', 'response-host', { server: variables.server })
    return variables.server
  }
  notes.skip(/^[^?]*/.exec(written)?.[0] ?? '', written.includes('{{') ? 'unknown-host' : 'no-host', {
    server: NOWHERE,
  })
  return NOWHERE
}

/** Replaces `:id` in a path by the given value. */
function withPathVariables(
  rest: string,
  given: unknown,
  variables: PostmanVariables,
  name: string,
  notes: ImportNotes,
): string {
  const values = new Map(
    list(given)
      .map(record)
      .map(({ key, id, value }) => [text(key) ?? text(id) ?? '', text(value) ?? '']),
  )
  const [, path = '', query = ''] = /^([^?]*)([^]*)$/.exec(rest) ?? []
  const filled = path.split('/').map((segment) => {
    // The variable's name is the whole segment, or else ends at a character such as a dot.
    const whole = values.get(segment.slice(1))
    if (segment.startsWith(':') && whole) return whole
    const variable = /^:([\w-]+)(.*)$/s.exec(segment)
    if (variable === null) return segment
    const value = values.get(variable[1] ?? '') ?? ''
    if (value === '') notes.skip(`${name} :${variable[1]}`, 'path-value')
    return `${value === '' ? '1' : value}${variable[2] ?? ''}`
  })
  return variables.inUrl(`${filled.join('/')}${query}`, encodeUrlText)
}

const RAW_TYPES: Record<string, string> = {
  json: 'application/json',
  xml: 'application/xml',
  html: 'text/html',
  javascript: 'application/javascript',
  text: 'text/plain',
}

const MODES = ['raw', 'urlencoded', 'formdata', 'graphql', 'file']
const JSON_TYPE = /^application\/(\S+\+)?json/

interface BodyParts {
  headers: ImportHeaders
  variables: PostmanVariables
  notes: ImportNotes
  /** Name of the request, for reports about what is left out. */
  name: string
  readFile?: ReadFile | undefined
}

type Sent = Pick<RequestSpec, 'body' | 'form' | 'multipart'>

/** Converts the body of a Postman request, with the content type that Postman would add. */
export function postmanBody(value: unknown, parts: BodyParts): Sent {
  const body = record(value)
  if (body['disabled'] === true) return {}
  // Postman keeps the bodies of the modes that were chosen before.
  for (const mode of MODES) if (mode !== body['mode']) accounted(body[mode])
  switch (body['mode']) {
    case 'raw':
      return textual(rawBody(body, parts))
    case 'urlencoded':
      return formBody(body, parts)
    case 'formdata':
      return multipartBody(body, parts)
    case 'graphql':
      return { body: graphqlBody(record(body['graphql']), parts) }
    case 'file':
      return fileBody(text(record(body['file'])['src']), parts)
  }
  return {}
}

function fileBody(path: string | undefined, parts: BodyParts): Sent {
  const bytes = path === undefined ? null : fileOf(path, parts)
  const type = mimeTypeOf(path ?? '')
  if (bytes !== null && type !== undefined) parts.headers.addDefault('Content-Type', type)
  return bytes === null ? {} : bodyOfBytes(bytes, literally)
}

/**
 * As in Postman's default settings, only files below the current folder are read. Null if the file is not available,
 * which is reported.
 */
function fileOf(path: string, { readFile, notes, name }: BodyParts): Buffer | null {
  const isWithin = !/^(?:[\\/]|[a-z]:)|(?:^|[\\/])\.\.(?:[\\/]|$)/i.test(path)
  if (readFile === undefined || !isWithin) notes.skip(`${name}: ${path}`, 'file-part')
  else
    try {
      return Buffer.from(readFile(path))
    } catch (error) {
      notes.skip(`${name}: ${path}`, 'unreadable', { why: (error as Error).message })
    }
  return null
}

function textual(body: string | undefined): Sent {
  return body === undefined ? {} : { body }
}

/** Postman allows comments in JSON, and does not send them. */
function rawBody(body: Foreign, { headers, variables }: BodyParts): string | undefined {
  const raw = text(body['raw'])
  if (raw === undefined || raw === '') return undefined
  const language = text(record(record(body['options'])['raw'])['language']) ?? ''
  const mayHaveComments = language === '' ? JSON_TYPE.test(headers.get('Content-Type')) : language === 'json'
  headers.addDefault('Content-Type', Object.hasOwn(RAW_TYPES, language) ? RAW_TYPES[language]! : 'text/plain')
  return variables.translated(mayHaveComments ? stripJsonComments(raw, { whitespace: false }) : raw)
}

/** The fields of a form in a task cannot have variables in their names; such a body stays text. */
function formBody(body: Foreign, { headers, variables, notes, name }: BodyParts): Sent {
  const written = text(body['urlencoded'])
  const fields =
    written === undefined
      ? enabled(body['urlencoded'], notes, name).map(({ key, value }) => [text(key) ?? '', text(value) ?? ''] as const)
      : []
  const form = formOf(fields.map(([key, value]) => [key, variables.translated(value)]))
  if (form !== null) return { form }
  headers.addDefault('Content-Type', 'application/x-www-form-urlencoded')
  if (written !== undefined) return { body: variables.translated(written) }
  return {
    body: fields.map((field) => field.map((one) => variables.translated(one, encodeFormText)).join('=')).join('&'),
  }
}

function multipartBody(body: Foreign, given: BodyParts): Sent {
  const { headers, variables, notes, name } = given
  const parts = enabled(body['formdata'], notes, name).flatMap(({ key, value, type, src, contentType }) => {
    const part = { name: text(key) ?? '', value: '', ...(text(contentType) ? { contentType: text(contentType)! } : {}) }
    if (type !== 'file') return [{ ...part, value: variables.translated(text(value) ?? '') }]
    return [src]
      .flat()
      .map((path) => text(path) ?? '')
      .filter((path) => path !== '')
      .flatMap((path) => {
        const file = fileOf(path, given)
        const guessed = mimeTypeOf(path)
        return file === null
          ? []
          : [
              {
                ...(guessed === undefined ? {} : { contentType: guessed }),
                ...part,
                filename: path.replace(/^.*[\\/]/s, ''),
                file,
              },
            ]
      })
  })
  if (parts.length === 0) return {}
  const taskParts = multipartSpecs(parts)
  if (taskParts !== null) {
    headers.drop('Content-Type')
    return { multipart: taskParts }
  }
  const form = multipartForm(parts)
  headers.replace('Content-Type', form.contentType)
  return { body: form.body }
}

/** The query and its variables as JSON for GraphQL over HTTP. */
function graphqlBody({ query, variables: given, operationName }: Foreign, { headers, variables }: BodyParts): string {
  headers.addDefault('Content-Type', 'application/json')
  const written = (typeof given === 'string' ? given.trim() : JSON.stringify(given ?? {})) || '{}'
  const operation = text(operationName)
  return variables.translated(
    `{"query":${JSON.stringify(text(query) ?? '')},"variables":${isJson(written) || written.includes('{{') ? written : JSON.stringify(written)}${operation ? `,"operationName":${JSON.stringify(operation)}` : ''}}`,
  )
}

export function enabled(fields: unknown, notes: ImportNotes, name: string): Foreign[] {
  return list(fields)
    .map(record)
    .filter(({ key, disabled }) => {
      if (disabled === true && text(key)) notes.skip(`${name}: ${text(key)}`, 'disabled-field')
      return disabled !== true
    })
}
