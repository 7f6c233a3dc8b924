import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { texts } from '../../../shared/messages/message.ts'
import type { TryResult, TryStep } from '../../../shared/contract/contract.ts'
import { parseDuration } from '../../../shared/duration.ts'
import { checksOf } from '../../../shared/task/expressions/check.ts'
import { executionOrder, MAX_STEPS, stepTasks } from '../../../shared/task/steps/steps.ts'
import type { FlowPart } from '../../../shared/task/task.ts'
import { decideStepLanes } from '../iteration/choose-step-lanes.ts'
import { inSequence, type CompiledSteps } from '../iteration/compile-steps.ts'
import { prepareSteps, createIterationLane, type IterationLaneSettings } from '../iteration/create-iteration-lane.ts'
import type { IterationLane } from '../iteration/iteration-lane.ts'
import type { IterationOptions } from '../iteration/lane-parts.ts'
import type { Iteration } from '../iteration/state/iteration.ts'
import type { ValueSources } from '../request/variables.ts'
import { loadCodeRuntime } from '../code/lane/load-runtime.ts'
import { BranchTour } from './branch-tour.ts'
import { CodeWatcher, type CodeOfLifecycle } from './tried-code.ts'
import { hasStepCode } from '../../../shared/task/code.ts'
import type { ExecutedOnce } from './once-messages.ts'
import { describeSent } from './sent-request.ts'
import { shownValues } from './shown-values.ts'
import { PAGE_BYTES, judgeChecks, shownOutcome, shownResponseBody, lastResponse } from './try-report.ts'
import { StepWatcher, type End, type Seen } from './step-watcher.ts'
import { valueNameOf } from '../../../shared/task/expressions/value-types.ts'
import { withLists } from '../../../shared/task/steps/enabled-steps.ts'
import { blocksIn, stepsIn } from '../../../shared/task/steps/flow.ts'
import type { FlowProgram } from '../iteration/flow/flow-program.ts'
import { tracerOf } from '../transport/common/traceparent.ts'
import { worksWithOthers } from '../../../shared/task/steps/with-others.ts'
import { FlowWaits } from '../iteration/flow/flow-waits.ts'
import { SYSTEM_TIMERS } from '../schedule/pacer.ts'
import { TriedQueues, type TriedItems } from './tried-queues.ts'
import type { Workload, StepsWorkload } from '../../../shared/task/workload.ts'

const TICK_MS = 20
/** Long enough to see a server that ends the connection at once. */
const LONGEST_HOLD_MS = 1000

type Path = Pick<TryResult, 'visits' | 'stoppedAfter'>

/** Several iterations of the same user. */
export interface Iterations {
  /** They end with the first that fails. By default, there are as many as the branches of random choices need. */
  count?: number
  /** Between two of them. */
  pauseMs?: number
  /** No further request is sent after it. */
  signal?: AbortSignal | undefined
  /** Without a plan of virtual users, the user logs out after each iteration. */
  userPlan?: IterationLaneSettings['userPlan']
}

/**
 * Executes one iteration without think times. If a run would execute only one of the steps (weighted order), all are
 * executed. A flow is followed up to `MAX_STEPS` requests, with further iterations for its random choices. The result is `ok`
 * unless a run would count an iteration as failed. Throws AppError `bad-input`.
 * @param items what earlier tries have put into queues. Undefined for a setup or teardown, which has none.
 * @param stage for a setup or teardown with code, which may repeat its steps more often.
 */
