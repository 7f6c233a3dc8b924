import type { CapacityInput } from '../../../shared/contract/contract.ts'
import { formatDuration } from '../../../shared/duration.ts'
import { searchText } from '../../../shared/locales/capacity.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { wordsIn } from '../../../shared/locales/words.ts'
import { msg } from '../../../shared/messages/en/capacity.ts'
import type { Language } from '../../../shared/messages/message.ts'
import type { CapacityHold, CapacityView } from '../../../shared/results/capacity.ts'
import {
  levelFigures,
  levelMark,
  levelName,
  levelReason,
  timeLeft,
} from '../../../shared/results/views/capacity-levels.ts'
import { figureTable, tradeOffs, type FigureCell } from '../../../shared/results/views/level-figures.ts'
import { textPlot } from '../../../shared/charts/text-plot.ts'
import { searchPlan } from '../../../shared/task/running/search-plan.ts'
import { writtenThresholds } from '../../../shared/task/scenarios/enabled-spec.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { ratePeriod } from '../../../shared/task/workload/visit-length.ts'
import { rateUnit } from '../../../shared/task/steps/steps.ts'
import { limitText, notesOnPlan } from '../../../shared/capacity/answer.ts'
import { LevelLoads } from '../../../shared/capacity/level-loads.ts'
import { searchLengthText } from '../../../shared/capacity/search-length.ts'
import type { SearchChange } from '../../../shared/overview/difference/search-change.ts'
import { differenceWords } from '../../../shared/overview/difference/wording.ts'
import { barRows, headlineRows } from './difference-rows.ts'
import { LiveArea } from './live-area.ts'
import { diagnosisRows } from './target-rows.ts'
import { displayWidth, fitName, localTime, pad, painter, visible } from './terminal.ts'

/** A capacity search in the terminal. */

/** For `--explain`. */
export function searchPlanText(
  spec: TaskSpec,
  input: Omit<CapacityInput, 'id'> & { holdMs: number },
  language: Language,
): string {
  const [plan, words] = [searchPlan(spec, input.by), wordsIn(language, searchText)]
  const { levels, shownPer = ratePeriod(spec) } = input
  const loads = new LevelLoads(plan)
  if (levels !== undefined) loads.requireLevels(levels)
  const [time, goals] = [formatDuration(input.holdMs), writtenThresholds(plan.spec).join(', ')]
  const { first, highest, highestBy } = loads.range(input.fromRate, input.ceiling, shownPer)
  const load = (level: number): string => levelName({ by: plan.by, unit: rateUnit(spec), shownPer }, level, words)
  const why = limitText(highestBy, loads.missingAccounts(highest + 1)?.name ?? '')
  const hasEnd = input.ceiling !== undefined || highestBy !== 'ceiling'
  const course =
    levels !== undefined
      ? [msg('sweep.plan', { loads: levels.map(load).join(', '), time, goals })]
      : [
          msg(`capacity.plan.${plan.by}`, { load: load(Math.min(first, highest)) }),
          ...(hasEnd ? [msg('capacity.plan.end', { load: load(highest), why })] : []),
          msg('capacity.plan.level', { time, goals }),
        ]
  const lines = [...course, searchLengthText(plan, input), ...notesOnPlan(spec, plan)]
  return lines.map((line) => `${translate(language, line)}\n`).join('')
}

/** The table and the charts of a sweep or a language model, the answer in one line, then its notes and findings. */
export function capacityText(view: CapacityView, language: Language, color: boolean): string {
  const [{ sentence, notes = [], diagnosis }, paint] = [view, painter(process.stdout, color)]
  const lines = [
    ...figureLines(view, language, paint),
    translate(language, sentence),
    ...notes.map((note) => ` ${paint('yellow', '▲')} ${visible(translate(language, note))}`),
    ...diagnosisRows({ findings: diagnosis?.findings ?? [] }, language, paint),
  ]
  return `${lines.join('\n')}\n`
}

/** For a pipe, whose width is not known. */
const USUAL_COLUMNS = 120
const TONES = { ok: 'green', bad: 'red', warn: 'yellow', plain: 'dim', pending: 'dim' } as const

