import type { scrape as english } from '../en/scrape.ts'

export const scrape: Record<keyof typeof english, string> = {
  'scrape.failed': '无法读取监控源{monitor}。{reason}',
  'scrape.down': '监控源{monitor}有响应，但其 exporter 无法连接{service}。',
  'scrape.seriesFailed': '无法读取监控源{monitor}的序列{series}。{reason}',
  'scrape.noneKnown': '监控源{monitor}没有返回已知的序列。请检查 labels，或添加自定义序列。',
  'scrape.noneCurrent': '监控源{monitor}没有返回最新的序列。请检查 labels，并确认其目标在 Prometheus 中处于正常状态。',
  'scrape.onlyQueries': '监控源{monitor}只返回了自定义查询的结果。{reason}',
  'scrape.warned': '监控源{monitor}的数值可能不完整。Prometheus 警告：{warning}',
  'scrape.partial': '监控源{monitor}的数值可能不完整：它的部分存储没有响应。',
  'scrape.repeated':
    '监控源{monitor}在重复某个服务的数值，采集器在两次推送之间就会如此。其速率从第二次推送起才有，且是两次推送之间的平均值。请让服务每秒推送一次，例如设置 OTEL_METRIC_EXPORT_INTERVAL=1000。',
  'scrape.severalProcesses':
    '监控源{monitor}由多个进程轮流响应，因此不计算它们的速率，其他数值也只属于其中某一个进程。请让服务器汇总各工作进程的指标，或通过各自的地址分别监控。',
  'scrape.requestFailed': '请求失败：{failure}。',
  'scrape.slow': '它未在{seconds}秒内完成响应。',
  'scrape.status': '它返回了状态码{status}。',
  'scrape.denied': '它返回了状态码{status}。请检查认证信息。',
  'scrape.redirected': '它重定向到了其他主机或协议。请填写最终地址。',
  'scrape.manyRedirects': '重定向超过{most}次。',
  'scrape.tooLarge': '响应超过{most} MB。',
  'scrape.longLine': '响应中有一行超过{most} KB。',
  'scrape.tooManySamples': '匹配的序列超过{most}个。请用 labels 缩小范围。',
  'scrape.invalidLine': '响应的第{line}行不是有效的样本。',
  'scrape.incomplete': '响应不完整。',
  'scrape.damaged': '响应不是有效的 HTTP 或 gzip 数据（{code}）。',
  'scrape.notMetrics':
    '响应不是 Prometheus 或 OpenMetrics 文本。常用路径是 /metrics；Prometheus 服务器须使用 prometheus 类型。',
  'scrape.notPrometheus': '响应并非来自 Prometheus 的 API。Exporter 须使用 metrics 类型。',
  'scrape.queryRefused': 'Prometheus 报告：{error}',
  'scrape.notNumbers': '查询没有为每个序列返回一个数值。请使用 rate() 等函数。',
  'scrape.manyResults': '查询返回的序列超过{most}个。请用 sum() 等函数合并。',
  'scrape.threadEnded': '读取监控源的线程已终止（{code}）。',
}
