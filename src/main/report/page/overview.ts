import { comparisonText, partName } from '../../../shared/compare/change-text.ts'
import type { Comparison } from '../../../shared/compare/compare.ts'
import { formatDuration } from '../../../shared/duration.ts'
import { count, latency, percent, rate } from '../../../shared/format.ts'
import { allThresholds } from '../../../shared/results/scenarios/all-thresholds.ts'
import type { ScenarioSummary, Summary } from '../../../shared/results/summary.ts'
import { outcomeOf } from '../../../shared/results/verdict/outcome.ts'
import { judgedLabel, thresholdValue } from '../../../shared/results/views/labels.ts'
import { stepRowsOf, type StepRow } from '../../../shared/results/views/step-rows.ts'
import { maskUrl } from '../../../shared/task/masking.ts'
import { html, type Markup } from './markup.ts'
import type { ReportView, ReportWords } from './view.ts'
import { furtherServers } from '../../../shared/results/reached-servers.ts'
import { isOwnLoad, variantName } from '../../../shared/task/load/load-variant.ts'
import { heldText } from '../../../shared/results/views/held-text.ts'
import { english, type Message } from '../../../shared/messages/message.ts'
import { unitOfSummary } from '../../../shared/results/counting/iterations.ts'

/** How many steps, goals or scenarios a sentence names. */
const MAX_NAMED = 3

/** The run in a few sentences, for readers who will not study the charts. */
export function overviewOf(
  summary: Summary,
  baseline: Comparison | null,
  words: ReportWords,
  sentence: (message: Message) => string = english,
): { label: string; text: string }[] {
  const steps = stepRowsOf(summary).filter(({ transaction }) => transaction !== true)
  return (
    [
      { label: words('overview.tested'), text: tested(summary, steps.length, words) },
      { label: words('overview.servers'), text: listOf(furtherServers(summary), words) },
      { label: words('overview.kind'), text: isOwnLoad(summary.run) ? '' : sentence(variantName(summary.run)) },
      { label: words('overview.load'), text: load(summary, words) },
      { label: words('overview.goals'), text: goals(summary, words) },
      { label: words('held.title'), text: heldText(summary.diagnosis, words) },
      { label: words('overview.slowest'), text: slowest(steps, words) },
      { label: words('overview.failing'), text: failing(steps, words) },
      { label: words('overview.change'), text: change(baseline, words) },
    ]
      .filter(({ text }) => text !== '')
      // Chinese has no space between sentences.
      .map(({ label, text }) => ({ label, text: text.replaceAll('。 ', '。') }))
  )
}

export function overview({ data, seconds, words, sentence }: ReportView): Markup {
  const lines = overviewOf({ ...data.summary, points: [...seconds] }, data.baseline, words, sentence)
  return html`<section class="card" aria-label="${words('overview.title')}"><dl class="overview">${lines.map(({ label, text }) => html`<dt>${label}</dt><dd>${text}</dd>`)}</dl></section>`
}

function tested(summary: Summary, steps: number, words: ReportWords): string {
  const what = subject(summary, steps, words)
  const name = summary.run.environment
  return words('overview.sentence', { text: name === undefined ? what : words('overview.environment', { what, name }) })
}

function subject({ run, scenarios = [] }: Summary, steps: number, words: ReportWords): string {
  const target = maskUrl(run.target)
  // The target of a script is its file.
  const host = /:\/\/([^/?#]+)/.exec(target)?.[1]
  const names = scenarios.map(({ name }) => name)
  if (names.length > 1) return words('overview.scenarios', { names: listOf(names, words), host: host ?? target })
  if (host === undefined) return words('overview.script', { file: target })
  if (steps > 1) return words('overview.steps', { count: steps, host })
  return words('overview.request', { request: `${run.method} ${target}` })
}

function load(summary: Summary, words: ReportWords): string {
  const { run, requests, points, scenarios } = summary
  const peak = points.reduce((most, { target }) => Math.max(most, target), 0)
  const loads = scenarios?.map((one) => words('overview.detail', { name: loadOf(one, 0, words), detail: one.name }))
  return words('overview.sent', {
    count: count(requests.sent),
    duration: formatDuration(Math.max(1, Math.floor(run.durationMs / 1000)) * 1000),
    load: listOf(loads ?? [loadOf(summary, peak, words)], words),
  })
}

/** @param peak the highest target rate. It says more about a ramp than the mean does. */
function loadOf(part: Summary | ScenarioSummary, peak: number, words: ReportWords): string {
  const { target } = part.rate
  const { users } = part.run
  if (target !== null && peak > 1.1 * target) return words('overview.peak', { rate: rate(peak, unitOfSummary(part)) })
  if (target !== null) return words('overview.rate', { rate: rate(target, unitOfSummary(part)) })
  if (users === undefined) return words('overview.someUsers')
  return words(users === 1 ? 'overview.user' : 'overview.users', { count: count(users) })
}

function goals(summary: Summary, words: ReportWords): string {
  const all = allThresholds(summary)
  if (all.length === 0) return words('overview.noGoals')
  const missed = all
    .filter(({ ok }) => !ok)
    .map((goal) =>
      words('overview.detail', {
        name: judgedLabel(goal, words),
        detail: words('overview.measured', { value: thresholdValue(goal) }),
      }),
    )
  const met = words('overview.met', { met: all.length - missed.length, count: all.length })
  if (missed.length > 0) return `${met} ${words('overview.missed', { goals: listOf(missed, words) })}`
  return outcomeOf(summary).startsWith('passed') ? met : `${met} ${words('overview.notPassed')}`
}

function slowest(steps: readonly StepRow[], words: ReportWords): string {
  const named = highestFirst(steps, ({ times }) => times.p95, latency, words).slice(0, MAX_NAMED)
  return named.length < 2 ? '' : words('overview.times', { steps: listOf(named, words) })
}

function failing(steps: readonly StepRow[], words: ReportWords): string {
  const named = highestFirst(steps, ({ errors }) => errors, percent, words)
  return named.length === 0 ? '' : words('overview.sentence', { text: listOf(named, words) })
}

/** The steps that have a figure above zero, each with that figure. */
function highestFirst(
  steps: readonly StepRow[],
  figureOf: (step: StepRow) => number | null,
  format: (figure: number) => string,
  words: ReportWords,
): string[] {
  return steps
    .map((step) => ({ name: partName(step, words), figure: figureOf(step) ?? 0 }))
    .filter(({ figure }) => figure > 0)
    .sort((one, other) => other.figure - one.figure)
    .map(({ name, figure }) => words('overview.detail', { name, detail: format(figure) }))
}

function change(baseline: Comparison | null, words: ReportWords): string {
  if (baseline === null) return words('overview.noBaseline')
  const verdict = comparisonText(baseline, words)
  const [before = null, now = null] =
    baseline.metrics.find(({ metric }) => metric === 'p95')?.figures.map(({ value }) => value) ?? []
  if (!baseline.comparable || before === null || now === null) return verdict
  return `${words('overview.p95', { before: latency(before), now: latency(now) })} ${verdict}`
}

function listOf(items: readonly string[], words: ReportWords): string {
  const more = items.length > MAX_NAMED ? [words('compare.more', { count: items.length - MAX_NAMED })] : []
  return [...items.slice(0, MAX_NAMED), ...more].join(words('overview.separator'))
}
