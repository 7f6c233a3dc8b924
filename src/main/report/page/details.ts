import { flagText } from '../../../shared/charts/chart-words.ts'
import { flagsOf } from '../../../shared/charts/flag-marks.ts'
import { bytes, bytesPerSecond, count, elapsed, latency } from '../../../shared/format.ts'
import { ownLagText } from '../../../shared/overview/generator.ts'
import { eventText, withReason } from '../../../shared/results/views/labels.ts'
import { measuredMs } from '../../../shared/results/run-length.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { card, html, table, type Markup, type Part } from './markup.ts'
import { tableCards } from './results.ts'
import { nameIn } from './times.ts'
import { moment, type ReportView, type ReportWords } from './view.ts'

/** A node with details that only newer runs have stored. */
type Node = Summary['nodes'][number] & {
  version?: string
  cores?: number
  memoryBytes?: number
  clockOffsetMs?: number
}

/** The nodes that sent the load, and whether the result can be trusted. */
export function generators(view: ReportView): Part {
  const { data, seconds: points, words } = view
  const { summary } = data
  const { received } = summary.bytes
  const speed = bytesPerSecond((received * 1000) / measuredMs({ run: summary.run, points }))
  const below = html`${trust(view)}<p class="note">${ledger(summary, words)} ${words('report.received')}: ${bytes(received)} (${speed}).</p>`
  return summary.nodes.length === 0
    ? card('generators', words('run.generators'), below)
    : tableCards(view, 'generators', below)
}

function trust({ data: { summary }, seconds, overview, words, fieldText }: ReportView): Markup {
  const {
    health: { problems },
    scheduleLag,
  } = summary
  const cpu = Math.round(seconds.reduce((max, { cpuPercent }) => Math.max(max, cpuPercent), 0))
  const items = problems.map((problem) => {
    const { atMs, untilMs, node } = problem
    const detail = fieldText(problem, 'detail')
    return html`<li>${words('report.until', { from: elapsed(atMs), to: elapsed(untilMs), node, detail })}</li>`
  })
  const list = problems.length > 0 && html`<ul>${items}</ul>`
  const { state, text } = overview.generator
  if (state === 'unknown') return html`${list}`
  const statement = state === 'late' || state === 'paused' ? html`<b class="warn">▲ ${text}</b>` : text
  const figures = words('report.busiest', { lag: latency(scheduleLag.p99), cpu: `${cpu}%` })
  return html`<p class="trust">${statement} ${`${figures} ${ownLagText(summary, words)}`.trimEnd()}</p>${list}`
}

const LEDGER = ['planned', 'started', 'dropped', 'lost', 'completed', 'failed', 'cancelled'] as const

function ledger({ ledger: entry, imbalance }: Pick<Summary, 'ledger' | 'imbalance'>, words: ReportWords): string {
  const figures = Object.fromEntries(LEDGER.map((name) => [name, count(entry[name])]))
  return `${words('report.ledger', figures)} ${imbalance === null ? words('report.balanced') : words('report.imbalance', { what: imbalance })}`
}

/** All events, numbered as on the charts. */
export function events(view: ReportView): Markup {
  const {
    data: { summary },
    words,
  } = view
  const rows = flagsOf(summary.events).map(({ number, event, ...flag }) => [
    html`<b class="number">${number}</b>`,
    { shown: elapsed(event.atMs), by: event.atMs },
    flagText(
      flag,
      withReason(eventText(event, words, nameIn(view), summary.rate.shownPer), event, view.fieldText),
      words,
    ),
  ])
  return card(
    'events',
    words('report.events'),
    rows.length === 0
      ? html`<p class="note">${words('report.noEvents')}</p>`
      : table(words('report.events'), ['#', words('report.time'), words('report.event')], rows),
  )
}

/** The task as a file, a cURL command and a Stampede command, so that the reader can run it again. */
export function task({ data: { task: texts }, words }: ReportView): Markup {
  if (texts === null) return card('task', words('report.task'), html`<p class="note">${words('report.noTask')}</p>`)
  const forms = [
    [words('report.taskFile'), texts.yaml],
    [words('report.asCurl'), texts.curl],
    [words('report.asCommand'), texts.command],
  ] as const
  return card(
    'task',
    words('report.task'),
    html`${forms.map(([name, text], i) => text !== null && html`<details${i === 0 && html` open=""`}><summary>${name}</summary><div class="copyable"><button type="button" class="js" data-copy="">${words('report.copy')}</button><pre tabindex="0">${text}</pre></div></details>`)}${[texts.yaml, texts.curl, texts.command].some((text) => text?.includes('•••') === true) && html`<p class="note">${words('report.masked')}</p>`}`,
  )
}

/** The version, the time and the machines of the run, its notes, and a button to download the data. */
export function about({ data: { summary, note, tags, madeAt, zone }, words }: ReportView): Markup {
  const machines = (summary.nodes as readonly Node[]).filter(({ version }) => version !== undefined)
  const { servers = [] } = summary.run
  const tagged = Object.entries(tags)
    .map(([name, value]) => `${name}=${value}`)
    .join(', ')
  return card(
    'about',
    words('report.about'),
    html`
    ${note !== '' && html`<p>${words('report.note')}: ${note}</p>`}${tagged !== '' && html`<p>${words('report.tags')}: ${tagged}</p>`}
    <p>${words('report.run', { id: summary.run.id })}, ${words('report.span', { from: moment(summary.run.startedAt, zone), to: moment(summary.run.endedAt, zone), duration: elapsed(summary.run.durationMs) })}</p>
    ${servers.length > 0 && html`<p>${words('report.servers')}: ${servers.join(', ')}</p>`}
    <p>${words('report.version', { version: summary.version, lane: summary.run.lane })}, ${words('report.made', { time: moment(madeAt, zone) })}. ${words('report.zone', { zone })}</p>
    ${machines.map(({ name, version = '', cores = 0, memoryBytes = 0, clockOffsetMs = 0 }) => html`<p>${words('report.machine', { name, version, cores, memory: bytes(memoryBytes), offset: latency(clockOffsetMs) })}</p>`)}
    <p class="note">${words('report.dataNote')}</p><p class="js"><button type="button" data-download="">${words('report.download')}</button></p>`,
  )
}
