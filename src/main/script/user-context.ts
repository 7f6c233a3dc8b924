import type { ScriptHost } from './host.ts'

/**
 * What a built-in module knows about the virtual user that calls it. Each module is a {@link ModuleFactory}, which
 * creates the module's object for a user when that user first needs it.
 */
export interface UserContext {
  /** `__VU`: from 1; 0 while `setup()` and `teardown()` are executed. */
  readonly id: number
  readonly host: ScriptHost
  /** The options of the run, as in `exec.test.options`. */
  readonly options: Readonly<Record<string, unknown>>
  /** Values of `__ENV`. */
  readonly env: Readonly<Record<string, string>>
  /** Returns a file's bytes, shared by all users. The path is relative to the script. Throws outside of init code. */
  readFile(path: string): Uint8Array
  /** A random number from 0 to below 1. After `randomSeed()`, each run of the script gets the same ones. */
  random(): number
  /** Keeps the iteration from ending until the promise has settled. The script gets the result as an event. */
  waitFor<T>(promise: Promise<T>): Promise<T>
  /** Returns this user's instance of another built-in module. */
  use<S extends keyof UsedModules>(specifier: S): UsedModules[S]
}

/** Thrown by `exec.test.abort()`. No code of the script should run after it. */
export class RunAborted extends Error {}

/** Creates the object that a script gets when it imports the module. Its field `default` is the default import. */
export type ModuleFactory = (user: UserContext) => object

/** Modules that other modules use. */
export interface UsedModules {
  k6: K6Module
  'k6/http': HttpModule
  'k6/html': HtmlModule
  'k6/execution': ExecutionModule
}

export interface K6Module {
  /** Runs and counts each check. Returns a promise if one of the check functions does. */
  check(value: unknown, checks: Record<string, unknown>, tags?: Record<string, string>): boolean | Promise<boolean>
  /** Returns the result of the callback. Everything that the callback does belongs to the group. */
  group<T>(name: string, callback: () => T): T
  sleep(seconds: number): Promise<void>
}

export interface HttpModule {
  /** Sends a request and follows redirects. A failure is part of the response. */
  request(method: string, url: unknown, body?: unknown, params?: unknown): Promise<HttpResponse>
  /** The same, without blocking the script. */
  asyncRequest: HttpModule['request']
  /** Sends requests at the same time. The responses are in an array or an object, like the requests. */
  batch(requests: unknown): Promise<HttpResponse[] | Record<string, HttpResponse>>
}

/** The fields of `http.Response` that other modules read. */
export interface HttpResponse {
  url: string
  status: number
  headers: Record<string, string>
  body: string | ArrayBuffer | never[] | null
  error: string
}

export interface HtmlModule {
  /** @param url address of the page, for links that are relative to it. */
  parseHTML(text: string, url?: string): HtmlSelection
  /** @param bytes valid UTF-8, with one character per byte. */
  [PARSE_UTF8](bytes: string, url: string): HtmlSelection
}

/** What `response.submitForm()` and `response.clickLink()` need of a selection. */
export interface HtmlSelection {
  find(selector: string): HtmlSelection
  size(): number
  attr(name: string): string | undefined
  val(): unknown
  /** The fields of a form that a browser would send, by name. */
  serializeObject(): Record<string, unknown>
}

export interface ExecutionModule {
  vu: { tags: Record<string, string> }
  scenario: {
    name: string
    /** Time since 1970 in ms. */
    startTime: number
  }
  test: { options: Readonly<Record<string, unknown>>; abort(reason?: string): void }
}

/** A symbol, so that scripts do not see the method. */
export const PARSE_UTF8: unique symbol = Symbol('parse UTF-8')
