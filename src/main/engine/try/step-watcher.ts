import type { TryResult } from '../../../shared/contract/contract.ts'
import type { Check } from '../../../shared/task/expressions/check.ts'
import type { CompiledSteps } from '../iteration/compile-steps.ts'
import type { PreparedSteps } from '../iteration/create-iteration-lane.ts'
import type { Flight } from '../iteration/state/flight.ts'
import type { Iteration } from '../iteration/state/iteration.ts'
import type { IterationSink } from '../iteration/state/iteration-sink.ts'
import type { StepFailure } from '../iteration/state/step-failure.ts'
import { MetricValues } from '../iteration/recorders/metric-values.ts'
import type { RecordedValue } from '../../../shared/contract/try-event.ts'
import type { CheckFailure, Exchange } from '../measure/checks.ts'
import { ContentDecoder } from '../measure/content-decoder.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import { withSentTrace } from '../transport/common/traceparent.ts'
import { sentUrl, watchRequests } from './sent-request.ts'
import { valuesOfRows, type NamedValue } from './shown-values.ts'
import type { CodeOfStep, CodeWatcher } from './tried-code.ts'
import { added, isPage, PAGE_BYTES, SHOWN_BODY_BYTES } from './try-report.ts'
import { secretsOfValues } from '../request/scrubber.ts'

type Phases = Pick<TryResult['timings'], 'dnsMs' | 'connectMs' | 'tlsMs'>
const NO_PHASES: Phases = { dnsMs: null, connectMs: null, tlsMs: null }

/** The result of one step. */
export interface Seen {
  /** The checks of the step, with the values that they had. Empty if the response was not checked. */
  filled: (Check | null)[]
  /** The values that the checks could use. */
  values: NamedValue[]
  step: number
  name: string
  place: string | undefined
  /** The number of its iteration. */
  n: number
  exchange: Exchange | null
  failure: StepFailure | null
  url: string
  method: string
  extracted: Record<string, string>
  recorded: RecordedValue[] | undefined
  cookieNames: string[]
  timings: TryResult['timings']
  /** Undefined if no request was sent. */
  sent: CompiledRequest | undefined
  ofCode: CodeOfStep | undefined
  /** Set if the response is a refusal, after which the request is sent again. */
  retryInMs: number | null
}

export interface End extends Pick<Iteration, 'failed' | 'loopFailure'> {
  /** How many steps all iterations have had so far. */
  stepsSeen: number
}

/** What is known of a step before it ends. Code may wait with a response while those of parallel steps arrive. */
interface Underway {
  built?: Partial<CompiledRequest>
  sent?: CompiledRequest
  filled?: Seen['filled']
  values?: Seen['values']
  phases?: Phases
  recorded?: RecordedValue[]
}

/** Stores all results. Head and body are copied, because they are valid only during the call. */
export class StepWatcher implements IterationSink {
  readonly seen: Seen[] = []
  /** The end of the current iteration. */
  over: PromiseWithResolvers<End> = Promise.withResolvers()
  /** A logout belongs to no iteration that could fail for it. */
  hasFailedLogout = false
  readonly metrics: MetricValues
  /** Tells the place in the flow. */
  trace: { placeOf(iteration: Iteration): string } | undefined
  readonly #specs: PreparedSteps['spec']['steps']
  readonly #compiled: CompiledSteps
  readonly #code: CodeWatcher | undefined
  readonly #decoder = new ContentDecoder(PAGE_BYTES)
  /** By slot. */
  readonly #underway: (Underway | undefined)[] = []
  #phases = NO_PHASES

