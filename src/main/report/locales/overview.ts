/** The summary in words with which a report opens. */
export const overviewText = {
  'overview.title': { en: 'Summary', 'zh-CN': '摘要' },
  'overview.tested': { en: 'What was tested', 'zh-CN': '测试对象' },
  'overview.servers': { en: 'Servers', 'zh-CN': '服务器' },
  'overview.kind': { en: 'Kind of test', 'zh-CN': '测试类型' },
  'overview.load': { en: 'Load', 'zh-CN': '负载' },
  'overview.goals': { en: 'Goals', 'zh-CN': '目标' },
  'overview.slowest': { en: 'Slowest steps', 'zh-CN': '最慢的步骤' },
  'overview.failing': { en: 'Failing steps', 'zh-CN': '失败的步骤' },
  'overview.change': { en: 'Since the baseline', 'zh-CN': '与基线相比' },
  'overview.separator': { en: ', ', 'zh-CN': '、' },
  'overview.sentence': { en: '{text}.', 'zh-CN': '{text}。' },
  'overview.detail': { en: '{name} ({detail})', 'zh-CN': '{name}（{detail}）' },

  'overview.request': { en: 'The request {request}', 'zh-CN': '请求 {request}' },
  'overview.script': { en: 'The script {file}', 'zh-CN': '脚本 {file}' },
  'overview.steps': { en: '{count} steps, starting at {host}', 'zh-CN': '{count} 个步骤，从 {host} 开始' },
  'overview.scenarios': { en: 'The scenarios {names} of {host}', 'zh-CN': '{host} 的场景 {names}' },
  'overview.environment': { en: '{what}, in the environment {name}', 'zh-CN': '{what}，环境为 {name}' },

  'overview.user': { en: '1 virtual user', 'zh-CN': '1 个虚拟用户' },
  'overview.users': { en: 'up to {count} virtual users', 'zh-CN': '最多 {count} 个虚拟用户' },
  'overview.someUsers': { en: 'virtual users', 'zh-CN': '虚拟用户' },
  'overview.rate': { en: 'a mean target rate of {rate}', 'zh-CN': '平均目标速率 {rate}' },
  'overview.peak': { en: 'a target rate of up to {rate}', 'zh-CN': '目标速率最高 {rate}' },
  'overview.sent': {
    en: '{count} requests in {duration}, with {load}.',
    'zh-CN': '{duration} 内发出 {count} 个请求，负载：{load}。',
  },

  'overview.noGoals': { en: 'None were set.', 'zh-CN': '未设置目标。' },
  'overview.met': { en: '{met} of {count} met.', 'zh-CN': '{count} 项中达成 {met} 项。' },
  'overview.missed': { en: 'Missed: {goals}.', 'zh-CN': '未达成：{goals}。' },
  'overview.measured': { en: 'measured {value}', 'zh-CN': '实测 {value}' },
  'overview.notPassed': {
    en: 'The run still did not pass, for the reason above.',
    'zh-CN': '但由于上述原因，本次运行未通过。',
  },
  'overview.times': {
    en: '{steps}. 95% of their responses came within these times.',
    'zh-CN': '{steps}。各步骤 95% 的响应在所列时间内返回。',
  },
  'overview.p95': {
    en: '95% of the responses took at most {now}; before, it was {before}.',
    'zh-CN': '95% 的响应在 {now} 内返回，此前为 {before}。',
  },
  'overview.noBaseline': {
    en: 'This run was not compared with an earlier one.',
    'zh-CN': '本次运行未与更早的运行比较。',
  },
} as const
