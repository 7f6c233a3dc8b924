import type { LogLevel } from '../../../../shared/contract/script-log.ts'
import { msg } from '../../../../shared/messages/en/code.ts'
import { english } from '../../../../shared/messages/message.ts'
import { show } from '../../../../shared/suggest.ts'
import { codeOfStep, codePlaces, flowCode, moduleCode, sharedCode } from '../../../../shared/task/code.ts'
import { adaptersOf } from '../../../../shared/task/code/code-mentions.ts'
import { habitsIn, type Habits } from '../../../../shared/task/code/habits.ts'
import { defaultCheckOf, parsedChecks } from '../../../../shared/task/expressions/check.ts'
import {
  ARTILLERY_ADAPTER,
  BRUNO_ADAPTER,
  DOT_HTTP_ADAPTER,
  JMETER_ADAPTER,
} from '../../../../shared/task/code-modules.ts'
import type { StepSpec } from '../../../../shared/task/task.ts'
import { stepTasks } from '../../../../shared/task/steps/steps.ts'
import { keepsUsers } from '../../../../shared/task/users/user-rows.ts'
import { judgeOf, type Exchange } from '../../measure/checks.ts'
import { splitRequest } from '../../transport/common/compiled-request.ts'
import type { CompiledSteps } from '../../iteration/compile-steps.ts'
import type { Flight } from '../../iteration/state/flight.ts'
import type { StepFailure } from '../../iteration/state/step-failure.ts'
import type { CodeOfLane, CreateCode, LaneOfCode } from '../../iteration/step-code.ts'
import type { VirtualUser } from '../../iteration/state/virtual-user.ts'
import { CodeResponse, copiedExchange } from '../code-response.ts'
import { codeConsole, CodeUser, type CodeLog, type CodeSurroundings } from '../code-user.ts'
import { TaskCode, type CompiledCode } from '../compiled-code.ts'
import { writeBigIntsAsNumbers } from '../exact-json.ts'
import { addSugar } from '../sugar.ts'
import { preloadLibraries, preloadRandomValues, extendLikePostman } from '../libraries.ts'
import { LoadedModules } from '../loaded-modules.ts'
import { compilePostmanRequest } from '../postman-request.ts'
import { urlEncoder, type Pair, type RequestRoute } from '../request-parts.ts'
import { LEFT, ScriptCall } from '../script-call.ts'
import { compileFilledRequest, type StepRequest } from '../step-request.ts'
import { describeThrown, StepRun, type RunSurroundings } from '../step-run.ts'
import { StatusWatch, watchAssertions } from '../status-watch.ts'
import { TaskVariables } from '../task-variables.ts'
import { UserVariables } from '../user-variables.ts'
import { hideWatching } from '../watched-text.ts'
import { compileAwaitedCode, type Turn } from './awaited-code.ts'
import { keptRowsNoter, onceWarner } from './code-notes.ts'
import { scrubberOf } from '../../request/scrubber.ts'
import { SharedStore } from '../../shared-values/shared-store.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

export interface CodeSettings {
  log?: CodeLog | undefined
  /** Whether a line that code logs is wanted. Default: all are. */
  admits?: ((level: LogLevel) => boolean) | undefined
  /** Holds `pm.shared`. Default: that of the process. */
  store?: SharedStore | undefined
  /** Becomes `pm.summary`. */
  summary?: unknown
  /** Asked before code chooses the next step. True ends the iteration. */
  isStopped?: (() => boolean) | undefined
}

type Adapter = (modules: LoadedModules, spec: Workload) => (user: CodeUser) => unknown

/** A loader for each of `CODE_ADAPTERS`. */
const ADAPTERS: Readonly<Record<string, () => Promise<Adapter>>> = {
  [ARTILLERY_ADAPTER]: async () => (await import('../artillery/artillery.ts')).artilleryAdapter,
  [BRUNO_ADAPTER]: async () => (await import('../bruno/bruno.ts')).brunoAdapter,
  [DOT_HTTP_ADAPTER]: async () => (await import('../dot-http/dot-http.ts')).dotHttpAdapter,
  [JMETER_ADAPTER]: async () => (await import('../jmeter/adapter.ts')).jmeterAdapter,
}

interface CodedStepsParts extends CodeSettings, LaneOfCode {
  adapters: readonly (readonly [name: string, Adapter])[]
}