/** Loads that do not fit beside each other go into a further block. */
function figureLines(view: CapacityView, language: Language, paint: ReturnType<typeof painter>): string[] {
  const table = figureTable(view, language)
  if (table === null) return []
  const rows = [table.heads.map((text): FigureCell => ({ text })), ...table.rows]
  const textOf = ({ text, mark }: FigureCell): string => `${mark ? `${mark.sign} ` : ''}${fitName(visible(text), 48)}`
  const widthOf = (cells: FigureCell[]): number => 2 + Math.max(...cells.map((cell) => displayWidth(textOf(cell))))
  const [nameWidth, width] = [widthOf(rows.map(([name]) => name!)), widthOf(rows.flatMap((row) => row.slice(1)))]
  const most = Math.max(1, Math.floor(((process.stdout.columns || USUAL_COLUMNS) - 3 - nameWidth) / width))
  const shown = (cell: FigureCell): string => {
    const text = textOf(cell)
    return pad('', width - displayWidth(text)) + (cell.mark ? paint(TONES[cell.mark.tone], text) : text)
  }
  const lines = ['']
  for (let from = 1; from < table.heads.length; from += most)
    lines.push(
      ...rows.map(
        (row) =>
          pad(textOf(row[0]!), nameWidth) +
          row
            .slice(from, from + most)
            .map(shown)
            .join(''),
      ),
      '',
    )
  if (table.notes.length > 0) lines.push(...table.notes.map((note) => paint('dim', visible(note))), '')
  for (const one of tradeOffs(view, wordsIn(language, searchText)))
    lines.push(visible(one.name), ...textPlot(view, one), '')
  return lines.map((line) => line && `   ${line}`)
}

/** The headline, the bars, and the answer of each search. */
export function searchChangeText({ headline, bars, sides }: SearchChange, language: Language, color: boolean): string {
  const paint = painter(process.stdout, color)
  const lines = [
    ...headlineRows(headline, paint),
    '',
    ...barRows(bars, differenceWords(language), paint),
    ...sides.flatMap(({ name, about, answer, startedAt }) => [
      '',
      `   ${pad(name, 7)}${visible(answer)}`,
      `          ${paint('dim', `${localTime(startedAt)} · ${visible(about)}`)}`,
    ]),
  ]
  return `${lines.join('\n')}\n`
}

/** Prints a line for each judged level. A terminal shows the progress below them; a log gets it once per level and recovery. */
export class SearchProgress {
  readonly #out: NodeJS.WriteStream
  readonly #language: Language
  readonly #paint: ReturnType<typeof painter>
  readonly #area: LiveArea | null
  #judged = 0
  #announced = ''
  #estimate = ''

  constructor(out: NodeJS.WriteStream, language: Language, color: boolean) {
    this.#out = out
    this.#language = language
    this.#paint = painter(out, color)
    const others = process.stdout.isTTY ? [process.stdout] : []
    this.#area = out.isTTY && process.env['TERM'] !== 'dumb' ? new LiveArea(out, others) : null
  }

  show(view: CapacityView): void {
    const { holds, progress, sentence } = view
    const judged = holds.filter(({ outcome }) => outcome !== null)
    for (const hold of judged.slice(this.#judged)) this.#out.write(`${this.#levelLine(view, hold)}\n`)
    this.#judged = judged.length
    if (progress === undefined) return
    const estimate = progress.estimate === undefined ? '' : translate(this.#language, progress.estimate)
    if (estimate !== this.#estimate) this.#out.write(`   ${estimate}\n`)
    this.#estimate = estimate
    const line = `   ${translate(this.#language, sentence)} ${timeLeft(progress, wordsIn(this.#language, searchText))}`
    if (this.#area !== null) return this.#area.draw([line])
    const stage = `${progress.phase} ${holds.length}`
    if (!['settling', 'recovering', 'finishing'].includes(progress.phase) || stage === this.#announced) return
    this.#announced = stage
    this.#out.write(`${line}\n`)
  }

  close(): void {
    this.#area?.close()
  }

  #levelLine(view: CapacityView, hold: CapacityHold): string {
    const words = wordsIn(this.#language, searchText)
    const cells = [
      pad(levelName(view, hold.rate, words), 14),
      ...levelFigures(view, words).map(
        ({ name, text, valueAt }, i) => `${name} ${pad(text(valueAt(hold)), i === 0 ? 14 : 8)}`,
      ),
      levelReason(hold, this.#language),
    ]
    const { tone, shape } = levelMark(view, hold)
    return ` ${this.#paint(TONES[tone], shape)} ${visible(cells.join(' ').trimEnd())}`
  }
}
