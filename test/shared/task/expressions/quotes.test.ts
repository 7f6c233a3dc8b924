import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { jsonQuery } from '../../../../src/main/content/json-query.ts'
import { compileFinder } from '../../../../src/main/engine/transport/common/pattern.ts'
import { checkRow, checkText } from '../../../../src/renderer/src/editor/checks/check-form.ts'
import { expectFields, expectText } from '../../../../src/renderer/src/editor/request/expect-form.ts'
import { conditionForm, conditionText } from '../../../../src/renderer/src/editor/steps/condition-form.ts'
import { extractFields, extractText } from '../../../../src/renderer/src/editor/steps/extract-form.ts'
import { readYaml } from '../../../../src/shared/task-text/read-yaml.ts'
import { formatCheck, parseCheck } from '../../../../src/shared/task/expressions/check.ts'
import { formatCondition, parseCondition } from '../../../../src/shared/task/expressions/condition.ts'
import { formatExpectation, parseExpectation } from '../../../../src/shared/task/expressions/expect.ts'
import { formatExtraction, parseExtraction } from '../../../../src/shared/task/expressions/extraction.ts'
import { unquotePattern } from '../../../../src/shared/task/expressions/quotes.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { runUsers, step } from '../../../support/simulated-users.ts'

const raw = String.raw
/** Each means the same in JavaScript and in RE2. */
const PIECES = raw`a b n é " ' / : . \b \B \d \w+ \s* \n \t \f \. \/ \x5c \u00e9 [\b] [^"] [\d'] (?:a|\d)`.split(' ')
const CHARACTERS = [...'abn1é"\'/:. \\\n\t\f\b']
const patterns = fc.array(fc.constantFrom(...PIECES), { minLength: 1, maxLength: 4 }).map((pieces) => pieces.join(''))
/** All texts of two characters, one after the other. */
const TEXT = CHARACTERS.flatMap((one) => CHARACTERS.map((other) => one + other)).join('')

const found = (pattern: string): string[] => compileFinder(pattern, '')(TEXT, Infinity)

/** As written in each kind of quotes, and with JSON's escaping. */
function spellingsOf(pattern: string): string[] {
  const inQuotes = (quote: string, text: string): string => quote + text.replaceAll(quote, `\\${quote}`) + quote
  const doubled = pattern.replaceAll('\\', '\\\\')
  return [inQuotes('"', pattern), inQuotes("'", pattern), JSON.stringify(pattern), inQuotes("'", doubled)]
}

