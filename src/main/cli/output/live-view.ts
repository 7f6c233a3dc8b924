import { translate } from '../../../shared/locales/translate.ts'
import type { Language } from '../../../shared/messages/message.ts'
import type { Notice } from '../../../shared/contract/contract.ts'
import { count, elapsed, latency, percent, rate } from '../../../shared/format.ts'
import { shareOfTarget } from '../../../shared/results/iterations.ts'
import type { RunView } from '../../../shared/results/run.ts'
import { thresholdValue } from '../../../shared/results/labels.ts'
import type { JudgedThreshold } from '../../../shared/results/evidence.ts'
import { allThresholds } from '../../../shared/results/scenarios/all-thresholds.ts'
import type { Point } from '../../../shared/results/summary.ts'
import { shownThreshold } from '../../../shared/results/threshold-value.ts'
import { rateUnit } from '../../../shared/task/steps.ts'
import { LABEL_WIDTH, liveScenarioLines, STATE_MARKS, STATE_STYLES } from './scenario-rows.ts'
import { fit, fitName, pad, painter, progressBar, sparkline } from './terminal.ts'
import { causeOf, eventLine, isPrinted, words } from './words.ts'

export interface LiveViewActions {
  setRate(rate: number): Promise<unknown>
  stop(): Promise<unknown>
}

const WIDTH = 80
const REDRAW_MS = 250
const SHOWN_NODES = 6
const SHOWN_EVENTS = 3
/** One row for the cursor, and one above the view: tmux copies the screen to its history if the top row is erased. */
const SPARE_ROWS = 2
/** Escape sequences that switch the terminal's wrapping of long lines off and on. */
const NO_WRAP = '\x1b[?7l'
const WRAP = '\x1b[?7h'

/** The live view in the terminal: redraws in place, at most 4 times a second, at most 80 columns wide. */
export class LiveView {
  readonly #out: NodeJS.WriteStream
  readonly #options: { color: boolean; language: Language }
  readonly #timer: NodeJS.Timeout
  readonly #keys: KeyReader
  #view: RunView | null = null
  #points: Point[] = []
  #notices: string[] = []
  #drawn = 0
  #dirty = false

