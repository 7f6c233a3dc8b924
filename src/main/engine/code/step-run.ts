import type * as Sdk from 'postman-collection'
import { msg } from '../../../shared/messages/en/code.ts'
import { english, type Text } from '../../../shared/messages/message.ts'
import { isGivenHeader } from '../../../shared/task/code.ts'
import type { Habits } from '../../../shared/task/code/habits.ts'
import { findHeader } from '../../../shared/task/request/header-name.ts'
import type { OwnMetricType } from '../../../shared/task/metric-types.ts'
import type { StepSpec } from '../../../shared/task/task.ts'
import type { Exchange } from '../measure/checks.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import type { CodeRequest, SendingHabits } from '../iteration/step-code.ts'
import type { Flight } from '../iteration/state/flight.ts'
import type { IterationSink } from '../iteration/state/iteration-sink.ts'
import type { StepFailure } from '../iteration/state/step-failure.ts'
import { CodeResponse, copiedExchange } from './code-response.ts'
import type { CodeUser } from './code-user.ts'
import type { CompiledCode } from './compiled-code.ts'
import type { ScriptContext, ScriptInfo } from './pm.ts'
import { encodedRequest, partsOfRequest, withAuthApplied, withFormType, type RequestRoute } from './request-parts.ts'
import { LONG_WAIT_MS, MAX_WAIT_MS, type CallWatcher, type ScriptCall } from './script-call.ts'
import type { StatusWatch } from './status-watch.ts'
import type { StepRequest } from './step-request.ts'

/** What the executions of all steps have in common. */
export interface RunSurroundings {
  taskName: string
  iterationCount: number
  /** Otherwise each iteration is a new user. */
  keepsUsers: boolean
  /** Each text is logged once per thread. */
  warn: (message: Text) => void
  /** Says once per thread that users keep their rows of these files. */
  noteKept: (files: readonly string[]) => void
  summary: unknown
  sink: IterationSink
  route: RequestRoute
  send: (flight: Flight, request: CompiledRequest, answer: CodeRequest) => void
}

const MAX_MESSAGE_CHARACTERS = 500

/** The scripts of one execution of a step, or the shared code of a user, and what they have done. */
export class StepRun implements ScriptContext, CallWatcher {
  readonly user: CodeUser
  /** Null for shared code, and for code of the flow. */
  readonly stepRequest: StepRequest | null
  readonly habits: Habits
  response: CodeResponse | undefined
  statusWatch: StatusWatch | undefined
  /** The first failed test, exception or request. */
  failure: StepFailure | null = null
  hasThrown = false
  /** How many tests the scripts on this side of the request have run. */
  tests = 0
  isSkipped = false
  isRefused = false
  /** The argument of `setNextRequest`, if it was called. */
  next: { name: unknown } | null = null
  checksStatus: boolean | null = null
  readonly #surroundings: RunSurroundings
  readonly #flight: Flight
  readonly #step: StepSpec | null
  #event: ScriptInfo['eventName'] = 'prerequest'
  #stopsOnException = false
  #call: ScriptCall | null = null
  #atEnd: (() => void)[] | null = null

  constructor(
    surroundings: RunSurroundings,
    user: CodeUser,
    flight: Flight,
    step: { spec: StepSpec | null; habits: Habits; request: StepRequest | null },
  ) {
    this.#surroundings = surroundings
    this.user = user
    this.#flight = flight
    this.#step = step.spec
    this.habits = step.habits
    this.stepRequest = step.request
  }

  /** An exception ends the list, unless the step goes on after one. */
  execute(scripts: readonly CompiledCode[], event: ScriptInfo['eventName'], ended: () => void): void {
    this.#event = event
    this.tests = 0
    const from = (index: number): void => {
      const script = scripts[index]
      this.#call = null
      if (script === undefined || this.isSkipped || (this.hasThrown && !this.habits.goesOnAfterException)) {
        if (this.#atEnd !== null) for (const callback of this.#atEnd.splice(0)) callback()
        return ended()
      }
      const call = this.user.run(script, this.#flight, this, () => {
        this.user.variables.endScript()
        this.#surroundings.noteKept(this.user.variables.keptRows)
        if (event === 'prerequest' && scripts.length > 1) this.#checkOrder(script, index === scripts.length - 1)
        from(index + 1)
      })
      if (!call.isOver || this.isSkipped) this.#call ??= call
    }
    from(0)
  }

