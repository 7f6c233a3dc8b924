/**
 * What the import of a Bruno collection tells the adapter that executes it. Each file with scripts is one of `code.modules`,
 * under its path, and exports them as {@link SCRIPT_KINDS}.
 */

export const SCRIPT_KINDS = ['before', 'after', 'tests'] as const
export type ScriptKind = (typeof SCRIPT_KINDS)[number]

/** The module with the requests that `bru.runRequest` can name, by their paths without an ending. */
export const CALLED_REQUESTS = 'called-requests.js'
/** `{{process.env.NAME}}` is a variable of the environment under this whole name. */
export const PROCESS_ENV = 'process.env.'

export type NamedValue = [name: string, value: string]

export interface BeforePlan {
  /** Modules, in the order of their execution. */
  scripts?: string[]
  folderVars?: Record<string, unknown>
  requestVars?: Record<string, unknown>
  /** The URL of the step has them already; one that a script sets may not. */
  pathParams?: Record<string, string>
  /** The step's URL begins with `filled`, because the import had to fill in variables of the folder to find the server. */
  host?: { written: string; filled: string }
  /** The body is a file, in which no variables are filled in. */
  sendsFile?: true
  /** A file of its form that did not exist. The request is not sent, and fails. */
  missingFile?: string
  encodeUrl?: true
  /** The end of the URL from `#`, which `encodeUrl` makes a part of the request. */
  fragment?: string
  omitHeaders?: string[]
  tags?: string[]
  oauth2?: TokenPlan
  wsse?: { username: string; password: string }
}

export interface TokenPlan {
  /** The `ID` of `{{$oauth2.ID.access_token}}`. */
  id: string
  url: string
  headers: Record<string, string>
  query: NamedValue[]
  form: Record<string, string>
  basic?: { username: string; password: string }
  /** The field of the answer that is sent. */
  source: string
  sentAs: { prefix: string } | { parameter: string }
}

export interface AfterPlan {
  /** Expressions by the names of their variables. */
  vars?: Record<string, string>
  scripts?: string[]
  /** An expression, and an operator with its operand. */
  assert?: NamedValue[]
  tests?: string[]
}

export interface CalledRequest {
  name: string
  /** As in a Postman collection. */
  request: object
  follows: boolean
  before: BeforePlan
  after: AfterPlan
}

/** The module that stands for an npm package of the collection. */
export function packageModule(specifier: string): string {
  return `packages/${specifier.replaceAll('/', '+')}.js`
}

/** What its scripts can require besides the libraries of all code. */
export const BRUNO_LIBRARIES = ['ajv-formats', 'axios', 'nanoid'] as const