/** How the releases up to 0.3.0 read a pattern in quotes. */
function asReleased(text: string): string | null {
  if (text.startsWith("'")) return text.slice(1, -1).replace(/\\(['\\])/g, '$1')
  try {
    return JSON.parse(text)
  } catch {
    return /^"[^"]*"$/.test(text) ? text.slice(1, -1) : null
  }
}

/** The start of an expression, its canonical form, and what the editor's form makes of that. */
const PLACES: [string, (text: string) => string, (text: string) => string][] = [
  ...['body matches', 'header a not matches', '$.a matches', 'css "a" matches'].map((start) => [
    start,
    (text) => formatCheck(parseCheck(text).check),
    (text) => checkText(checkRow(text)),
  ]),
  ...['body', 'header a'].map((start) => [
    start,
    (text) => formatExtraction(parseExtraction(text).extraction),
    (text) => extractText(extractFields(text)),
  ]),
  [
    'step.a matches',
    (text) => formatCondition(parseCondition(text).condition),
    (text) => conditionText(conditionForm(text)),
  ],
  [
    'matches',
    (text) => formatExpectation(parseExpectation(text).expectation),
    (text) => expectText(expectFields(text)),
  ],
]

describe('a pattern', () => {
  it('finds the same in every kind of quotes', async () => {
    await fc.assert(
      fc.property(patterns, (pattern) => {
        const read = new Set(spellingsOf(pattern).map((text) => unquotePattern(text)!))
        for (const one of read) expect(found(one), one).toEqual(TEXT.match(new RegExp(pattern, 'g')) ?? [])
      }),
    )
  })

  it('is the same in every place and in the editor, and its canonical form is read rightly', async () => {
    await fc.assert(
      fc.property(patterns, fc.constantFrom(...PLACES), (pattern, [start, canonical, edited]) => {
        for (const quoted of spellingsOf(pattern)) {
          const text = canonical(`${start} ${quoted}`)
          expect(asReleased(text.slice(start.length + 1))).toBe(unquotePattern(quoted))
          expect([canonical(text), canonical(edited(text))]).toEqual([text, text])
        }
      }),
    )
  })

  it('keeps its released meaning, unless that had a backspace or depended on its quotes', async () => {
    const pieces = fc.constantFrom(...raw`a \d \\d \\\\ \\b \n \\n \" \' \/ \\. [\\\\]`.split(' '))
    await fc.assert(
      fc.property(fc.array(pieces, { minLength: 1, maxLength: 5 }), fc.constantFrom('"', "'"), (parts, quote) => {
        const text = quote + parts.join('') + quote
        const isMixed = parts.includes(raw`\d`) && parts.some((part) => part.includes(raw`\\`))
        fc.pre(quote === '"' || !isMixed)
        expect(unquotePattern(text)).toBe(asReleased(text) ?? unquotePattern(text))
      }),
    )
    expect([raw`"[\u0000-\b]"`, raw`"a\u0008"`].map(unquotePattern)).toEqual(['[\0-\\x08]', raw`a\x08`])
  })

  it.each(spellingsOf(raw`\berror\b`).concat(spellingsOf(raw`"\d+`)))('works in a JSON path: %s', (quoted) => {
    const { query } = parseCheck(`$[?search(@, ${quoted}) && @ != "a, \\b"] exists`).check.path
    expect(query).toContain(raw`"a, \b"`)
    expect(jsonQuery(query)(['terrors', 'an error "42"'])).toEqual([[1]])
  })

  it('keeps its word boundaries in the double quotes of YAML', async () => {
    const text = raw`{ load: { rate: 1, duration: 1s }, steps: [{ request: { url: 'http://a.test/' },
      checks: ["body matches '\berror\b'", "body matches \berror"], embedded: { match: ".*\bcss" } }] }`
    expect(requireTaskSpec(await readYaml(text, 'task')).steps![0]).toMatchObject({
      checks: [raw`body matches "\\berror\\b"`, raw`body matches "\\berror"`],
      embedded: { match: raw`.*\bcss` },
    })
  })

  it.each([
    [raw`'\\"id\\":(\d+)'`, raw`\\"id\\":(\d+)`],
    [raw`"\\\"id\\\":(\d+)"`, raw`\\"id\\":(\d+)`],
    [raw`'\\d+\n'`, raw`\d+\n`],
  ])('in the form %s is %s', (quoted, pattern) => {
    expect(unquotePattern(quoted)).toBe(pattern)
  })
})

it.each([
  [raw`css "#\f6 l"`, raw`#\f6 l`],
  [raw`css '#\f6 l'`, raw`#\f6 l`],
  [raw`css "a[rel=\"up\"].md\:flex"`, raw`a[rel="up"].md\:flex`],
  [raw`css ".md\\:flex"`, raw`.md\:flex`],
  [raw`xpath "//a[.='C:\bin']"`, raw`//a[.='C:\bin']`],
])('the selector of %s is %s', (text, query) => {
  expect(parseExtraction(text).extraction.selector.query).toBe(query)
})

it('a check with word boundaries fails an error page, and quotes in a pattern extract a value', async () => {
  const task = {
    load: { users: 1, iterations: 4 },
    steps: [
      step('page', { extract: { id: raw`body "\"id\":(\d+)"` } }),
      step('item', { checks: [raw`body not matches "\berror\b"`] }, '&id={{step.id}}'),
    ],
  }
  const { of, aggregate } = await runUsers(task, () => ({ body: '<p>An error has occurred</p>{"id":4711}' }))
  expect(of('item').map(({ text }) => /id=(\w*)/.exec(text)![1])).toEqual(['4711', '4711', '4711', '4711'])
  expect(aggregate.ledger()).toMatchObject({ completed: 4, failed: 4 })
})