/** Loads what the scripts name, also the adapters for other tools. The product calls this only through `loadCodeRuntime`. */
export async function prepareCode(spec: Workload, settings: CodeSettings): Promise<CreateCode> {
  preloadLibraries(codePlaces(spec).map(({ text }) => text))
  preloadRandomValues(JSON.stringify(spec))
  extendLikePostman()
  const habits = spec.steps?.map(habitsIn(spec)) ?? []
  if (habits.some(({ hasSugar }) => hasSugar)) addSugar()
  if (habits.some(({ keepsTypes }) => keepsTypes)) writeBigIntsAsNumbers()
  watchAssertions()
  hideWatching()
  const adapters = await Promise.all(adaptersOf(spec).map(async (name) => [name, await ADAPTERS[name]!()] as const))
  return (lane) => new CodedSteps({ ...settings, ...lane, adapters })
}

interface CodedStep {
  spec: StepSpec
  before: readonly CompiledCode[]
  after: readonly CompiledCode[]
  /** Null for code of the flow. */
  request(flight: Flight): StepRequest | null
  /** The default check of the status, if it is left to the time when the scripts have ended. */
  defaultCheck: { name: string; judge: ReturnType<typeof judgeOf> } | null
  habits: Habits
  readPause: CompiledSteps['steps'][number]['readPause']
}

/** Where a flight is with its code. */
interface Progress {
  run: StepRun | null
  /** Set while scripts run after a response, which is reported when they have ended. */
  responded: { exchange: Exchange; at: number } | null
  /** When the response arrived. The time of the scripts is no part of the step. */
  respondedAt: number | null
  /** Continues the iteration, once the lane is ready for that. */
  resume: (() => void) | null
  jumps: number
}

/** Limits the loops that `setNextRequest` can form. */
const MAX_JUMPS = 10_000

/** Executes the code around the steps of an `IterationLane`. */
class CodedSteps implements CodeOfLane {
  readonly #spec: CodedStepsParts['spec']
  readonly #compiled: CompiledSteps
  readonly #surroundings: CodeSurroundings & RunSurroundings
  readonly #isStopped: CodeSettings['isStopped']
  readonly #variables: TaskVariables
  /** Those of shared code and of the flow. */
  readonly #habits: Habits
  readonly #shared: readonly CompiledCode[]
  readonly #steps: readonly CodedStep[]
  readonly #missingAfter: ReturnType<typeof compileAwaitedCode>
  /** By slot. */
  readonly #progress: Progress[] = []

  constructor(parts: CodedStepsParts) {
    const { spec, compiled, requests, sink, send, waits, adapters, log = () => {}, summary, isStopped } = parts
    this.#spec = spec
    this.#isStopped = isStopped
    this.#compiled = compiled
    // Initial values and the requests of other tools have `vars` and `env` as they are written.
    const values = { ...compiled.values!, changing: undefined }
    const warn = onceWarner(log)
    this.#variables = new TaskVariables(spec, values)
    const habitsOf = habitsIn(spec)
    this.#habits = habitsOf()
    const code = new TaskCode(codePlaces(spec))
    const routeOf = routes(spec, compiled)
    const { name: taskName } = spec
    const iterationCount = iterationsOfUser(spec)
    const masked = maskedLog(parts, log)
    const modules = modulesOf(spec, this.#variables, masked, this.#habits)
    this.#surroundings = {
      code,
      log: masked,
      modules,
      adapters: new Map(adapters.map(([name, adapter]) => [name, adapter(modules, spec)])),
      waits,
      sharing: sharingOf(parts),
      taskName,
      iterationCount,
      keepsUsers: keepsUsers(spec.load),
      warn,
      noteKept: keptRowsNoter(spec, log),
      summary,
      sink,
      send,
      route: routeOf(0),
    }
    this.#shared = sharedCode(spec).map((place) => code.compile(place, true))
    const ofTask = stepTasks(spec).map((task, i): CodedStep => {
      const step = spec.steps[i]!
      const habits = habitsOf(step)
      return {
        spec: step,
        before: codeOfStep(spec, i, 'before').map((place) => code.compile(place)),
        after: codeOfStep(spec, i, 'after').map((place) => code.compile(place)),
        request: (habits.fillsAfterScripts ? compilePostmanRequest : compileFilledRequest)({
          step,
          habits,
          auth: task.auth,
          sources: values,
          requests,
          route: routeOf(i),
          isUsedSimply: code.usesRequestSimply && parts.adapters.length === 0,
          warn,
        }),
        habits,
        readPause: compiled.steps[i]!.readPause,
        defaultCheck: task.code?.after === undefined ? null : compiledCheck(defaultCheckOf(task)),
      }
    })
    this.#steps = [...ofTask, ...stepsOfFlowCode(spec, code, this.#habits)]
    this.#missingAfter = compileAwaitedCode(spec, compiled)
    watchRejections(code, log)
  }

