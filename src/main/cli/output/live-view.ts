import { answerFigure } from '../../../shared/charts/answer-charts.ts'
import { visibleLines } from '../../../shared/control-characters.ts'
import { translate } from '../../../shared/locales/translate.ts'
import type { Language, MessageData } from '../../../shared/messages/message.ts'
import type { Notice } from '../../../shared/contract/contract.ts'
import { explanationOf, errorReason } from '../../../shared/errors.ts'
import {
  count,
  elapsed,
  latency,
  percent,
  rate,
  rateNumber,
  rateShort,
  type RatePeriod,
} from '../../../shared/format.ts'
import { shareOfTarget } from '../../../shared/results/counting/figures/iterations.ts'
import type { RunView } from '../../../shared/results/run.ts'
import { thresholdValue } from '../../../shared/results/views/labels.ts'
import type { JudgedThreshold } from '../../../shared/results/counting/figures/evidence.ts'
import { allThresholds } from '../../../shared/results/scenarios/all-thresholds.ts'
import type { Point } from '../../../shared/results/summary.ts'
import { shownThreshold } from '../../../shared/results/counting/figures/threshold-value.ts'
import { handledIn, responsesIn } from '../../../shared/results/counting/series/second-counts.ts'
import { parseRate } from '../../../shared/task/schema/parts/load-schema.ts'
import { rateUnit } from '../../../shared/task/steps/steps.ts'
import { KeyReader } from './keys.ts'
import { LiveArea } from './live-area.ts'
import { LABEL_WIDTH, liveScenarioLines, STATE_MARKS, STATE_STYLES } from './scenario-rows.ts'
import { fit, fitName, pad, painter, progressBar } from './terminal.ts'
import { causeOf, eventLine, isPrinted, words } from './words.ts'
import { unitOfView } from '../../../shared/results/views/rate-units.ts'
import { periodIn } from '../../../shared/task/load/rate-text.ts'
import { loadSettingsOf } from '../../../shared/results/views/load-settings.ts'
import { readWantedLoad } from '../input/wanted-load.ts'
import type { WantedLoad } from '../../../shared/task/schema/load-change.ts'
import { sparkline } from '../../../shared/charts/sparkline.ts'
import { reachedUsers } from '../../../shared/results/views/reached-level.ts'
import { failedShare } from '../../../shared/results/failed-requests.ts'
import { mainRequest } from '../../../shared/task/steps/main-request.ts'
import { requestLine } from '../../../shared/task/protocol.ts'

export interface LiveViewActions {
  setRate(rate: number): Promise<unknown>
  setLoad(wanted: WantedLoad): Promise<unknown>
  stop(): Promise<unknown>
}

const WIDTH = 80
const REDRAW_MS = 250
const SHOWN_NODES = 6
const SHOWN_EVENTS = 3

/** The live view in the terminal: redraws in place, at most 4 times a second, at most 80 columns wide. */
export class LiveView {
  readonly #out: NodeJS.WriteStream
  readonly #options: { color: boolean; language: Language }
  readonly #timer: NodeJS.Timeout
  readonly #keys: KeyReader
  readonly #area: LiveArea
  #view: RunView | null = null
  #points: Point[] = []
  #dirty = false

