import { diff3Merge, diffIndices } from 'node-diff3'
import { isRecord } from '../../../shared/records.ts'
import { formatCheck, parseCheck } from '../../../shared/task/expressions/check.ts'
import { formatCondition, parseCondition } from '../../../shared/task/expressions/condition.ts'
import { formatExpectation, parseExpectation } from '../../../shared/task/expressions/expect.ts'
import { formatExtraction, parseExtraction } from '../../../shared/task/expressions/extraction.ts'
import { unquote } from '../../../shared/task/expressions/quotes.ts'
import { textOfThreshold } from '../../../shared/task/schema/parts/expressions-schema.ts'
import { parseThreshold } from '../../../shared/task/thresholds/threshold-parser.ts'
import { formatThreshold } from '../../../shared/task/thresholds/threshold.ts'
import { formatTolerance, parseTolerance } from '../../../shared/task/thresholds/tolerance.ts'

/** A parsed task has its expressions in canonical form. An edit of one keeps the quotes and spaces that the file has. */

type Canonical = (text: string) => string | null

function canonical<Parsed extends { ok: boolean }>(
  parse: (text: string) => Parsed,
  format: (parsed: Extract<Parsed, { ok: true }>) => string,
): Canonical {
  return (text) => {
    const parsed = parse(text)
    return parsed.ok ? format(parsed as Extract<Parsed, { ok: true }>) : null
  }
}

const LANGUAGES: readonly Canonical[] = [
  canonical(parseCheck, ({ check }) => formatCheck(check)),
  canonical(parseCondition, ({ condition }) => formatCondition(condition)),
  canonical(parseExtraction, ({ extraction }) => formatExtraction(extraction)),
  canonical(parseExpectation, ({ expectation }) => formatExpectation(expectation)),
  canonical(parseThreshold, ({ threshold }) => formatThreshold(threshold)),
  canonical(parseTolerance, ({ tolerance }) => formatTolerance(tolerance)),
]

/** The written form of `before`, with the words that `after` has changed. Just `after` if that would mean something else. */
export function respelled(written: unknown, before: string, after: string): unknown {
  const text = textOfThreshold(written)
  if (text === null || written === before) return after
  const languages = LANGUAGES.filter((read) => read(text) === before)
  if (languages.length === 0) return after
  const [own, base, edited] = [text, before, after].map((one) => [...(one.match(/[\p{L}\p{N}_]+|[^]/gu) ?? [])])
  const changed = diff3Merge(own!, base!, edited!)
    .flatMap(({ ok, conflict }) => ok ?? withWords(conflict.a, conflict.o, conflict.b))
    .join('')
  if (languages.some((read) => read(changed) !== after)) return after
  // Without quotes, YAML reads the threshold `login: p95 < 1s` as a map.
  const [, name = '', limit] = /^([^]*?): ([^]*)$/.exec(changed) ?? []
  const asMap = { [unquote(name) ?? name]: limit }
  return isRecord(written) && textOfThreshold(asMap) === changed ? asMap : changed
}

/** For a change that touches a place where the file has a notation of its own. */
function withWords(own: string[], base: string[], edited: string[]): string {
  return diffIndices(base, edited).reduce(
    (text, { buffer1Content: from, buffer2Content: to }) => text.replace(from.join(''), () => to.join('')),
    own.join(''),
  )
}
