/** Texts of the table of steps and transactions, on the screens and in reports. */
export const stepTableText = {
  'stepTable.title': { en: 'Steps and transactions', 'zh-CN': '步骤与事务' },
  'stepTable.name': { en: 'Name', 'zh-CN': '名称' },
  'stepTable.count': { en: 'Count', 'zh-CN': '次数' },
  'stepTable.throughput': { en: 'Rate', 'zh-CN': '速率' },
  'stepTable.rate': { en: 'Per second', 'zh-CN': '每秒' },
  'stepTable.failed': { en: 'Failed', 'zh-CN': '失败' },
  'stepTable.errors': { en: 'Errors', 'zh-CN': '错误率' },
  'stepTable.mean': { en: 'mean', 'zh-CN': '平均' },
  'stepTable.change': { en: 'Change', 'zh-CN': '变化' },
  'stepTable.new': { en: 'not executed before', 'zh-CN': '此前未执行' },
  'stepTable.gone': { en: 'not executed', 'zh-CN': '未执行' },
  'stepTable.stepsOf': { en: 'Steps of {name}', 'zh-CN': '{name} 的步骤' },
  'stepTable.openAll': { en: 'Show all steps', 'zh-CN': '展开全部步骤' },
  'stepTable.foldAll': { en: 'Fold steps', 'zh-CN': '收起步骤' },
  'stepTable.copy': { en: 'Copy as CSV', 'zh-CN': '复制为 CSV' },
  'stepTable.hint': { en: 'whole run; click a name to chart it', 'zh-CN': '全程；点击名称可查看其图表' },
  'stepTable.runs': { en: 'run {letter}, with run A below each value', 'zh-CN': '运行 {letter}，每个数值下方为运行 A' },
  'stepTable.baseline': { en: 'with the baseline below each value', 'zh-CN': '每个数值下方为基线' },
  'stepTable.leftOut': {
    en: 'Not shown: {count} more. The HTML report lists all.',
    'zh-CN': '另有 {count} 项未显示。HTML 报告会列出全部。',
  },
  'stepTable.joined': {
    en: 'Each point covers {seconds} seconds, and shows their mean rate and their highest response times.',
    'zh-CN': '每个点涵盖 {seconds} 秒，显示其平均速率和最高响应时间。',
  },
} as const
