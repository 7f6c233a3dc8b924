import { messagesOf } from '../message.ts'

/** How a verdict begins a sentence about a share or a count of `metric-table.ts`. `{of}` is a step or scenario. */
export const thresholdMetrics = {
  'figure.errors': '{of}The error rate',
  'figure.rate': '{of}The achieved rate',
  'figure.checks': '{of}The share of passed checks',
  'figure.requests': '{of}The number of requests',
  'figure.goodput': '{of}The goodput',
  'figure.iterations': '{of}The number of iterations',
  'figure.succeeded': '{of}The number of successes',
  'figure.stopped': '{of}The share of iterations stopped by a failure',
  'figure.failures': '{of}The number of failures',
  'figure.dropped': '{of}The number of dropped iterations',
} as const

export const msg = messagesOf(thresholdMetrics)

/**
 * The labels of each metric: in a `result`, on its `field` in the editor, and as a `choice` of the editor's menu. They
 * are never stored, but stand here so that a metric has all its texts in one place. Where a label is left out, the
 * metric is shown as it is written.
 */
export const metricLabels = {
  response: { field: '{stat} response time', choice: 'Response time' },
  service: { result: 'service {stat}', field: '{stat} service time', choice: 'Service time' },
  firstByte: { result: 'first byte {stat}', field: '{stat} time to first byte', choice: 'Time to first byte' },
  lag: { result: 'lag {stat}', field: '{stat} schedule lag', choice: 'Schedule lag' },
  errors: { result: 'errors', field: 'Errors', choice: 'Errors' },
  requests: { result: 'requests', field: 'Requests', choice: 'Count or rate' },
  goodput: { result: 'goodput', field: 'Goodput', choice: 'Goodput: share or rate of good requests' },
  stopped: { result: 'stopped by a failure', field: 'Stopped by a failure', choice: 'Stopped by a failure' },
  failures: { result: 'failures', field: 'Failures', choice: 'Failures, except untested statuses' },
  rate: { result: 'rate', field: 'Achieved rate', choice: 'Rate' },
  checks: { result: 'checks', field: 'Checks passed', choice: 'Checks passed' },
  iterations: { result: 'iterations', field: 'Iterations', choice: 'Iterations' },
  succeeded: { result: 'succeeded', field: 'Successes', choice: 'Successes' },
  dropped: { result: 'dropped', field: 'Dropped iterations', choice: 'Dropped iterations' },
  'stream.firstChunk': { choice: 'Stream: first chunk or message' },
  'stream.gap': { choice: 'Stream: gap' },
  'stream.firstText': { choice: 'Stream: first token (TTFT)' },
  'stream.tokenGap': { choice: 'Stream: time between tokens (ITL)' },
  'stream.textGap': { choice: 'Stream: gap in the text' },
  'stream.tokensPerSecond': { choice: 'Stream: tokens per second' },
  'stream.chunks': { choice: 'Stream: chunks or messages' },
  'stream.tokens': { choice: 'Stream: tokens' },
  'stream.promptTokens': { choice: 'Stream: prompt tokens' },
  'stream.open': { choice: 'Connections open at once' },
  'stream.lost': { choice: 'Lost connections' },
}
