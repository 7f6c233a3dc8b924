import { isUtf8 } from 'node:buffer'
import type * as Sdk from 'postman-collection'
import { findHeader } from '../../../shared/task/request/header-name.ts'
import type { AuthSpec, RequestSpec, StepSpec } from '../../../shared/task/task.ts'
import type { ValueSources } from '../request/variables.ts'
import { originText, type CompiledRequest } from '../transport/common/compiled-request.ts'
import type { Iteration } from '../iteration/iteration.ts'
import type { StepRequests } from '../iteration/step-requests.ts'
import { encodedRequest, partsOfRequest, postmanRequest, withAuthApplied } from './request-parts.ts'
import type { Pair, PartsBody, RequestParts, RequestRoute } from './request-parts.ts'
import type { VariableScope } from './variable-scopes.ts'

/** The request of one execution of a step, as code sees and changes it. */
export interface StepRequest {
  /** `pm.request`, made when code first asks for it. After {@link finish}, it shows what was sent. */
  readonly model: Sdk.Request
  /** Called after the last script before the request. Null: the step sends its usual request. Throws for a bad one. */
  finish(variables: VariableScope): CompiledRequest | null
  /** Called with the response. @param sent stays valid. */
  responded(sent: () => CompiledRequest): void
}

export interface StepRequestParts {
  step: StepSpec
  /** That of the step, or else of the task. */
  auth: AuthSpec | undefined
  sources: ValueSources
  requests: StepRequests
  route: RequestRoute
}

export function compileFilledRequest(parts: StepRequestParts): (iteration: Iteration) => StepRequest {
  return (iteration) => new FilledRequest(parts, iteration)
}

/**
 * The request of an ordinary step. Code sees it with its variables filled in, so what it signs is what is sent. Only if it
 * then sets a value that the request uses, such as the signature, are the parts that it has not changed filled in again.
 */
class FilledRequest implements StepRequest {
  readonly #parts: StepRequestParts
  readonly #iteration: Iteration
  #build: () => CompiledRequest
  #shown: { model: Sdk.Request; parts: RequestParts; body: PartsBody | null } | null = null

  constructor(parts: StepRequestParts, iteration: Iteration) {
    this.#parts = parts
    this.#iteration = iteration
    this.#build = () => parts.requests.builtFor(iteration)
  }

  get model(): Sdk.Request {
    if (this.#shown !== null) return this.#shown.model
    const built = partsOfBuilt(this.#build(), this.#parts.step.request)
    const model = postmanRequest(built)
    this.#shown = { model, parts: partsOfRequest(model, built.body), body: built.body }
    return model
  }

  finish(): CompiledRequest | null {
    // A parallel step may change the values while this one waits for a connection.
    if (this.#shown === null) return this.#iteration.whole === null ? null : this.#plain(this.#build())
    const { model, parts: before, body } = this.#shown
    const after = partsOfRequest(model, body)
    const built = this.#build()
    const isSame = (part: keyof RequestParts): boolean =>
      before[part] === after[part] || JSON.stringify(before[part]) === JSON.stringify(after[part])
    const same = { url: isSame('url'), body: isSame('body') }
    if (same.url && same.body && isSame('headers') && isSame('method') && after.auth === null) return this.#plain(built)
    if (built.message !== null) throw new Error('code cannot change the request of a WebSocket; set a variable instead')
    const again = partsOfBuilt(built, this.#parts.step.request)
    const merged: RequestParts = {
      ...after,
      url: same.url ? again.url : after.url,
      headers: mergedHeaders(before.headers, after.headers, again.headers),
      body: same.body ? built.body && { mode: 'file', bytes: built.body } : after.body,
    }
    // An environment has moved the URL of the step already.
    const isMoved = merged.url.startsWith(`${originText(built)}/`)
    const route = { ...this.#parts.route, ...(isMoved && { servers: [] }) }
    const encoded = encodedRequest(withAuthApplied(merged), route)
    const hasOwnAuth = after.auth !== null || findHeader(encoded.headers, 'authorization') !== undefined
    if (built.login !== undefined && isMoved && !hasOwnAuth) return { ...encoded, login: built.login }
    return built.signer === undefined || hasOwnAuth ? encoded : { ...encoded, signer: built.signer }
  }

  /** The lane of a WebSocket builds its messages itself. */
  #plain(built: CompiledRequest): CompiledRequest | null {
    return built.message === null ? built : null
  }

  responded(sent: () => CompiledRequest): void {
    const { own } = this.#iteration
    this.#shown = null
    this.#build = own === null ? sent : () => own
  }
}

/** The headers that code has left as they were get their new values. */
function mergedHeaders(before: readonly Pair[], after: readonly Pair[], again: readonly Pair[]): Pair[] {
  const kept = after.map((header): Pair => {
    const at = before.findIndex(([name, value]) => name === header[0] && value === header[1])
    const nth = before.slice(0, at).filter(([name]) => name === header[0]).length
    return at < 0 ? header : (again.filter(([name]) => name === header[0])[nth] ?? header)
  })
  const isNew = ([name]: Pair): boolean =>
    ![...before, ...after].some(([one]) => one.toLowerCase() === name.toLowerCase())
  return [...kept, ...again.filter(isNew)]
}

/** Leaves out the headers that follow from the URL and the body. */
function partsOfBuilt(built: CompiledRequest, written: RequestSpec): RequestParts {
  const { method, path, body } = built
  const hasHost = Object.keys(written.headers).some((name) => name.toLowerCase() === 'host')
  const headers = built.headers.filter(([name]) => !/^content-length$/i.test(name) && (hasHost || name !== 'Host'))
  const shown = (bytes: Buffer): PartsBody => {
    if (written.form !== undefined) return { mode: 'urlencoded', fields: [...new URLSearchParams(bytes.toString())] }
    const isText = written.upload === undefined && written.multipart === undefined && isUtf8(bytes)
    return isText ? { mode: 'raw', raw: bytes.toString() } : { mode: 'file', bytes }
  }
  return { method, url: originText(built) + path, headers, body: body && shown(body), auth: null }
}
