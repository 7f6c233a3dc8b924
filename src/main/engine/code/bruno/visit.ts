import type * as Sdk from 'postman-collection'
import type { AfterPlan, BeforePlan, ScriptKind, TokenPlan } from '../../../../shared/task/bruno-plan.ts'
import { assertLikeBruno, evaluateIn, StricterThanBruno } from './assertions.ts'
import type { AxiosConfig } from './axios.ts'
import { brunoCookies, withoutCookiesOf } from './cookies.ts'
import { BrunoRequest } from './request.ts'
import { brunoResponse, type BrunoResponse } from './response.ts'
import { BrunoSandbox, type Work } from './sandbox.ts'
import type { BrunoTokens, TokenAnswer } from './tokens.ts'
import { BrunoVariables, setLikeBruno } from './variables.ts'
import type { CodeResponse } from '../code-response.ts'
import type { CodeUser } from '../code-user.ts'
import { describeThrown } from '../step-run.ts'
import { codeText } from '../variable-texts.ts'

/** One execution of a request of Bruno, with its scripts, assertions and tests in Bruno's order. */

export interface VisitSurroundings {
  user: CodeUser
  tokens: BrunoTokens
  collection: string
  environment: string | undefined
  /** @param error null if the test has passed. */
  tested(name: string, error: unknown): void
  threw(error: unknown): void
  warnOnce(subject: string, text: string): void
  runRequest: (path: string) => Promise<unknown>
}

interface Result {
  status: 'pass' | 'fail'
  error?: string
}

export class BrunoVisit {
  readonly request: BrunoRequest
  isSkipped = false
  isStopped = false
  /** The name of the next request. Null ends the iteration. */
  next: unknown
  readonly #around: VisitSurroundings
  readonly #plan: BeforePlan
  readonly #variables: BrunoVariables
  readonly #assertions: Result[] = []
  #res: BrunoResponse | undefined

  constructor(around: VisitSurroundings, model: Sdk.Request, name: string, plan: BeforePlan) {
    this.#around = around
    this.#plan = plan
    this.#variables = new BrunoVariables(around.user.pm, plan.folderVars, plan.requestVars)
    this.request = new BrunoRequest(model, name, plan)
  }

