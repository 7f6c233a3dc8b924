import type { metricLabels as englishLabels, thresholdMetrics as english } from '../en/threshold-metrics.ts'

export const thresholdMetrics: Record<keyof typeof english, string> = {
  'figure.errors': '{of}错误率',
  'figure.rate': '{of}实际速率',
  'figure.checks': '{of}检查通过率',
  'figure.requests': '{of}请求数',
  'figure.iterations': '{of}迭代数',
  'figure.succeeded': '{of}成功次数',
  'figure.stopped': '{of}因失败而中止的迭代比例',
  'figure.failures': '{of}失败次数',
  'figure.dropped': '{of}丢弃的迭代数',
}

export const metricLabels: typeof englishLabels = {
  response: { field: '{stat} 响应时间', choice: '响应时间' },
  service: { result: '服务时间 {stat}', field: '{stat} 服务时间', choice: '服务时间' },
  firstByte: { result: '首字节 {stat}', field: '{stat} 首字节时间', choice: '首字节时间' },
  lag: { result: '发送延迟 {stat}', field: '{stat} 发送延迟', choice: '发送延迟' },
  errors: { result: '错误率', field: '错误率', choice: '错误率' },
  requests: { result: '请求数', field: '请求数', choice: '次数或速率' },
  stopped: { result: '因失败而中止的比例', field: '因失败而中止的比例', choice: '因失败而中止的比例' },
  failures: { result: '失败次数', field: '失败次数', choice: '失败次数（不含未检查的状态码）' },
  rate: { result: '速率', field: '实际速率', choice: '速率' },
  checks: { result: '检查通过率', field: '检查通过率', choice: '检查通过率' },
  iterations: { result: '迭代数', field: '迭代数', choice: '迭代数' },
  succeeded: { result: '成功次数', field: '成功次数', choice: '成功次数或速率' },
  dropped: { result: '丢弃数', field: '丢弃的迭代', choice: '丢弃的迭代' },
  'stream.firstChunk': { choice: '流：首个数据块或消息' },
  'stream.gap': { choice: '流：间隔' },
  'stream.firstText': { choice: '流：首段文本' },
  'stream.tokensPerSecond': { choice: '流：每秒 token 数' },
  'stream.chunks': { choice: '流：数据块数或消息数' },
  'stream.tokens': { choice: '流：token 数' },
  'stream.open': { choice: '同时打开的连接数' },
  'stream.lost': { choice: '断开的连接数' },
}
