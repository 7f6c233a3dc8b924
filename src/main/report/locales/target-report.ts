import { targetText } from '../../../shared/locales/target.ts'

/** Texts about the target for reports and the terminal: those of the screens, and some more. */
export const targetReportText = {
  ...targetText,
  'monitored.mean': { en: 'mean {value}', 'zh-CN': '平均 {value}' },
  'monitored.meanColumn': { en: 'Mean', 'zh-CN': '平均值' },
  'monitored.maxColumn': { en: 'Max', 'zh-CN': '最高值' },
  'monitored.more': {
    en: '{count} more in the JSON and the HTML report',
    'zh-CN': '另有 {count} 个，见 JSON 和 HTML 报告',
  },
  'monitored.seen': { en: 'period of a finding', 'zh-CN': '诊断结论对应的时段' },
  'targetRow.curve': { en: 'load curve', 'zh-CN': '负载曲线' },
  'targetRow.held': { en: 'load limit', 'zh-CN': '负载上限' },
  'targetRow.findings': { en: 'findings', 'zh-CN': '诊断结论' },
  'targetRow.monitors': { en: 'monitors', 'zh-CN': '目标指标' },
} as const