  get readsRedirects(): boolean {
    return this.#habits.readsRedirects
  }

  begin(flight: Flight, then: () => void): void {
    if (!keepsUsers(this.#spec.load)) flight.user.codeState = null
    const user = this.#userOf(flight)
    const progress = this.#progressOf(flight)
    user.iterations++
    user.variables.follow(flight)
    progress.run = null
    progress.jumps = 0
    if (user.isReady) return then()
    // The tests of shared code count for the first step.
    flight.step = 0
    const run = (progress.run = new StepRun(this.#surroundings, user, flight, {
      spec: null,
      habits: this.#habits,
      request: null,
    }))
    run.execute(this.#shared, 'prerequest', () => {
      this.#checkAwaited(run, 'shared')
      user.isReady = run.failure === null
      then()
    })
  }

  before(flight: Flight, then: (isSkipped: boolean, isPlaceholder?: boolean) => void): void {
    const since = performance.now()
    const step = this.#steps[flight.step]!
    const progress = this.#progressOf(flight)
    const user = this.#userOf(flight)
    const ofShared = user.isReady ? null : this.#progressOf(flight.iteration).run?.failure
    user.variables.follow(flight)
    const run = new StepRun(this.#surroundings, user, flight, { ...step, request: step.request(flight) })
    progress.run = run
    progress.respondedAt = null
    if (ofShared != null) run.failure = ofShared
    run.execute(ofShared == null ? step.before : [], 'prerequest', () => {
      if (ofShared == null && !run.isSkipped && this.#checkAwaited(run, `${flight.step} before`)) run.isRefused = true
      if (run.stepRequest === null) return this.#endFlowCode(flight, run, since, () => then(false))
      const isSent = ofShared == null && !run.isSkipped && this.#finishRequest(flight, run)
      flight.dueAt += performance.now() - since
      if (isSent) return then(false)
      this.#checkNext(flight, run)
      flight.failure = run.failure && { ...run.failure, hasNoResponse: true, isFatal: run.isFatal }
      // Users who send nothing must not keep the thread from its other work.
      setImmediate(() => {
        if (progress.run !== run) return
        if (run.isRefused) this.after(flight, since, () => then(false))
        else then(run.failure === null, step.habits.isPlaceholder)
      })
    })
  }

  responded(flight: Flight, given: Exchange, now: number): void {
    const step = this.#steps[flight.step]!
    const { after } = step
    const progress = this.#progressOf(flight)
    const run = progress.run!
    const exchange = after.length === 0 ? given : copiedExchange(given)
    progress.responded = { exchange, at: now }
    progress.respondedAt = now
    flight.awaitsCode = true
    if (after.length > 0) {
      const { request, text } = flight
      const ofStep = this.#compiled.steps[flight.step]!.request
      run.stepRequest!.responded(() => request ?? (text === '' ? ofStep : { ...ofStep, ...splitRequest(text) }))
      run.response = new CodeResponse(exchange)
      run.statusWatch = CodeResponse.watch(run.response)
    }
    run.execute(after, 'test', () => {
      // A response that has failed says more, and need not have had the value.
      if (flight.failure === null) this.#checkAwaited(run, `${flight.step} after`)
      this.#report(flight, progress)
      const { resume } = progress
      progress.resume = null
      resume?.()
    })
  }

  after(flight: Flight, now: number, then: (endedAt: number) => void): void {
    const progress = this.#progressOf(flight)
    const { habits, after } = this.#steps[flight.step]!
    const { respondedAt, run } = progress
    if (respondedAt === null) {
      // The scripts may decide which request follows.
      const isExecuted = habits.runsWithoutResponse && flight.failure?.hasNoResponse === true
      return run!.execute(isExecuted ? after : [], 'test', () => {
        if (isExecuted && run!.isFatal) flight.failure = { ...flight.failure!, isFatal: true }
        then(now)
      })
    }
    const resume = (): void => {
      if (flight.loading === null) return then(respondedAt)
      // The step goes on with the files of its page.
      const spentMs = performance.now() - respondedAt
      flight.dueAt += spentMs
      flight.sentAt += spentMs
      flight.headAt += spentMs
      then(respondedAt + spentMs)
    }
    if (progress.responded === null) resume()
    else progress.resume = resume
  }

  next(flight: Flight): number | undefined {
    const progress = this.#progressOf(flight)
    const next = progress.run?.next ?? null
    // Otherwise each user would keep its last request and response while it pauses, and their pools of bytes.
    flight.own = flight.request = flight.generated = null
    if (progress.run?.user.isReady === true) progress.run = null
    if (next === null || !flight.user.isPrepared) return undefined
    if (next.name != null && this.#isStopped?.() === true) return -1
    const { iteration } = flight
    iteration.seedNumber = iteration.newSeedNumber()
    if (++progress.jumps <= MAX_JUMPS) return this.#stepNamed(next.name)
    iteration.failed = true
    iteration.loopFailure = msg('code.tooManySteps', { most: MAX_JUMPS })
    return -1
  }

  cancel(flight: Flight): boolean {
    const progress = this.#progress[flight.slot]
    if (progress?.run == null) return false
    progress.run.cancel()
    if (progress.responded !== null) {
      this.#report(flight, progress, true)
      this.#surroundings.sink.stepEnded(flight, progress.respondedAt!)
    }
    progress.run = progress.resume = null
    return true
  }

  close(): void {
    // Parallel steps would start the scripts that wait for a cancelled one.
    for (const progress of this.#progress.filter(Boolean).toReversed()) {
      progress.run?.cancel()
      progress.run = null
    }
  }

  /** Returns whether it has failed the step. */
  #checkAwaited(run: StepRun, turn: Turn): boolean {
    const failure = run.hasThrown ? null : this.#missingAfter(run.user, turn)
    if (failure !== null) run.fail(failure)
    return failure !== null
  }

  #endFlowCode(flight: Flight, run: StepRun, since: number, then: () => void): void {
    this.#checkNext(flight, run)
    flight.failure = run.failure && { ...run.failure, isFatal: run.isFatal }
    // An iteration that has tested something counts for the error rate, even without a request.
    flight.iteration.isUnderway ||= run.tests > 0
    // A loop of only code must not keep the thread from its other work.
    setImmediate(() => {
      if (this.#progressOf(flight).run !== run) return
      flight.dueAt += performance.now() - since
      then()
    })
  }

  /** Returns whether the request can be sent. */
  #finishRequest(flight: Flight, run: StepRun): boolean {
    if (run.isFatal || run.isRefused || (run.hasThrown && !run.habits.goesOnAfterException)) return false
    try {
      run.user.variables.enter(flight, run.habits)
      flight.own = run.stepRequest!.finish(run.user.variables.variables)
      return true
    } catch (error) {
      run.fail(msg('code.requestInvalid', { problem: describeThrown(error, false) }))
      return false
    }
  }

  #report(flight: Flight, progress: Progress, isCancelled = false): void {
    const { sink } = this.#surroundings
    const { exchange, at } = progress.responded!
    const run = progress.run!
    progress.responded = null
    this.#checkNext(flight, run)
    if (run.failure !== null && !run.failure.isUntested && flight.failure !== null) flight.failure.isUntested = false
    flight.failure ??= run.failure
    // A test that has refused the status need not be repeated. A cancelled script may not have reached its test yet.
    const isTested = run.statusWatch?.isNamed === true || (run.statusWatch?.isCompared === true && run.failure !== null)
    if (StatusWatch.latest === run.statusWatch) StatusWatch.latest = null
    const { defaultCheck: check } = this.#steps[flight.step]!
    if (check !== null && (run.checksStatus ?? !isTested) && !isCancelled) {
      const wrong = check.judge(exchange)
      sink.tested?.(flight, check.name, wrong && english(wrong.message))
      const { goesOn: _, ...others }: Partial<StepFailure> = flight.failure ?? { isUntested: true }
      if (wrong !== null) flight.failure = { ...others, kind: 'check', ...wrong, hasNoResponse: false }
    }
    if (run.isFatal) flight.failure = { ...flight.failure!, isFatal: true }
    const { readPause } = this.#steps[flight.step]!
    sink.responded(flight, exchange, at, flight.checkPause(isCancelled ? undefined : readPause))
    flight.awaitsCode = false
    flight.onJudged?.()
    flight.onJudged = null
  }

