import { comparisonText } from './comparison.ts'

/** Texts of trends: in the terminal and on the screens. */
export const trendText = {
  ...comparisonText,
  'trend.worse': { en: 'Slower since {run}: {figures}', 'zh-CN': '自 {run} 起变慢：{figures}' },
  'trend.better': { en: 'Faster since {run}: {figures}', 'zh-CN': '自 {run} 起变快：{figures}' },
  'trend.worse.rate': { en: 'Lower rate since {run}: {figures}', 'zh-CN': '自 {run} 起速率下降：{figures}' },
  'trend.better.rate': { en: 'Higher rate since {run}: {figures}', 'zh-CN': '自 {run} 起速率提高：{figures}' },
  'trend.worse.errors': { en: 'More errors since {run}: {figures}', 'zh-CN': '自 {run} 起错误增多：{figures}' },
  'trend.better.errors': { en: 'Fewer errors since {run}: {figures}', 'zh-CN': '自 {run} 起错误减少：{figures}' },
  'trend.figures': { en: '{metric} {from} → {to}', 'zh-CN': '{metric} {from} → {to}' },
  'trend.otherServers': {
    en: '{change}, on another server: {from} → {to}',
    'zh-CN': '{change}，服务器不同：{from} → {to}',
  },
  'trend.run': { en: 'run {run}', 'zh-CN': '运行 {run}' },
  'trend.release': { en: '{run} (release {release})', 'zh-CN': '{run}（版本 {release}）' },
  'trend.steady': {
    en: '{metric}: no change beyond noise and tolerance',
    'zh-CN': '{metric}：没有超出噪声范围和容差的变化',
  },
  'trend.allSteady': { en: 'No change beyond noise and tolerance.', 'zh-CN': '没有超出噪声范围和容差的变化。' },
  'trend.restSteady': {
    en: 'The other figures show no change beyond noise and tolerance.',
    'zh-CN': '其余指标没有超出噪声范围和容差的变化。',
  },
  'trend.undecided': {
    en: '{metric}: cannot tell for {count} of {total} runs (too little data, too unsteady, or more errors)',
    'zh-CN': '{metric}：{total} 次运行中有 {count} 次无法判断（数据太少、波动太大或错误更多）',
  },
  'trend.someParts': { en: 'Some steps or scenarios', 'zh-CN': '部分步骤或场景' },
  'trend.single': { en: 'There are no comparable runs yet.', 'zh-CN': '还没有两次可以比较的运行。' },
  'trend.other': {
    en: 'Not compared with the newest run: different path, load or servers, or not trustworthy.',
    'zh-CN': '不与最近一次运行比较：路径、负载或服务器不同，或结果不可信。',
  },
} as const

export type TrendTextKey = keyof typeof trendText
