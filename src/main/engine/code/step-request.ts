import type * as Sdk from 'postman-collection'
import type { Text } from '../../../shared/messages/message.ts'
import type { Habits } from '../../../shared/task/code/habits.ts'
import { findHeader, writtenHeaderName } from '../../../shared/task/request/header-name.ts'
import { variablesOf } from '../../../shared/task/expressions/template-text.ts'
import type { AuthSpec, RequestSpec, StepSpec } from '../../../shared/task/task.ts'
import type { ValueSources } from '../request/variables.ts'
import { originText, type CompiledRequest } from '../transport/common/compiled-request.ts'
import { LaneFailure } from '../transport/common/failure.ts'
import type { Flight } from '../iteration/state/flight.ts'
import type { StepRequests } from '../iteration/step-requests.ts'
import { withoutCredentials } from '../iteration/targets/step-links.ts'
import { encodedCall, withJsonBody } from './grpc-request.ts'
import { escapedTarget, LiveRequest, type BuiltRequest } from './live-request.ts'
import { piecesOf, piecesOfBuilt, ScriptOrder, type EndedScript, type OutdatedPart } from './outdated-parts.ts'
import { encodedRequest, withAuthApplied, type RequestRoute } from './request-parts.ts'
import { messageOfCode, withHandshake } from './socket-request.ts'
import type { VariableScope } from './variable-scopes.ts'

/** The request of one execution of a step, as code sees and changes it. */
export interface StepRequest {
  /** `pm.request`, made when code first asks for it. After {@link finish}, it shows what was sent. */
  readonly model: Sdk.Request
  refresh?(): void
  /** Called after each script before the request, if there are several. */
  endScript?(script: EndedScript, isLast: boolean): OutdatedPart | null
  /** Called after the last script before the request. Null: the step sends its usual request. Throws for a bad one. */
  finish(variables: VariableScope): CompiledRequest | null
  /** Called with the response. @param sent stays valid. */
  responded(sent: () => CompiledRequest): void
}

export interface StepRequestParts {
  step: StepSpec
  habits: Habits
  /** That of the step, or else of the task. */
  auth: AuthSpec | undefined
  sources: ValueSources
  requests: StepRequests
  route: RequestRoute
  /** No code needs more of `pm.request` than a `SimpleRequest` has. */
  isUsedSimply: boolean
  warn: (message: Text) => void
}

const NO_BYTES = Buffer.alloc(0)

export function compileFilledRequest(parts: StepRequestParts): (flight: Flight) => StepRequest {
  const { headers, form, multipart, upload, sendHex, sendBase64 } = parts.step.request
  const isBinary = (upload ?? sendHex ?? sendBase64) !== undefined
  const kind = form ? 'urlencoded' : multipart ? 'formdata' : isBinary ? 'file' : undefined
  const hasHost = writtenHeaderName(headers, 'host') !== undefined
  return (flight) => new FilledRequest(parts, flight, kind, hasHost)
}

/** The request of an ordinary step. Code sees it with its variables filled in, so what it signs is what is sent. */
class FilledRequest implements StepRequest, BuiltRequest {
  kind: string | undefined
  readonly hasHost: boolean
  readonly #parts: StepRequestParts
  readonly #flight: Flight
  #live: LiveRequest | null = null
  #last: ReturnType<StepRequests['watched']> | null = null
  /** Set when the request can no longer change. */
  #sent: (() => CompiledRequest) | null = null
  #first: CompiledRequest | null = null
  #order: ScriptOrder | null = null

  constructor(parts: StepRequestParts, flight: Flight, kind: string | undefined, hasHost: boolean) {
    this.#parts = parts
    this.#flight = flight
    this.kind = kind
    this.hasHost = hasHost
  }

