import type { KeyFigure } from '../../../shared/overview/figures.ts'
import { count, elapsed, latency } from '../../../shared/format.ts'
import type { Goal } from '../../../shared/overview/overview.ts'
import { furtherServers } from '../../../shared/environments/reached-servers.ts'
import { errorLabel } from '../../../shared/results/views/labels.ts'
import { isOwnLoad, variantName } from '../../../shared/task/load/load-variant.ts'
import { card, html, type Markup, type Part } from './markup.ts'
import { chartId, targetCharts } from './monitored.ts'
import { overviewCard } from './overview-chart.ts'
import { chartsOfFinding } from './series-rows.ts'
import { testedText } from './tested.ts'
import { moment, type ReportView } from './view.ts'

/** Longer lists are folded, so that everything fits on one screen and one sheet of paper. */
const SHOWN = { warnings: 2, goals: 5, findings: 1 }
const MAX_ERROR_CHARS = 160
/** Tags say what was tested, such as its release. All of them are in the last fold. */
const MAX_TAGS = 3

/** The name of the run, what it has tested, and when. */
export function head({ data: { summary, zone, tags }, words, sentence }: ReportView): Markup {
  const { run } = summary
  const facts = [
    ...(run.environment === undefined ? [] : [run.environment]),
    ...(isOwnLoad(run) ? [] : [sentence(variantName(run))]),
    ...Object.entries(tags)
      .slice(0, MAX_TAGS)
      .map(([name, value]) => `${name}=${value}`),
    moment(run.startedAt, zone).slice(0, 16),
    words('report.lasted', { duration: elapsed(run.durationMs) }),
  ]
  return html`<header>
    <h1>${run.name}</h1>
    <p class="meta"><b class="mono" title="${furtherServers(summary).join(', ')}">${testedText(summary, words)}</b>${facts.map((fact) => html`<span>${fact}</span>`)}</p>
  </header>`
}

/** Whether the run held, at what load, what was slow, and why. */
export function firstScreen(view: ReportView): Markup {
  return html`<div id="first-screen">${verdict(view)}<div class="columns">
    <div class="course"><div class="card">${figures(view.overview.figures)}${figures(view.overview.answers)}<div id="overview">${overviewCard(view)}</div></div>${reasons(view)}</div>
    <div class="side">${goals(view)}${slowest(view)}${change(view)}</div>
  </div></div>`
}

function verdict({ overview, words }: ReportView): Markup {
  const { outcome, tone, notes } = overview
  const lines = notes.map(
    ({ text, isWarning }) =>
      html`<li><span class="mark ${isWarning ? 'warn' : ''}" aria-hidden="true">${isWarning ? '▲' : '·'}</span><span>${text}</span></li>`,
  )
  const list = (items: Markup[]): Markup =>
    html`<ul class="warnings" aria-label="${words('run.warnings')}">${items}</ul>`
  const shown = Math.min(SHOWN.warnings, notes.filter(({ isWarning }) => isWarning).length)
  return html`<section class="verdict ${tone}" aria-labelledby="verdict"><h2 id="verdict"><span aria-hidden="true">${outcome?.mark ?? ''}</span> ${outcome?.label ?? ''}</h2><div><p>${overview.verdict}</p>${firstOf(lines, shown, list, (n) => words(shown === 0 ? 'report.remarks' : 'result.more', { count: n }))}</div></section>`
}

/** The first items, and a fold with the others. */
function firstOf<T>(items: T[], shown: number, list: (items: T[]) => Markup, more: (n: number) => string): Part {
  if (items.length === 0) return null
  const rest = items.slice(shown)
  return [
    shown > 0 && list(items.slice(0, shown)),
    rest.length > 0 && html`<details class="more"><summary>${more(rest.length)}</summary>${list(rest)}</details>`,
  ]
}

function figures(all: readonly KeyFigure[]): Markup | null {
  if (all.length === 0) return null
  return html`<dl class="tiles">${all.map(({ key, label, value, note, tone = '' }) => {
    const [, number = value, unit = ''] = /^([<>]?[\d.,–]+)\s+(.*)$/.exec(value) ?? []
    return html`<div data-figure="${key}"><dt>${label}</dt><dd class="figure ${tone}">${number}${unit !== '' && html` <small>${unit}</small>`}</dd><dd class="beneath">${note}</dd></div>`
  })}</dl>`
}

/** The finding, the most frequent error, and how long requests waited to be sent. */
function reasons(view: ReportView): Markup | false {
  const { overview, words, fieldText } = view
  const [error] = view.data.summary.errors
  const line = (label: string, text: string, fold: string): Markup =>
    html`<p><b>${label}</b> ${text} <a href="#${fold}">${words('report.details')}</a></p>`
  const list = (items: Markup[]): Markup => html`<ul class="findings">${items}</ul>`
  const cause =
    error &&
    `${errorLabel(error, fieldText(error, 'message'), words).slice(0, MAX_ERROR_CHARS)} (${count(error.count)}×)`
  const lines = [
    firstOf(findingItems(view), SHOWN.findings, list, (n) => words('report.moreFindings', { count: n })),
    cause === undefined ? null : line(words('report.mainError'), cause, 'fold-errors'),
    overview.waiting === '' ? null : line(words('times.service'), overview.waiting, 'fold-times'),
  ]
  return lines.some((one) => one !== null) && html`<div class="card reasons">${lines}</div>`
}

