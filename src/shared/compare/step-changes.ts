import type { SummaryWithoutPoints } from '../results/summary.ts'
import { stepRowsOf } from '../results/views/step-rows.ts'
import { isInDoubt, comparedParts, type ComparedPart } from './cannot-tell.ts'
import { changeText, metricName } from './change-text.ts'
import type { Change, ComparedFigure, ComparedMetric, Comparison } from './comparison.ts'
import type { RowMetric } from './metrics.ts'
import { partKey } from './part-name.ts'
import { RUN_LETTERS } from './run-colours.ts'
import { cellsOf, stepLines, type StepCell, type StepLine, type TableWords } from './step-table.ts'

/** Adds the changes of a comparison to the table of steps. */

type Judged = ComparedFigure & Pick<ComparedMetric, 'metric' | 'unit'>

const ORDER: Record<Change, number> = { worse: 0, better: 1, tolerated: 2, 'not-judged': 3, 'within-noise': 4 }
const MARKS: Partial<Record<Change, string>> = { worse: '✕ ', better: '✓ ' }
/** Of several figures with the same verdict, the first in this list stands for the step. */
const PREFERRED: readonly RowMetric[] = [
  'p95',
  'p50',
  'p99',
  'errors',
  'firstText.p95',
  'firstText.p50',
  'tokensPerSecond.p50',
  'tokensPerSecond.p5',
  'tokenGap.p95',
  'tokenGap.p50',
]

/** The table in the report of a run. Empty with a single step, which has the figures of the run. */
export function linesOfRun(summary: SummaryWithoutPoints, baseline: Comparison | null, words: TableWords): StepLine[] {
  if (baseline?.stepResults !== undefined) return comparedLines(baseline, 1, words)
  const rows = stepRowsOf(summary)
  return rows.length < 2 ? [] : stepLines(rows, words)
}

/** A table for each run after the first. None if the runs have no steps. */
export function comparedStepTables(comparison: Comparison, words: TableWords): { sub: string; lines: StepLine[] }[] {
  return (comparison.stepResults ?? [])
    .slice(1)
    .map((_, i) => ({
      sub: words('stepTable.runs', { letter: RUN_LETTERS[i + 1] ?? '' }),
      lines: comparedLines(comparison, i + 1, words),
    }))
}

/** The steps of one run beside those of the first run. Worse ones come first. */
export function comparedLines(comparison: Comparison, run: number, words: TableWords): StepLine[] {
  const linesOf = (i: number): Map<string, StepLine> =>
    new Map(stepLines(comparison.stepResults?.[i] ?? [], words).map((line) => [line.key, line]))
  const [before, now] = [linesOf(0), linesOf(run)]
  const gone = [...before.values()]
    .filter(({ key }) => !now.has(key))
    .map((line): StepLine => ({ ...line, place: null, cells: cellsOf({}), statuses: [] }))
  const parts = new Map(comparedParts(comparison).map((part) => [partKey(part), part]))
  return [...now.values(), ...gone]
    .map((line) => {
      const { scenario } = line.part
      // The only step of a run or a scenario is judged as that run or scenario.
      const part = parts.get(line.key) ?? parts.get(partKey(scenario === undefined ? {} : { scenario }))
      return withChanges(line, before.get(line.key)?.cells ?? cellsOf({}), judgedOf(part, run), words)
    })
    .sort((a, b) => ORDER[a.verdict] - ORDER[b.verdict])
}

function judgedOf(part: ComparedPart | undefined, run: number): Judged[] {
  return PREFERRED.flatMap((metric) => {
    const compared = part?.metrics.find((one) => one.metric === metric)
    const figure = compared?.figures[run]
    return compared === undefined || figure === undefined ? [] : { ...figure, metric, unit: compared.unit }
  })
}

function withChanges(
  line: StepLine,
  before: readonly StepCell[],
  figures: readonly Judged[],
  words: TableWords,
): StepLine & { verdict: Change } {
  const judged = wasExecuted(line.cells) && wasExecuted(before) ? figures : []
  const cells = line.cells.map(({ tone: _, ...cell }, i): StepCell => {
    const figure = judged.find(({ metric }) => metric === cell.column)
    return {
      ...cell,
      before: before[i]!,
      ...(figure && { ...toneOf(figure), detail: changeText(figure, figure, words) }),
    }
  })
  const main =
    judged.find(({ verdict }) => verdict === 'worse') ??
    judged.find(({ verdict }) => verdict === 'better') ??
    judged.find(({ verdict }) => verdict === 'tolerated') ??
    judged.find((figure) => isInDoubt(line.part, figure.metric, figure)) ??
    judged.find(({ verdict, unit }) => verdict === 'within-noise' && unit === 'ms') ??
    judged[0]
  const text =
    main === undefined
      ? words(wasExecuted(line.cells) ? 'stepTable.new' : 'stepTable.gone')
      : `${MARKS[main.verdict] ?? ''}${metricName(main.metric, words)} ${changeText(main, main, words)}`
  cells.push({ column: 'change', value: main?.change ?? null, text, ...(main && toneOf(main)) })
  const empty: StepCell = { column: 'change', value: null, text: '' }
  const statuses = line.statuses.map((one) => ({ ...one, cells: [...one.cells, empty] }))
  return { ...line, cells, statuses, verdict: main?.verdict ?? 'not-judged' }
}

function wasExecuted(cells: readonly StepCell[]): boolean {
  return cells.some(({ column, value }) => column === 'count' && (value ?? 0) > 0)
}

function toneOf({ verdict }: ComparedFigure): Pick<StepCell, 'tone'> {
  return verdict === 'worse' ? { tone: 'bad' } : verdict === 'better' ? { tone: 'ok' } : {}
}
