import { MASK, maskNamed } from '../../../shared/task/masking.ts'
import type { Exchange } from '../measure/checks.ts'
import type { ValueSources } from '../request/variables.ts'

/**
 * Finds the values of a tried iteration in a response. A check that is made from that response must name their
 * variables, because the next iteration has other values.
 */

export type NamedValue = [variable: string, value: string]

const MAX_LENGTH = 1000

/** The drawn values and data rows of iteration `n`. Data whose next row is taken by reading it is left out. */
export function valuesOfRows(data: ValueSources['data'], n: number): NamedValue[] {
  return [...data].flatMap(([name, rows]) => {
    if (rows.nextRound !== undefined) return []
    const row = rows.row(n)
    return rows.columns.flatMap((column, i): NamedValue[] =>
      /^[\p{L}_][\p{L}\d_-]*$/u.test(column) && maskNamed(column, '') !== MASK
        ? [[`${name}.${column}`, row[i] ?? '']]
        : [],
    )
  })
}

/** Returns the field `values` of a result, with those values that the response shows as they are or as JSON. */
export function shownValues(
  values: readonly NamedValue[],
  exchange: Exchange | null,
): { values?: Record<string, string> } {
  const isShown = (text: string): boolean => [exchange?.head, exchange?.body].some((bytes) => bytes?.includes(text))
  const shown = values.filter(
    ([, value]) =>
      value !== '' && value.length <= MAX_LENGTH && (isShown(value) || isShown(JSON.stringify(value).slice(1, -1))),
  )
  return shown.length === 0 ? {} : { values: Object.fromEntries(shown) }
}