export async function trySteps(
  spec: StepsWorkload,
  data: ValueSources['data'],
  token: string,
  guards: Pick<IterationOptions, 'mayReach' | 'mayStillReach' | 'mayLoadFrom' | 'watch' | 'turns'>,
  stage?: CodeOfLifecycle,
  items?: TriedItems,
  { count, pauseMs = 0, signal, userPlan }: Iterations = {},
): Promise<Omit<ExecutedOnce, 'secrets'>> {
  const lanes = await decideStepLanes(spec)
  const traced = { ...spec, ...(spec.flow && { flow: tracedFlow(spec.flow) }) }
  const prepared = prepareSteps(traced, { seed: randomInt(2 ** 32), data, token: () => token, triesRefresh: true })
  const compiled = atOnce(prepared.compiled, spec)
  const code = hasStepCode(spec) ? new CodeWatcher(spec, stage) : undefined
  const sink = new StepWatcher({ ...prepared, compiled }, code)
  const { seen } = sink
  const mostSteps = stage === undefined ? MAX_STEPS * (count ?? 1) : Infinity
  const isFull = (): boolean => signal?.aborted === true || seen.length >= mostSteps
  const trace = (sink.trace = compiled.program && traceOf(compiled.program, isFull))
  const path: Path = trace ? { visits: trace.visits } : {}
  const isStopped = (): boolean => {
    if (isFull()) path.stoppedAfter = seen.length
    return isFull()
  }
  const next = (iteration: Iteration): number => {
    const step = compiled.next(iteration)
    // Ends the iteration before this step, without a failure and with its cleanup.
    if (step >= 0 && isStopped()) iteration.lossStops = 'at-once'
    return step
  }
  const queues = items && worksWithOthers(spec) ? new TriedQueues(items) : undefined
  const settings = code && { log: code.log, store: code.store, summary: stage?.summary, isStopped }
  const lane = await createIterationLane(
    { ...prepared, spec, compiled: { ...compiled, next } },
    {
      lanes: lanes.steps,
      options: { ...optionsOfSteps(spec), ...guards },
      minBodyBytes: PAGE_BYTES,
      pausesUsers: true,
      userPlan,
      sink,
      holding: { longestWaitMs: LONGEST_HOLD_MS },
      waits: queues && triedWaits(spec, compiled, queues),
      code: settings && (await (await loadCodeRuntime())(spec, settings)),
    },
  )
  const tour = count === undefined && spec.flow ? new BranchTour(spec.flow, compiled.program!) : undefined
  const goesOn = (done: number, { failed }: End): boolean =>
    tour === undefined ? !failed && done < (count ?? 1) : tour.planNext() && !isStopped()
  const ends = await iterate(lane, sink, pauseMs, goesOn)
  const steps = seen.map((one) => stepResultOf(spec, one, one.sent && describeSent(one.sent, lanes.steps[one.step]!)))
  const ok = ends.every(({ failed }) => !failed) && !sink.hasFailedLogout
  const left = { ...unreachedIn(compiled, seen), ...leftIn(queues, code) }
  const result = { lane: lanes.choice, ...lastResponse(steps), ok, steps, ...path, ...left }
  return { ...ends.reduce(withLoopFailure, result), ...(stage && code && { passedOn: valuesOf(spec, code.values) }) }
}

/** Nothing is counted, and the caller finds the secrets in the values. */
function triedWaits(spec: Workload, { program }: CompiledSteps, queues: TriedQueues): FlowWaits {
  const unused = { scrub: (text: string) => text, secretsOf: () => [], count: () => {} }
  return new FlowWaits({ spec, program, queues, timers: SYSTEM_TIMERS, ...unused })
}

function unreachedIn({ steps }: CompiledSteps, seen: readonly Seen[]): Pick<TryResult, 'unreached'> {
  const unreached = steps.flatMap(({ name }, i) => (seen.some(({ step }) => step === i) ? [] : name))
  return unreached.length === 0 ? {} : { unreached }
}

function leftIn(
  queues: TriedQueues | undefined,
  code: CodeWatcher | undefined,
): Pick<ExecutedOnce, 'items' | 'emptyQueue' | 'shared'> {
  return {
    ...(code && { shared: code.store.values.entries() }),
    ...(queues && { items: queues.items }),
    ...(queues?.empty !== undefined && { emptyQueue: queues.empty }),
  }
}

function optionsOfSteps(spec: Workload): IterationOptions {
  return {
    maxConnections: 1,
    maxInFlight: 1,
    timeoutMs: parseDuration(spec.transport.timeout) ?? 10_000,
    keepAlive: spec.transport.keepAlive,
    connectsPerTurn: 1,
    tracer: tracerOf(spec),
  }
}

/** Returns how each iteration has ended. */
async function iterate(
  lane: IterationLane,
  sink: StepWatcher,
  pauseMs: number,
  goesOn: (done: number, last: End) => boolean,
): Promise<End[]> {
  const timer = setInterval(() => lane.tick(performance.now()), TICK_MS)
  const isBusy = (): boolean => lane.pausing + (lane.leaving ?? 0) > 0
  try {
    const ends: End[] = []
    for (let n = 1; n === 1 || goesOn(n - 1, ends.at(-1)!); n++) {
      if (n > 1) {
        await sleep(pauseMs)
        while (isBusy()) await sleep(TICK_MS)
        sink.over = Promise.withResolvers()
      }
      if (!lane.send(performance.now(), n) && n > 1) sink.cancelled()
      ends.push(await sink.over.promise)
    }
    lane.dismiss(performance.now())
    while ((lane.leaving ?? 0) > 0) await sleep(TICK_MS)
    return ends
  } finally {
    clearInterval(timer)
    lane.close()
  }
}

/** Types are only of use to the setup, which asks for them. */
function valuesOf({ setupValues = {} }: Workload, values: Iterable<[string, string]>): Record<string, string> {
  return Object.fromEntries([...values].filter(([name]) => valueNameOf(name) === name || name in setupValues))
}

type WithSteps = TryResult & { steps: TryStep[] }

