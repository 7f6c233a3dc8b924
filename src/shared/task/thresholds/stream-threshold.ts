/** The figures of streamed responses, as thresholds and results name them: `stream.firstText.p95<1s`. */

export const STREAM_TIMES = ['firstChunk', 'gap', 'firstText'] as const
export const STREAM_COUNTS = ['chunks', 'tokens'] as const

export type StreamTime = (typeof STREAM_TIMES)[number]
export type StreamCount = (typeof STREAM_COUNTS)[number]
export type StreamDistribution = StreamTime | 'tokensPerSecond'

/** One metric of each figure, for menus and hints. */
export const STREAM_METRICS: readonly string[] = [
  ...STREAM_TIMES.map((name) => `stream.${name}.p95`),
  'stream.tokensPerSecond.p50',
  ...STREAM_COUNTS.map((name) => `stream.${name}`),
]
