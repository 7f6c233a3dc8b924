import stripJsonComments from 'strip-json-comments'
import { withPathParams } from '../../../../shared/imports/bruno-path.ts'
import type {
  AfterPlan,
  BeforePlan,
  CalledRequest,
  NamedValue,
  ScriptKind,
} from '../../../../shared/task/bruno-plan.ts'
import { text } from '../../common/foreign.ts'
import type { ImportNotes } from '../../common/notes.ts'
import { brunoAuth } from './auth.ts'
import type { Body, Config, Level } from './model.ts'
import type { PlacedRequest } from './tree.ts'
import { uploadTypeOf } from './upload-types.ts'

/** Converts a request with all that it inherits: to one of Postman, and to what the adapter does around it. */

const CONTENT_TYPES: Readonly<Partial<Record<Body['mode'], string>>> = {
  json: 'application/json',
  graphql: 'application/json',
  text: 'text/plain',
  xml: 'application/xml',
  sparql: 'application/sparql-query',
  form: 'application/x-www-form-urlencoded',
}
/** At the top level of a request's own script, and so executed each time. */
export const NO_REDIRECTS: RegExp = /^req\.setMaxRedirects\(0\)/m
const DEFAULT_REDIRECTS = 5

export function convertedRequest(placed: PlacedRequest, { isSequential }: Config, notes: ImportNotes): CalledRequest {
  const { request, collection, folders, name } = placed
  const { path, settings, pathParams } = request
  const levels = [collection, ...folders, request]
  const scripts = (kind: ScriptKind): string[] =>
    (kind === 'before' || isSequential ? levels : levels.toReversed()).flatMap((one) =>
      one.scripts[kind] ? one.path : [],
    )
  const { auth, header, ...ofAuth } = brunoAuth(placed, notes)
  const folderVars = Object.fromEntries(folders.flatMap(({ variables }) => Object.entries(variables)))
  const [, written = '', rest = '', fragment] = /^((?:[^/?#]*:\/\/)?[^/?#]*)([^#]*)(#[^]*)?$/.exec(request.url)!
  const filled = withOwnValues(written, { ...folderVars, ...request.variables })
  const values = new Map(pathParams.toReversed())
  const maxRedirects =
    settings.maxRedirects ?? (NO_REDIRECTS.test(request.scripts.before?.text ?? '') ? 0 : DEFAULT_REDIRECTS)
  if (maxRedirects > 0 && maxRedirects < DEFAULT_REDIRECTS) notes.skip(`${path}: maxRedirects`, 'unread-setting')
  for (const one of settings.omitHeaders)
    if (!/^(?:accept|accept-encoding|connection)$/i.test(one))
      notes.skip(`${path}: omitHeaders ${one}`, 'unread-setting')
  return {
    name,
    request: {
      method: request.method,
      url: withPathParams(filled + rest, (one) => values.get(one)),
      header: headersOf(levels, header, request.body, notes).map(([key, value]) => ({ key, value })),
      body: postmanBodyOf(request.body, notes),
      auth,
    },
    follows: maxRedirects > 0,
    before: withoutEmpty<BeforePlan>({
      scripts: scripts('before'),
      folderVars,
      requestVars: request.variables,
      pathParams: Object.fromEntries([...values].toReversed()),
      ...(settings.encodeUrl && { encodeUrl: true, ...(fragment !== undefined && { fragment }) }),
      ...(filled !== written && { host: { written, filled } }),
      ...(request.body.mode === 'file' && { sendsFile: true }),
      omitHeaders: settings.omitHeaders,
      tags: [...new Set(levels.toReversed().flatMap(({ tags }) => tags))],
      ...ofAuth,
    }),
    after: withoutEmpty<AfterPlan>({
      vars: Object.fromEntries(
        levels.flatMap(({ responseVariables }) => responseVariables).filter(([key]) => key !== ''),
      ),
      scripts: scripts('after'),
      assert: request.assertions,
      tests: scripts('tests'),
    }),
  }
}

function withoutEmpty<T extends object>(plan: T): T {
  const isEmpty = (value: unknown): boolean => typeof value === 'object' && Object.keys(value!).length === 0
  return Object.fromEntries(Object.entries(plan).filter(([, value]) => !isEmpty(value))) as T
}

/** The import must know the server, but has only the variables of the collection and the environment. */
function withOwnValues(host: string, variables: Record<string, unknown>, depth = 0): string {
  return host.replace(/\{\{([^{}]+)\}\}/g, (whole, name: string) => {
    const value = Object.hasOwn(variables, name) && depth < 10 ? text(variables[name]) : undefined
    return value === undefined ? whole : withOwnValues(value, variables, depth + 1)
  })
}

/** A later header replaces an earlier one of its name. */
function headersOf(
  levels: readonly Level[],
  ofAuth: NamedValue | undefined,
  body: Body,
  notes: ImportNotes,
): NamedValue[] {
  const all = [...levels.flatMap(({ headers }) => headers), ...(ofAuth === undefined ? [] : [ofAuth])]
  const headers = new Map(all.filter(([name]) => name !== '').map((pair) => [pair[0].toLowerCase(), pair]))
  const own = headers.get('content-type')?.[1]
  const { path, method } = levels.at(-1) as PlacedRequest['request']
  // Bruno names no type for empty JSON, so axios adds its own.
  const ofEmpty = /^(?:post|put|patch)$/i.test(method) ? CONTENT_TYPES.form : undefined
  const usual = body.mode === 'json' && body.text === '' ? ofEmpty : CONTENT_TYPES[body.mode]
  const type =
    body.mode === 'file' ? body.contentType || 'application/octet-stream' : own === undefined ? usual : undefined
  if (type !== undefined) headers.set('content-type', ['content-type', type])
  if (body.mode === 'multipart' && !/^(?:multipart\/form-data)?$/i.test(own ?? ''))
    notes.skip(`${path}: Content-Type`, 'unread-setting')
  return [...headers.values()]
}

function postmanBodyOf(body: Body, notes: ImportNotes): object | undefined {
  switch (body.mode) {
    case 'none':
      return undefined
    case 'form':
      return { mode: 'urlencoded', urlencoded: body.fields.map(([key, value]) => ({ key, value })) }
    case 'multipart': {
      const formdata = body.parts.flatMap(({ name: key, value, contentType }): object[] => {
        if (typeof value === 'string') return [{ key, type: 'text', value, contentType }]
        return value.map((written) => {
          const src = written.trim()
          const type = contentType || uploadTypeOf(src)
          if (type === undefined) notes.skip(src, 'upload-type')
          return { key, type: 'file', src, contentType: type }
        })
      })
      return { mode: 'formdata', formdata }
    }
    case 'graphql':
      return { mode: 'graphql', graphql: { query: body.query, variables: withoutJsonComments(body.variables) || '{}' } }
    case 'file':
      return body.path === '' ? undefined : { mode: 'file', file: { src: body.path } }
    default: {
      const raw = body.mode === 'json' ? withoutJsonComments(body.text) : body.text
      return { mode: 'raw', raw, options: { raw: { language: 'text' } } }
    }
  }
}

/** A line that has only a comment is removed whole. */
function withoutJsonComments(json: string): string {
  const lines = json.split('\n')
  const blanked = stripJsonComments(json).split('\n')
  if (blanked.length !== lines.length) return json
  const kept = blanked.flatMap((line, i) => {
    if (line === lines[i]) return [line]
    const comment = line.split('').findIndex((sign, at) => sign !== lines[i]![at])
    return line.trim() === '' ? [] : [line.slice(0, comment) + line.slice(comment).trim()]
  })
  return kept.join('\n')
}
