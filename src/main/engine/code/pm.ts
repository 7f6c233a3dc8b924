import type * as Sdk from 'postman-collection'
import type { Text } from '../../../shared/messages/message.ts'
import type { Habits } from '../../../shared/task/code/habits.ts'
import type { Flight } from '../iteration/state/flight.ts'
import type { SendingHabits } from '../iteration/step-code.ts'
import { expect } from './chai-chains.ts'
import type { CodeResponse } from './code-response.ts'
import { codeCookies } from './code-cookies.ts'
import { requestToSend } from './live-request.ts'
import { LEFT, type ScriptCall } from './script-call.ts'
import type { StatusWatch } from './status-watch.ts'
import type { UserVariables } from './user-variables.ts'
import type { VariableScope } from './variable-scopes.ts'
import type { FlowWaits } from '../iteration/flow/flow-waits.ts'
import type { OwnMetricType } from '../../../shared/task/metric-types.ts'
import { codeMetrics, type CodeMetrics } from './code-metrics.ts'
import { codeQueues, type CodeQueues } from './code-queues.ts'
import { CodeShared, type Sharing } from './code-shared.ts'

/** Postman's `pm`. Each virtual user has one, which always refers to the script that the user is executing. */

export interface ScriptInfo {
  eventName: 'prerequest' | 'test'
  /** How many iterations the user has begun before this one. */
  iteration: number
  iterationCount: number
  requestName: string | undefined
  requestId: string | undefined
  /** From 1. Postman does not have it. */
  userNumber: number
}

/** What a script can see of its step, and do to it. */
export interface ScriptContext {
  readonly info: ScriptInfo
  /** The names of the task, of the groups and of the step. */
  readonly location: string[]
  /** Undefined in shared code. */
  readonly request: Sdk.Request | undefined
  readonly response: CodeResponse | undefined
  readonly statusWatch: StatusWatch | undefined
  readonly habits: Habits
  readonly summary: unknown
  /** Whether the step has this header from `--header`. */
  isGivenHeader(name: string): boolean
  /** @param error null if the test has passed. */
  tested(name: string, error: unknown): void
  /** Records a value of a custom metric. Throws a TypeError if the name or the value cannot be used. */
  measured(type: OwnMetricType, name: unknown, value: unknown): void
  /** `answer` is called later, unless the iteration is cancelled. */
  send(
    request: Sdk.Request,
    answer: (error: Error | null, response?: CodeResponse) => void,
    habits?: SendingHabits,
  ): void
  /** Gives new values to the parts of the request that code still holds. */
  refreshRequest(): void
  skip(): void
  /** Fails the step without sending its request. Unlike an exception, it stops no script. */
  refuseRequest(problem: string): void
  /** From now on, an exception ends the iteration whatever `onFailure` says, and no request is sent after it. */
  stopOnException(): void
  setNext(name: unknown): void
  /** Whether the default check of the status applies. Null: unless a test has named it. */
  checksStatus: boolean | null
  fail(message: string): void
  /** An exception that fails the step, but stops neither its scripts, nor its request, nor the iteration. */
  caught(error: unknown): void
  /** Calls back when the scripts on this side of the request have ended. */
  atEnd(callback: () => void): void
  /** Fails the step and ends the iteration, whatever `onFailure` says. */
  abort(message: Text): void
}

export interface RunningScript {
  call: ScriptCall
  context: ScriptContext
}

type Answered = (error: Error | null, response?: CodeResponse, history?: object) => void

interface PmUser {
  readonly variables: UserVariables
  /** Throws if the user executes no script. */
  readonly running: RunningScript
  readonly statusWatch: StatusWatch | undefined
  readonly surroundings: { sharing: Sharing; waits: FlowWaits | undefined }
}

export class Pm {
  readonly globals: VariableScope
  readonly collectionVariables: VariableScope
  readonly environment: VariableScope
  readonly iterationData: VariableScope
  readonly variables: VariableScope
  readonly #user: PmUser
  #shared: CodeShared | undefined
  #metrics: CodeMetrics | undefined
  #test: ((name: unknown, check?: unknown) => Pm) | undefined

  constructor(user: PmUser) {
    const { variables } = user
    this.globals = variables.globals
    this.collectionVariables = variables.collectionVariables
    this.environment = variables.environment
    this.iterationData = variables.iterationData
    this.variables = variables.variables
    this.#user = user
  }

