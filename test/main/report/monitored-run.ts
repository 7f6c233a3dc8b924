import { msg } from '../../../src/shared/messages/en/findings.ts'
import { english } from '../../../src/shared/messages/message.ts'
import type { SeriesInfo } from '../../../src/shared/results/monitoring.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { SIGNALS, type Signal } from '../../../src/shared/task/signals.ts'
import { syntheticSummary } from './report-run.ts'

export function seriesOf(signal: Signal, subject = ''): SeriesInfo {
  return { monitor: 'shop', subject, name: signal, signal, unit: SIGNALS[signal] }
}

export function withSeries(
  summary: Summary,
  series: SeriesInfo[],
  valueOf: (second: number, index: number) => number | null,
): Summary {
  return {
    ...summary,
    monitoring: { series, monitors: [{ name: 'shop', recognized: [], reads: summary.points.length, failedReads: 0 }] },
    points: summary.points.map((point, i) => ({
      ...point,
      warmup: false,
      monitored: series.map((_, index) => valueOf(i + 1, index)),
    })),
  }
}

/** Ten seconds with nine queues, each as long as the number of the second. Seconds 5 and 6 are a gap. The last queue is the cause. */
export function diagnosedRun(subject = 'mail'): Summary {
  const series = [...'12345678'.split(''), subject].map((name) => seriesOf('queue.length', name))
  const sentences = [
    msg('finding.sentences', {
      first: msg('finding.knee.silence', { load: '20 req/s' }),
      second: msg('finding.queue', { source: subject, before: 1, after: 10 }),
    }),
    msg('finding.refusals', { share: '5%', status: 503 }),
  ]
  return {
    ...withSeries(syntheticSummary(10), series, (second) => (second === 5 || second === 6 ? null : second)),
    diagnosis: {
      curve: {
        unit: 'req/s',
        levels: [10, 20, 30].map((load) => ({ load, throughput: Math.min(load, 20), p50: 5, p95: load, errors: 0 })),
        knee: { load: 20, atMs: 6000 },
      },
      findings: sentences.map((sentence, i) => ({
        rule: i === 0 ? 'queue' : 'refusals',
        text: english(sentence),
        sentence,
        series: i === 0 ? [8] : [],
        fromMs: 6000,
        toMs: 10_000,
      })),
    },
  }
}
