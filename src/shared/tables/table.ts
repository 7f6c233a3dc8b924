import { count, latency, percent } from '../format.ts'
import { overviewText } from '../locales/overview.ts'
import { runText } from '../locales/run.ts'
import { tableText } from '../locales/tables.ts'
import { tracingText } from '../locales/tracing.ts'
import { wordsIn, type Words } from '../locales/words.ts'
import type { Language, Translatable } from '../messages/message.ts'
import type { RareCounts } from '../results/rare-counts.ts'
import type { RunTotals, RunView } from '../results/run.ts'
import type { Distribution, StepResult, SummaryWithoutPoints } from '../results/summary.ts'
import type { OfStep } from '../results/tracing.ts'
import type { StatusCounts } from '../results/views/status-shares.ts'

/** A table of a result, in words. The terminal, Markdown, the HTML report and the run screen only lay it out. */
export interface Table {
  id: string
  title: string
  /** Stands beside the title. */
  sub?: string | undefined
  /** The first column names the rows. */
  heads: string[]
  rows: Cell[][]
  /** Stands below the rows. */
  note?: string | undefined
  /** In the full form: how many rows are shown before the reader asks for all. */
  shown?: number
  /** In the short form: how many rows it lacks. */
  leftOut?: number
}

export interface Cell {
  text: string
  /** What a figure is sorted by. */
  value?: number | null
  /** How it reads in a line without headings, such as `first 00:12`. Default: `text`. */
  inline?: string
  /** Further lines, in a lighter colour. */
  notes?: string[]
  /** A sign before the text. It needs a `label` unless the figures of its row say the same. */
  mark?: { sign: string; tone: RunView['tone']; label?: string }
  /** The token of the colour that it has in charts. */
  colour?: string
  tone?: 'bad' | 'warn' | undefined
  href?: string | undefined
  isCode?: true
}

/** What tables are made of. The view of a run has this form, and `sourceOfSummary` gives it to a summary. */
export interface TableSource
  extends StatusCounts, RareCounts, Pick<RunView, 'checks' | 'figures' | 'metrics' | 'stream' | 'tracing'> {
  totals: StatusCounts['totals'] & Pick<RunTotals, 'goodput' | 'shownPer'>
  scenarios?: readonly (StatusCounts & { name: string; steps?: readonly StepResult[] })[] | undefined
  steps?: readonly StepResult[]
  /** Both are missing on the screen. */
  summary?: SummaryWithoutPoints
  measuredMs?: number
  /** The scenario or step whose requests are traced. Default: all. */
  part?: OfStep
}

const TEXTS = { ...runText, ...overviewText, ...tracingText, ...tableText }

export type TableWords = Words<keyof typeof TEXTS>

/** Who reads a table. */
export interface Reader {
  words: TableWords
  /** Translates the message of an error. */
  fieldText: (object: Translatable & { message: string }, field: 'message') => string
  /** The terminal and Markdown cannot scroll or fold, so they get the short form: only the rows that matter. */
  isShort: boolean
}

export function tableReader(language: Language, form: 'short' | 'full', fieldText: Reader['fieldText']): Reader {
  return { words: wordsIn(language, TEXTS), fieldText, isShort: form === 'short' }
}

export type Column<Item> = [head: string, cell: (item: Item) => Cell]

/** The headings, and a row for each item. Columns that are `false` are left out. */
export function headsAndRows<Item>(
  items: readonly Item[],
  columns: readonly (Column<Item> | false)[],
): Pick<Table, 'heads' | 'rows'> {
  const shown = columns.filter((column) => column !== false)
  return { heads: shown.map(([head]) => head), rows: items.map((item) => shown.map(([, cell]) => cell(item))) }
}

export function countCell(value: number): Cell {
  return { text: count(value), value }
}

export function shareCell(value: number | null): Cell {
  return { text: percent(value), value }
}

export function timeCell(value: number | null): Cell {
  return { text: latency(value), value }
}

const STATS = ['p50', 'p95', 'p99', 'max'] as const

export function timeColumns<Item>(
  timesOf: (item: Item) => Pick<Distribution, (typeof STATS)[number]> | undefined,
): Column<Item>[] {
  return STATS.map((stat) => [
    stat,
    (item) => {
      const cell = timeCell(timesOf(item)?.[stat] ?? null)
      return { ...cell, inline: `${stat} ${cell.text}` }
    },
  ])
}

/** A label as it reads inside a line: `New logins` becomes `new logins`, and `DNS` stays. */
export function uncapitalized(label: string): string {
  return label.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase())
}

export function labelCell(text: string): Cell {
  return { text, inline: uncapitalized(text) }
}
