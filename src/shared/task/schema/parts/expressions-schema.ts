import { msg } from '../../../messages/en/expressions.ts'
import { z } from 'zod'
import { formatCheck, parseCheck } from '../../expressions/check.ts'
import { field, refuseAs } from './task-fields.ts'
import { isK6Metric } from '../../thresholds/k6-metrics.ts'
import { formatStepName, formatThreshold } from '../../thresholds/threshold.ts'
import { parseThreshold } from '../../thresholds/threshold-parser.ts'
import type { Refuse } from './task-fields.ts'
import { DEFAULT_TOLERANCE, formatTolerance, parseTolerance } from '../../thresholds/tolerance.ts'

/** Reads the lists of expressions in a task: checks, thresholds and tolerances. */

const MAX_CHECKS = 100
const MAX_THRESHOLDS = 1000
/**
 * Patterns for the JSON Schema. They test only the first word of a check and the general form of a threshold; the
 * parsers do the rest.
 */
const CHECK = String.raw`^\s*([sS][tT][aA][tT][uU][sS]|[bB][oO][dD][yY]|[hH][eE][aA][dD][eE][rR]|[sS][iI][zZ][eE]|[gG][rR][pP][cC]-[sS][tT][aA][tT][uU][sS]|[dD][uU][rR][aA][tT][iI][oO][nN]|[cC][sS][sS]|[xX][pP][aA][tT][hH]|\$)[^]*\S`
const THRESHOLD = String.raw`^\s*(("[^"]+"|'[^']+'|[^\s:"'<>={}][^:"'<>={}]*(\{[^{}]*\})?)\s*:\s*)?[A-Za-z_][\w.]*(\([\d.]+\))?(\s*\([^()<>=]+\))?\s*(<=|>=|<|>|={2,3})\s*[^<>=]+$`

export const checkList = expressions(
  readCheck,
  MAX_CHECKS,
  { type: 'string', pattern: CHECK },
  'Conditions for each response. Those of a step add to those of the task. status < 400 applies unless one names the statuses that it accepts.',
  [
    'status == 200',
    'status in 200-299,304',
    'body contains "id"',
    '$.ok == true',
    'header content-type contains "json"',
    'css "h1" == "Cart"',
    'xpath "//Fault" not exists',
    'size < 10kb',
    'duration < 500ms',
  ],
)
export const thresholdList = expressions(
  readThreshold,
  MAX_THRESHOLDS,
  {
    type: ['string', 'object'],
    pattern: THRESHOLD,
    minProperties: 1,
    maxProperties: 1,
    additionalProperties: { type: 'string' },
  },
  'What the whole run, or a step, transaction or scenario, must be like to pass; exit code 99 otherwise.',
  [
    'p99<200ms',
    'errors<1%',
    'rate>=95%',
    'checks>99%',
    'service.p99<100ms',
    'requests>1000',
    'login: p95<300ms',
    'p95<300ms in every 1m',
  ],
)
export const toleranceList = expressions(
  readTolerance,
  MAX_THRESHOLDS,
  { type: ['string', 'object'], minProperties: 1, maxProperties: 1, additionalProperties: { type: 'string' } },
  `How much slower than its baseline the run, or a step, transaction or scenario, may be. Default: ${formatTolerance(DEFAULT_TOLERANCE)}.`,
  ['20% and 50ms', '10%', 'login: 50% and 200ms'],
)

function expressions(
  read: (value: unknown, refuse: Refuse) => string | undefined,
  most: number,
  schema: z.GlobalMeta,
  description: string,
  examples: string[],
) {
  return z
    .array(field(read, { ...schema, examples }))
    .max(most)
    .meta({ description })
    .optional()
}

function readCheck(value: unknown, refuse: Refuse): string | undefined {
  if (typeof value !== 'string') return refuse(msg('check.notText'), msg('check.quotedExample'))
  const parsed = parseCheck(value)
  return parsed.ok ? formatCheck(parsed.check) : refuseAs(refuse, parsed.problem)
}

function readThreshold(value: unknown, refuse: Refuse): string | undefined {
  const text = textOfThreshold(value)
  if (text === null) return refuse(msg('threshold.notText'), msg('threshold.quotedExample'))
  const parsed = parseThreshold(text)
  return parsed.ok ? formatThreshold(parsed.threshold) : refuseAs(refuse, parsed.problem)
}

function readTolerance(value: unknown, refuse: Refuse): string | undefined {
  const parsed = parseTolerance(textOfThreshold(value) ?? JSON.stringify(value ?? null))
  return parsed.ok ? formatTolerance(parsed.tolerance) : refuseAs(refuse, parsed.problem)
}

/** In YAML, `- login: p95 < 300ms` without quotes is an object with one key. Null for what is neither that nor text. */
export function textOfThreshold(value: unknown): string | null {
  if (typeof value === 'string') return value
  const [pair, ...others] = Array.isArray(value) ? [] : Object.entries(Object(value) as Record<string, unknown>)
  if (pair === undefined || others.length > 0 || typeof pair[1] !== 'string') return null
  const [name, condition] = pair
  // YAML also splits `p95{status: 200} < 300ms` at the colon.
  if (/\{\s*status$/.test(name)) return `${name}:${condition}`
  return `${isK6Metric(name.replace(/\s*\{[^]*/, '')) ? name : formatStepName(name)}: ${condition}`
}
