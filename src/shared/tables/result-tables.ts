import { measuredMs } from '../results/run-length.ts'
import type { Point, SummaryWithoutPoints } from '../results/summary.ts'
import { generatorTable, scenarioTable } from './load-tables.ts'
import {
  checkTable,
  errorTable,
  goodputTable,
  queueTable,
  rareCountTable,
  redirectTable,
  scenarioStatusTable,
  statusTable,
} from './response-tables.ts'
import {
  answerPartTable,
  answerTable,
  heldPartTable,
  streamPartTable,
  streamTable,
  tokenTable,
} from './stream-tables.ts'
import type { Reader, Table, TableSource } from './table.ts'
import { metricTable, percentileTable, phaseTable } from './time-tables.ts'
import { serverTimingTable, slowestTable } from './tracing-tables.ts'

/** The tables of a result. Every output has a place for each topic, so a table that is listed here appears in all. */
export const TABLES = {
  requests: [rareCountTable, redirectTable, goodputTable, queueTable],
  statuses: [statusTable, scenarioStatusTable],
  checks: [checkTable],
  errors: [errorTable],
  times: [percentileTable, phaseTable],
  answers: [answerTable, tokenTable, answerPartTable],
  streams: [streamTable, streamPartTable, heldPartTable],
  tracing: [serverTimingTable, slowestTable],
  metrics: [metricTable],
  scenarios: [scenarioTable],
  generators: [generatorTable],
} satisfies Record<string, ((source: TableSource, reader: Reader) => Table | null)[]>

export type Topic = keyof typeof TABLES

/** Those without rows are left out, unless their `sub` says it all and they have no columns either. */
export function resultTables(topic: Topic, source: TableSource, reader: Reader): Table[] {
  return TABLES[topic]
    .flatMap((describe) => describe(source, reader) ?? [])
    .filter(({ heads, rows }) => rows.length > 0 || heads.length === 0)
}

export function sourceOfSummary(summary: SummaryWithoutPoints, points: readonly Point[]): TableSource {
  const { scenarios, requests, ledger, run, goodput, rate } = summary
  return {
    ...summary,
    ...requests,
    summary,
    figures: summary,
    totals: { ...ledger, ...(goodput && { goodput }), ...(rate.shownPer && { shownPer: rate.shownPer }) },
    scenarios: scenarios?.map((scenario) => ({ ...scenario, totals: scenario.ledger })),
    measuredMs: measuredMs({ run, points }),
  }
}
