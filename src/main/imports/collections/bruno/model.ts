import type { NamedValue, ScriptKind } from '../../../../shared/task/bruno-plan.ts'
import type { Foreign } from '../../common/foreign.ts'
import type { ImportNotes } from '../../common/notes.ts'

/** What the files of a Bruno collection say, in either format. Entries that are switched off are left out. */

export type Variables = Record<string, unknown>

export interface Script {
  text: string
  /** Of its file, from 1. */
  line: number
}

/** What the collection, a folder and a request can each have. */
export interface Level {
  /** Of its file. */
  path: string
  name: string | undefined
  seq: number | undefined
  tags: string[]
  headers: NamedValue[]
  /** `mode` is `none`, `inherit`, `bearer` and so on. The settings have the names that the parser of `.bru` gives them. */
  auth: { mode: string; settings: Foreign; tokenParameters?: TokenParameter[] }
  variables: Variables
  responseVariables: NamedValue[]
  scripts: Partial<Record<ScriptKind, Script>>
}

export interface TokenParameter {
  name: string
  value: string
  place: 'header' | 'query' | 'body'
}

export type Body =
  | { mode: 'none' }
  | { mode: 'json' | 'text' | 'xml' | 'sparql'; text: string }
  | { mode: 'form'; fields: NamedValue[] }
  | { mode: 'multipart'; parts: { name: string; value: string | string[]; contentType: string }[] }
  | { mode: 'graphql'; query: string; variables: string }
  | { mode: 'file'; path: string; contentType: string }

export interface Request extends Level {
  /** `http` includes GraphQL. */
  kind: 'http' | 'websocket' | 'other'
  method: string
  /** With the query. The list of its parameters is only a view of it, which Bruno does not send. */
  url: string
  pathParams: NamedValue[]
  body: Body
  assertions: NamedValue[]
  settings: {
    encodeUrl: boolean
    /** 0 for none. */
    timeoutMs: number
    maxRedirects: number | undefined
    omitHeaders: string[]
  }
}

/** With the paths of its files. All texts may contain variables. */
export type WrittenCertificate = Record<'domain' | 'passphrase', string | undefined> &
  (Record<'cert' | 'key', string | undefined> | Record<'pfx', string | undefined>)

export interface Config {
  name: string | undefined
  /** The scripts after a request run from the collection to the request, instead of the other way. */
  isSequential: boolean
  defaultEnvironment: string | undefined
  hasProxy: boolean
  certificates: WrittenCertificate[]
}

export interface Environment {
  name: string
  extends?: unknown
  variables: { name: string; value: unknown; enabled: boolean; secret: boolean }[]
}

/** Each parser throws an Error whose message is the reason. */
export interface Format {
  ending: string
  /** The files that are no requests. */
  ofCollection: string
  ofFolder: string
  ofConfig: string
  config(text: string): Config
  level(text: string, path: string, notes: ImportNotes): Level
  /** Null for a file that holds no request. */
  request(text: string, path: string, notes: ImportNotes): Request | null
  environment(text: string): Omit<Environment, 'name'>
}

export function emptyLevel(path: string): Level {
  const auth = { mode: 'none', settings: {} }
  return {
    path,
    name: undefined,
    seq: undefined,
    tags: [],
    headers: [],
    auth,
    variables: {},
    responseVariables: [],
    scripts: {},
  }
}
