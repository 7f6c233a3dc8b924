import { randomInt } from 'node:crypto'
import { texts } from '../../../shared/messages/message.ts'
import type { TryResult, TryStep } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import { parseDuration } from '../../../shared/duration.ts'
import { checksOf, type Check } from '../../../shared/task/expressions/check.ts'
import { MAX_STEPS, stepTasks } from '../../../shared/task/workload/steps.ts'
import type { TaskSpec, StepSpec } from '../../../shared/task/task.ts'
import { decideStepLanes } from '../iteration/choose-step-lanes.ts'
import { inSequence, type CompiledSteps } from '../iteration/compile-steps.ts'
import { prepareSteps, createIterationLane, type PreparedSteps } from '../iteration/create-iteration-lane.ts'
import type { IterationOptions } from '../iteration/iteration-lane.ts'
import type { StepFailure, IterationSink, Iteration } from '../iteration/iteration.ts'
import type { Exchange } from '../measure/checks.ts'
import { ContentDecoder } from '../measure/content-decoder.ts'
import type { ValueSources } from '../request/variables.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import { describeSent, urlOf, watchRequests } from './sent-request.ts'
import { SHOWN_BODY_BYTES, added, judge, bodyOf } from './try-report.ts'
import { valueNameOf } from '../../../shared/task/expressions/value-types.ts'
import { blocksIn, stepsIn } from '../../../shared/task/workload/flow.ts'
import { tracedFlow, traceOf, type FlowTrace } from './flow-trace.ts'
import { tracerOf, withSentTrace } from '../transport/common/traceparent.ts'

const TICK_MS = 20

type Phases = Pick<TryResult['timings'], 'dnsMs' | 'connectMs' | 'tlsMs'>

/** The result of one step. */
interface Seen {
  /** The checks of the step, with the values that they had. */
  filled: (Check | null)[]
  step: number
  place: string | undefined
  exchange: Exchange | null
  failure: StepFailure | null
  url: string
  method: string
  extracted: Record<string, string>
  cookieNames: string[]
  timings: TryResult['timings']
  /** Undefined if no request was sent. */
  sent: CompiledRequest | undefined
}

/**
 * Executes one iteration without think times. If a run would execute only one of the steps (weighted order), all are
 * executed. A flow is followed as in the first iteration of a run, up to `MAX_STEPS` requests. Throws AppError `bad-input`.
 */
export async function trySteps(
  given: TaskSpec & { steps: StepSpec[] },
  data: ValueSources['data'],
  token: string,
  guards: Pick<IterationOptions, 'mayReach' | 'mayLoadFrom' | 'watch'>,
): Promise<TryResult> {
  // The login is new, so a refused request is a failure.
  const { relogin: _, ...task } = given
  const spec = { ...task, steps: withSetup(given.steps) }
  const lanes = await decideStepLanes(spec)
  const traced = { ...spec, ...(spec.flow && { flow: tracedFlow(spec.flow) }) }
  const prepared = prepareSteps(traced, { seed: randomInt(2 ** 32), data, token: () => token })
  const compiled = atOnce(prepared.compiled, spec)
  const seen: Seen[] = []
  const trace = compiled.program && traceOf(compiled.program, () => seen.length >= MAX_STEPS)
  const path: Pick<TryResult, 'visits' | 'stoppedAfter'> = trace ? { visits: trace.visits } : {}
  const lastOfSetup = given.steps.filter(({ once }) => once === 'setup').length - 1
  const next = (iteration: Iteration): number => {
    // As in a run, the cookies of the setup are not passed on.
    if (iteration.step === lastOfSetup) iteration.jar?.clear()
    const step = compiled.next(iteration)
    if (step < 0 || seen.length < MAX_STEPS) return step
    path.stoppedAfter = seen.length
    return -1
  }
  const { promise: over, resolve } = Promise.withResolvers<void>()
  const options = {
    maxConnections: 1,
    maxInFlight: 1,
    timeoutMs: parseDuration(spec.transport.timeout) ?? 10_000,
    keepAlive: spec.transport.keepAlive,
    connectsPerTurn: 1,
    tracer: tracerOf(spec),
    ...guards,
  }
  const lane = await createIterationLane(
    { ...prepared, compiled: { ...compiled, next } },
    {
      lanes: lanes.steps,
      options,
      minBodyBytes: SHOWN_BODY_BYTES + 1,
      pausesUsers: true,
      sink: watch({ ...prepared, compiled }, seen, resolve, trace),
    },
  )
  const timer = setInterval(() => lane.tick(performance.now()), TICK_MS)
  try {
    lane.send(performance.now(), 1)
    await over
  } finally {
    clearInterval(timer)
    lane.close()
  }
  addLoopFailure(seen, prepared.iterations[0]?.loopFailure ?? null)
  const steps = seen.map((one) => {
    const sent = one.sent && describeSent(one.sent, lanes.steps[one.step]!)
    return { ...stepResultOf(spec, one), ...(sent === undefined ? {} : { sent }) }
  })
  return { lane: lanes.choice, ...lastResponse(steps), ok: steps.every(({ ok }) => ok), steps, ...path }
}

