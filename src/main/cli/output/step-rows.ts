import { foldLines, openLines, type FoldedLine } from '../../../shared/compare/step-folds.ts'
import { stepLines, type StepCell } from '../../../shared/compare/step-table.ts'
import { partKey } from '../../../shared/compare/part-name.ts'
import { latency } from '../../../shared/format.ts'
import { comparisonText } from '../../../shared/locales/comparison.ts'
import { wordsIn } from '../../../shared/locales/words.ts'
import type { Language } from '../../../shared/messages/message.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { byFailures, mostImportant } from '../../../shared/results/views/long-lists.ts'
import { stepRowsOf, type StepRow } from '../../../shared/results/views/step-rows.ts'
import { namesThatStay } from '../../../shared/tables/time-tables.ts'
import { leftOutLines } from './table-lines.ts'
import { displayWidth, nameWidth, pad, visible, type painter } from './terminal.ts'
import { words } from './words.ts'

const COLUMNS = ['count', 'failed', 'p50', 'p95', 'p99'] as const

/** The table of transactions, with their steps indented. Empty for a single step. */
export function stepTable(
  summary: Summary,
  showsService: boolean,
  language: Language,
  paint: ReturnType<typeof painter>,
): string[] {
  const all = stepRowsOf(summary)
  if (all.filter(({ step }) => step !== undefined).length < 2) return []
  const word = words(language)
  const shown = mostImportantSteps(all, summary)
  const service = new Map(shown.map((row) => [partKey(row), serviceP99(row, summary)]))
  const lines = openLines(foldLines(stepLines(shown, wordsIn(language, comparisonText))), () => true)
  const nameOf = ({ depth, label }: FoldedLine): string => `${'  '.repeat(depth)}${visible(label)}`
  const width = nameWidth(lines.map((line) => ({ name: nameOf(line) })))
  const text = (name: string, cells: readonly string[], last = ''): string =>
    `${pad(name, width + 2)}${cells.map((cell) => pad(cell, 11)).join('')}${showsService ? last : ''}`.trimEnd()
  const figures = (cells: readonly StepCell[]): string[] =>
    COLUMNS.map((name) => cells.find(({ column }) => column === name)?.text ?? '')
  const rows = lines.flatMap((line) => {
    const fits = displayWidth(nameOf(line)) <= width
    const indent = '  '.repeat(line.depth + 1)
    return [
      ...(fits ? [] : [nameOf(line)]),
      text(fits ? nameOf(line) : '', figures(line.cells), service.get(line.key)),
      ...line.statuses.map(({ status, cells }) => paint('dim', text(`${indent}${status}`, figures(cells).with(1, '')))),
    ]
  })
  const heads = [word('executed'), word('failed'), ...COLUMNS.slice(2)]
  return [paint('dim', text('', heads, `p99 ${word('service')}`)), ...rows, ...leftOutLines(all.length - shown.length)]
}

/** Steps and transactions each have their own limit. */
function mostImportantSteps(all: readonly StepRow[], summary: Summary): StepRow[] {
  const isNamed = namesThatStay(summary)
  const worstFirst = (one: StepRow, other: StepRow): number =>
    Number(isNamed(other.step ?? '')) - Number(isNamed(one.step ?? '')) ||
    byFailures({ failed: one.failed ?? 0 }, { failed: other.failed ?? 0 }) ||
    (other.times.p99 ?? 0) - (one.times.p99 ?? 0)
  return [...Map.groupBy(all, ({ transaction }) => transaction).values()].flatMap((rows) =>
    mostImportant(rows, worstFirst),
  )
}

function serviceP99({ place: { scenario, step = 0 } }: StepRow, summary: Summary): string {
  const owner = scenario === undefined ? summary : summary.scenarios?.[scenario]
  return latency(owner?.steps[step]?.serviceTime.p99 ?? null)
}
