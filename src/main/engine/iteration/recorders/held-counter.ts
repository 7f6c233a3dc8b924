import { StreamTotal } from '../../../../shared/results/counting/totals/stream-total.ts'
import { sum } from '../../../../shared/sum.ts'
import { protocolOf } from '../../../../shared/task/protocol.ts'
import type { StepSpec } from '../../../../shared/task/task.ts'
import type { Recorder } from '../../measure/recorder.ts'
import type { CompiledStep } from '../compile-steps.ts'
import type { HeldCounter, Holds } from '../holds.ts'

/** Records held connections with the figures of streams, in the second in which something happens to them. */
export class RecordedHolds implements HeldCounter {
  readonly #recorder: Recorder
  /** By step: whether its messages count for the whole run. */
  readonly #isOfRun: readonly boolean[]

  constructor(recorder: Recorder, specs: readonly StepSpec[], steps: readonly CompiledStep[]) {
    this.#recorder = recorder
    // The replies on a WebSocket would distort the thresholds on streamed responses, such as those of a language model.
    const hasResponses = steps.some(({ request }) => request.stream !== undefined && request.stream.isHeld !== true)
    this.#isOfRun = specs.map(
      ({ request }) => !hasResponses || request.hold !== undefined || protocolOf(request.url) !== 'websocket',
    )
  }

  opened(step: number, counts: readonly number[], now: number): void {
    const tally = this.#recorder.tallyFor(now)
    this.#count(step, 'opened', now)
    tally.pieces!.noteOpen(sum(counts))
    tally.steps[step]!.pieces!.noteOpen(counts[step]!)
  }

  lost(step: number, now: number): void {
    this.#count(step, 'lost', now)
  }

  message(step: number, isFirst: boolean, ms: number, now: number): void {
    const tally = this.#recorder.tallyFor(now)
    if (this.#isOfRun[step]!) tally.pieces!.recordPiece(isFirst, ms)
    ;(tally.steps[step]!.pieces ??= new StreamTotal()).recordPiece(isFirst, ms)
  }

  silence(step: number, isFirst: boolean, ms: number, now: number): void {
    const tally = this.#recorder.tallyFor(now)
    if (this.#isOfRun[step]!) tally.pieces!.recordWait(isFirst, ms)
    ;(tally.steps[step]!.pieces ??= new StreamTotal()).recordWait(isFirst, ms)
  }

  received(bytes: number, now: number): void {
    this.#recorder.tallyFor(now).bytesReceived += bytes
  }

  sent(bytes: number, now: number): void {
    this.#recorder.tallyFor(now).bytesSent += bytes
  }

  unread(now: number): void {
    this.#recorder.tallyFor(now).unreadMessages++
  }

  moved(users: number, now: number): void {
    this.#recorder.tallyFor(now).movedUsers += users
  }

  /** Adds the open connections to each second, and what they have pending to the last one. */
  watch(holds: Holds): void {
    const earlier = this.#recorder.beforeDrain
    this.#recorder.beforeDrain = (isLast) => {
      earlier?.(isLast)
      if (isLast) holds.countPending()
      const now = performance.now()
      holds.openCounts.forEach((open, step) => open > 0 && this.#count(step, 'open', now, open))
    }
  }

  #count(step: number, what: 'opened' | 'lost' | 'open', now: number, amount = 1): void {
    const tally = this.#recorder.tallyFor(now)
    tally.pieces!.recordHeld(what, amount)
    ;(tally.steps[step]!.pieces ??= new StreamTotal()).recordHeld(what, amount)
  }
}
