import type { StreamSink } from '../transport/streams/stream-reader.ts'
import type { Iteration, IterationSink } from './iteration.ts'

/** Records what lanes measure of streams, for the step that reads them. */
export function streamSinkOf(sink: IterationSink, iterations: readonly Iteration[]): StreamSink {
  return {
    pieceReceived(_, first, ms, slot) {
      for (const total of sink.streamTotals?.(iterations[slot!]!) ?? []) total.recordPiece(first, ms)
    },
    answerMeasured(_, answer, slot) {
      for (const total of sink.streamTotals?.(iterations[slot]!) ?? []) total.recordAnswer(answer)
    },
  }
}
