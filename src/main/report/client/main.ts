import type { Band } from '../../../shared/charts/bands.ts'
import { count, elapsed, latency } from '../../../shared/format.ts'
import { rateUnitOf } from '../../../shared/results/counting/figures/iterations.ts'
import { handledIn, responsesIn } from '../../../shared/results/counting/series/second-counts.ts'
import type { Language } from '../../../shared/messages/message.ts'
import { reportBody } from '../page/body.ts'
import { summaryIn, type ReportData } from '../page/data.ts'
import { html, table } from '../page/markup.ts'
import { overviewCard } from '../page/overview-chart.ts'
import { answersOverTime, metricsOverTime, overTime, targetOverTime } from '../page/times.ts'
import { viewReport, type ReportView } from '../page/view.ts'
import { Crosshair } from './crosshair.ts'
import { stepTableOf } from '../page/steps.ts'
import { activateStepTable } from './step-table.ts'

/**
 * The script embedded in a report. To switch the language or zoom in, it renders the page again with the same functions
 * that created the file. It never sends a request.
 */
const data = JSON.parse(document.getElementById('data')?.textContent ?? '') as ReportData
let view = viewReport(data)
let zoom: Band | undefined
let showsAllSeries = false

const crosshair = new Crosshair(
  () => view,
  () => zoom,
  (window) => {
    zoom = window
    drawCharts()
  },
)

function drawAll(): void {
  const main = document.querySelector('main')
  if (main !== null) keepingFolds(document.body, () => (main.outerHTML = reportBody(view).text))
  activateStepTable(stepTableOf(view))
  document.documentElement.lang = view.language
  document.title = view.words('report.title', { name: data.summary.run.name })
  if (zoom !== undefined || showsAllSeries) drawCharts()
  else addHandlers()
}

function drawCharts(): void {
  const charts = {
    overview: overviewCard(view, zoom),
    'over-time': overTime(view, zoom),
    'answers-over-time': answersOverTime(view, zoom),
    'metrics-over-time': metricsOverTime(view, zoom),
    'target-over-time': targetOverTime(view, zoom, showsAllSeries),
  }
  for (const [id, markup] of Object.entries(charts)) {
    const place = document.getElementById(id)
    if (place !== null) keepingFolds(place, () => (place.innerHTML = markup?.text ?? ''))
  }
  for (const reset of document.querySelectorAll('.fold [data-reset]'))
    reset.toggleAttribute('hidden', zoom === undefined)
  addHandlers()
}

/** Adds the interactive parts to new markup. */
function addHandlers(): void {
  crosshair.attach()
  makeSortable(document)
  document
    .querySelector('[data-seconds]')
    ?.addEventListener('toggle', ({ currentTarget }) => secondsTable(currentTarget as HTMLDetailsElement, view, zoom))
}

function download(): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(
    new Blob(
      [
        JSON.stringify({
          ...summaryIn(data),
          report: { spanMs: data.seconds.spanMs, monitoredSpanMs: data.monitored?.spanMs },
        }),
      ],
      { type: 'application/json' },
    ),
  )
  link.download = `stampede-${data.summary.run.id}.json`
  link.click()
  setTimeout(() => URL.revokeObjectURL(link.href), 1000)
}

/** Not every browser lets a local file write to the clipboard, so the text is also selected for the reader to copy. */
async function copy(button: HTMLElement): Promise<void> {
  const text = button.parentElement?.querySelector('pre')
  if (text === null || text === undefined) return
  const selection = getSelection()
  selection?.selectAllChildren(text)
  await navigator.clipboard?.writeText(text.textContent).catch(() => undefined)
  button.textContent = view.words('report.copied')
}

document.addEventListener('click', ({ target }) => {
  const button = target instanceof Element ? target.closest<HTMLElement>('button') : null
  if (button === null) return
  if (button.dataset['language'] !== undefined) {
    view = viewReport(data, button.dataset['language'] as Language)
    drawAll()
    document.querySelector<HTMLElement>(`[data-language="${view.language}"]`)?.focus()
  } else if (button.dataset['reset'] !== undefined) {
    zoom = undefined
    drawCharts()
  } else if (button.dataset['allSeries'] !== undefined) {
    showsAllSeries = !showsAllSeries
    drawCharts()
    document.querySelector<HTMLElement>('[data-all-series]')?.focus({ preventScroll: showsAllSeries })
  } else if (button.dataset['copy'] !== undefined) void copy(button)
  else if (button.dataset['allFolds'] !== undefined) toggleAllFolds()
  else if (button.dataset['download'] !== undefined) download()
})