  /** Returns the request to send. Null if it is skipped, or if there was an error, which is reported. */
  *before(): Work<Sdk.Request | null> {
    const { scripts, oauth2, missingFile } = this.#plan
    if (!(yield* this.#execute(scripts, 'before'))) return null
    if (this.isSkipped) {
      this.next = undefined
      return null
    }
    try {
      if (missingFile !== undefined) throw new Error(`there is no file ${missingFile} to upload`)
      this.request.fill(this.#variables)
      if (oauth2 !== undefined) yield* this.#authorize(oauth2)
      withoutCookiesOf(this.#around.user.variables.flight.jar, this.request.url, this.request.headers)
      return this.request.written(this.#variables)
    } catch (error) {
      this.#around.threw(error)
      return null
    }
  }

  /** An exception ends only the scripts of its kind. @param url that of the last redirect. */
  *after(plan: AfterPlan, response: CodeResponse, url: () => string): Work<BrunoResponse> {
    const res = (this.#res = brunoResponse(response, url, this.request.parsesJson))
    if (plan.vars !== undefined) this.#setVariables(plan.vars)
    yield* this.#execute(plan.scripts, 'after')
    if (plan.assert !== undefined) this.#assert(plan.assert)
    yield* this.#execute(plan.tests, 'tests')
    return res
  }

  *failed(error: Error): Work {
    yield this.request.onFail?.(error)
  }

  /** Returns whether all have ended without an exception. */
  *#execute(modules: readonly string[] | undefined, kind: ScriptKind): Work<boolean> {
    if (modules === undefined) return true
    const sandbox = this.#sandbox()
    let isSound = true
    try {
      for (const module of modules) yield sandbox.run(module, kind)
    } catch (error) {
      this.#around.threw(error)
      isSound = false
    }
    yield* sandbox.settled()
    return isSound
  }

  /** Bruno goes on after an error here, and counts none. */
  #setVariables(expressions: Record<string, string>): void {
    const { pm, globals } = this.#around.user
    const { scope } = this.#sandbox(true)
    for (const [name, expression] of Object.entries(expressions))
      try {
        setLikeBruno(pm.variables, name, expression === '' ? '' : evaluateIn(scope, expression))
      } catch (error) {
        const log = Reflect.get(globals, 'console') as Console
        log.warn(`${pm.info.requestName}: the variable ${name} is not set: ${describeThrown(error, true)}`)
      }
  }

  #assert(assertions: NonNullable<AfterPlan['assert']>): void {
    const { scope } = this.#sandbox(true)
    for (const [lhsExpr, rhsExpr] of assertions) {
      let error: unknown = null
      try {
        assertLikeBruno(scope, lhsExpr, rhsExpr, (text) => this.#variables.filled(text))
      } catch (thrown) {
        error = thrown ?? new Error('failed')
      }
      if (error instanceof StricterThanBruno) this.#around.warnOnce(`${lhsExpr}: ${rhsExpr}`, error.message)
      this.#assertions.push({ ...resultOf(error), ...{ lhsExpr, rhsExpr } })
      this.#around.tested(`${lhsExpr}: ${rhsExpr}`, error)
    }
  }

  /** Without a token the request is sent anyway, as in Bruno. */
  *#authorize(plan: TokenPlan): Work {
    const { user, tokens } = this.#around
    try {
      const answer = (yield tokens.answerFor(plan, this.#variables, user.running.context)) as TokenAnswer
      for (const [name, value] of Object.entries(answer)) user.pm.variables.set(`$oauth2.${plan.id}.${name}`, value)
      const token = answer[plan.source]
      if (!token) throw new Error(`the answer has no ${plan.source}`)
      const { sentAs } = plan
      if ('parameter' in sentAs) this.request.setParameter(this.#variables.filled(sentAs.parameter), codeText(token))
      else this.request.headers['Authorization'] = `${this.#variables.filled(sentAs.prefix)} ${codeText(token)}`.trim()
    } catch (error) {
      this.#around.tested('OAuth 2.0 token', error)
    }
  }

  /** @param hasVariables variables are global names, as in the expressions of `assert` and `vars`. */
  #sandbox(hasVariables = false): BrunoSandbox {
    const results: Result[] = []
    const own = {
      bru: () => this.#bru(sandbox, results),
      req: () => this.request.forScripts(),
      test: () => (name: unknown, check: () => unknown) => this.#test(sandbox, results, String(name), check),
      ...(this.#res && { res: () => this.#res }),
    }
    const other = hasVariables ? (name: string) => this.#variables.find(name) : undefined
    const sandbox: BrunoSandbox = new BrunoSandbox(this.#around.user, own, other)
    return sandbox
  }

  #test(sandbox: BrunoSandbox, results: Result[], description: string, check: () => unknown): Promise<void> {
    const end = this.#around.user.statusWatch?.beginTest()
    const report = (error: unknown): void => {
      end?.()
      results.push({ ...resultOf(error), ...{ description } })
      this.#around.tested(description, error)
    }
    const fail = (error: unknown): void => report(error ?? new Error('failed'))
    try {
      const result = check()
      if (result instanceof Promise) return sandbox.keep(result.then(() => report(null), fail))
      report(null)
    } catch (error) {
      fail(error)
    }
    return Promise.resolve()
  }

  #bru(sandbox: BrunoSandbox, results: readonly Result[]): object {
    const { user, tokens, collection, environment, runRequest } = this.#around
    const { pm } = user
    const setNextRequest = (name: unknown): void => void (this.next = name)
    const bru = {
      getEnvName: () => environment ?? (Reflect.get(pm.environment, 'name') as unknown),
      getCollectionName: () => collection,
      cwd: () => '.',
      isSafeMode: () => true,
      sleep: (ms: unknown) => new Promise((resolve) => sandbox.setTimer(resolve, ms)),
      setNextRequest,
      runner: {
        setNextRequest,
        skipRequest: () => void (this.isSkipped = true),
        stopExecution: () => void (this.isStopped = true),
        iterationIndex: pm.info.iteration,
        totalIterations: pm.info.iterationCount,
        iterationData: rowOf(user),
      },
      sendRequest: (config: string | AxiosConfig, callback?: (...values: unknown[]) => unknown) => {
        const sent = sandbox.send(typeof config === 'string' ? { url: config } : config)
        if (callback === undefined) return sent
        const answered = async (response: unknown): Promise<unknown> => {
          await callback(null, response)
          return response
        }
        return sandbox.keep(sent.then(answered, async (error) => void (await callback(error, null))))
      },
      runRequest: (path: unknown) => sandbox.keep(runRequest(String(path))),
      resetOauth2Credential: (id: string) => {
        tokens.forget(id, pm.variables.get(`$oauth2.${id}.access_token`))
        for (const name of Object.keys(pm.variables.toObject()))
          if (name.startsWith(`$oauth2.${id}.`)) pm.variables.unset(name)
      },
      getTestResults: () => Promise.resolve(summaryOf(results)),
      getAssertionResults: () => Promise.resolve(summaryOf(this.#assertions)),
      visualize: () => {},
      clearVisualizations: () => {},
      utils: { minifyJson: (json: unknown) => JSON.stringify(typeof json === 'string' ? JSON.parse(json) : json) },
    }
    const fill = (text: string): string => this.#variables.filled(text)
    const cookies = (): object => brunoCookies(user.variables.flight.jar, this.request.url, fill)
    return Object.defineProperty(Object.assign(bru, this.#variables.members()), 'cookies', { get: cookies })
  }
}

function rowOf({ pm: { iterationData: row } }: CodeUser): object {
  return {
    get: (name?: string) => (name ? row.get(name) : row.toObject()),
    has: (name: string) => row.has(name),
    stringify: () => JSON.stringify(row.toObject()),
  }
}

function resultOf(error: unknown): Result {
  return error === null ? { status: 'pass' } : { status: 'fail', error: describeThrown(error, false) }
}

function summaryOf(results: readonly Result[]): object {
  const passed = results.filter(({ status }) => status === 'pass').length
  return {
    summary: { total: results.length, passed, failed: results.length - passed, skipped: 0 },
    results: [...results],
  }
}