  constructor(
    out: NodeJS.WriteStream,
    input: NodeJS.ReadStream,
    options: { color: boolean; language: Language } & LiveViewActions,
  ) {
    this.#out = out
    this.#options = options
    this.#timer = setInterval(() => this.#draw(), REDRAW_MS)
    const setLoad = async (setting: 'users' | 'scale', typed: string): Promise<unknown> =>
      options.setLoad(readWantedLoad(setting, typed))
    this.#keys = new KeyReader(input, {
      onLoad: (setting, typed) => {
        if (setting !== 'rate') return this.#attempt(setLoad(setting, typed))
        const parsed = parseRate(
          periodIn(typed) === undefined && this.#period !== 's' ? `${typed}/${this.#period}` : typed,
        )
        if (parsed.ok) this.#attempt(options.setRate(parsed.rate))
        else this.#print(explanationOf(parsed.problem))
      },
      onStop: () => this.#attempt(options.stop()),
      onChange: () => {
        this.#dirty = true
      },
    })
    this.#area = new LiveArea(out, process.stdout.isTTY ? [process.stdout] : [])
  }

  /** A typed number has the unit in which the rate is shown. */
  get #period(): RatePeriod {
    return this.#view?.totals.shownPer ?? 's'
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
    this.#print(notice.sentence)
  }

  close(): void {
    clearInterval(this.#timer)
    this.#keys.close()
    this.#area.close()
  }

  #attempt(action: Promise<unknown>): void {
    action.catch((error: unknown) => this.#print(errorReason(error)))
  }

  /** Prints above the view, where the text stays after the run. */
  #print(text: MessageData | string): void {
    this.#out.write(`${visibleLines(typeof text === 'string' ? text : translate(this.#options.language, text))}\n`)
  }

  #draw(): void {
    if (this.#view === null || !(this.#dirty || this.#area.isEmpty)) return
    this.#dirty = false
    this.#area.draw(this.#lines(this.#view))
  }

  #lines(view: RunView): string[] {
    const paint = painter(this.#out, this.#options.color)
    const word = words(this.#options.language)
    const { recent } = view
    const { endedAt, status } = view.run
    const state = word(endedAt !== null ? 'ended' : status === 'stopping' || status === 'starting' ? status : 'running')
    const unit = unitOfView(view)
    const share = shareOfTarget({ achieved: recent.achievedRate, target: recent.targetRate }, recent.planned)
    const goal =
      recent.targetRate === null
        ? usersText(view, word)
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
        this.#points.map(handledIn),
        20,
      )}`,
      ...(recent.requestRate === undefined
        ? []
        : [
            ` ${label(word('requests'))}${pad(rate(recent.requestRate), 44)} ${sparkline(this.#points.map(responsesIn), 20)}`,
          ]),
      ` ${label(word('response'))}${pad(`p50 ${latency(recent.p50)}  p95 ${latency(recent.p95)}  p99 ${latency(recent.p99)}`, 44)} ${sparkline(
        this.#points.map((point) => point.p99),
        20,
      )}`,
      ` ${label(word('service'))}p50 ${latency(recent.serviceP50)}  p99 ${latency(recent.serviceP99)}   ${word('lag')} p99 ${latency(recent.lagP99)}`,
      ...this.#heldLines(view, label),
      ...this.#answerLines(view, label),
      fit(
        ` ${label(word('errors'))}${errorShares(recent, word)}  ${count(view.totals.failed)}   ${groups}`,
        this.#columns() + 8,
      ),
      ` ${label(word('generator'))}${word('ownLag')} p99 ${latency(recent.ownLagMs ?? null)}   ${word('inFlight')} ${count(recent.inFlight)}`,
      ...liveScenarioLines(view.scenarios ?? [], word('scenario'), paint),
      ...this.#nodeLines(view, paint),
      '',
      ` ${paint(STATE_STYLES[view.tone], STATE_MARKS[view.tone])} ${fit(translate(this.#options.language, view.sentence), this.#columns() - 4)}`,
      ...shownThresholds(view).map((threshold) => ` ${thresholdLine(threshold, paint)}`),
      ...view.events
        .filter(isPrinted)
        .slice(-SHOWN_EVENTS)
        .map(
          (event) =>
            ` ${paint('dim', fit(eventLine(event, this.#options.language, this.#period), this.#columns() - 2))}`,
        ),
      paint('dim', ` ${this.#prompt(view)}`),
    ]
  }

  /** The losses and the times are those of the whole run. */
  #heldLines({ recent, totals, stream }: RunView, label: (text: string) => string): string[] {
    if (recent.held === undefined) return []
    const word = words(this.#options.language)
    const line = (name: 'held' | 'messages', text: string, figure: 'open' | 'messages'): string => {
      const values = this.#points.map(({ held }) => held?.[figure] ?? 0)
      return ` ${label(word(name))}${pad(text, 44)} ${sparkline(values, 20)}`
    }
    const { open, lost, messagesPerSecond } = recent.held
    const counts = { open: count(open), lost: count(Math.max(lost, totals.held?.lost ?? 0)) }
    const times = { first: latency(stream?.firstChunk.p95 ?? null), gap: latency(stream?.gap.p95 ?? null) }
    return [
      line('held', word('openAndLost', counts), 'open'),
      line('messages', `${rateShort(messagesPerSecond)}/s  ${word('messageTimes', times)}`, 'messages'),
    ]
  }

  #answerLines({ recent: { answers } }: RunView, label: (text: string) => string): string[] {
    if (answers === undefined) return []
    const word = words(this.#options.language)
    const line = (name: 'model' | 'tokens', text: string, figure: 'firstTextP95' | 'tokens'): string => {
      const values = this.#points.map((point) => answerFigure(point.answers, figure))
      return ` ${label(word(name))}${pad(text, 44)} ${sparkline(values, 20)}`
    }
    const { firstTextP95, tokenGapP95, tokenRate, speedP50 } = answers
    const rates = { all: rateNumber(tokenRate), each: rateNumber(speedP50) }
    const firstText = `TTFT p95 ${latency(firstTextP95)}`
    if (tokenRate === null) return [line('model', firstText, 'firstTextP95')]
    return [
      line('model', `${firstText}  ITL p95 ${latency(tokenGapP95)}`, 'firstTextP95'),
      line('tokens', word('tokenRates', rates), 'tokens'),
    ]
  }

  #prompt(view: RunView): string {
    const word = words(this.#options.language)
    const { typed, setting, canRead } = this.#keys
    if (typed !== null) return `${word(`new.${setting}`, { period: word(`per.${this.#period}`) })}${typed}`
    const keys = [...loadSettingsOf(view), 'stop' as const].map((key) => word(`key.${key}`))
    return canRead ? keys.join('   ') : word('noKeys')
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
            : `${rate(now.started, rateUnit(view.run.spec))}  cpu ${Math.round(now.cpuPercent)}%  ${word('ownLag')} ${latency(now.ownLagMs ?? null)}`
      return ` ${paint('dim', pad(index === 0 ? word('node') : '', LABEL_WIDTH))}${pad(fitName(name, 16), 18)}${pad(percent(share), 7)}${state}`
    })
    const more =
      view.nodes.length > SHOWN_NODES && rows.length > 0
        ? [` ${' '.repeat(LABEL_WIDTH)}+ ${view.nodes.length - SHOWN_NODES}`]
        : []
    const deficit =
      view.deficitPerSecond > 0
        ? [` ${paint('yellow', '▲')} ${word('unmet')} ${rate(view.deficitPerSecond, unitOfView(view))}`]
        : []
    return [...rows, ...more, ...deficit]
  }

  #columns(): number {
    return Math.min(WIDTH, this.#out.columns || WIDTH)
  }
}

