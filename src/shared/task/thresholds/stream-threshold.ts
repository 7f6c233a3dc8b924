/** The figures of streamed responses, as thresholds and results name them: `stream.firstText.p95<1s`. */

export const STREAM_TIMES = ['firstChunk', 'gap', 'firstText', 'tokenGap', 'textGap'] as const

export type StreamTime = (typeof STREAM_TIMES)[number]
export type StreamCount = 'chunks' | 'tokens' | 'promptTokens' | 'open' | 'lost'
export type StreamDistribution = StreamTime | 'tokensPerSecond'
