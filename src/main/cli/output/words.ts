import { translateField } from '../../../shared/locales/translate.ts'
import type { Language } from '../../../shared/messages/message.ts'
import { count, elapsed, latency, percent, rate } from '../../../shared/format.ts'
import { runText } from '../../../shared/locales/run.ts'
import { wordsIn } from '../../../shared/locales/words.ts'
import { errorLabel } from '../../../shared/results/labels.ts'
import type { ErrorGroup, RunEvent } from '../../../shared/results/summary.ts'

/** Labels of the terminal output in both languages. */
const WORDS = {
  rate: { en: 'rate', 'zh-CN': '速率' },
  of: { en: 'of', 'zh-CN': '目标' },
  baseline: { en: 'baseline', 'zh-CN': '基线' },
  latency: { en: 'latency', 'zh-CN': '响应时间' },
  service: { en: 'service', 'zh-CN': '服务时间' },
  errors: { en: 'errors', 'zh-CN': '错误' },
  generator: { en: 'generator', 'zh-CN': '发压端' },
  lag: { en: 'schedule lag', 'zh-CN': '调度延迟' },
  inFlight: { en: 'in flight', 'zh-CN': '进行中' },
  requests: { en: 'requests', 'zh-CN': '请求' },
  resent: { en: 'sent again, because the server had closed the connection', 'zh-CN': '因服务器已关闭连接而重发' },
  received: { en: 'received', 'zh-CN': '已接收' },
  thresholds: { en: 'thresholds', 'zh-CN': '通过标准' },
  checks: { en: 'checks', 'zh-CN': '检查' },
  iterations: { en: 'iterations', 'zh-CN': '迭代' },
  planned: { en: 'planned', 'zh-CN': '计划' },
  started: { en: 'started', 'zh-CN': '已发起' },
  dropped: { en: 'dropped', 'zh-CN': '丢弃' },
  completed: { en: 'completed', 'zh-CN': '完成' },
  cancelled: { en: 'cancelled', 'zh-CN': '取消' },
  lost: { en: 'lost', 'zh-CN': '失联' },
  loopLag: { en: 'loop lag', 'zh-CN': '事件循环延迟' },
  scenarios: { en: 'scenarios', 'zh-CN': '场景' },
  scenario: { en: 'scenario', 'zh-CN': '场景' },
  steps: { en: 'steps', 'zh-CN': '步骤' },
  executed: { en: 'executed', 'zh-CN': '执行次数' },
  transactions: { en: 'transactions', 'zh-CN': '事务' },
  metrics: { en: 'metrics', 'zh-CN': '指标' },
  nodes: { en: 'nodes', 'zh-CN': '节点' },
  node: { en: 'node', 'zh-CN': '节点' },
  unmet: { en: 'no node can execute', 'zh-CN': '无节点可承担' },
  failed: { en: 'failed', 'zh-CN': '失败' },
  events: { en: 'events', 'zh-CN': '事件' },
  mean: { en: 'mean', 'zh-CN': '平均' },
  target: { en: 'target', 'zh-CN': '目标' },
  achieved: { en: 'achieved', 'zh-CN': '实际' },
  stream: { en: 'stream', 'zh-CN': '流' },
  pieces: { en: 'pieces', 'zh-CN': '段' },
  firstPiece: { en: 'until the first', 'zh-CN': '首段到达' },
  gapOfPieces: { en: 'between two', 'zh-CN': '相邻间隔' },
  lane: { en: 'engine', 'zh-CN': '引擎' },
  first: { en: 'first', 'zh-CN': '首次' },
  keptUp: { en: 'kept up', 'zh-CN': '跟得上' },
  sentLate: { en: 'sent late', 'zh-CN': '有滞后' },
  ownDelay: { en: 'own delay included in the latency p99: up to', 'zh-CN': '自身延迟使响应时间 p99 最多增加' },
  withoutDelay: { en: 'without the generator’s own delay', 'zh-CN': '不计发压端自身的延迟' },
  cpuMax: { en: 'cpu max', 'zh-CN': 'CPU 最高' },
  responseNote: { en: 'from the planned send time', 'zh-CN': '自计划时刻起' },
  serviceNote: { en: 'from the actual send', 'zh-CN': '自实际发送起' },
  closedNote: {
    en: 'with virtual users: time spent waiting to send is not included',
    'zh-CN': '闭环模型：不含等待发送的时间',
  },
  running: { en: 'running', 'zh-CN': '运行中' },
  starting: { en: 'starting', 'zh-CN': '启动中' },
  stopping: { en: 'stopping', 'zh-CN': '停止中' },
  ended: { en: 'ended', 'zh-CN': '已结束' },
  keys: { en: 'r rate   q stop', 'zh-CN': 'r 调速   q 停止' },
  newRate: { en: 'new target rate (per second), then Enter: ', 'zh-CN': '新目标速率（每秒），回车确认：' },
  PASSED: { en: 'PASSED', 'zh-CN': '通过' },
  FAILED: { en: 'FAILED', 'zh-CN': '未通过' },
  FINISHED: { en: 'FINISHED', 'zh-CN': '已完成' },
  NO_RESPONSE: { en: 'NO RESPONSE', 'zh-CN': '无响应' },
  UNTRUSTED: { en: 'NOT TRUSTWORTHY', 'zh-CN': '结果不可信' },
  ABORTED: { en: 'ABORTED', 'zh-CN': '已中止' },
} as const satisfies Record<string, Record<Language, string>>