  #checkNext(flight: Flight, run: StepRun): void {
    if (run.next === null) return
    const { name } = run.next
    const { once } = this.#steps[flight.step]!.spec
    const { flow, stepOrder } = this.#spec
    const isInSequence = flow === undefined && stepOrder !== 'weighted'
    if (once !== undefined || !flight.isMain || (!isInSequence && name !== null)) {
      run.next = null
      run.fail(msg('code.nextInFlow'))
    } else if (name !== null && !run.habits.endsAtUnknownNext && this.#stepNamed(name) < 0)
      run.fail(msg('code.nextUnknown', { name: show(name) }))
  }

  /** An id counts before a name, and the last step with a name before the others. */
  #stepNamed(name: unknown): number {
    const find = (nameOf: (step: StepSpec) => string | undefined): number =>
      this.#spec.steps.findLastIndex((step) => step.once === undefined && nameOf(step) === String(name))
    if (name == null) return -1
    const byId = find(({ postman }) => postman?.id)
    return byId >= 0 ? byId : find((step) => step.postman?.name ?? step.name)
  }

  #userOf(flight: Flight): CodeUser {
    const known = codeUserOf(flight.user)
    if (known !== null) return known
    const { sink } = this.#surroundings
    const variables = new UserVariables(this.#variables, flight, this.#habits, sink)
    const user = new CodeUser(this.#surroundings, variables)
    flight.user.codeState = user
    flight.user.values = variables
    return user
  }

  #progressOf({ slot }: { slot: number }): Progress {
    return (this.#progress[slot] ??= { run: null, responded: null, respondedAt: null, resume: null, jumps: 0 })
  }
}