document.documentElement.classList.add('scripted')
activateStepTable(stepTableOf(view))
addHandlers()
openLinkedFolds()

/** The data of the charts as a table. It is created when it is opened, because most readers never open it. */
function secondsTable(
  details: HTMLDetailsElement,
  { data, seconds, words }: ReportView,
  window: Band | undefined,
): void {
  if (!details.open || details.querySelector('table') !== null) return
  const showsRequests = rateUnitOf(data.summary) !== 'req/s'
  const heads = [
    words('chart.time'),
    words('chart.targetRate'),
    words('chart.completed'),
    words('chart.failed'),
    words('chart.dropped'),
    ...(showsRequests ? [words('chart.responses')] : []),
    'p50',
    'p95',
    'p99',
    'max',
    words('chart.serviceP99'),
  ]
  const seen = seconds.filter(({ atMs }) => window === undefined || (atMs > window.fromMs && atMs <= window.toMs))
  const rows = seen.map((point) => [
    elapsed(point.atMs),
    count(point.target),
    count(handledIn(point)),
    count(point.failed),
    count(point.dropped),
    ...(showsRequests ? [count(responsesIn(point))] : []),
    latency(point.p50),
    latency(point.p95),
    latency(point.p99),
    latency(point.max),
    latency(point.serviceP99),
  ])
  details.insertAdjacentHTML(
    'beforeend',
    html`${table(words('report.asTable'), heads, rows)}`.text
      .replace(
        '<div class="scroll">',
        `<div class="scroll" tabindex="0" role="group" aria-label="${html`${words('report.asTable')}`.text}">`,
      )
      .replace(' data-sortable=""', ''),
  )
}

/** Turns headings into buttons that sort their table: first descending, then ascending. */
function makeSortable(root: ParentNode): void {
  for (const table of root.querySelectorAll<HTMLTableElement>('table[data-sortable]')) {
    if (table.tBodies[0] === undefined || table.tBodies[0].rows.length < 2) continue
    for (const head of table.querySelectorAll<HTMLElement>('thead th')) {
      if (head.textContent === '' || head.querySelector('button') !== null) continue
      const button = document.createElement('button')
      button.type = 'button'
      button.textContent = head.textContent
      button.addEventListener('click', () => sort(table, head))
      head.replaceChildren(button)
    }
  }
}

function sort(table: HTMLTableElement, head: HTMLElement): void {
  const column = Number(head.dataset['column'])
  const descending = head.getAttribute('aria-sort') !== 'descending'
  for (const other of table.querySelectorAll('thead th')) other.removeAttribute('aria-sort')
  head.setAttribute('aria-sort', descending ? 'descending' : 'ascending')
  const body = table.tBodies[0]
  const rows = [...(body?.rows ?? [])].sort((a, b) => (descending ? -1 : 1) * compare(a.cells[column], b.cells[column]))
  body?.append(...rows)
}

function compare(one: HTMLTableCellElement | undefined, other: HTMLTableCellElement | undefined): number {
  const [a, b] = [keyOf(one), keyOf(other)]
  return typeof a === 'number' && typeof b === 'number' ? a - b : String(a).localeCompare(String(b))
}

/** Missing values count as the smallest. */
function keyOf(cell: HTMLTableCellElement | undefined): number | string {
  const by = cell?.dataset['by']
  if (by === undefined) return cell?.textContent ?? ''
  return by === '' ? -Infinity : Number.isNaN(Number(by)) ? by : Number(by)
}

/** Keeps the same folds open when their markup is replaced, as for another language. */
function keepingFolds(place: Element, replace: () => void): void {
  const states = Array.from(place.querySelectorAll('details'), ({ open }) => open)
  replace()
  place.querySelectorAll('details').forEach((details, i) => (details.open = states[i] ?? details.open))
}

function toggleAllFolds(): void {
  const folds = [...document.querySelectorAll<HTMLDetailsElement>('details.fold')]
  const open = folds.some((fold) => !fold.open)
  for (const fold of folds) fold.open = open
}

/** Not every browser opens the folds around the target of a link, and none opens a fold that is the target itself. */
function openLinkedFolds(): void {
  const reveal = (hash: string): Element | null => {
    const target = document.getElementById(hash.slice(1))
    for (let fold = target?.closest('details'); fold; fold = fold.parentElement?.closest('details')) fold.open = true
    return target
  }
  document.addEventListener('click', ({ target }) => {
    const link = target instanceof Element ? target.closest<HTMLAnchorElement>('a[href^="#"]') : null
    if (link !== null) reveal(link.hash)
  })
  reveal(location.hash)?.scrollIntoView()
}
