import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { texts } from '../../../shared/messages/message.ts'
import type { TryResult, TryStep } from '../../../shared/contract/contract.ts'
import { parseDuration } from '../../../shared/duration.ts'
import { checksOf, type Check } from '../../../shared/task/expressions/check.ts'
import { executionOrder, MAX_STEPS, stepTasks } from '../../../shared/task/workload/steps.ts'
import type { FlowPart, StepSpec, TaskSpec } from '../../../shared/task/task.ts'
import { decideStepLanes } from '../iteration/choose-step-lanes.ts'
import { inSequence, type CompiledSteps } from '../iteration/compile-steps.ts'
import { prepareSteps, createIterationLane, type PreparedSteps } from '../iteration/create-iteration-lane.ts'
import type { IterationOptions } from '../iteration/iteration-lane.ts'
import type { StepFailure, IterationSink, Iteration } from '../iteration/iteration.ts'
import type { Exchange } from '../measure/checks.ts'
import { ContentDecoder } from '../measure/content-decoder.ts'
import type { ValueSources } from '../request/variables.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import { describeSent, sentUrl, watchRequests } from './sent-request.ts'
import {
  PAGE_BYTES,
  SHOWN_BODY_BYTES,
  added,
  judgeChecks,
  shownResponseBody,
  isPage,
  lastResponse,
} from './try-report.ts'
import { valueNameOf } from '../../../shared/task/expressions/value-types.ts'
import { withLists } from '../../../shared/task/workload/enabled-steps.ts'
import { blocksIn, stepsIn } from '../../../shared/task/workload/flow.ts'
import type { FlowProgram } from '../iteration/flow-program.ts'
import { tracerOf, withSentTrace } from '../transport/common/traceparent.ts'

const TICK_MS = 20

type Phases = Pick<TryResult['timings'], 'dnsMs' | 'connectMs' | 'tlsMs'>

/** The result of one step. */
interface Seen {
  /** The checks of the step, with the values that they had. Empty if the response was not checked. */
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
 * executed. A flow is followed as in the first iteration of a run, up to `MAX_STEPS` requests. The result is `ok` unless
 * a run would count the iteration as failed. Throws AppError `bad-input`.
 */
export async function trySteps(
  spec: TaskSpec & { steps: StepSpec[] },
  data: ValueSources['data'],
  token: string,
  guards: Pick<IterationOptions, 'mayReach' | 'mayLoadFrom' | 'watch'>,
): Promise<TryResult> {
  const lanes = await decideStepLanes(spec)
  const traced = { ...spec, ...(spec.flow && { flow: tracedFlow(spec.flow) }) }
  const prepared = prepareSteps(traced, { seed: randomInt(2 ** 32), data, token: () => token })
  const compiled = atOnce(prepared.compiled, spec)
  const seen: Seen[] = []
  const trace = compiled.program && traceOf(compiled.program, () => seen.length >= MAX_STEPS)
  const path: Pick<TryResult, 'visits' | 'stoppedAfter'> = trace ? { visits: trace.visits } : {}
  const next = (iteration: Iteration): number => {
    const step = compiled.next(iteration)
    if (step < 0 || seen.length < MAX_STEPS) return step
    path.stoppedAfter = seen.length
    return -1
  }
  const { promise: over, resolve } = Promise.withResolvers<Pick<Iteration, 'failed' | 'loopFailure'>>()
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
      minBodyBytes: PAGE_BYTES,
      pausesUsers: true,
      sink: watch({ ...prepared, compiled }, seen, resolve, trace),
    },
  )
  const timer = setInterval(() => lane.tick(performance.now()), TICK_MS)
  try {
    lane.send(performance.now(), 1)
    await over
    lane.dismiss(performance.now())
    while ((lane.leaving ?? 0) > 0) await sleep(TICK_MS)
  } finally {
    clearInterval(timer)
    lane.close()
  }
  const steps = seen.map((one) => {
    const sent = one.sent && describeSent(one.sent, lanes.steps[one.step]!)
    return { ...stepResultOf(spec, one), ...(sent === undefined ? {} : { sent }) }
  })
  const { failed, loopFailure } = await over
  const hasLeft = prepared.iterations.every((one) => !one.isLeaving || !one.failed)
  const result = { lane: lanes.choice, ...lastResponse(steps), ok: !failed && hasLeft, steps, ...path }
  return withLoopFailure(result, loopFailure)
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
function atOnce(compiled: CompiledSteps, spec: TaskSpec & { steps: StepSpec[] }): CompiledSteps {
  const each = spec.stepOrder === 'weighted'
  const waiting = new Set(stepsIn(blocksIn(spec.flow).filter((block) => 'until' in block || 'while' in block)))
  const steps = compiled.steps.map((step, index) => ({
    ...step,
    thinkMs: (n: number) => (waiting.has(spec.steps[index]!.name) ? step.thinkMs(n) : 0),
    stopsIteration: !each && step.stopsIteration,
  }))
  return each ? { ...compiled, steps, ...inSequence(executionOrder(spec.steps)) } : { ...compiled, steps }
}