function compiledCheck(name: string | null): CodedStep['defaultCheck'] {
  return name === null ? null : { name, judge: judgeOf(parsedChecks([name])[0]!) }
}

function codeUserOf({ codeState }: VirtualUser): CodeUser | null {
  return codeState as CodeUser | null
}

function stepsOfFlowCode(spec: Workload, code: TaskCode, habits: Habits): CodedStep[] {
  return flowCode(spec).map(({ name, place }) => ({
    spec: { name, request: spec.request },
    before: [code.compile(place)],
    after: [],
    request: () => null,
    readPause: undefined,
    defaultCheck: null,
    habits,
  }))
}

function sharingOf({ store = SharedStore.ofProcess(), spec, sink }: CodedStepsParts): CodeSurroundings['sharing'] {
  return { store, scrub: scrubberOf(spec), secretsOf: (flight) => sink.heldSecrets?.(flight.iteration) ?? [] }
}

function maskedLog({ sink, admits }: CodedStepsParts, log: CodeLog): CodeSurroundings['log'] {
  return (flight, level, line) => {
    if (admits?.(level) === false) return
    const text = typeof line === 'string' ? line : line()
    if (sink.logged === undefined) log(level, text)
    else sink.logged(flight, text, (masked) => log(level, masked))
  }
}

function modulesOf(
  spec: Workload,
  { fixed }: TaskVariables,
  log: CodeSurroundings['log'],
  habits: Habits,
): LoadedModules {
  const modules: LoadedModules = new LoadedModules(moduleCode(spec), {
    console: codeConsole((...line) => log(modules.caller!.flight, ...line)) as Console,
    env: Object.fromEntries([...fixed.environment].map(([name, { value }]) => [name, value])),
    isWatched: habits.resolvesModules,
  })
  return modules
}

function routes({ code, transport }: Workload, { steps }: CompiledSteps): (step: number) => RequestRoute {
  const servers = Object.entries(code?.servers ?? {})
    .map((pair) => pair.map((address) => address.replace(/\/+$/, '')) as Pair)
    .sort(([a], [b]) => b.length - a.length)
  return (step) => {
    const { source: _, stream: __, signer: ___, grpc: _grpc, json: _json, ...like } = steps[step]!.request
    return {
      like: { ...like, http2: transport.protocol === 'http2', message: null, login: undefined },
      servers,
      keepAlive: transport.keepAlive,
      encodeUrl: urlEncoder(),
    }
  }
}

function iterationsOfUser({ load: { iterationsPerUser, requests, connections = 1 } }: Workload): number {
  return iterationsPerUser ?? (requests === undefined ? Infinity : Math.ceil(requests / connections))
}

let rejected: ((error: unknown) => void) | undefined

/** A promise of code that is rejected without a handler fails its step. It must not end the thread. */
function watchRejections(code: TaskCode, log: CodeLog): void {
  if (rejected === undefined) process.on('unhandledRejection', (error) => rejected!(error))
  rejected = (error) => {
    if (ScriptCall.latest !== null) ScriptCall.latest.fail(error)
    else if (error !== LEFT)
      log('error', `${code.lineOf(error)?.place.label ?? 'code'}: ${describeThrown(error, true)}`)
  }
}
