/** Texts that only the run screen has: its layout, and the names of its folded sections. */
export const runScreenText = {
  'overview.chart': { en: 'Over time', 'zh-CN': '随时间变化' },
  'overview.keys': { en: 'Arrow keys move the cursor.', 'zh-CN': '用方向键移动光标。' },
  'overview.moreNotes': { en: '{count} more', 'zh-CN': '另有 {count} 条' },
  'overview.moreGoals': { en: '{count} more', 'zh-CN': '另有 {count} 项' },
  'overview.moreFindings': { en: '{n} more finding | {n} more findings', 'zh-CN': '另有 {n} 条结论' },
  'overview.fewer': { en: 'Show less', 'zh-CN': '收起' },
  'overview.errors': { en: '{share} failed', 'zh-CN': '{share} 失败' },
  'overview.allSteps': { en: 'Show all', 'zh-CN': '显示全部' },
  'overview.stripes': { en: 'Striped:', 'zh-CN': '斜线区域：' },
  'fold.errors': { en: 'Errors and status codes', 'zh-CN': '错误与状态码' },
  'fold.errorCount': { en: '{count} error | {count} errors', 'zh-CN': '{count} 个错误' },
  'fold.times': { en: 'Response times and rates', 'zh-CN': '响应时间与速率' },
  'fold.timesHold': { en: 'Percentiles, heat map, slowest requests', 'zh-CN': '分位数、热力图、最慢的请求' },
  'fold.target': { en: 'Load curve and target metrics', 'zh-CN': '负载曲线与目标指标' },
  'fold.script': { en: 'Script metrics and log', 'zh-CN': '脚本指标与日志' },
  'fold.monitorProblem': { en: '{name} could not always be read', 'zh-CN': '{name} 有时无法读取' },
} as const
