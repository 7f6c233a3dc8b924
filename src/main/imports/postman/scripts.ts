import { msg } from '../../../shared/messages/en/imports.ts'
import type { AuthSpec, RequestSpec } from '../../../shared/task/task.ts'
import { basicHeader, withoutHeaderOf, withParameter } from '../common/auth.ts'
import { list, record, text, type Foreign } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import { readPostmanScript } from './script-reader.ts'
import type { PostmanVariables } from './variables.ts'

/** The scripts of a collection, in the order in which Postman executes them around each request. */

export interface ScriptEvent {
  /** `prerequest` or `test`. */
  listen: string
  /** The collection, folder or request that has the script. */
  place: string
  text: string
}

export function eventsOf(node: Foreign, place: string): ScriptEvent[] {
  return list(node['event'])
    .map(record)
    .flatMap(({ listen, script, disabled }) => {
      const lines = [record(script)['exec']].flat().map((line) => text(line) ?? '')
      const written = lines.join('\n').replace(/\r\n?/g, '\n')
      return disabled === true || written.trim() === ''
        ? []
        : [{ listen: text(listen) ?? 'test', place, text: written }]
    })
}

export interface ScriptResult {
  checks: string[]
  extract: Record<string, string>
  headers: Record<string, string>
}

/** Names of variables that a script sets. */
const SET = /\bset(?:\w*Variable)?\(\s*(["'`])(.+?)\1/g
/** At most this many lines are named for one script. */
const MAX_LINES = 8

export class CollectionScripts {
  readonly #variables: PostmanVariables
  readonly #notes: ImportNotes
  readonly #everSet: ReadonlySet<string>
  /** Scripts with lines that were left out. */
  readonly #leftOut = new Map<string, { event: ScriptEvent; lines: Set<number> }>()

  /** @param events all scripts that are executed. */
  constructor(events: readonly ScriptEvent[], variables: PostmanVariables, notes: ImportNotes) {
    this.#variables = variables
    this.#notes = notes
    this.#everSet = new Set(
      [...new Set(events.map((event) => event.text))].flatMap((one) =>
        [...one.matchAll(SET)].map(([, , name]) => name!),
      ),
    )
  }

  /**
   * Reads the scripts of one kind around a request. Returns what they check and take from its response, and the headers
   * that they set.
   */
  run(events: readonly ScriptEvent[], listen: 'prerequest' | 'test'): ScriptResult {
    const variables = this.#variables
    const headers: Record<string, string> = {}
    variables.extract = {}
    const checks = events
      .filter((event) => event.listen === listen)
      .flatMap((event) => {
        const read = readPostmanScript(event.text, {
          get: (scope, name) => variables.get(scope, name),
          set: (scope, name, parts, fixed) => variables.set(scope, name, parts, fixed),
          unset: (scope, name) => variables.unset(scope, name),
          filled: (written) => variables.filled(written),
          setHeader: (name, parts) => {
            if (listen === 'prerequest') headers[name] = variables.written(name, parts)
            return listen === 'prerequest'
          },
        })
        this.#leaveOut(event, read.lines)
        return read.checks
      })
    return { checks: [...new Set(checks)], extract: variables.extract, headers }
  }

  /** Remembers lines that could not be converted. A folder's script is read for every request, but is reported once. */
  #leaveOut(event: ScriptEvent, lines: readonly number[]): void {
    const key = `${event.place}: ${event.listen}`
    const all = this.#leftOut.get(key)?.lines ?? new Set()
    if (lines.length > 0) this.#leftOut.set(key, { event, lines: new Set([...all, ...lines]) })
  }

  /** Reports the lines that were left out. */
  note(): void {
    for (const { event, lines } of this.#leftOut.values())
      this.#notes.skip(
        placeOf(
          event,
          [...lines].sort((a, b) => a - b),
        ),
        'code',
      )
  }

  /**
   * Decides where the authentication of a request goes. If scripts set its values, it becomes part of the request,
   * because a task has only one `auth`. Until the values are set, Postman sends no authentication.
   */
  authorization(auth: AuthSpec | null): { auth: AuthSpec | null; authorized: (request: RequestSpec) => RequestSpec } {
    const variables = this.#variables
    const written = credentialsOf(auth)
    const names = [...written.matchAll(/\{\{([^{}]+)\}\}/g)].map(([, name]) => name!.trim())
    const isFixed = !names.some((name) => this.#everSet.has(name)) && !variables.isScripted(written)
    if (auth === null) return { auth, authorized: (request) => request }
    if (isFixed || (auth.type === 'basic' && basicHeader(variables.translated(written)) === null))
      return { auth, authorized: (request) => this.#withoutReplaced(request, auth) }
    if (names.some((name) => this.#isSetLater(name))) return { auth: null, authorized: (request) => request }
    return { auth: null, authorized: (request) => withAuth(this.#withoutReplaced(request, auth), auth, variables) }
  }

  /** In Postman, the authentication replaces a header of the request with the same name. */
  #withoutReplaced(request: RequestSpec, auth: AuthSpec): RequestSpec {
    const named = auth.type === 'api-key' ? { ...auth, name: this.#variables.resolved(auth.name) } : auth
    return withoutHeaderOf(named, request, this.#notes)
  }

  #isSetLater(name: string): boolean {
    const value = this.#variables.get(null, name)
    return this.#everSet.has(name) && value.is === 'fixed' && !value.value
  }
}

function withAuth(request: RequestSpec, auth: AuthSpec, variables: PostmanVariables): RequestSpec {
  if (auth.type === 'api-key' && auth.in === 'query')
    return withParameter(request, variables.resolved(auth.name), variables.translated(auth.value))
  const credentials = variables.translated(credentialsOf(auth))
  const [name, value] =
    auth.type === 'api-key'
      ? [variables.resolved(auth.name), credentials]
      : ['Authorization', auth.type === 'basic' ? basicHeader(credentials)! : `Bearer ${credentials}`]
  return { ...request, headers: { ...request.headers, [name]: value } }
}

function credentialsOf(auth: AuthSpec | null): string {
  if (auth?.type === 'basic') return `${auth.username}:${auth.password}`
  return auth?.type === 'bearer' ? auth.token : auth?.type === 'api-key' ? auth.value : ''
}

/** Names a script and some of its lines, for a note. */
function placeOf({ place, listen }: ScriptEvent, lines: readonly number[]) {
  const shown = lines.slice(0, MAX_LINES).join(', ')
  return msg(lines.length === 1 ? 'postman.line' : 'postman.lines', {
    place: `${place}: ${listen}`,
    lines: lines.length > MAX_LINES ? `${shown}, …` : shown,
  })
}