/** Makes the failure of a loop the error of the result, and of the last step of its iteration unless that has its own. */
function withLoopFailure(result: WithSteps, { loopFailure: message, stepsSeen }: End): WithSteps {
  if (message === null) return result
  const error = { kind: 'check', ...texts({ message }) }
  const before = result.steps.slice(0, stepsSeen)
  const last = before.findLast(({ place }) => place !== undefined) ?? before.at(-1)
  const steps = result.steps.map((step) => (step === last ? { ...step, ok: false, error: step.error ?? error } : step))
  return { ...result, error, steps }
}

/** Removes the pauses, except in loops that wait for a condition: they would reach their limit at once. */
function atOnce(compiled: CompiledSteps, spec: StepsWorkload): CompiledSteps {
  const each = spec.stepOrder === 'weighted'
  const waiting = new Set(stepsIn(blocksIn(spec.flow).filter((block) => 'until' in block || 'while' in block)))
  const steps = compiled.steps.map((step) => ({
    ...step,
    thinkMs: (n: number) => (waiting.has(step.name) ? step.thinkMs(n) : 0),
    stopsIteration: !each && step.stopsIteration,
  }))
  const unpaced = { ...compiled, steps, pacing: undefined, skippedPauses: undefined, skippedTurns: undefined }
  return each ? { ...unpaced, ...inSequence(executionOrder(spec.steps)) } : unpaced
}

function stepResultOf(spec: StepsWorkload, seen: Seen, sent: TryStep['sent']): TryStep {
  const { step, name, place, filled, values, exchange, failure, method, url, extracted, cookieNames, timings } = seen
  const { ofCode, retryInMs, n } = seen
  const checks = exchange === null ? [] : judgeChecks(checksOf(stepTasks(spec)[step]!), exchange, filled)
  checks.push(...(ofCode?.tests ?? []))
  const isExplained = exchange !== null && ofCode?.code.thrownAt === undefined && checks.some(({ ok }) => !ok)
  return {
    name,
    method,
    url,
    ok: failure === null,
    status: exchange?.status ?? null,
    ...shownOutcome(exchange),
    head: exchange?.head?.toString('latin1') ?? '',
    ...shownResponseBody(exchange),
    ...shownValues(values, exchange),
    timings,
    checks,
    extracted: valuesOf(spec, [...(ofCode?.variables ?? []), ...Object.entries(extracted)]),
    ...(seen.recorded && { recorded: seen.recorded }),
    ...(sent && { sent }),
    ...(ofCode && { code: ofCode.code }),
    ...(place === undefined ? {} : { place }),
    ...(n > 1 && { iteration: n }),
    ...(retryInMs === null ? {} : { retryInMs: Math.round(retryInMs) }),
    ...(cookieNames.length === 0 ? {} : { cookieNames }),
    error: failure === null || isExplained ? null : { kind: failure.kind, ...texts({ message: failure.message }) },
  }
}

/** The path that a tried iteration takes through its flow. */
interface FlowTrace {
  /** How often each part and each list was entered. */
  visits: Record<string, number>
  /** The place of the current step. */
  placeOf(iteration: Iteration): string
}

/**
 * Puts each part and each list of a flow into a transaction that is named after its place. That shows the path of a
 * tried iteration, and runs pay nothing for it.
 * @param isWaiting the parts are in a loop that waits for a condition. Only there do pauses take time.
 */
function tracedFlow(parts: readonly FlowPart[], path = 'flow', isWaiting = false): FlowPart[] {
  const traced = parts.map((part, i): FlowPart => {
    const at = `${path}[${i}]`
    if (typeof part === 'string' || 'parallel' in part) return { transaction: at, do: [part] }
    if ('transaction' in part) return { transaction: at, do: tracedFlow(part.do, `${at}.do`, isWaiting) }
    if ('pause' in part && !isWaiting) return { transaction: at, do: [{ pause: '0s' }] }
    // Chance must not leave a block out.
    if ('repeat' in part) part = { ...part, repeat: String(part.repeat).replace(/^0-/, '1-') }
    const waits = isWaiting || 'until' in part || 'while' in part
    return { transaction: at, do: [withLists(part, (list, key) => tracedFlow(list, at + key, waits))] }
  })
  return [{ transaction: path, do: traced }]
}

/** @param program compiled from {@link tracedFlow}. */
function traceOf(program: FlowProgram, isOver: () => boolean): FlowTrace {
  const visits: FlowTrace['visits'] = {}
  program.watcher = {
    begin: (_, transaction) => {
      if (isOver()) return
      const place = program.transactions[transaction]!
      visits[place] = (visits[place] ?? 0) + 1
    },
    end: () => {},
  }
  const placeOf = (iteration: Iteration): string =>
    program.instructions.slice(0, program.positionOf(iteration).at).findLast((one) => one.do === 'begin')!.block
      .transaction
  return { visits, placeOf }
}
