import { visibleLines } from '../../../shared/control-characters.ts'
import { translateField } from '../../../shared/locales/translate.ts'
import type { Language } from '../../../shared/messages/message.ts'
import { elapsed, type RatePeriod } from '../../../shared/format.ts'
import { runText } from '../../../shared/locales/run.ts'
import { wordsIn, type Words } from '../../../shared/locales/words.ts'
import { errorLabel, eventText } from '../../../shared/results/views/labels.ts'
import type { ErrorGroup, RunEvent } from '../../../shared/results/summary.ts'

/** Labels of the terminal output in both languages. */
const WORDS = {
  rate: { en: 'rate', 'zh-CN': '速率' },
  of: { en: 'of', 'zh-CN': '目标' },
  baseline: { en: 'baseline', 'zh-CN': '基线' },
  times: { en: 'times', 'zh-CN': '耗时' },
  response: { en: 'response', 'zh-CN': '响应时间' },
  responseTime: { en: 'response time', 'zh-CN': '响应时间' },
  service: { en: 'service', 'zh-CN': '服务时间' },
  serviceTime: { en: 'service time', 'zh-CN': '服务时间' },
  errors: { en: 'errors', 'zh-CN': '错误' },
  ofIterations: { en: '{share} of iterations', 'zh-CN': '占迭代的 {share}' },
  withRedirects: { en: ', including redirects', 'zh-CN': '，含重定向' },
  ofRequests: { en: '{share} of requests', 'zh-CN': '占请求的 {share}' },
  example: { en: 'example', 'zh-CN': '失败示例' },
  generator: { en: 'generator', 'zh-CN': '发压端' },
  ownLag: { en: 'own delay', 'zh-CN': '自身延迟' },
  lag: { en: 'schedule lag', 'zh-CN': '发送延迟' },
  inFlight: { en: 'in flight', 'zh-CN': '在途' },
  requests: { en: 'requests', 'zh-CN': '请求' },
  queues: { en: 'queues', 'zh-CN': '队列' },
  redirected: { en: 'redirected', 'zh-CN': '重定向' },
  status: { en: 'status', 'zh-CN': '状态码' },
  unanswered: { en: 'no response', 'zh-CN': '无响应' },
  servers: { en: 'servers', 'zh-CN': '服务器' },
  received: { en: 'received', 'zh-CN': '已接收' },
  result: { en: 'result', 'zh-CN': '结果' },
  goals: { en: 'thresholds', 'zh-CN': '通过标准' },
  slowestParts: { en: 'slowest', 'zh-CN': '最慢' },
  findings: { en: 'findings', 'zh-CN': '诊断结论' },
  checks: { en: 'checks', 'zh-CN': '检查' },
  iterations: { en: 'iterations', 'zh-CN': '迭代' },
  planned: { en: 'planned', 'zh-CN': '计划' },
  started: { en: 'started', 'zh-CN': '已发起' },
  dropped: { en: 'dropped', 'zh-CN': '丢弃' },
  completed: { en: 'completed', 'zh-CN': '完成' },
  cancelled: { en: 'cancelled', 'zh-CN': '取消' },
  lost: { en: 'lost', 'zh-CN': '丢失' },
  nodeLost: { en: 'lost', 'zh-CN': '离线' },
  scenarios: { en: 'scenarios', 'zh-CN': '场景' },
  oneScenario: { en: '1 scenario', 'zh-CN': '1 个场景' },
  scenarioCount: { en: '{n} scenarios', 'zh-CN': '{n} 个场景' },
  scenario: { en: 'scenario', 'zh-CN': '场景' },
  steps: { en: 'steps', 'zh-CN': '步骤' },
  executed: { en: 'executed', 'zh-CN': '执行次数' },
  metrics: { en: 'metrics', 'zh-CN': '指标' },
  nodes: { en: 'nodes', 'zh-CN': '节点' },
  node: { en: 'node', 'zh-CN': '节点' },
  unmet: { en: 'no node can take', 'zh-CN': '无节点可承担' },
  failed: { en: 'failed', 'zh-CN': '失败' },
  events: { en: 'events', 'zh-CN': '事件' },
  mean: { en: '{rate} mean', 'zh-CN': '平均 {rate}' },
  ofTarget: { en: ', target {rate}', 'zh-CN': '，目标 {rate}' },
  target: { en: 'target', 'zh-CN': '目标' },
  phases: { en: 'phases', 'zh-CN': '阶段' },
  connections: { en: 'connections', 'zh-CN': '连接' },
  held: { en: 'held', 'zh-CN': '连接' },
  messages: { en: 'messages', 'zh-CN': '消息' },
  openAndLost: { en: '{open} open  {lost} lost', 'zh-CN': '打开 {open}  断开 {lost}' },
  messageTimes: { en: 'p95 first {first}  gap {gap}', 'zh-CN': 'p95 首条 {first}  间隔 {gap}' },
  goodput: { en: 'goodput', 'zh-CN': '有效吞吐' },
  model: { en: 'model', 'zh-CN': '模型' },
  tokens: { en: 'tokens', 'zh-CN': 'token' },
  tokenRates: { en: '{all}/s in all  {each}/s per answer', 'zh-CN': '共 {all}/s  单个回答 {each}/s' },
  stream: { en: 'stream', 'zh-CN': '流' },
  serverTiming: { en: 'server', 'zh-CN': '服务端' },
  slowest: { en: 'slowest', 'zh-CN': '最慢请求' },
  manual: { en: 'what to do', 'zh-CN': '如何处理' },
  lane: { en: 'engine', 'zh-CN': '引擎' },
  ownDelay: { en: 'own delay included in the response time p99: up to', 'zh-CN': '自身延迟使响应时间 p99 最多增加' },
  cpuMax: { en: 'cpu max', 'zh-CN': 'CPU 最高' },
  openNote: {
    en: 'response: from the planned send; service: from the actual send',
    'zh-CN': '响应时间自计划发送时刻起，服务时间自实际发送时刻起',
  },
  closedNote: {
    en: 'virtual users send less while the target is slow, so times can look too good',
    'zh-CN': '被测服务变慢时虚拟用户发送得更少，因此时间可能偏乐观',
  },
  running: { en: 'running', 'zh-CN': '运行中' },
  starting: { en: 'starting', 'zh-CN': '启动中' },
  stopping: { en: 'stopping', 'zh-CN': '停止中' },
  ended: { en: 'ended', 'zh-CN': '已结束' },
  noKeys: { en: 'Ctrl-C stop', 'zh-CN': 'Ctrl-C 停止' },
  usersNow: { en: 'users {n}', 'zh-CN': '用户 {n}' },
  'key.rate': { en: 'r rate', 'zh-CN': 'r 调速' },
  'key.users': { en: 'u users', 'zh-CN': 'u 用户数' },
  'key.scale': { en: 'x factor', 'zh-CN': 'x 倍数' },
  'key.stop': { en: 'q stop', 'zh-CN': 'q 停止' },
  'new.users': { en: 'new number of users, then Enter: ', 'zh-CN': '新的用户数，回车确认：' },
  'new.scale': { en: 'factor for the planned load, then Enter: ', 'zh-CN': '计划负载的倍数，回车确认：' },
  'new.rate': { en: 'new target rate ({period}), then Enter: ', 'zh-CN': '新目标速率（{period}），回车确认：' },
  'per.s': { en: 'per second', 'zh-CN': '每秒' },
  'per.m': { en: 'per minute', 'zh-CN': '每分钟' },
  'per.h': { en: 'per hour', 'zh-CN': '每小时' },
  imported: { en: 'Imported {name}: {what}.', 'zh-CN': '已导入 {name}：{what}。' },
  differences: { en: 'What differs here: stampede docs {topic}', 'zh-CN': '有何不同：stampede docs {topic}' },
  leftOut: { en: 'Left out or changed:', 'zh-CN': '已跳过或更改：' },
  secretsWritten: {
    en: 'The task contains secrets of the environment. Before you share it, remove these from env and set them as environment variables: {names}',
    'zh-CN': '任务中包含环境里的机密。分享之前，请将它们从 env 中删除，改用环境变量设置：{names}',
  },
  trying: {
    en: 'Trying the operations on {origin} as one user. This creates, changes and deletes records of its own.',
    'zh-CN': '正在以一个用户在 {origin} 上试用各操作。这会创建、修改并删除它自己的记录。',
  },
  tryChains: {
    en: 'To find the tokens and ids in real answers and to disable what fails, import again with --try. That writes to the server.',
    'zh-CN': '要从真实响应中找出令牌和 ID 并禁用失败的步骤，请加上 --try 重新导入。这会向服务器写入数据。',
  },
  accountsWritten: {
    en: 'Add more users to {file}, which contains the passwords.',
    'zh-CN': '可在 {file} 中添加更多用户，该文件包含密码。',
  },
  wrote: { en: 'Wrote {file}. Run it: stampede run {file}', 'zh-CN': '已写入 {file}。运行：stampede run {file}' },
} as const satisfies Record<string, Record<Language, string>>

export type Word = keyof typeof WORDS

export function words(language: Language): Words<Word> {
  return wordsIn(language, WORDS)
}

/** The cause of a group of failures, as the console and the reports name it. */
export function causeOf(group: ErrorGroup, language: Language): string {
  return errorLabel(group, translateField(language, group, 'message'), wordsIn(language, runText))
}

/** An event with its time, and its reason if it has one: `02:20 w4 lost`. */
export function eventLine(event: RunEvent, language: Language, period?: RatePeriod): string {
  const { atMs, detail, messages } = event
  const line = `${elapsed(atMs)} ${eventText(event, wordsIn(language, runText), (id) => id, period)}`
  if (typeof detail['reason'] !== 'string') return line
  const reason = translateField(language, { reason: detail['reason'], ...(messages && { messages }) }, 'reason')
  return `${line}: ${visibleLines(reason)}`
}

/** Whether the event is printed. Problems of the generator and thresholds are shown elsewhere. */
export function isPrinted({ kind }: RunEvent): boolean {
  return (
    kind !== 'generator-problem' &&
    kind !== 'threshold-crossed' &&
    kind !== 'threshold-recovered' &&
    kind !== 'stop-requested'
  )
}