  get shared(): CodeShared {
    return (this.#shared ??= new CodeShared(this.#user.surroundings.sharing, () => this.#caller()))
  }

  /** The name is free in Postman, so a collection may keep its own helpers there. */
  set shared(value: CodeShared) {
    this.#shared = value
  }

  get metrics(): CodeMetrics {
    return (this.#metrics ??= codeMetrics((...given) => this.#user.running.context.measured(...given)))
  }

  /** Like `shared`. */
  set metrics(value: CodeMetrics) {
    this.#metrics = value
  }

  get expect(): typeof expect {
    this.#user.statusWatch?.beginAssertion()
    return expect
  }

  get info(): ScriptInfo {
    return this.#user.running.context.info
  }

  get request(): Sdk.Request | undefined {
    return this.#user.running.context.request
  }

  get response(): CodeResponse | undefined {
    return this.#user.running.context.response
  }

  /** Only in the teardown of a run: its verdict and figures. Postman does not have it. */
  get summary(): unknown {
    return this.#user.running.context.summary
  }

  get queues(): CodeQueues {
    return codeQueues(this.#user.surroundings.waits, () => this.#caller())
  }

  get cookies(): Sdk.CookieList {
    const url = this.variables.replaceIn(String(this.request?.url ?? ''))
    const { flight, habits } = this.#user.variables
    return codeCookies(flight.jar, url, () => this.#user.running.call, habits.clearsCookiesByPath)
  }

  /** Postman shows its result next to a response. newman ignores it too. */
  get visualizer(): object {
    return { set: () => {}, clear: () => {} }
  }

  get execution(): { skipRequest: () => never; setNextRequest: (name: unknown) => void; location: string[] } {
    const user = this.#user
    return {
      skipRequest: () => {
        const { call, context } = user.running
        context.skip()
        call.leave()
        throw LEFT
      },
      setNextRequest: (name) => user.running.context.setNext(name),
      get location() {
        const { location } = user.running.context
        return Object.assign(location, { current: location.at(-1) })
      },
    }
  }

  get test(): (name: unknown, check?: unknown) => Pm {
    return (this.#test ??= Object.assign((name: unknown, check?: unknown) => this.#runTest(String(name), check), {
      skip: () => this,
    }))
  }

  /** With a callback, it returns `pm`. Without one, it returns a promise of the response. */
  get sendRequest(): (request: unknown, callback?: Answered) => Pm | Promise<CodeResponse> {
    return (request, callback) => {
      if (typeof callback === 'function') return this.#send(request, callback)
      const { promise, resolve, reject } = Promise.withResolvers<CodeResponse>()
      this.#send(request, (error, response) => (error === null ? resolve(response!) : reject(error)))
      // The step fails anyway.
      promise.catch(() => {})
      return promise
    }
  }

  #caller(): { call: ScriptCall; flight: Flight } {
    return { call: this.#user.running.call, flight: this.#user.variables.flight }
  }

  #send(request: unknown, callback: Answered): this {
    const { call, context } = this.#user.running
    if (!request) throw new Error('pm.sendRequest needs a request')
    const model = requestToSend(request, context.habits.fillsAfterScripts)
    const resume = call.suspend()
    context.send(model, (error, response) =>
      resume(() =>
        callback(
          error,
          response,
          response && {
            get cookies() {
              return response.cookies
            },
          },
        ),
      ),
    )
    return this
  }

  #runTest(name: string, check: unknown): this {
    const { call, context } = this.#user.running
    const isStrict = !context.habits.ignoresResultOfTest
    const end = context.statusWatch?.beginTest()
    let isReported = false
    const report = (error: unknown, result?: unknown): void => {
      if (isReported) return
      isReported = true
      // A condition that is ignored names nothing.
      end?.(isStrict || result === true ? result : undefined)
      if (!call.isOver) context.tested(name, isStrict && result === false ? new Error('returned false') : error)
    }
    const fail = (error: unknown): void => report(error ?? new Error('failed'))
    const takesCallback = typeof check === 'function' && check.length > 0
    const returned = (result: unknown): void => {
      if (!takesCallback || (isStrict && typeof result === 'boolean')) report(null, result)
    }
    if (takesCallback && isStrict)
      context.atEnd(
        () => isReported || context.tested(name, new Error('has not called the function that it was given')),
      )
    try {
      const done = (error: unknown): void => report(error || null)
      const result: unknown = typeof check === 'function' ? Reflect.apply(check, undefined, [done]) : check
      if (result instanceof Promise) call.waitFor(result.then(returned, fail))
      else returned(result)
    } catch (error) {
      if (error === LEFT) throw error
      fail(error)
    }
    return this
  }
}
