import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/expressions.ts'
import { formatTime, parseTime } from '../../quantity.ts'
import { didYouMean, show } from '../../suggest.ts'
import { NAMED } from './threshold-parser.ts'
import { formatStepName } from './threshold.ts'

/**
 * How much slower than its baseline a run may be. A figure is worse only if it exceeds both amounts.
 *
 *     20% and 50ms · 10% · 50ms · login: 50% and 200ms
 */
export interface Tolerance {
  /** A step, transaction or scenario. Missing for the whole run. */
  name?: string
  percent: number
  ms: number
}

export const DEFAULT_TOLERANCE: Tolerance = { percent: 20, ms: 5 }

const PERCENT = /^(\d{1,6}(?:\.\d{1,6})?)\s*%$/

/** `problem.path` is empty. */
export function parseTolerance(text: string): { ok: true; tolerance: Tolerance } | { ok: false; problem: Problem } {
  const [, doubleQuoted, singleQuoted, plain, amounts = text] = NAMED.exec(text.trim()) ?? []
  const name = doubleQuoted ?? singleQuoted ?? plain?.trim()
  const parts = amounts.trim().split(/\sand\s/i)
  const percents = parts.flatMap((part) => PERCENT.exec(part.trim())?.[1] ?? [])
  const times = parts.flatMap((part) => parseTime(part.trim()) ?? [])
  if (percents.length > 1 || times.length > 1 || percents.length + times.length < parts.length)
    return {
      ok: false,
      problem: problem('', msg('tolerance.invalid', { value: show(text) }), msg('tolerance.example')),
    }
  const tolerance = { percent: Number(percents[0] ?? 0), ms: times[0] ?? 0 }
  return { ok: true, tolerance: name === undefined ? tolerance : { name, ...tolerance } }
}

/** The canonical form. */
export function formatTolerance({ name, percent, ms }: Tolerance): string {
  const amounts = [...(percent > 0 || ms === 0 ? [`${percent}%`] : []), ...(ms > 0 ? [formatTime(ms)] : [])]
  return `${name === undefined ? '' : `${formatStepName(name)}: `}${amounts.join(' and ')}`
}

/** Leaves out what is not valid. */
export function tolerancesIn(texts: readonly string[] = []): Tolerance[] {
  return texts.map(parseTolerance).flatMap((parsed) => (parsed.ok ? [parsed.tolerance] : []))
}

/**
 * Reports tolerances that are not valid, that repeat an earlier one, or whose name is unknown.
 * @param names null if they are not known yet.
 */
export function toleranceProblems(texts: readonly string[], names: readonly string[] | null): Problem[] {
  const seen = new Set<string | undefined>()
  return texts.flatMap((text, i) => {
    const [path, parsed] = [`tolerances[${i}]`, parseTolerance(text)]
    if (!parsed.ok) return { ...parsed.problem, path }
    const { name } = parsed.tolerance
    if (seen.has(name)) return problem(path, msg('tolerance.twice', { value: show(text) }), msg('tolerance.keepOne'))
    seen.add(name)
    if (name === undefined || names === null || names.includes(name)) return []
    const hint = names.length === 0 ? msg('tolerance.removeName') : didYouMean(name, names)
    return problem(path, msg('tolerance.unknown', { name: show(name) }), hint)
  })
}
