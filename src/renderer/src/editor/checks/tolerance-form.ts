import { formatStepName } from '../../../../shared/task/thresholds/threshold.ts'
import { tolerancesIn } from '../../../../shared/task/thresholds/tolerance.ts'

/** A tolerance as it is typed. The name is empty for the whole run. */
export interface ToleranceRow {
  name: string
  percent: string
  ms: string
}

export function toleranceRows(texts: readonly string[] | undefined): ToleranceRow[] {
  return tolerancesIn(texts).map(({ name = '', percent, ms }) => ({ name, percent: String(percent), ms: String(ms) }))
}

export function tolerancesInput(rows: readonly ToleranceRow[]): { tolerances?: string[] } {
  const tolerances = rows.map(({ name, percent, ms }) => {
    const amounts = `${percent.trim() || 0}% and ${ms.trim() || 0}ms`
    return name.trim() === '' ? amounts : `${formatStepName(name.trim())}: ${amounts}`
  })
  return rows.length === 0 ? {} : { tolerances }
}

export function renameInTolerances(rows: readonly ToleranceRow[], from: string, to: string): void {
  if (from !== '' && to !== '') for (const row of rows) if (row.name === from) row.name = to
}