  #checkOrder(script: CompiledCode, isLast: boolean): void {
    const outdated = this.stepRequest?.endScript?.(script, isLast)
    if (outdated == null) return
    const { earlier, part, isLost } = outdated
    const key = isLost ? 'code.replacedTooEarly' : 'code.readTooEarly'
    this.refuseRequest(english(msg(key, { earlier, part: part === 'url' ? 'URL' : part, later: script.label })))
  }

  cancel(): void {
    if (this.#call !== null) this.user.cancel(this.#call)
    this.#call = null
  }

  fail(message: Text, kind: StepFailure['kind'] = 'check'): void {
    if (this.failure === null || this.failure.isUntested === true)
      this.failure = { kind, status: 0, message, hasNoResponse: false, isOfCode: true }
    else delete this.failure.goesOn
  }

  abort(message: Text): void {
    this.fail(message)
    // The step may already have another failure.
    this.tested(english(message), 'failed')
    this.hasThrown = this.#stopsOnException = true
  }

  atEnd(callback: () => void): void {
    ;(this.#atEnd ??= []).push(callback)
  }

  caught(error: unknown): void {
    if (this.failure !== null) return
    const place = this.#noteThrown(this.user.running.call, error)
    this.fail(msg('code.error', { place, problem: describeThrown(error, true) }), 'script')
    this.failure!.goesOn = true
  }

  get isFatal(): boolean {
    return this.hasThrown && this.#stopsOnException
  }

  get stepName(): string {
    return this.#step?.name ?? ''
  }

  get info(): ScriptInfo {
    return {
      eventName: this.#event,
      iteration: this.user.iterations - 1,
      iterationCount: this.#surroundings.iterationCount,
      requestName: this.#step?.postman?.name ?? this.#step?.name,
      requestId: this.#step?.postman?.id ?? this.#step?.name,
      userNumber: this.#surroundings.keepsUsers ? this.#flight.user.number : this.#flight.n,
    }
  }

  isGivenHeader(name: string): boolean {
    return this.#step !== null && isGivenHeader(this.#step, name)
  }

  get location(): string[] {
    const { requestName } = this.info
    return [
      this.#surroundings.taskName,
      ...(this.#step?.postman?.folders ?? this.#step?.groups ?? []),
      ...(requestName === undefined ? [] : [requestName]),
    ]
  }

  get request(): Sdk.Request | undefined {
    return this.stepRequest?.model
  }

  get summary(): unknown {
    return this.#surroundings.summary
  }

  tested(name: string, error: unknown): void {
    const problem = error === null ? null : describeThrown(error, false)
    this.tests++
    this.#surroundings.sink.tested?.(this.#flight, name, problem)
    if (problem === null) return
    // The failure is shown after the name of its step.
    this.fail(name === this.stepName ? problem : msg('code.testFailed', { name: cut(name), problem }))
  }

  measured(type: OwnMetricType, name: unknown, value: unknown): void {
    this.#surroundings.sink.metrics?.ofCode(this.#flight, type, name, value)
  }

  send(
    request: Sdk.Request,
    answer: (error: Error | null, response?: CodeResponse) => void,
    habits?: SendingHabits,
  ): void {
    const { route, send } = this.#surroundings
    const call = this.user.running.call
    const failed = (problem: Text, kind?: StepFailure['kind']): void => {
      if (!call.isOver) this.fail(msg('code.requestFailed', { problem }), kind)
      answer(new Error(english(problem)))
    }
    let exchange: Exchange | undefined
    const listener: CodeRequest = {
      ...habits,
      isAwaited: () => !call.isOver,
      responded: (given) => void (exchange = copiedExchange(given)),
      ended: (failure) =>
        failure === null ? answer(null, new CodeResponse(exchange!)) : failed(failure.message, failure.kind),
    }
    // Sent later, because the script may be running within a callback of the lane.
    try {
      const parts = withAuthApplied(partsOfRequest(request))
      for (const [name, value] of this.habits.addedHeaders)
        if (findHeader(parts.headers, name.toLowerCase()) === undefined) parts.headers.push([name, value])
      const encoded = encodedRequest(this.habits.correctsFormType ? withFormType(parts) : parts, route)
      queueMicrotask(() => call.isOver || send(this.#flight, encoded, listener))
    } catch (error) {
      queueMicrotask(() => failed(describeThrown(error, false)))
    }
  }

  refreshRequest(): void {
    this.stepRequest?.refresh?.()
  }

  skip(): void {
    if (this.#event !== 'prerequest' || this.stepRequest === null)
      throw new TypeError('pm.execution.skipRequest works only before a request')
    this.isSkipped = true
  }

  refuseRequest(problem: string): void {
    this.fail(msg('code.requestInvalid', { problem }), 'script')
    this.isRefused = true
  }

  stopOnException(): void {
    this.#stopsOnException = true
  }

  setNext(name: unknown): void {
    this.next = name === undefined && this.habits.resetsNext ? null : { name }
  }

  /** Returns the script and the line. */
  #noteThrown({ code }: ScriptCall, error: unknown): string {
    const { place, line } = this.user.surroundings.code.lineOf(error, code) ?? { place: code, line: null }
    if (!this.hasThrown) this.#surroundings.sink.threw?.(this.#flight, place.path, line)
    return line === null ? place.label : `${place.label}:${line}`
  }

  threw(call: ScriptCall, error: unknown, isInCallback: boolean): void {
    const where = this.#noteThrown(call, error)
    if (!isInCallback || !this.habits.ignoresCallbackErrors) return this.#stop(where, describeThrown(error, true))
    // newman ignores an exception in a callback. Here it is an error of the step, but none of its `failures`.
    if (this.failure !== null) return
    this.fail(msg('code.error', { place: where, problem: describeThrown(error, true) }), 'script')
    this.failure!.isUntested = true
  }

  waitsLong({ code }: ScriptCall): void {
    this.#surroundings.warn(msg('code.waitsLong', { place: code.label, seconds: LONG_WAIT_MS / 1000 }))
  }

  timedOut({ code }: ScriptCall): void {
    this.#stop(code.label, msg('code.timeout', { seconds: MAX_WAIT_MS / 1000 }))
  }

  ran(ms: number): void {
    this.#surroundings.sink.codeRan?.(this.#flight, ms)
  }

  /** An exception says more than the tests that have failed before it, which are counted as checks anyway. */
  #stop(place: string, problem: Text): void {
    if (!this.hasThrown) this.failure = null
    this.hasThrown = true
    this.fail(msg('code.error', { place, problem }), 'script')
  }
}

/** The mark also tells the masking that the text may end within a secret. */
function cut(text: string): string {
  return text.length > MAX_MESSAGE_CHARACTERS ? `${text.slice(0, MAX_MESSAGE_CHARACTERS)}…` : text
}

/** Code can throw anything. */
export function describeThrown(error: unknown, withKind: boolean): string {
  try {
    const { name, message } = Object(error) as Partial<Error>
    const text = typeof message !== 'string' ? String(error) : withKind && name ? `${name}: ${message}` : message
    return cut(text)
  } catch {
    return 'an exception without a text'
  }
}
