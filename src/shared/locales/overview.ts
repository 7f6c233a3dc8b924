import type { MessageData } from '../messages/message.ts'
import { answerText } from './answers.ts'
import type { ComparisonTextKey } from './comparison.ts'
import type { RunTextKey } from './run.ts'
import type { targetText } from './target.ts'
import type { Words } from './words.ts'

/** The statements with which a result opens: on the screen, in reports and in the terminal. */
export const overviewText = {
  ...answerText,
  'result.user': { en: '1 user', 'zh-CN': '1 个用户' },
  'result.users': { en: '{count} users', 'zh-CN': '{count} 个用户' },
  'result.upTo': { en: 'up to {load}', 'zh-CN': '{load}（峰值）' },
  'result.both': { en: '{one} and {other}', 'zh-CN': '{one}加 {other}' },
  'result.with': { en: 'with {load}', 'zh-CN': '负载为 {load}' },
  'result.at': { en: 'at {load}', 'zh-CN': '速率为 {load}' },
  'result.short': { en: '{achieved} of the planned {target}', 'zh-CN': '{achieved}（计划 {target}）' },
  'result.short.mean': {
    en: 'a mean of {achieved} of the planned {target}',
    'zh-CN': '平均 {achieved}（计划 {target}）',
  },
  'result.part': { en: '{part} of {whole}', 'zh-CN': '{part}（峰值 {whole}）' },

  'result.met': { en: 'The thresholds were met {at}.', 'zh-CN': '{at}，全部达标。' },
  'result.met.one': { en: 'The threshold was met {at}.', 'zh-CN': '{at}，已达标。' },
  'result.metOverall': {
    en: 'The thresholds were met overall, but held only up to {held}.',
    'zh-CN': '总体达标，但负载超过 {held}后不再达标。',
  },
  'result.held': {
    en: 'The thresholds held up to {held}; over the whole run, {why}.',
    'zh-CN': '负载不超过 {held}时达标；整个运行中，{why}。',
  },
  'result.missed': { en: '{count} thresholds were missed {at}: {why}.', 'zh-CN': '{at}，{count} 项未达标：{why}。' },
  'result.missed.one': { en: 'A threshold was missed {at}: {why}.', 'zh-CN': '{at}，1 项未达标：{why}。' },
  'result.miss.time': {
    en: 'the response time ({stat}) was {value}, the threshold is {limit}',
    'zh-CN': '响应时间（{stat}）为 {value}，要求{limit}',
  },
  'result.miss.timeOf': {
    en: '“{name}” took {value} ({stat}), the threshold is {limit}',
    'zh-CN': '“{name}”耗时 {value}（{stat}），要求{limit}',
  },
  'result.miss.errors': {
    en: 'the error rate was {value}, the threshold is {limit}',
    'zh-CN': '错误率为 {value}，要求{limit}',
  },
  'result.miss.errorsOf': {
    en: 'the error rate of “{name}” was {value}, the threshold is {limit}',
    'zh-CN': '“{name}”的错误率为 {value}，要求{limit}',
  },
  'result.miss.window': { en: 'from {from} to {to}, {why}', 'zh-CN': '{from} 至 {to} 期间，{why}' },
  'result.miss.other': { en: 'the result for “{goal}” was {value}', 'zh-CN': '“{goal}”的实测值为 {value}' },
  'result.under': { en: 'under {limit}', 'zh-CN': '低于 {limit}' },
  'result.atMost': { en: 'at most {limit}', 'zh-CN': '不超过 {limit}' },
  'result.over': { en: 'over {limit}', 'zh-CN': '高于 {limit}' },
  'result.not': { en: 'not {limit}', 'zh-CN': '不等于 {limit}' },
  'result.atLeast': { en: 'at least {limit}', 'zh-CN': '不低于 {limit}' },
  'result.bothShares': {
    en: '{iterations} of iterations and {requests} of requests',
    'zh-CN': '{iterations} 的迭代和 {requests} 的请求',
  },
  'result.noGoals': {
    en: '{load} for {time}, {errors}; no thresholds were set.',
    'zh-CN': '{load}，持续 {time}，{errors}；未设置通过标准。',
  },
  'result.stopped': {
    en: 'Stopped at {time} {at}, {errors}; no thresholds were set.',
    'zh-CN': '在 {time} 停止，{at}，{errors}；未设置通过标准。',
  },
  'result.noErrors': { en: 'without errors', 'zh-CN': '没有错误' },
  'result.failedRequests': { en: 'and {share} of the requests failed', 'zh-CN': '{share} 的请求失败' },
  'result.failedBoth': { en: 'and {shares} failed', 'zh-CN': '{shares}失败' },
  'result.worse': { en: 'The run {at} did worse than before. {change}.', 'zh-CN': '{at}，结果比之前差。{change}。' },
  'result.live.met': { en: 'The thresholds are met so far, now {at}.', 'zh-CN': '目前全部达标，当前{at}。' },
  'result.live.noGoals': { en: 'Running {at}; no thresholds are set.', 'zh-CN': '运行中，{at}；未设置通过标准。' },
  'result.ending.met': { en: '{waiting}. The thresholds are met so far.', 'zh-CN': '{waiting}。目前全部达标。' },
  'result.ending.noGoals': { en: '{waiting}. No thresholds are set.', 'zh-CN': '{waiting}。未设置通过标准。' },
  'result.awaited.visits': { en: 'Waiting for the last visits', 'zh-CN': '正在等待最后的访问结束' },
  'result.awaited.responses': { en: 'Waiting for the last responses', 'zh-CN': '正在等待最后的响应' },

  'result.goals': { en: 'Thresholds', 'zh-CN': '通过标准' },
  'result.usersLabel': { en: 'Users', 'zh-CN': '用户数' },
  'result.openNow': { en: 'Open connections', 'zh-CN': '当前连接数' },
  'result.mostOpen': { en: 'Connections, peak', 'zh-CN': '峰值连接数' },
  'result.heldNote': { en: '{lost} lost · {rate} messages/s', 'zh-CN': '断开 {lost} 个 · 每秒 {rate} 条消息' },
  'result.peak': { en: 'at the peak', 'zh-CN': '峰值' },
  'result.transactions': { en: 'Transactions', 'zh-CN': '事务数' },
  'result.rate': { en: 'Rate', 'zh-CN': '速率' },
  'result.meanRate': { en: 'Mean rate', 'zh-CN': '平均速率' },
  'result.planned': { en: 'planned {rate}', 'zh-CN': '计划 {rate}' },
  'result.time': { en: 'Response time, p95', 'zh-CN': '响应时间 p95' },
  'result.p95': { en: '95% of requests were faster', 'zh-CN': '95% 的请求快于此时间' },
  'result.ofRequests': { en: '{failed} of {count}', 'zh-CN': '{failed} / {count}' },
  'result.includes.setup': { en: '{value} with setup and teardown', 'zh-CN': '{value}（含 setup 和 teardown）' },
  'result.includes.unsent': { en: '{value} with unsent steps', 'zh-CN': '{value}（含未发出请求的步骤）' },
  'result.ofIterations': { en: '{share} of iterations', 'zh-CN': '占迭代的 {share}' },

  'result.slowest': { en: 'Slowest transactions', 'zh-CN': '最慢的事务' },
  'result.slowestSteps': { en: 'Slowest steps', 'zh-CN': '最慢的步骤' },
  'result.more': { en: '{count} more', 'zh-CN': '另有 {count} 项' },
  'result.moreFailing': {
    en: '{count} more, {failing} of them with errors',
    'zh-CN': '另有 {count} 项，其中 {failing} 项有错误',
  },

  'result.since': { en: 'Since the baseline', 'zh-CN': '与基线相比' },
  'result.sinceRelease': { en: 'Since the baseline, release {release}', 'zh-CN': '与基线（版本 {release}）相比' },
  'result.tolerated': { en: 'Within the tolerance: {changes}.', 'zh-CN': '在容差内：{changes}。' },
  'result.tolerance': { en: 'Tolerance: {tolerances}.', 'zh-CN': '容差：{tolerances}。' },
  'result.change': { en: '{name}: {before} → {now}', 'zh-CN': '{name}：{before} → {now}' },
  'result.mostlyIn': { en: '{change}, mostly in {step}', 'zh-CN': '{change}，主要在 {step}' },
  'result.figureOf': { en: '{name} ({figure})', 'zh-CN': '{name}（{figure}）' },
  'result.median': { en: 'median', 'zh-CN': '中位数' },
  'result.same': { en: 'No change beyond noise.', 'zh-CN': '没有超出噪声范围的变化。' },
  'result.cannotTell': {
    en: 'Cannot tell for {names}: too little data, or too unsteady. Nothing else has changed.',
    'zh-CN': '无法判断：{names}，数据太少或波动太大。其余没有变化。',
  },

  'result.withoutDelay': {
    en: 'uncertain: the generator was late, so the true figure is anywhere from {low} to {high}',
    'zh-CN': '不确定：发压端有延迟，真实值可能是 {low} 至 {high} 之间的任何值',
  },
  'result.waiting': {
    en: 'Requests waited to be sent: p99 is {response} with that wait, and {service} without it.',
    'zh-CN': '请求在发送前有等待：计入等待时 p99 为 {response}，不计时为 {service}。',
  },
  'result.ownLag': {
    en: "At most {own} of the schedule lag is the generator's own delay. It also includes connecting, and the wait for a free connection.",
    'zh-CN': '发送延迟中最多有 {own} 来自发压端自身。它还包含建立连接和等待空闲连接的时间。',
  },
  'result.generator.kept-up': {
    en: 'The load generators kept up, so these figures describe the target.',
    'zh-CN': '发压端运行正常，因此这些数据反映的是被测服务。',
  },
  'result.generator.brief': {
    en: 'A load generator was late for moments, which did not change the verdict.',
    'zh-CN': '发压端曾短暂滞后，但不影响结论。',
  },
  'result.generator.moments': { en: 'A load generator was late for moments.', 'zh-CN': '发压端曾短暂滞后。' },
  'result.generator.late': {
    en: 'A load generator was late during the run, so the times include its own delay.',
    'zh-CN': '发压端在运行中滞后，这些时间包含其自身的延迟。',
  },
  'result.generator.paused': {
    en: 'A load generator was paused for part of the run.',
    'zh-CN': '发压端在部分时间内处于暂停状态。',
  },
} as const

export type OverviewWords = Words<keyof typeof overviewText | RunTextKey | ComparisonTextKey | keyof typeof targetText>

/** The reader's language: for labels, and for stored messages. `text` is the English one, for an unknown message. */
export interface Wording {
  words: OverviewWords
  sentence: (message: MessageData, text?: string) => string
}