function goals({ overview, words }: ReportView): Markup | null {
  const all = overview.goals
  if (all.length === 0) return null
  const title = words('result.goals')
  const list = (rows: Goal[]): Markup =>
    html`<table aria-label="${title}"><tbody>${rows.map(
      ({ label, value, mark, tone, stateText, since, doubt }) =>
        html`<tr><th scope="row" title="${label}"><span class="mark ${tone}" role="img" aria-label="${stateText}">${mark}</span>${label}</th><td title="${since}"><b class="${tone === 'ok' ? '' : tone}">${value}</b>${doubt !== '' && html`<small>${doubt}</small>`}</td></tr>`,
    )}</tbody></table>`
  const isMet = ({ state }: Goal): number => Number(state === 'holds')
  const sorted = all.length > SHOWN.goals ? all.toSorted((a, b) => isMet(a) - isMet(b)) : all
  const met = words('report.goalsMet', { met: all.filter(({ state }) => state !== 'fails').length, count: all.length })
  return card(
    'goals',
    title,
    firstOf(sorted, SHOWN.goals, list, (n) => words('result.more', { count: n })),
    met,
  )
}

function slowest(view: ReportView): Markup | null {
  const { overview, words } = view
  const { title, rows, more } = overview.slowest
  if (rows.length === 0) return percentiles(view)
  const heads = ['p95', words('stepTable.errors'), words('stepTable.count')]
  return card(
    'slowest',
    title,
    html`<table class="bars" aria-labelledby="slowest"><thead><tr><th scope="col"><span class="sr-only">${words('stepTable.name')}</span></th>${heads.map((name) => html`<th scope="col">${name}</th>`)}</tr></thead><tbody>${rows.map(
      (row) =>
        html`<tr>${barHead(row.name, row.share)}<td><b>${row.p95}</b></td><td class="${row.hasFailed ? 'bad' : ''}">${row.errors}</td><td>${row.count}</td></tr>`,
    )}</tbody></table>${more !== '' && html`<p class="note"><a href="#fold-steps">${more}</a></p>`}`,
  )
}

/** A single request has no parts, so its slowest responses take their place. */
function percentiles({ data: { summary }, words }: ReportView): Markup | null {
  const times = summary.responseTime
  const { max } = times
  if (max === null) return null
  const rows = (['p50', 'p90', 'p95', 'p99', 'max'] as const).map((stat) => {
    const name = stat === 'max' ? words('report.slowestOne') : words('report.within', { percent: stat.slice(1), stat })
    return html`<tr>${barHead(name, (times[stat] ?? 0) / (max || 1))}<td><b>${latency(times[stat])}</b></td></tr>`
  })
  const title = words('report.responseTimes')
  return card('slowest', title, html`<table class="bars" aria-labelledby="slowest"><tbody>${rows}</tbody></table>`)
}

function barHead(name: string, share: number): Markup {
  return html`<th scope="row" title="${name}" style="--share:${share.toFixed(3)}">${name}</th>`
}

function change({ overview, words }: ReportView): Markup | null {
  if (overview.change === null) return null
  const { title, changes, note } = overview.change
  const rows = changes.map(
    ({ name, before, now, tone }) =>
      html`<tr><th scope="row" title="${name}"><span class="mark ${tone}" role="img" aria-label="${words(tone === 'bad' ? 'change.worse' : 'change.better')}">${tone === 'bad' ? '✕' : '✓'}</span>${name}</th><td>${before} → <b class="${tone}">${now}</b></td></tr>`,
  )
  return card('change', title, [
    rows.length > 0 && html`<table aria-labelledby="change"><tbody>${rows}</tbody></table>`,
    note !== '' &&
      (rows.length === 0 ? html`<p>${note}</p>` : html`<p class="note"><a href="#fold-baseline">${note}</a></p>`),
  ])
}

/** Each finding links to the chart of its first series, or else to the load curve. */
function findingItems(view: ReportView): Markup[] {
  const { data, words, overview } = view
  const charts = targetCharts(view)
  return overview.findings.map(({ text, finding }) => {
    const [id = data.summary.diagnosis?.curve === undefined ? 'latency' : 'curve'] = chartsOfFinding(
      finding,
      charts,
    ).map(chartId)
    return html`<li><b>${words('report.finding')}</b> ${text} <a href="#chart-${id}">${words('findings.chart')}</a></li>`
  })
}
