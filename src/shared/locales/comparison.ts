/** Texts of the table of steps and transactions, on the screens and in reports. */
const stepTableText = {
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

/** Texts of comparisons: in the terminal, on the screens and in reports. */
export const comparisonText = {
  ...stepTableText,

  'metric.rate': { en: 'Achieved rate', 'zh-CN': '实际速率' },
  'metric.errors': { en: 'Errors', 'zh-CN': '错误率' },
  'metric.firstMessage': { en: 'First message', 'zh-CN': '首条消息时间' },
  'metric.openConnections': { en: 'Connections, peak', 'zh-CN': '连接数峰值' },
  'metric.lostConnections': { en: 'Lost connections', 'zh-CN': '断开的连接' },
  'metric.messagesPerSecond': { en: 'Messages per second', 'zh-CN': '每秒消息数' },
  'metric.messageGap': { en: 'Between messages', 'zh-CN': '消息间隔' },
  'metric.firstText': { en: 'First text', 'zh-CN': '首字时间' },
  'metric.tokensPerSecond': { en: 'Tokens per second', 'zh-CN': '每秒 token 数' },
  'metric.answerTokens': { en: 'Tokens per answer', 'zh-CN': '每个回答的 token 数' },
  'metric.iteration': { en: 'Visit length', 'zh-CN': '访问时长' },
  'metric.mean': { en: 'mean', 'zh-CN': '平均' },
  'metric.min': { en: 'min', 'zh-CN': '最小' },
  'metric.max': { en: 'max', 'zh-CN': '最大' },

  'change.better': { en: 'better', 'zh-CN': '变好' },
  'change.worse': { en: 'worse', 'zh-CN': '变差' },
  'change.within-noise': { en: 'within noise', 'zh-CN': '在噪声范围内' },
  'change.not-judged': { en: 'not judged', 'zh-CN': '不判定' },
  'change.limits': { en: '{from} to {to}', 'zh-CN': '{from} 至 {to}' },
  'change.beyond': { en: '{change}, beyond noise ({noise})', 'zh-CN': '{change}，超出噪声范围（{noise}）' },
  'change.within': { en: '{change}, within noise ({noise})', 'zh-CN': '{change}，在噪声范围内（{noise}）' },
  'change.unsteady': { en: '{change}, too unsteady to judge', 'zh-CN': '{change}，波动太大，无法判断' },
  'change.moreErrors': { en: '{change}, but with more errors', 'zh-CN': '{change}，但错误更多' },
  'change.fewerErrors': { en: '{change}, but with fewer errors', 'zh-CN': '{change}，但错误更少' },
  'change.few': { en: '{change}, too little data to judge', 'zh-CN': '{change}，数据太少，无法判断' },
  'change.points': { en: '{points} points', 'zh-CN': '{points} 个百分点' },

  'comparison.too-few': {
    en: 'The response times cannot be judged, because a run is too short, too unsteady or has too few responses.',
    'zh-CN': '无法判断响应时间，因为有一次运行太短、波动太大或响应太少。',
  },
  'comparison.not-comparable': { en: 'These runs cannot be compared.', 'zh-CN': '这些运行无法比较。' },

  'compare.title': { en: 'Compare runs', 'zh-CN': '比较运行' },
  'compare.of': { en: 'Comparison of {name}', 'zh-CN': '{name} 的运行比较' },
  'compare.figure': { en: 'Metric', 'zh-CN': '指标' },
  'compare.run': { en: 'Run {letter}', 'zh-CN': '运行 {letter}' },
  'compare.change': { en: 'Change {letter}', 'zh-CN': '变化 {letter}' },
  'compare.steps': { en: 'Steps', 'zh-CN': '步骤' },
  'compare.withPauses': { en: '{name} (with pauses)', 'zh-CN': '{name}（含停顿）' },
  'compare.transaction': { en: '{name} (transaction)', 'zh-CN': '{name}（事务）' },
  'compare.wholeRun': { en: 'the run as a whole', 'zh-CN': '整次运行' },
  'compare.more': { en: 'and {count} more', 'zh-CN': '另有 {count} 项' },
  'compare.leftOut': {
    en: 'Not shown: {count} more. "stampede compare --json" lists all.',
    'zh-CN': '另有 {count} 项未显示。“stampede compare --json”会列出全部。',
  },
  'compare.changes': { en: 'Different settings', 'zh-CN': '设置差异' },
  'compare.overlay': { en: '{stat} response time of all runs', 'zh-CN': '各次运行的响应时间 {stat}' },
  'compare.cdf': { en: 'Distribution of response time', 'zh-CN': '响应时间分布' },
  'compare.cdfSub': { en: 'share of responses within this time, whole run', 'zh-CN': '在此时间内完成的响应占比，全程' },
  'compare.cdfLabel': {
    en: 'Chart: share of responses within a given time, one line per run',
    'zh-CN': '图表：在某一时间内完成的响应占比，每次运行一条线',
  },
  'compare.share': { en: 'Share of responses', 'zh-CN': '响应占比' },
} as const

export type ComparisonTextKey = keyof typeof comparisonText