/** Stores all results. Head and body are copied, because they are valid only during the call. */
function watch(
  { specs, compiled, requests }: PreparedSteps,
  seen: Seen[],
  over: (end: Pick<Iteration, 'failed' | 'loopFailure'>) => void,
  trace?: FlowTrace,
): IterationSink {
  /** The requests of each iteration, by its slot. */
  const built = new Map<number, Partial<CompiledRequest>>()
  const sent = new Map<number, CompiledRequest>()
  watchRequests(requests, (slot, parts) => built.set(slot, parts))
  const decoder = new ContentDecoder(PAGE_BYTES)
  let phases: Phases = { dnsMs: null, connectMs: null, tlsMs: null }
  let filled: Seen['filled'] = []
  const see = (iteration: Iteration, exchange: Exchange | null, now: number): void => {
    const { step, failure, stepSentAt, stepHeadAt, stepDueAt } = iteration
    const firstByteMs = exchange === null ? null : stepHeadAt - stepSentAt
    const isRefused = isRefusal(compiled, iteration, exchange)
    seen.push({
      filled: isRefused ? [] : filled,
      step,
      // A new login interrupts the flow, and is not part of it.
      place: specs[step]!.once === undefined ? trace?.place : undefined,
      exchange,
      failure,
      ...targetOf(compiled, iteration),
      extracted: isRefused ? {} : extractedBy(compiled, iteration),
      cookieNames: iteration.jar?.names ?? [],
      timings: { ...phases, firstByteMs, totalMs: now - stepDueAt },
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
      if (!compiled.steps[iteration.step]!.readsBody || isRefusal(compiled, iteration, exchange)) decoder.decode(shown)
      see(iteration, withNeededBody(shown, compiled.maxBodyBytes), now)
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
    ended: ({ failed, loopFailure }) => over({ failed, loopFailure }),
    cancelled: () => over({ failed: true, loopFailure: null }),
    dropped: () => over({ failed: true, loopFailure: null }),
    idle: () => {},
    connected: (dnsMs, connectMs, tlsMs) => void (phases = withConnection(phases, dnsMs, connectMs, tlsMs)),
  }
}

/** Whether a response says that the login has expired. It is neither decoded nor checked then. */
function isRefusal({ relogin }: CompiledSteps, iteration: Iteration, exchange: Exchange | null): boolean {
  return exchange !== null && relogin?.isRefusal(iteration, exchange.status) === true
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
  return { method: target.method, url: sentUrl(target, path === '' ? target.path : path) }
}

function extractedBy(compiled: CompiledSteps, { step, values }: Iteration): Record<string, string> {
  return Object.fromEntries(
    compiled.steps[step]!.extracts.flatMap(({ extractor, place }) =>
      compiled.names.flatMap((name, at) =>
        (at === place || name.startsWith(`${extractor.name}.`)) && values[at] != null ? [[name, values[at]]] : [],
      ),
    ),
  )
}

function stepResultOf(
  spec: TaskSpec & { steps: StepSpec[] },
  { step, place, filled, exchange, failure, method, url, extracted, cookieNames, timings }: Seen,
): TryStep {
  const checks = exchange === null ? [] : judgeChecks(checksOf(stepTasks(spec)[step]!), exchange, filled)
  const failed = checks.some(({ ok }) => !ok)
  return {
    name: spec.steps[step]!.name,
    method,
    url,
    ok: failure === null,
    status: exchange?.status ?? null,
    head: exchange?.head?.toString('latin1') ?? '',
    ...shownResponseBody(exchange),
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

/** Hundreds of responses are kept. Only pages, and bodies that steps examine, are needed beyond what is shown. */
function withNeededBody(exchange: Exchange, examinedBytes: number): Exchange {
  const { head, body } = exchange
  const needed = Math.max(examinedBytes, SHOWN_BODY_BYTES + 1)
  if (head === null || body === null || body.length <= needed) return exchange
  if (isPage(head.toString('latin1'), body.toString('utf8', 0, SHOWN_BODY_BYTES))) return exchange
  return { ...exchange, body: copyOf(body.subarray(0, needed)) }
}

function copyOf(bytes: Buffer | null): Buffer | null {
  return bytes === null ? null : Buffer.from(bytes)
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
