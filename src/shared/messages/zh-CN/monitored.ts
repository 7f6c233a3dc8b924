import type { monitored as english } from '../en/monitored.ts'

export const monitored: Record<keyof typeof english, string> = {
  'monitored.notAllowed':
    '未读取监控 {name}：主节点无权连接 {host}。请用 --allow-host {host} 启动可能成为主节点的节点。',
  'monitored.notStarted': '未读取监控 {name}：{reason}',
  'monitored.noAnswer': '监控 {name} 在运行结束前没有响应。',
  'monitored.gaps': '在 {seconds} 秒中有 {missed} 秒未能及时读取监控 {name}，因此其序列有缺口。',
  'monitored.tooMany': '一次运行最多保存 {most} 个序列，因此监控 {name} 的 {n} 个序列被略去。请用 labels 缩小范围。',
  'monitored.notWatched': '此次运行的主节点不支持监控，因此没有监控数据。请更新可能成为主节点的节点。',
  'monitored.thresholdInvalid': '{threshold} 不是有效的监控序列阈值。',
  'monitored.thresholdExample':
    '请依次写出序列、统计量（min、mean、max、last 或百分位）和限值：monitor.host.cpu.mean<80%。',
  'monitored.seriesUnknown': '没有监控包含名为 {name} 的序列。',
  'monitored.monitorUnknown': '任务中没有名为 {name} 的监控。',
  'monitored.limitInvalid': '{value} 不是 {series} 的有效限值。',
  'monitored.limitExample': '请写成 {example} 这样的形式。',
  'monitored.needsMonitor': '阈值 {threshold} 需要监控。',
  'monitored.addMonitor': '请在任务或其环境中添加 monitors，或使用 --monitor URL。',
  'monitored.wholeTaskOnly': '监控针对整次运行，因此 {threshold} 不能属于某个场景。',
  'monitored.moveThreshold': '请将它移到任务的 thresholds 中。',
}
