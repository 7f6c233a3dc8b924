import { accounted } from '../common/accounting.ts'
import { escaped, jsonPathOf } from '../common/extractions.ts'
import { member, record, text, type Foreign } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import { isValidCheck, xpathSelector } from '../common/selectors.ts'
import { capturedPath } from './captures.ts'
import { wholeExpression } from './expressions.ts'
import { partOf, type Call } from './flow.ts'
import { socketActionOf } from './socket-flow.ts'
import { withVariables } from '../common/check-variables.ts'

/** What a request expects of its response (`expect`, `match`), as checks of a step. */

/** Translates a text with variables, see `markedText`. */
export type TextOf = (written: string) => string | null

/** The settings of the plugin `expect`. With it, a failed expectation fails the run. */
export interface ExpectPlugin {
  /** What a request without `expect` expects. */
  defaults: readonly Foreign[]
  /** A failed expectation also ends its virtual user. */
  endsUser: boolean
}

/** Returns null if the script does not enable the plugin. */
export function expectPluginOf(config: Foreign): ExpectPlugin | null {
  const settings = member(config['plugins'], 'expect')
  if (settings === undefined) return null
  const { expectDefault200, reportFailuresAsErrors } = record(settings)
  return {
    defaults: text(expectDefault200) === 'true' ? [{ statusCode: 200 }] : [],
    endsUser: Boolean(reportFailuresAsErrors),
  }
}

/** The checks of a step, and whether a failed one ends the iteration. An error status alone does not in Artillery. */
interface Judged {
  checks: string[]
  stops: boolean
}

/** `hasExpectations`: a step has checks that come from `expect`. */
export function judgedBy(
  calls: readonly Call[],
  texts: readonly TextOf[],
  config: Foreign,
  notes: ImportNotes,
): { judged: Judged[]; hasExpectations: boolean } {
  const plugin = expectPluginOf(config)
  const expected = calls.map((call, i) =>
    expectedOf(call, socketActionOf(call) === null ? plugin : null, texts[i]!, notes),
  )
  const hasExpectations = expected.some((checks) => checks.length > 0)
  const judged = calls.map((call, i): Judged => {
    const checks = [...new Set([...expected[i]!, ...matchedOf(call, texts[i]!, notes)])]
    const stops = hasStrictMatch(call) || call.once !== undefined || (expected[i]!.length > 0 && plugin!.endsUser)
    if (socketActionOf(call) !== null) return { checks, stops: true }
    if (checks.some((check) => check.startsWith('status'))) return { checks, stops }
    if (hasExpectations && call.once === undefined) notes.skip(call.place, 'status-checked')
    return { checks: [...checks, ...allowedStatuses(call)], stops }
  })
  return { judged, hasExpectations }
}

/** The checks of `expect`. Artillery ignores it without the plugin, and in `before` and `after`. */
function expectedOf(call: Call, plugin: ExpectPlugin | null, textOf: TextOf, notes: ImportNotes): string[] {
  const { request, place, once } = call
  const written = [request['expect'] ?? []].flat()
  // Each expectation is converted or listed below.
  accounted(written)
  if (plugin === null || once !== undefined) {
    if (written.length > 0) notes.skip(`${place}: expect`, 'expect-ignored')
    return []
  }
  const expected = (written.length === 0 ? plugin.defaults : written).flatMap((one) => Object.entries(record(one)))
  return soundChecks(
    expected.map(([name, value]) => ({ name, checks: checksFor(name, value, request, textOf) })),
    call,
    notes,
  )
}

/** The error statuses that a request expects. They are no errors, even where Artillery ignores `expect`. */
function allowedStatuses({ request }: Call): string[] {
  const codes = [request['expect']].flat().flatMap((one) => member(one, 'statusCode'))
  const errors = codes.map(Number).filter((code) => code >= 400 && code < 600)
  return errors.length === 0 ? [] : [`status in 200-399,${errors.join(',')}`]
}