function lastResponse(steps: readonly TryStep[]): Omit<TryResult, 'lane'> {
  const {
    place: _place,
    name: _name,
    method: _method,
    url: _url,
    extracted: _extracted,
    cookieNames: _cookies,
    ...last
  } = steps.at(-1)!
  return last
}

/** Shows the failure of a loop at the last step. Throws AppError `bad-input` if no step was executed. */
function addLoopFailure(seen: readonly Seen[], message: Iteration['loopFailure']): void {
  if (message === null) return
  const last = seen.at(-1)
  if (last === undefined) throw new AppError('bad-input', message)
  last.failure ??= { kind: 'check', status: 0, message, hasNoResponse: false }
}

/** The steps of the setup come first, and those of the teardown are left out. */
function withSetup(steps: readonly StepSpec[]): StepSpec[] {
  return [
    ...steps.flatMap((step) => (step.once === 'setup' ? [{ ...step, once: 'user' as const }] : [])),
    ...steps.filter(({ once }) => once !== 'setup' && once !== 'teardown'),
  ]
}

/** Removes the pauses, except in loops that wait for a condition: they would reach their limit at once. */
function atOnce(compiled: CompiledSteps, spec: TaskSpec & { steps: StepSpec[] }): CompiledSteps {
  const each = spec.stepOrder === 'weighted'
  const waiting = new Set(stepsIn(blocksIn(spec.flow).filter((block) => 'until' in block || 'while' in block)))
  const steps = compiled.steps.map((step, index) => ({
    ...step,
    thinkMs: (n: number) => (waiting.has(spec.steps[index]!.name) ? step.thinkMs(n) : 0),
    stopsIteration: step.stopsIteration && !each,
  }))
  return each ? { ...compiled, steps, ...inSequence([...steps.keys()]) } : { ...compiled, steps }
}

