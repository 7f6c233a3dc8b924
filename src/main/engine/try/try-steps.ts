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

/** Several iterations of the same user. They end with the first that fails. */
export interface Iterations {
  count: number
  /** Between two of them. */
  pauseMs?: number
  /** No further request is sent after it. */
  signal?: AbortSignal | undefined
  /** Without a plan of virtual users, the user logs out after each iteration. */
  userPlan?: IterationLaneSettings['userPlan']
}

/**
 * Executes one iteration without think times. If a run would execute only one of the steps (weighted order), all are
 * executed. A flow is followed as in the first iteration of a run, up to `MAX_STEPS` requests. The result is `ok` unless
 * a run would count the iteration as failed. Throws AppError `bad-input`.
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
  { count, pauseMs = 0, signal, userPlan }: Iterations = { count: 1 },
): Promise<Omit<ExecutedOnce, 'secrets'>> {
  const lanes = await decideStepLanes(spec)
  const traced = { ...spec, ...(spec.flow && { flow: tracedFlow(spec.flow) }) }
  const prepared = prepareSteps(traced, { seed: randomInt(2 ** 32), data, token: () => token, triesRefresh: true })
  const compiled = atOnce(prepared.compiled, spec)
  const code = hasStepCode(spec) ? new CodeWatcher(spec, stage) : undefined
  const sink = new StepWatcher({ ...prepared, compiled }, code)
  const { seen } = sink
  const isFull = (): boolean => signal?.aborted === true || (stage === undefined && seen.length >= MAX_STEPS * count)
  const trace = (sink.trace = compiled.program && traceOf(compiled.program, isFull))
  const path: Path = trace ? { visits: trace.visits } : {}
  const isStopped = (): boolean => {
    if (isFull()) path.stoppedAfter = seen.length
    return isFull()
  }
  const next = (iteration: Iteration): number => {
    const step = compiled.next(iteration)
    return step >= 0 && isStopped() ? -1 : step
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
  const { failed, loopFailure } = await iterate(lane, sink, count, pauseMs)
  const steps = seen.map((one) => stepResultOf(spec, one, one.sent && describeSent(one.sent, lanes.steps[one.step]!)))
  const hasLeft = prepared.flights.every(({ iteration }) => !iteration.isLeaving || !iteration.failed)
  const result = {
    lane: lanes.choice,
    ...lastResponse(steps),
    ok: !failed && hasLeft,
    steps,
    ...path,
    ...leftIn(queues, code),
  }
  return { ...withLoopFailure(result, loopFailure), ...(stage && code && { passedOn: valuesOf(spec, code.values) }) }
}

/** Nothing is counted, and the caller finds the secrets in the values. */
function triedWaits(spec: Workload, { program }: CompiledSteps, queues: TriedQueues): FlowWaits {
  const unused = { scrub: (text: string) => text, secretsOf: () => [], count: () => {} }
  return new FlowWaits({ spec, program, queues, timers: SYSTEM_TIMERS, ...unused })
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

async function iterate(lane: IterationLane, sink: StepWatcher, count: number, pauseMs: number): Promise<End> {
  const timer = setInterval(() => lane.tick(performance.now()), TICK_MS)
  try {
    let end: End = { failed: false, loopFailure: null }
    for (let n = 1; n <= count && !end.failed; n++) {
      if (n > 1) {
        await sleep(pauseMs)
        sink.over = Promise.withResolvers()
      }
      if (!lane.send(performance.now(), n) && n > 1) sink.cancelled()
      end = await sink.over.promise
    }
    lane.dismiss(performance.now())
    while ((lane.leaving ?? 0) > 0) await sleep(TICK_MS)
    return end
  } finally {
    clearInterval(timer)
    lane.close()
  }
}

/** Types are only of use to the setup, which asks for them. */
function valuesOf({ setupValues = {} }: Workload, values: Iterable<[string, string]>): Record<string, string> {
  return Object.fromEntries([...values].filter(([name]) => valueNameOf(name) === name || name in setupValues))
}

/** Makes the failure of a loop the error of the result, and of the last step unless that has its own. */
function withLoopFailure(result: TryResult & { steps: TryStep[] }, message: Iteration['loopFailure']): TryResult {
  if (message === null) return result
  const error = { kind: 'check', ...texts({ message }) }
  const last = result.steps.findLast(({ place }) => place !== undefined) ?? result.steps.at(-1)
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
  return each ? { ...compiled, steps, ...inSequence(executionOrder(spec.steps)) } : { ...compiled, steps }
}

function stepResultOf(spec: StepsWorkload, seen: Seen, sent: TryStep['sent']): TryStep {
  const { step, name, place, filled, values, exchange, failure, method, url, extracted, cookieNames, timings } = seen
  const { ofCode, retryInMs } = seen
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
    ...(retryInMs === null ? {} : { retryInMs: Math.round(retryInMs) }),
    ...(cookieNames.length === 0 ? {} : { cookieNames }),
    error: failure === null || isExplained ? null : { kind: failure.kind, ...texts({ message: failure.message }) },
  }
}

/** The path that a tried iteration takes through its flow. */
interface FlowTrace {
  /** How often each part and each list was entered. */
  visits: Record<string, number>
  /** The part that was entered last. */
  place?: string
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
    const waits = isWaiting || 'until' in part || 'while' in part
    return { transaction: at, do: [withLists(part, (list, key) => tracedFlow(list, at + key, waits))] }
  })
  return [{ transaction: path, do: traced }]
}

/** @param program compiled from {@link tracedFlow}. */
function traceOf(program: FlowProgram, isOver: () => boolean): FlowTrace {
  const trace: FlowTrace = { visits: {} }
  program.watcher = {
    begin: (_, transaction) => {
      if (isOver()) return
      trace.place = program.transactions[transaction]!
      trace.visits[trace.place] = (trace.visits[trace.place] ?? 0) + 1
    },
    end: () => {},
  }
  return trace
}