  constructor(
    out: NodeJS.WriteStream,
    input: NodeJS.ReadStream,
    options: { color: boolean; language: Language } & LiveViewActions,
  ) {
    this.#out = out
    this.#options = options
    this.#timer = setInterval(() => this.#draw(), REDRAW_MS)
    this.#keys = new KeyReader(input, {
      onRate: (next) => this.#attempt(options.setRate(next)),
      onStop: () => this.#attempt(options.stop()),
      onChange: () => {
        this.#dirty = true
      },
    })
    out.write('\x1b[?25l')
  }

  show(view: RunView): void {
    this.#view = view
    this.#dirty = true
  }

  point(point: Point): void {
    this.#points.push(point)
    if (this.#points.length > WIDTH) this.#points.shift()
    this.#dirty = true
  }

  notice(notice: Notice): void {
    this.#notices.push(translate(this.#options.language, notice.sentence))
    this.#dirty = true
  }

  close(): void {
    if (this.#timer.hasRef() === false) return
    clearInterval(this.#timer)
    this.#timer.unref()
    this.#keys.close()
    this.#erase()
    this.#out.write('\x1b[?25h')
  }

  #attempt(action: Promise<unknown>): void {
    action.catch((error: unknown) => {
      this.#notices = [error instanceof Error ? error.message : String(error)]
      this.#dirty = true
    })
  }

  /** Each line must take exactly one row of the screen. Otherwise `#erase` would leave parts of the view behind. */
  #draw(): void {
    if (!this.#dirty || this.#view === null) return
    this.#dirty = false
    const lines = withinRows(this.#lines(this.#view), (this.#out.rows || Infinity) - SPARE_ROWS)
    this.#erase()
    this.#out.write(`${NO_WRAP}${lines.join('\n')}\n${WRAP}`)
    this.#drawn = lines.length
  }

  #erase(): void {
    if (this.#drawn > 0) this.#out.write(`\x1b[${this.#drawn}A\x1b[0J`)
    this.#drawn = 0
  }

  #lines(view: RunView): string[] {
    const paint = painter(this.#out, this.#options.color)
    const word = words(this.#options.language)
    const { recent } = view
    const state =
      view.run.endedAt !== null
        ? word('ended')
        : view.run.status === 'stopping'
          ? word('stopping')
          : view.run.status === 'starting'
            ? word('starting')
            : word('running')
    const unit = rateUnit(view.run.spec)
    const share = shareOfTarget({ achieved: recent.achievedRate, target: recent.targetRate }, recent.planned)
    const goal =
      recent.targetRate === null
        ? ''
        : `  ${word('of')} ${rate(recent.targetRate, unit)}  ${share === null ? '' : percent(share)}`
    const label = (text: string): string => paint('dim', pad(text, LABEL_WIDTH))
    const times = `${elapsed(view.elapsedMs)}${view.plannedMs === null ? '' : ` / ${elapsed(view.plannedMs)}`}`
    const barWidth = Math.max(8, this.#columns() - 32)
    const groups = view.errors
      .slice(0, 3)
      .map((group) => `${causeOf(group, this.#options.language)} ${count(group.count)}`)
      .join('   ')
    return [
      fit(` ${paint('bold', view.run.taskName)}  ${subject(view, word)}`, this.#columns() + 8),
      '',
      ` ${paint('cyan', progressBar(view.elapsedMs, view.plannedMs, barWidth))}  ${times}   ● ${state}`,
      ` ${label(word('rate'))}${pad(`${rate(recent.achievedRate, unit)}${goal}`, 44)} ${sparkline(
        this.#points.map((point) => point.completed),
        20,
      )}`,
      ...(recent.requestRate === undefined ? [] : [` ${label(word('requests'))}${rate(recent.requestRate)}`]),
      ` ${label(word('response'))}${pad(`p50 ${latency(recent.p50)}  p95 ${latency(recent.p95)}  p99 ${latency(recent.p99)}`, 44)} ${sparkline(
        this.#points.map((point) => point.p99),
        20,
      )}`,
      ` ${label(word('service'))}p50 ${latency(recent.serviceP50)}  p99 ${latency(recent.serviceP99)}`,
      fit(
        ` ${label(word('errors'))}${percent(recent.errorRate)}  ${count(view.totals.failed)}   ${groups}`,
        this.#columns() + 8,
      ),
      ` ${label(word('generator'))}${word('lag')} p99 ${latency(recent.lagP99)}   ${word('inFlight')} ${count(recent.inFlight)}`,
      ...liveScenarioLines(view.scenarios ?? [], word('scenario'), paint),
      ...this.#nodeLines(view, paint),
      '',
      ` ${paint(STATE_STYLES[view.tone], STATE_MARKS[view.tone])} ${fit(translate(this.#options.language, view.sentence), this.#columns() - 4)}`,
      ...shownThresholds(view).map((threshold) => ` ${thresholdLine(threshold, paint)}`),
      ...view.events
        .filter(isPrinted)
        .slice(-SHOWN_EVENTS)
        .map((event) => ` ${paint('dim', fit(eventLine(event, this.#options.language), this.#columns() - 2))}`),
      ...this.#notices.slice(-2).map((notice) => ` ${paint('yellow', '▲')} ${fit(notice, this.#columns() - 4)}`),
      paint('dim', ` ${this.#keys.typed === null ? word('keys') : `${word('newRate')}${this.#keys.typed}`}`),
    ]
  }

  /** One line per node with its share of the load, if there are several nodes. */
  #nodeLines(view: RunView, paint: ReturnType<typeof painter>): string[] {
    const word = words(this.#options.language)
    const last = this.#points.at(-1)
    const shown = view.nodes.length < 2 ? [] : view.nodes.slice(0, SHOWN_NODES)
    const rows = shown.map(({ id, name, share, lostAtMs }, index) => {
      const now = last?.nodes.find((node) => node.id === id)
      const state =
        lostAtMs !== null
          ? paint('red', `✕ ${word('nodeLost')} ${elapsed(lostAtMs)}`)
          : now === undefined
            ? '–'
            : `${rate(now.started, rateUnit(view.run.spec))}  cpu ${Math.round(now.cpuPercent)}%  ${word('lag')} ${latency(now.lagP99)}`
      return ` ${paint('dim', pad(index === 0 ? word('node') : '', LABEL_WIDTH))}${pad(fitName(name, 16), 18)}${pad(percent(share), 7)}${state}`
    })
    const more =
      view.nodes.length > SHOWN_NODES && rows.length > 0
        ? [` ${' '.repeat(LABEL_WIDTH)}+ ${view.nodes.length - SHOWN_NODES}`]
        : []
    const deficit =
      view.deficitPerSecond > 0
        ? [` ${paint('yellow', '▲')} ${word('unmet')} ${rate(view.deficitPerSecond, rateUnit(view.run.spec))}`]
        : []
    return [...rows, ...more, ...deficit]
  }

  #columns(): number {
    return Math.min(WIDTH, this.#out.columns || WIDTH)
  }
}

/** What the run sends. */
function subject({ run: { spec }, scenarios }: RunView, word: ReturnType<typeof words>): string {
  return scenarios === undefined
    ? `${spec.request.method} ${spec.request.url}`
    : word('scenarioCount', { n: scenarios.length })
}

/**
 * Shortens the view to fit a terminal with few rows. Empty lines are left out first. The last line always stays,
 * because it shows the keys or the rate that the user is typing.
 */
function withinRows(lines: string[], rows: number): string[] {
  if (lines.length <= rows) return lines
  const filled = lines.filter((line) => line !== '')
  return [...filled.slice(0, -1).slice(0, Math.max(0, rows - 1)), ...filled.slice(-1)]
}

/** All thresholds of the run, but only the failing ones of scenarios, so that the view fits into the terminal. */
function shownThresholds(view: RunView): JudgedThreshold[] {
  return allThresholds(view).filter(({ scenario, ok }) => scenario === undefined || !ok)
}

function thresholdLine(threshold: JudgedThreshold, paint: ReturnType<typeof painter>): string {
  const mark = threshold.pending === true ? '○' : threshold.ok ? paint('green', '✓') : paint('red', '✕')
  const since = threshold.failingSinceMs === null ? '' : `  since ${elapsed(threshold.failingSinceMs)}`
  return `${mark} ${shownThreshold(threshold).expression}  ${thresholdValue(threshold)}${since}`
}

/**
 * Keys of the live view: `r` starts the input of a rate, Enter applies it, Esc cancels, `q` stops the run. Ctrl-C sends
 * a signal.
 */
class KeyReader {
  /** The input for a new rate so far; null when no rate is being typed. */
  typed: string | null = null
  readonly #input: NodeJS.ReadStream
  readonly #actions: { onRate(rate: number): void; onStop(): void; onChange(): void }
  readonly #onData = (data: Buffer): void => {
    for (const key of data.toString('utf8')) this.#press(key)
  }

  constructor(input: NodeJS.ReadStream, actions: { onRate(rate: number): void; onStop(): void; onChange(): void }) {
    this.#input = input
    this.#actions = actions
    if (!input.isTTY) return
    input.setRawMode(true)
    input.on('data', this.#onData)
    input.unref()
  }

  close(): void {
    if (!this.#input.isTTY) return
    this.#input.off('data', this.#onData)
    this.#input.setRawMode(false)
    this.#input.pause()
  }

  #press(key: string): void {
    // In raw mode the terminal does not turn Ctrl-C into a signal. On Windows, `process.kill` would end this process at
    // once, so the event is emitted instead.
    if (key === '\x03') process.emit('SIGINT', 'SIGINT')
    else if (this.typed === null) this.#command(key)
    else this.#edit(key)
    this.#actions.onChange()
  }

  #command(key: string): void {
    if (key === 'r') this.typed = ''
    if (key === 'q') this.#actions.onStop()
  }

  #edit(key: string): void {
    if (key === '\x1b') this.typed = null
    else if (key === '\x7f') this.typed = this.typed?.slice(0, -1) ?? null
    else if (key === '\r' || key === '\n') this.#apply()
    else if (/[\d.]/.test(key)) this.typed += key
  }

  #apply(): void {
    const rate = Number(this.typed)
    if (this.typed !== '' && Number.isFinite(rate)) this.#actions.onRate(rate)
    this.typed = null
  }
}
