import { formatDuration } from '../../../shared/duration.ts'
import { formatStepName } from '../../../shared/task/thresholds/threshold.ts'
import { parseThreshold } from '../../../shared/task/thresholds/threshold-parser.ts'
import { accounted } from '../common/accounting.ts'
import { OPPOSITE, type Comparison } from '../common/comparisons.ts'
import { list, record, text, writtenOf, type Foreign } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import { flagOf, settingList, millisecondsOf } from './values.ts'

/** Converts pass/fail criteria to thresholds. A criterion says when a test fails, so its condition is inverted. */

const SHORT =
  /^([\w?*.-]+)(?:\s+of\s+([^<>=]*?[^<>=\s]))?\s*([<>]=?|==?)\s*([\w.%]+)(?:\s+(?:for|within|over)\s+(\w+))?(?:\s*,\s*(stop|continue)(?:\s+as\s+(failed|non-failed))?)?/
const LIMIT = /^[<>]=?$/

export interface Criteria {
  thresholds: string[]
  abortOnFail?: true
}

/** The criteria of all `passfail` modules that run locally. */
export function reportedCriteria(reporting: unknown): unknown[] {
  return settingList(reporting)
    .map(record)
    .filter((one) => one['module'] === 'passfail' && (one['run-at'] ?? 'local') === 'local')
    .flatMap((one) => criteriaIn(one['criteria'] ?? one['criterias']))
}

/** Criteria are written as a list, or as an object whose keys are messages for the user. */
export function criteriaIn(value: unknown): unknown[] {
  return Array.isArray(value) ? [...list(value)] : text(value) === undefined ? Object.values(record(value)) : [value]
}

/** @param steps names of the steps that a criterion can refer to. */
export function thresholdsOf(criteria: readonly unknown[], steps: readonly string[], notes: ImportNotes): Criteria {
  const read = criteria.flatMap((one) => {
    const rule = ruleOf(one)
    accounted(rule)
    const shown =
      text(one) ?? [rule['label'], rule['subject'], rule['condition'], rule['threshold']].map(writtenOf).join(' ')
    if (flagOf(rule['fail']) === false) {
      notes.skip(shown, 'not-strict')
      return []
    }
    const written = thresholdOf(rule, steps)
    const parsed = written === null ? null : parseThreshold(written)
    if (parsed?.ok !== true) notes.skip(shown, 'metric')
    else if (text(rule['timeframe'])) notes.skip(shown, 'whole-run')
    return parsed?.ok === true
      ? [{ written: ofRequests(written!), stops: flagOf(rule['stop']) !== false && Boolean(text(rule['timeframe'])) }]
      : []
  })
  const thresholds = [...new Set(read.map(({ written }) => written))]
  return { thresholds, ...(read.length > 0 && read.every(({ stops }) => stops) ? { abortOnFail: true } : {}) }
}

/** Taurus counts failed requests, whereas `errors` of a whole run counts iterations. */
function ofRequests(threshold: string): string {
  return threshold.replace(
    /^errors (\S+) (?!0%)([\d.]+)%$/,
    (_, operator: string, percent: string) =>
      `http_req_failed: rate${operator}${Number((Number(percent) / 100).toFixed(9))}`,
  )
}

function ruleOf(value: unknown): Foreign {
  const written = text(value)
  if (written === undefined) return record(value)
  const [, subject, label, condition, threshold, timeframe, action, status] =
    SHORT.exec(written.trim()) ?? SHORT.exec(written.replace(/^[^:]*:/s, '').trim()) ?? []
  return { subject, label, condition, threshold, timeframe, stop: action !== 'continue', fail: status !== 'non-failed' }
}

function thresholdOf(rule: Foreign, steps: readonly string[]): string | null {
  const [subject, label, condition, limit] = ['subject', 'label', 'condition', 'threshold'].map(
    (name) => text(rule[name])?.trim() ?? '',
  ) as [string, string, string, string]
  if (!LIMIT.test(condition) || (label !== '' && !steps.includes(label))) return null
  const figure = figureOf(subject, OPPOSITE[condition as Comparison], limit)
  return figure === null || label === '' ? figure : `${formatStepName(label)}: ${figure}`
}

function figureOf(subject: string, operator: string, limit: string): string | null {
  const ms = millisecondsOf(limit)
  const [, percent] = /^(\d+(?:\.\d+)?)%$/.exec(limit) ?? []
  switch (subject) {
    case 'avg-rt':
      return ms === null ? null : `mean ${operator} ${formatDuration(ms)}`
    case 'avg-lt':
      return ms === null ? null : `firstByte.mean ${operator} ${formatDuration(ms)}`
    case 'hits':
      return /^\d+$/.test(limit) ? `requests ${operator} ${limit}` : null
    case 'fail':
    case 'failures':
      return percent === undefined && limit !== '0' ? null : `errors ${operator} ${percent ?? 0}%`
    case 'succ':
    case 'success':
      // "Success >= 95 %" is the same as "errors <= 5 %".
      return percent === undefined
        ? null
        : `errors ${operator.replace(/[<>]/, (sign) => (sign === '<' ? '>' : '<'))} ${Number((100 - Number(percent)).toFixed(6))}%`
  }
  return /^p\d+(?:\.\d+)?$/.test(subject) && ms !== null ? `${subject} ${operator} ${formatDuration(ms)}` : null
}