function usersText(view: RunView, word: ReturnType<typeof words>): string {
  const users = reachedUsers(view.run.spec, view, true)?.amount ?? 0
  return users === 0 ? '' : `  ${word('usersNow', { n: count(users) })}`
}

function errorShares({ errorRate, failed, endedRequests }: RunView['recent'], word: ReturnType<typeof words>): string {
  const share = percent(errorRate)
  if (endedRequests === undefined || failed + endedRequests.failed === 0) return share
  return `${word('ofIterations', { share })}, ${word('ofRequests', { share: percent(failedShare(endedRequests)) })}`
}

/** The method and URL of the run, or its number of scenarios. */
function subject({ run: { spec }, scenarios }: RunView, word: ReturnType<typeof words>): string {
  return scenarios === undefined
    ? requestLine(mainRequest(spec))
    : word(scenarios.length === 1 ? 'oneScenario' : 'scenarioCount', { n: scenarios.length })
}

/** All thresholds of the run, but only the failing ones of scenarios, so that the view fits into the terminal. */
function shownThresholds(view: RunView): JudgedThreshold[] {
  return allThresholds(view).filter(({ scenario, ok }) => scenario === undefined || !ok)
}

function thresholdLine(threshold: JudgedThreshold, paint: ReturnType<typeof painter>): string {
  const met = threshold.missedBy ? paint('yellow', '▲') : paint('green', '✓')
  const mark = threshold.pending === true ? '○' : threshold.ok ? met : paint('red', '✕')
  const since = threshold.failingSinceMs === null ? '' : `  since ${elapsed(threshold.failingSinceMs)}`
  return `${mark} ${shownThreshold(threshold).expression}  ${thresholdValue(threshold)}${since}`
}