  constructor({ spec, compiled, requests }: PreparedSteps, code: CodeWatcher | undefined) {
    this.#specs = spec.steps
    this.#compiled = compiled
    this.#code = code
    this.metrics = new MetricValues(spec, {
      record: ({ slot }, { name, type, isTime }, value) =>
        void ((this.#underway[slot] ??= {}).recorded ??= []).push({ name, type: isTime ? 'time' : type, value }),
    })
    Object.assign(this, code?.sink)
    watchRequests(requests, (slot, parts) => ((this.#underway[slot] ??= {}).built = parts))
  }

  wantsContent(): boolean {
    return true
  }

  sent({ slot, step, request, own }: Flight): void {
    const underway = (this.#underway[slot] ??= {})
    const target = own === null || request === null ? this.#compiled.steps[step]!.request : request
    underway.sent = request?.message == null ? { ...target, ...underway.built } : request
  }

  judge(flight: Flight, exchange: Exchange): CheckFailure | null {
    const { slot, step, n } = flight
    const { checks } = this.#compiled.steps[step]!
    const values = valuesKnownTo(this.#compiled, flight)
    Object.assign((this.#underway[slot] ??= {}), { filled: checks.filled(n), values, phases: this.#phases })
    return checks.judge(exchange, new Float64Array(checks.count), new Float64Array(checks.count))
  }

  responded(flight: Flight, exchange: Exchange, now: number): void {
    const compiled = this.#compiled
    const shown = { ...exchange, head: copyOf(exchange.head), body: copyOf(exchange.body) }
    shown.grpc &&= { ...shown.grpc }
    if (!compiled.steps[flight.step]!.readsBody || isRefusal(compiled, flight, exchange)) this.#decoder.decode(shown)
    this.#see(flight, withNeededBody(shown, compiled.maxBodyBytes), now)
  }

  stepEnded(flight: Flight, now: number): void {
    const { step, failure, loading, dueAt, iteration } = flight
    this.hasFailedLogout ||= iteration.isLeaving && failure !== null && this.#compiled.steps[step]!.failsIteration
    if (failure?.hasNoResponse === true) return this.#see(flight, null, now)
    if (loading === null) return
    // The step lasts until the files of its page are loaded, and can fail because of them.
    const page = this.seen.findLast((one) => one.step === step)!
    page.failure = failure
    page.timings.totalMs = now - dueAt
  }

  lost({ step, failure }: Flight): void {
    const opener = this.seen.findLast((one) => one.step === step)
    if (opener !== undefined) opener.failure ??= failure
  }

  skipped(flight: Flight, isPlaceholder: boolean): void {
    this.#code!.skip(flight)
    this.#see(flight, null, flight.dueAt)
    if (isPlaceholder) this.seen.at(-1)!.ofCode!.code.isPlaceholder = true
  }

  flowCodeEnded(flight: Flight): void {
    this.#see(flight, null, flight.dueAt)
    this.seen.at(-1)!.ofCode!.code.isOfFlow = true
  }

  ended({ failed, loopFailure, user }: Iteration): void {
    // It is the only user, and has to try the other branches too.
    user.isStopped = false
    this.over.resolve({ failed, loopFailure, stepsSeen: this.seen.length })
  }

  cancelled(): void {
    this.over.resolve({ failed: true, loopFailure: null, stepsSeen: this.seen.length })
  }

  dropped(): void {
    this.cancelled()
  }

  heldSecrets({ values, user }: Iteration): string[] {
    const extracted = secretsOfValues(this.#compiled.steps[0]!.secrets.map((place) => values.get(place)))
    return [...extracted, ...(user.codeSecrets?.all ?? [])]
  }

  idle(): void {}

  connected(dnsMs: number, connectMs: number, tlsMs: number): void {
    this.#phases = withConnection(this.#phases, dnsMs, connectMs, tlsMs)
  }

  #see(flight: Flight, exchange: Exchange | null, now: number): void {
    const { slot, step, failure, sentAt, headAt, dueAt } = flight
    const { sent, filled = [], values = [], phases = this.#phases, recorded } = this.#underway[slot] ?? {}
    const extracted = isRefusal(this.#compiled, flight, exchange) ? {} : extractedBy(this.#compiled, flight)
    this.seen.push({
      filled,
      values,
      step,
      name: this.#compiled.steps[step]!.name,
      // A new login interrupts the flow, and is not part of it.
      place: this.#specs[step]?.once === undefined ? this.trace?.placeOf(flight.iteration) : undefined,
      n: flight.n,
      exchange,
      failure,
      ...targetOf(this.#compiled, flight),
      extracted,
      retryInMs: flight.attempts?.waitMs ?? null,
      recorded,
      ofCode: this.#code?.take(flight, extracted),
      cookieNames: flight.jar?.names ?? [],
      timings: { ...phases, firstByteMs: exchange === null ? null : headAt - sentAt, totalMs: now - dueAt },
      sent: sent && withSentTrace(sent, flight.details),
    })
    this.#underway[slot] = undefined
    this.#phases = NO_PHASES
  }
}

/** Whether a response leads to a new login or a retry. It is neither decoded nor checked then. */
function isRefusal({ relogin }: CompiledSteps, flight: Flight, exchange: Exchange | null): boolean {
  if (exchange === null) return false
  return flight.attempts?.values != null || relogin?.isRefusal(flight, exchange.status, exchange.grpc) === true
}

function withConnection(phases: Phases, dnsMs: number, connectMs: number, tlsMs: number): Phases {
  return {
    dnsMs: added(phases.dnsMs, dnsMs),
    connectMs: added(phases.connectMs, connectMs),
    tlsMs: added(phases.tlsMs, tlsMs),
  }
}

function targetOf(compiled: CompiledSteps, flight: Flight): { method: string; url: string } {
  const { step, request, own, path, sentAt, n } = flight
  if (compiled.steps[step]!.isCode) return { method: '', url: '' }
  const target = request ?? own ?? compiled.steps[step]!.request
  if (request !== null || sentAt > 0) return { method: target.method, url: sentUrl(target, path || target.path) }
  if (target.grpc !== undefined) return { method: target.method, url: sentUrl(target, target.path) }
  // Nothing was sent, so `path` is still that of an earlier step.
  compiled.values?.enter?.(flight)
  return { method: target.method, url: sentUrl(target, own?.path ?? target.source?.pathFor?.(n) ?? target.path) }
}

function valuesKnownTo({ names, rows }: CompiledSteps, { n, values }: Flight): NamedValue[] {
  const extracted = names.flatMap((name, at): NamedValue[] => {
    const text = /^[A-Za-z_][\w-]*$/.test(name) ? values.get(at) : null
    return text === null ? [] : [[`step.${name}`, text]]
  })
  return [...valuesOfRows(rows, n), ...extracted]
}

function extractedBy(compiled: CompiledSteps, { step, values }: Flight): Record<string, string> {
  return Object.fromEntries(
    compiled.steps[step]!.extracts.flatMap(({ extractor, place }) =>
      compiled.names.flatMap((name, at) => {
        const text = at === place || name.startsWith(`${extractor.name}.`) ? values.get(at) : null
        return text === null ? [] : [[name, text]]
      }),
    ),
  )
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
