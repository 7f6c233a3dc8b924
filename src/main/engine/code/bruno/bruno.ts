import {
  CALLED_REQUESTS,
  type AfterPlan,
  type BeforePlan,
  type CalledRequest,
} from '../../../../shared/task/bruno-plan.ts'
import { originText } from '../../transport/common/compiled-request.ts'
import type { ScriptContext } from '../pm.ts'
import { extendLikeBruno } from './assertions.ts'
import { sentByCode } from './axios.ts'
import { drive, type Work } from './sandbox.ts'
import { BrunoTokens } from './tokens.ts'
import { BrunoVisit, type VisitSurroundings } from './visit.ts'
import type { CodeResponse } from '../code-response.ts'
import type { CodeUser } from '../code-user.ts'
import { sdk } from '../libraries.ts'
import { describeThrown } from '../step-run.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

/**
 * `require('stampede/bruno')`: executes an imported Bruno collection as `bru run` does. The import writes one call of it
 * into each script of a step, and puts Bruno's own scripts into `code.modules`.
 */

interface Settings {
  collection: string
  environment?: string
}

interface OfThread {
  tokens: BrunoTokens
  warned: Set<string>
  steps: NonNullable<Workload['steps']>
}

/** A script of the collection that calls `bru.runRequest` is executed for that request too. */
const MAX_NESTING = 10

/** Called once per thread. Returns what `require` gives to a user. */
export function brunoAdapter(
  _: unknown,
  { steps = [] }: Workload,
): (user: CodeUser) => { use: (settings: Settings) => Bruno } {
  extendLikeBruno()
  const thread = { tokens: new BrunoTokens(), warned: new Set<string>(), steps }
  return (user) => ({ use: (settings) => new Bruno(thread, user, settings) })
}

/** The logins of the plan give way to `--header`, as the `auth` of the step does. */
function usedPlan(whole: BeforePlan, context: ScriptContext): BeforePlan {
  if (whole.oauth2 === undefined && whole.wsse === undefined) return whole
  const { oauth2, wsse, ...plan } = whole
  const hasToken = oauth2 !== undefined && ('parameter' in oauth2.sentAs || !context.isGivenHeader('Authorization'))
  return { ...plan, ...(hasToken && { oauth2 }), ...(wsse && !context.isGivenHeader('X-WSSE') && { wsse }) }
}

class Bruno {
  readonly #thread: OfThread
  readonly #user: CodeUser
  readonly #settings: Settings
  /** By step: the request that is on its way. */
  readonly #visits = new Map<string | undefined, BrunoVisit>()

  constructor(thread: OfThread, user: CodeUser, settings: Settings) {
    this.#thread = thread
    this.#user = user
    this.#settings = settings
  }

  before(plan: BeforePlan = {}): void {
    this.#start(this.#before(plan))
  }

  after(plan: AfterPlan = {}): void {
    this.#start(this.#after(plan))
  }

  #start(work: Work): void {
    const { call } = this.#user.running
    const result = drive(work)
    if (result instanceof Promise) call.waitFor(result.catch((error: unknown) => call.fail(error)))
  }

  *#before(plan: BeforePlan): Work {
    const user = this.#user
    const { context } = user.running
    const around = this.#surroundings(0, {
      tested: (name, error) => user.running.context.tested(name, error),
      threw: (error) => user.running.call.fail(error),
    })
    const visit = new BrunoVisit(around, context.request!, context.info.requestName ?? '', usedPlan(plan, context))
    this.#visits.set(context.info.requestId, visit)
    if ((yield* visit.before()) === null) context.skip()
    this.#chooseNext(visit)
  }

  *#after(plan: AfterPlan): Work {
    const { context } = this.#user.running
    const { response, info } = context
    const visit = this.#visits.get(info.requestId)
    if (visit === undefined) throw new Error('bruno.after() needs bruno.before() in its step')
    this.#visits.delete(info.requestId)
    if (response === undefined) return yield* visit.failed(new Error('The request got no response.'))
    const { request } = this.#user.variables.flight
    yield* visit.after(plan, response, () =>
      request === null ? visit.request.url : originText(request) + request.path,
    )
    this.#chooseNext(visit)
  }

  /** Unlike in Postman, the first request with a name counts, and an unknown name changes nothing. */
  #chooseNext({ next, isStopped }: BrunoVisit): void {
    const { context } = this.#user.running
    // `stopExecution` ends a whole `bru run`, for which each user stands.
    if (isStopped) this.#user.variables.flight.user.isStopped = true
    if (isStopped || next === null) return context.setNext(null)
    if (next === undefined) return
    const step = this.#thread.steps.find(({ postman }) => postman?.name === next)
    if (step !== undefined) context.setNext(step.postman!.id ?? next)
    else this.#warn(`${context.info.requestName}: there is no next request with the name ${JSON.stringify(next)}`)
  }

  /** Bruno counts neither the tests nor the errors of such a request. */
  *#runRequest(path: string, depth: number): Work<object> {
    const { surroundings, running } = this.#user
    const all = surroundings.modules.require(`./${CALLED_REQUESTS}`) as Record<string, CalledRequest>
    const key = path.replace(/^\.?\/|\.(?:bru|yml)$/g, '')
    if (!Object.hasOwn(all, key)) throw new Error(`bru.runRequest: there is no request ${path}`)
    const { name, request, follows, before, after } = all[key]!
    const threw = (error: unknown): void => this.#warn(`${key}: ${describeThrown(error, true)}`)
    if (depth > MAX_NESTING) running.call.fail(new Error(`bru.runRequest: ${key} calls itself without end`))
    const around = this.#surroundings(depth, { tested: () => {}, threw })
    const visit = new BrunoVisit(around, new sdk.Request(request as never), name, before)
    const model = depth > MAX_NESTING ? null : yield* visit.before()
    if (model === null) return { status: visit.isSkipped ? 'skipped' : 'error', data: null }
    const sent = sentByCode(running.context, model, { follows }).catch((error: unknown) => error)
    const response = (yield sent) as CodeResponse | Error
    if (response instanceof Error) {
      yield* visit.failed(response)
      return { status: 'error', data: null }
    }
    const { status, statusText, headers, body, url, responseTime } = yield* visit.after(
      after,
      response,
      () => visit.request.url,
    )
    return { status, statusText, headers, data: body, url, responseTime, duration: responseTime }
  }

  #surroundings(depth: number, reports: Pick<VisitSurroundings, 'tested' | 'threw'>): VisitSurroundings {
    return {
      user: this.#user,
      tokens: this.#thread.tokens,
      collection: this.#settings.collection,
      environment: this.#settings.environment,
      runRequest: async (path) => drive(this.#runRequest(path, depth + 1)),
      warnOnce: (subject, text) => {
        if (!this.#thread.warned.has(subject)) this.#warn(`${subject}: ${text}`)
        this.#thread.warned.add(subject)
      },
      ...reports,
    }
  }

  #warn(text: string): void {
    const { surroundings, variables } = this.#user
    surroundings.log(variables.flight, 'warn', text)
  }
}
