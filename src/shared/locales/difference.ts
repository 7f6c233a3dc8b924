import type { MessageData } from '../messages/message.ts'
import type { OverviewWords } from './overview.ts'
import type { Words } from './words.ts'

/** The statements with which a comparison opens. The report of a single run does not bundle them. */
export const differenceText = {
  'diff.before': { en: 'Before', 'zh-CN': '之前' },
  'diff.after': { en: 'After', 'zh-CN': '之后' },
  'diff.runBefore': { en: 'Before (run {letter})', 'zh-CN': '之前（运行 {letter}）' },
  'diff.runAfter': { en: 'After (run {letter})', 'zh-CN': '之后（运行 {letter}）' },
  'diff.lasted': { en: 'lasted {time}', 'zh-CN': '持续 {time}' },
  'diff.swap': { en: 'Swap', 'zh-CN': '对调' },
  'diff.comma': { en: ', ', 'zh-CN': '，' },
  'diff.list': { en: ', ', 'zh-CN': '、' },
  'diff.then': { en: '{one} {other}', 'zh-CN': '{one}{other}' },
  'diff.quoted': { en: '“{name}”', 'zh-CN': '“{name}”' },

  'diff.sameUsers': { en: 'with {load} in both runs', 'zh-CN': '两次负载均为 {load}' },
  'diff.sameRate': { en: 'at {load} in both runs', 'zh-CN': '两次速率均为 {load}' },
  'diff.otherLoad': { en: 'with different loads: {before} → {after}', 'zh-CN': '负载不同：{before} → {after}' },

  'diff.time.worse': { en: '“{name}” got slower: {change}.', 'zh-CN': '“{name}”变慢了：{change}。' },
  'diff.time.better': { en: '“{name}” got faster: {change}.', 'zh-CN': '“{name}”变快了：{change}。' },
  'diff.allTime.worse': { en: 'The responses got slower: {change}.', 'zh-CN': '响应变慢了：{change}。' },
  'diff.allTime.better': { en: 'The responses got faster: {change}.', 'zh-CN': '响应变快了：{change}。' },
  'diff.errors.worse': { en: '“{name}” fails more often: {change}.', 'zh-CN': '“{name}”失败更多：{change}。' },
  'diff.errors.better': { en: '“{name}” fails less often: {change}.', 'zh-CN': '“{name}”失败更少：{change}。' },
  'diff.allErrors.worse': { en: 'The error rate rose: {change}.', 'zh-CN': '错误率上升：{change}。' },
  'diff.allErrors.better': { en: 'The error rate fell: {change}.', 'zh-CN': '错误率下降：{change}。' },
  'diff.other.worse': { en: '“{name}” got worse: {change}.', 'zh-CN': '“{name}”变差了：{change}。' },
  'diff.other.better': { en: '“{name}” got better: {change}.', 'zh-CN': '“{name}”变好了：{change}。' },
  'diff.allOther.worse': { en: '{name} got worse: {change}.', 'zh-CN': '{name}变差了：{change}。' },
  'diff.allOther.better': { en: '{name} got better: {change}.', 'zh-CN': '{name}变好了：{change}。' },
  'diff.alsoWorse': { en: 'Also worse: {names}.', 'zh-CN': '同样变差：{names}。' },
  'diff.alsoBetter': { en: 'Also better: {names}.', 'zh-CN': '同样变好：{names}。' },
  'diff.butBetter': { en: 'Better: {names}.', 'zh-CN': '变好：{names}。' },
  'diff.same': { en: 'Nothing changed by more than the usual noise.', 'zh-CN': '没有超出正常波动的变化。' },
  'diff.onlyTolerated': { en: 'Nothing got worse by more than the tolerance.', 'zh-CN': '没有超出容差的退步。' },
  'diff.sameSoFar': {
    en: 'No clear change, but cannot tell for {names}.',
    'zh-CN': '没有明显变化，但无法判断{names}。',
  },
  'diff.cannotTell': {
    en: 'Cannot tell whether the response times changed: a run is too short, too unsteady or has too few responses.',
    'zh-CN': '无法判断响应时间是否变化：有一次运行太短、波动太大或响应太少。',
  },
  'diff.notComparable': {
    en: 'These runs cannot be compared, so their figures are only shown side by side.',
    'zh-CN': '这些运行无法比较，因此只并列显示数据。',
  },

  'diff.itBreaks': { en: 'It no longer meets its threshold of {limit}.', 'zh-CN': '已超出 {limit} 的通过标准。' },
  'diff.broken.one': { en: 'A threshold is no longer met: {label}.', 'zh-CN': '有 1 项标准不再达标：{label}。' },
  'diff.broken': { en: '{count} thresholds are no longer met.', 'zh-CN': '有 {count} 项标准不再达标。' },
  'diff.missed.one': { en: 'A threshold is not met: {label}.', 'zh-CN': '有 1 项标准未达标：{label}。' },
  'diff.missed': { en: '{count} thresholds are not met.', 'zh-CN': '有 {count} 项标准未达标。' },
  'diff.stillMet.one': { en: 'The threshold is still met.', 'zh-CN': '通过标准仍然达标。' },
  'diff.stillMet': { en: 'All thresholds are still met.', 'zh-CN': '所有通过标准仍然达标。' },
  'diff.nowMet.one': { en: 'The threshold is now met.', 'zh-CN': '通过标准现已达标。' },
  'diff.nowMet': { en: 'All thresholds are now met.', 'zh-CN': '所有通过标准现已达标。' },
  'diff.metOverall': {
    en: 'The thresholds are met overall, but not by every transaction.',
    'zh-CN': '通过标准总体达标，但并非每个事务都达标。',
  },
  'diff.noThresholds': { en: 'No thresholds were set.', 'zh-CN': '未设置通过标准。' },
  'diff.removed.one': { en: 'A threshold was removed: {label}.', 'zh-CN': '有 1 项标准已被删除：{label}。' },
  'diff.removed': { en: '{count} thresholds were removed.', 'zh-CN': '有 {count} 项标准已被删除。' },
  'diff.loosened.one': {
    en: 'A threshold is met only because it was loosened: {label}.',
    'zh-CN': '有 1 项标准因放宽才达标：{label}。',
  },
  'diff.loosened': {
    en: '{count} thresholds are met only because they were loosened.',
    'zh-CN': '有 {count} 项标准因放宽才达标。',
  },
  'diff.unmeasured.one': {
    en: 'A threshold had nothing to measure: {label}.',
    'zh-CN': '有 1 项标准没有数据：{label}。',
  },
  'diff.unmeasured': { en: '{count} thresholds had nothing to measure.', 'zh-CN': '有 {count} 项标准没有数据。' },

  'diff.state.broken': { en: 'no longer met', 'zh-CN': '不再达标' },
  'diff.state.stillMissed': { en: 'still not met', 'zh-CN': '仍未达标' },
  'diff.state.newMissed': { en: 'new, not met', 'zh-CN': '新增，未达标' },
  'diff.state.removed': { en: 'removed', 'zh-CN': '已删除' },
  'diff.state.loosened': { en: 'loosened', 'zh-CN': '已放宽' },
  'diff.state.unmeasured': { en: 'not measured', 'zh-CN': '没有数据' },
  'diff.state.partly': { en: 'met only overall', 'zh-CN': '仅总体达标' },
  'diff.state.mended': { en: 'now met', 'zh-CN': '现已达标' },
  'diff.state.newMet': { en: 'new, met', 'zh-CN': '新增，达标' },
  'diff.state.stillMet': { en: 'still met', 'zh-CN': '仍然达标' },
  'diff.wouldMiss': { en: 'It would not be met.', 'zh-CN': '若保留则不达标。' },
  'diff.wasMissed': { en: 'It was not met before.', 'zh-CN': '此前未达标。' },
  'diff.limitWas': { en: 'The limit was {limit}.', 'zh-CN': '原限值为 {limit}。' },

  'diff.thresholds': { en: 'Thresholds', 'zh-CN': '通过标准' },
  'diff.changed': { en: 'What changed', 'zh-CN': '变化' },
  'diff.sideBySide': { en: 'Side by side', 'zh-CN': '并列对比' },
  'diff.percentile': { en: '{stat}: {percent}% took at most this long', 'zh-CN': '{stat}：{percent}% 不超过此时间' },
  'diff.times': { en: '{factor} × as long', 'zh-CN': '耗时为原来的 {factor} 倍' },
  'diff.longer': { en: '{share} longer', 'zh-CN': '耗时增加 {share}' },
  'diff.shorter': { en: '{share} shorter', 'zh-CN': '耗时减少 {share}' },
  'diff.failed': { en: 'failed', 'zh-CN': '失败率' },
  'diff.open': { en: 'cannot tell', 'zh-CN': '无法判断' },
  'diff.noChange': { en: 'no clear change', 'zh-CN': '无明显变化' },
  'diff.limit': { en: 'threshold {limit}', 'zh-CN': '通过标准 {limit}' },
  'diff.otherSteps': { en: 'its steps have changed', 'zh-CN': '其步骤已改变' },

  'diff.new': { en: 'New', 'zh-CN': '新增' },
  'diff.gone': { en: 'Gone', 'zh-CN': '不再执行' },
  'diff.unreached': { en: 'No longer reached', 'zh-CN': '未再执行到' },
  'diff.reached': { en: 'Now reached', 'zh-CN': '现已执行到' },
  'diff.newErrors': { en: 'New errors', 'zh-CN': '新的错误' },
  'diff.undecided': { en: 'Cannot tell', 'zh-CN': '无法判断' },
  'diff.tooLittle': {
    en: 'Too little data to show a change, or too unsteady: {names}',
    'zh-CN': '数据太少或波动太大，看不出是否有变化：{names}',
  },
  'diff.tolerated': { en: 'Tolerated', 'zh-CN': '在容差内' },
  'diff.tolerance': { en: 'Tolerance', 'zh-CN': '容差' },
  'diff.unchanged': { en: 'Unchanged', 'zh-CN': '没有变化' },

  'diff.stepsEdited': {
    en: 'Steps were edited between the runs. See “Different settings”.',
    'zh-CN': '两次运行之间编辑过步骤，见“设置差异”。',
  },
  'diff.stepsDiffer': { en: 'The runs do not have the same steps.', 'zh-CN': '这些运行的步骤不完全相同。' },
  'diff.byAnother': {
    en: 'Another of the runs is the reason. Compare these two alone to have their changes rated.',
    'zh-CN': '原因在于另一次运行。单独比较这两次运行即可判定其变化。',
  },
  'diff.stopped': { en: 'Run {letter} was stopped after {time}.', 'zh-CN': '运行 {letter} 在 {time} 被停止。' },
  'diff.ofRun': { en: 'Run {letter}: {text}', 'zh-CN': '运行 {letter}：{text}' },
  'diff.older': { en: 'Run {letter} is older than run A.', 'zh-CN': '运行 {letter} 早于运行 A。' },

  'diff.allFigures': { en: 'All figures', 'zh-CN': '全部指标' },
  'diff.charts': { en: 'Charts', 'zh-CN': '图表' },
  'diff.detailsFlag': { en: 'Add --details to see all figures.', 'zh-CN': '加上 --details 可查看全部指标。' },
} as const

export type DifferenceWords = OverviewWords & Words<keyof typeof differenceText>

/** The reader's language: for labels, and for stored messages. `text` is the English one, for an unknown message. */
export interface DifferenceWording {
  words: DifferenceWords
  sentence: (message: MessageData, text?: string) => string
}