/** Whether a failed `match` ends the virtual user. */
function hasStrictMatch({ request }: Call): boolean {
  return [request['match'] ?? []].flat().filter((one) => member(one, 'strict') !== false).length > 0
}

/** The checks of `match`. */
function matchedOf(call: Call, textOf: TextOf, notes: ImportNotes): string[] {
  const matches = [call.request['match'] ?? []].flat().map(record)
  return soundChecks(
    matches.map((match) => ({ name: 'match', checks: matchOf(match, textOf) })),
    call,
    notes,
  )
}

/** Returns the valid checks, and reports expectations that could not be converted. */
function soundChecks(
  found: readonly { name: string; checks: string[] | null }[],
  call: Call,
  notes: ImportNotes,
): string[] {
  return [
    ...new Set(
      found.flatMap((one) => {
        const { name, checks: marked } = one
        const checks = marked?.map(withVariables) ?? null
        if (checks !== null && checks.every(isValidCheck)) return checks
        notes.skip({ ...partOf(call, name), element: one }, 'check')
        return []
      }),
    ),
  ]
}

/** Converts one expectation to checks. Returns null if Stampede has no equivalent. */
function checksFor(name: string, value: unknown, request: Foreign, textOf: TextOf): string[] | null {
  const texts = [value].flat().map((one) => textOf(text(one) ?? ''))
  if (name === 'equals') return equality([value].flat(), request, textOf)
  if (texts.includes(null)) return null
  const [first = '', second = ''] = texts as string[]
  switch (name) {
    case 'statusCode':
      return [texts.length === 1 ? `status == ${first}` : `status in ${texts.join(',')}`]
    case 'notStatusCode':
      return texts.map((one) => `status != ${one}`)
    case 'contentType':
      return first === 'json'
        ? ['header content-type matches "application/(?:problem[+]|ld[+])?json"', '$ exists']
        : [`header content-type matches ${JSON.stringify(`(?i)^${escaped(first)}$`)}`]
    case 'hasHeader':
      return [`header ${first} matches "."`]
    case 'headerEquals':
      return [`header ${first} == ${JSON.stringify(second)}`]
    case 'hasProperty':
      return [`${jsonPathOf(first)} exists`]
    case 'notHasProperty':
      return [`${jsonPathOf(first)} not exists`]
    case 'matchesRegexp':
      return [`body matches ${JSON.stringify(first)}`]
  }
  return null
}

/** Converts `equals`, if it compares values captured by this request with one other value. */
function equality(sides: readonly unknown[], request: Foreign, textOf: TextOf): string[] | null {
  const paths = sides.flatMap((side) => capturedPath(request, wholeExpression(text(side) ?? '') ?? '') ?? [])
  const fixed = sides.flatMap((side) => textOf(text(side) ?? '') ?? [])
  const [first, ...others] = new Set(fixed)
  if (first === undefined || others.length > 0 || paths.length + fixed.length < sides.length) return null
  return paths.map((path) => `${path} == ${valueText(first)}`)
}

function matchOf(match: Foreign, textOf: TextOf): string[] | null {
  const value = textOf(text(match['value']) ?? '')
  const [path, header, pattern, xpath] = ['json', 'header', 'regexp', 'xpath'].map((name) => text(match[name]))
  if (value === null) return null
  if (path !== undefined) return [`${path} == ${typeof match['value'] === 'string' ? JSON.stringify(value) : value}`]
  if (xpath !== undefined) return [`${xpathSelector(xpath)} == ${JSON.stringify(value)}`]
  if (header !== undefined) return [`header ${header} == ${JSON.stringify(value)}`]
  return pattern === undefined ? null : [`body matches ${JSON.stringify(pattern)}`]
}

/** Numbers and booleans stay unquoted, so that they are not compared as text. */
function valueText(written: string): string {
  return /^(?:-?(?:0|[1-9]\d{0,14})(?:\.\d+)?|true|false)$/.test(written) ? written : JSON.stringify(written)
}