export type Word = keyof typeof WORDS

export function words(language: Language): (word: Word) => string {
  return (word) => WORDS[word][language]
}

type Phrase = (detail: RunEvent['detail']) => string

/** One event of a run in a few words, in both languages. */
const PHRASES = {
  'rate-changed': {
    en: ({ from, to }) => `rate ${from === undefined ? '' : `from ${perSecond(from)} `}to ${perSecond(to)}`,
    'zh-CN': ({ from, to }) => `速率${from === undefined ? '' : `由 ${perSecond(from)} `}改为 ${perSecond(to)}`,
  },
  'node-joined': { en: ({ node }) => `${named(node)} joined`, 'zh-CN': ({ node }) => `${named(node)} 加入` },
  'node-lost': {
    en: ({ node, reason }) =>
      typeof reason === 'string' ? `${named(node)} is not taking part: ${reason}` : `${named(node)} lost`,
    'zh-CN': ({ node, reason }) =>
      typeof reason === 'string' ? `${named(node)} 未参与：${reason}` : `${named(node)} 失联`,
  },
  'node-drained': { en: ({ node }) => `${named(node)} drained`, 'zh-CN': ({ node }) => `${named(node)} 已排空` },
  'shares-moved': {
    en: ({ to }) => `its load moved${to ? ` to ${named(to)}` : ''}`,
    'zh-CN': ({ to }) => `负载已移交${to ? ` ${named(to)}` : ''}`,
  },
  'master-changed': {
    en: ({ node, epoch, afterMs }) =>
      `${named(node)} is master${number(epoch, (n) => `, epoch ${n}`)}${number(afterMs, (ms) => `, after ${latency(ms)}`)}`,
    'zh-CN': ({ node, epoch, afterMs }) =>
      `${named(node)} 成为主节点${number(epoch, (n) => `，任期 ${n}`)}${number(afterMs, (ms) => `，历时 ${latency(ms)}`)}`,
  },
  gap: {
    en: ({ node }) => `data of ${named(node)} is missing for some seconds`,
    'zh-CN': ({ node }) => `${named(node)} 的若干秒数据缺失`,
  },
  deficit: {
    en: ({ perSecond: missing }) =>
      missing === 0 ? 'the nodes can execute the full rate again' : `no node can execute ${perSecond(missing)}`,
    'zh-CN': ({ perSecond: missing }) => (missing === 0 ? '目标速率已恢复' : `有 ${perSecond(missing)} 无节点可承担`),
  },
  overload: {
    en: ({ count: more }) => `${count(Number(more))} more iterations sent than planned`,
    'zh-CN': ({ count: more }) => `超出目标多发 ${count(Number(more))} 次`,
  },
  'threshold-crossed': {
    en: ({ expression }) => `${named(expression)} is not met`,
    'zh-CN': ({ expression }) => `${named(expression)} 未达标`,
  },
  'threshold-recovered': {
    en: ({ expression }) => `${named(expression)} is met again`,
    'zh-CN': ({ expression }) => `${named(expression)} 恢复达标`,
  },
  'stop-requested': { en: () => 'stop requested', 'zh-CN': () => '请求停止' },
  'error-limit': {
    en: ({ errorRate, limit }) => `stopped: ${part(errorRate)} failed, the limit is ${part(limit)}`,
    'zh-CN': ({ errorRate, limit }) => `停止：${part(errorRate)} 失败，上限为 ${part(limit)}`,
  },
  'storage-failed': { en: () => 'the run could not be stored', 'zh-CN': () => '未能存储' },
  'rows-limited': {
    en: ({ data, rows }) =>
      `${named(data)} has ${count(Number(rows))} rows, each used once: the run ends after the last one`,
    'zh-CN': ({ data, rows }) => `${named(data)} 有 ${count(Number(rows))} 行，每行只用一次：用完即结束`,
  },
  'generator-problem': {
    en: ({ node, others }) =>
      others === true ? `other programs use the CPU of ${named(node)}` : `${named(node)} did not keep up`,
    'zh-CN': ({ node, others }) => (others === true ? `其他程序占用 ${named(node)} 的 CPU` : `${named(node)} 未跟上`),
  },
} as const satisfies Record<RunEvent['kind'], Record<Language, Phrase>>

/** The cause of a group of failures, as the console and the reports name it. */
export function causeOf(group: ErrorGroup, language: Language): string {
  return errorLabel(group, translateField(language, group, 'message'), wordsIn(language, runText))
}

/** `02:20 w4 lost`. */
export function eventLine({ atMs, kind, detail, messages }: RunEvent, language: Language): string {
  const phrase: Phrase = PHRASES[kind][language]
  const { reason } = detail
  const shown =
    typeof reason === 'string' && messages !== undefined
      ? { ...detail, reason: translateField(language, { reason, messages }, 'reason') }
      : detail
  const of = typeof detail['scenario'] === 'string' ? `${detail['scenario']}: ` : ''
  return `${elapsed(atMs)} ${of}${phrase(shown)}`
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

function part(value: RunEvent['detail'][string] | undefined): string {
  return percent(Number(value))
}

function named(value: string | number | boolean | null | undefined): string {
  return String(value ?? '?')
}

function number(value: string | number | boolean | null | undefined, write: (value: number) => string): string {
  return typeof value === 'number' ? write(value) : ''
}

function perSecond(value: string | number | boolean | null | undefined): string {
  return typeof value === 'number' ? rate(value, '/s') : '–'
}