  get model(): Sdk.Request {
    return (this.#live ??= new LiveRequest(this)).model
  }

  built(): CompiledRequest {
    if (this.#sent !== null) return this.#sent()
    if (this.#last?.isStale() !== false) {
      this.#last = this.#parts.requests.watched(this.#flight)
      this.#last.request = withJsonBody(this.#last.request)
    }
    if (this.#last.request.message?.payload != null) this.#last.request = this.#withMessage(this.#last.request)
    this.#first ??= this.#last.request
    return this.#last.request
  }

  refresh(): void {
    this.#live?.refresh()
  }

  endScript(script: EndedScript, isLast: boolean): OutdatedPart | null {
    if (this.#live === null) return null
    const asked = this.#live.asked()
    // Most scripts only add a header.
    const mayMatter = asked.some((part) => part !== 'headers') || script.reads().size > 0
    if (this.#order === null && (isLast || !mayMatter)) return null
    try {
      const [changed, built] = [this.#live.changed(), piecesOfBuilt(this.built())]
      const body = changed?.body?.mode === 'file' ? changed.body.bytes : null
      const sent = changed === null ? built : piecesOf(changed.url, changed.headers, body)
      return (this.#order ??= new ScriptOrder(piecesOfBuilt(this.#first!))).ended(script, { built, sent }, asked)
    } catch {
      // `finish` refuses such a request.
      return null
    }
  }

  finish(): CompiledRequest | null {
    // A parallel step may change the values while this one waits for a connection.
    if (this.#live === null && this.#flight.isMain) return null
    if (this.#parts.requests.steps[this.#flight.step]!.request.message !== null) return this.#finishMessage()
    // An access token may be new, although the values are the same.
    const fresh = withJsonBody(this.#parts.requests.builtFor(this.#flight))
    const built = this.#last?.request.wire.equals(fresh.wire) === true ? this.#last.request : fresh
    this.#sent = () => built
    const parts = this.#live?.changed() ?? null
    if (built.grpc !== undefined) {
      const call = encodedCall(built, parts && withAuthApplied(parts))
      refuseStaleHash(this.#parts.step.request, built, { ...call, body: call.json! })
      return call
    }
    if (parts === null) return built
    this.kind = this.#live!.kind
    // An environment has moved the URL of the step already.
    const isMoved = parts.url.startsWith(`${originText(built)}/`)
    const { host, port, tls, proxy } = this.#parts.requests.homeOf(this.#flight)
    const route = { ...this.#parts.route, like: { ...this.#parts.route.like, host, port, tls, proxy } }
    const encodeUrl: RequestRoute['encodeUrl'] = (text) => {
      const [, origin = '', target = ''] = /^(\s*(?:[a-z][a-z\d+.-]*:\/\/)?[^/?#]*)\/?([^#]*)/i.exec(text)!
      return { url: route.encodeUrl(origin).url, path: escapedTarget(`/${target}`) }
    }
    const servers = isMoved ? [] : route.servers
    const encoded = encodedRequest(withAuthApplied(parts), { ...route, servers, encodeUrl }, built.headers)
    refuseStaleHash(this.#parts.step.request, built, encoded)
    // Code for all steps often adds a token, which must not follow a link. Code that assigns the URL knows the server.
    const isLinked = isMoved && !this.#live!.hasOwnUrl && originText(built) !== originText(route.like)
    if (isLinked) return withoutCredentials(encoded)
    const hasOwnAuth = parts.auth !== null || findHeader(encoded.headers, 'authorization') !== undefined
    if (built.login !== undefined && isMoved && !hasOwnAuth) return { ...encoded, login: built.login }
    return built.signer === undefined || hasOwnAuth ? encoded : { ...encoded, signer: built.signer }
  }

  responded(sent: () => CompiledRequest): void {
    const { own } = this.#flight
    let request: CompiledRequest | undefined
    this.#sent = () => (request ??= withJsonBody(own?.message === null ? own : sent()))
    this.#live = null
  }

  /** The same object as long as the message stays the same. */
  #withMessage(request: CompiledRequest): CompiledRequest {
    let body: Buffer = NO_BYTES
    try {
      body = this.#parts.requests.payloadFor(this.#flight.slot)
    } catch (error) {
      // A later script may still set the values.
      if (!(error instanceof LaneFailure)) throw error
    }
    return request.body?.equals(body) === true ? request : { ...request, body }
  }

  #finishMessage(): CompiledRequest {
    const { requests, step } = this.#parts
    const built = this.built()
    const changed = this.#live?.changed() ?? null
    const written = built.message!
    const ofCode = this.#live && messageOfCode(built, this.#live, step.request.socketio !== undefined)
    // Values that give no message throw here, unless code has made one.
    const message = ofCode ?? { ...written, payload: written.payload && requests.payloadFor(this.#flight.slot) }
    this.#sent = () => built
    return { ...withHandshake(built, changed && withAuthApplied(changed)), message }
  }
}

/** `{{md5 body}}` and the like are computed from the request that the step builds, before code changes it. */
function refuseStaleHash({ url, headers }: RequestSpec, built: CompiledRequest, sent: CompiledRequest): void {
  const isChanged = { path: sent.path !== built.path, body: !(sent.body ?? NO_BYTES).equals(built.body ?? NO_BYTES) }
  if (!isChanged.path && !isChanged.body) return
  const isKept = (name: string): boolean => findHeader(sent.headers, name) === findHeader(built.headers, name)
  const places = Object.entries(headers).filter(([name]) => isKept(name.toLowerCase()))
  for (const [name, texts] of isChanged.path ? places : [...places, ['the URL', url] as const])
    for (const { kind } of [texts].flat().flatMap(variablesOf))
      if ((kind === 'body' || kind === 'path') && isChanged[kind])
        throw new Error(`code has changed the ${kind}, whose hash is in ${name}; compute that hash in code too`)
}