/** Stores all results. Head and body are copied, because they are valid only during the call. */
function watch(
  { compiled, requests }: PreparedSteps,
  seen: Seen[],
  over: () => void,
  trace?: FlowTrace,
): IterationSink {
  /** The requests of each iteration, by its slot. */
  const built = new Map<number, Partial<CompiledRequest>>()
  const sent = new Map<number, CompiledRequest>()
  watchRequests(requests, (slot, parts) => built.set(slot, parts))
  const decoder = new ContentDecoder(SHOWN_BODY_BYTES + 1)
  let phases: Phases = { dnsMs: null, connectMs: null, tlsMs: null }
  let filled: Seen['filled'] = []
  const see = (iteration: Iteration, exchange: Exchange | null, now: number): void => {
    const { step, failure, stepSentAt, stepHeadAt, stepDueAt } = iteration
    const firstByteMs = exchange === null ? null : stepHeadAt - stepSentAt
    const timings = { ...phases, firstByteMs, totalMs: now - stepDueAt }
    seen.push({
      filled,
      step,
      place: trace?.place,
      exchange,
      failure,
      ...targetOf(compiled, iteration),
      extracted: extractedBy(compiled, iteration),
      cookieNames: iteration.jar?.names ?? [],
      timings,
      sent: sent.has(iteration.slot) ? withSentTrace(sent.get(iteration.slot)!, iteration.details) : undefined,
    })
    sent.delete(iteration.slot)
    phases = { dnsMs: null, connectMs: null, tlsMs: null }
  }
  return {
    wantsContent: () => true,
    sent: ({ slot, step, request }) =>
      sent.set(slot, request?.message == null ? { ...compiled.steps[step]!.request, ...built.get(slot) } : request),
    judge: (iteration, exchange) => {
      const { checks } = compiled.steps[iteration.step]!
      filled = checks.filled(iteration.n)
      return checks.judge(exchange, new Float64Array(checks.count), new Float64Array(checks.count))
    },
    responded: (iteration, exchange, now) => {
      const shown = { ...exchange, head: copyOf(exchange.head), body: copyOf(exchange.body) }
      if (!compiled.steps[iteration.step]!.readsBody) decoder.decode(shown)
      see(iteration, shown, now)
    },
    stepEnded: (iteration, now) => {
      const { step, failure, loading, stepDueAt } = iteration
      if (failure?.hasNoResponse === true) return see(iteration, null, now)
      if (loading === null) return
      // The step lasts until the files of its page are loaded, and can fail because of them.
      const page = seen.findLast((one) => one.step === step)!
      page.failure = failure
      page.timings.totalMs = now - stepDueAt
    },
    ended: over,
    cancelled: over,
    dropped: over,
    idle: () => {},
    connected: (dnsMs, connectMs, tlsMs) => void (phases = withConnection(phases, dnsMs, connectMs, tlsMs)),
  }
}

function withConnection(phases: Phases, dnsMs: number, connectMs: number, tlsMs: number): Phases {
  return {
    dnsMs: added(phases.dnsMs, dnsMs),
    connectMs: added(phases.connectMs, connectMs),
    tlsMs: added(phases.tlsMs, tlsMs),
  }
}

function targetOf(compiled: CompiledSteps, { step, request, path }: Iteration): { method: string; url: string } {
  const target = request ?? compiled.steps[step]!.request
  return { method: target.method, url: urlOf(target, path === '' ? target.path : path) }
}

function extractedBy(compiled: CompiledSteps, { step, values }: Iteration): Record<string, string> {
  return Object.fromEntries(
    compiled.steps[step]!.extracts.flatMap(({ extractor, place }) =>
      values[place] == null ? [] : [[extractor.name, values[place]]],
    ),
  )
}

function stepResultOf(
  spec: TaskSpec & { steps: StepSpec[] },
  { step, place, filled, exchange, failure, method, url, extracted, cookieNames, timings }: Seen,
): TryStep {
  const checks = exchange === null ? [] : judge(checksOf(stepTasks(spec)[step]!), exchange, filled)
  const failed = checks.some(({ ok }) => !ok)
  return {
    name: spec.steps[step]!.name,
    method,
    url,
    ok: failure === null,
    status: exchange?.status ?? null,
    head: exchange?.head?.toString('latin1') ?? '',
    ...bodyOf(exchange),
    timings,
    checks,
    // Types are only of use to the setup, which asks for them.
    extracted: Object.fromEntries(
      Object.entries(extracted).filter(([name]) => valueNameOf(name) === name || name in (spec.setupValues ?? {})),
    ),
    ...(place === undefined ? {} : { place }),
    ...(cookieNames.length === 0 ? {} : { cookieNames }),
    error: failure === null || failed ? null : { kind: failure.kind, ...texts({ message: failure.message }) },
  }
}

function copyOf(bytes: Buffer | null): Buffer | null {
  return bytes === null ? null : Buffer.from(bytes)
}
