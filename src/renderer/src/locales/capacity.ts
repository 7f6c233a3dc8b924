import { searchText } from '../../../shared/locales/capacity.ts'

/** Texts of the capacity search. */
export const capacityText = {
  ...searchText,
  'capacity.title': { en: 'Find capacity', 'zh-CN': '查找容量' },
  'capacity.new': { en: 'New search', 'zh-CN': '新的查找' },
  'capacity.task': { en: 'Task', 'zh-CN': '任务' },
  'capacity.by': { en: 'Raise', 'zh-CN': '提高' },
  'capacity.byRate': { en: 'Rate', 'zh-CN': '速率' },
  'capacity.ownLoad': { en: 'as planned', 'zh-CN': '按计划' },
  'capacity.from': { en: 'Start at', 'zh-CN': '起始负载' },
  'capacity.ceiling': { en: 'Maximum', 'zh-CN': '最高负载' },
  'capacity.noCeiling': { en: 'until it fails', 'zh-CN': '直到未通过' },
  'capacity.hold': { en: 'Time per level', 'zh-CN': '每档时长' },
  'capacity.start': { en: 'Find capacity', 'zh-CN': '开始查找' },
  'capacity.stop': { en: 'Stop', 'zh-CN': '停止' },
  'capacity.how': {
    en: 'Doubles the load until a goal is missed, then narrows the limit down to 5 %.',
    'zh-CN': '负载逐次加倍，直到未满足某个目标，再将结果精确到 5%。',
  },
  'capacity.none': { en: 'No tasks yet', 'zh-CN': '还没有任务' },
  'capacity.noneText': {
    en: 'Create a task first. The search uses its request and its thresholds.',
    'zh-CN': '请先创建任务。查找会使用其请求与通过标准。',
  },
  'capacity.run': { en: 'Run', 'zh-CN': '运行' },
  'capacity.openRun': { en: 'Open', 'zh-CN': '打开' },
  'capacity.save': { en: 'Save as task at 80 % ({load})', 'zh-CN': '以 80% 负载（{load}）存为任务' },
  'capacity.savedName': { en: '{name} at 80 %', 'zh-CN': '{name}（80%）' },
  'capacity.former': { en: 'Previous searches', 'zh-CN': '以往的查找' },
  'capacity.wrongHold': { en: 'Enter at least 1s, e.g. 20s.', 'zh-CN': '请至少输入 1s，例如 20s。' },
} as const
