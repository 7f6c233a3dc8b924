import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import type { Imported } from '../../../../src/shared/contract/contract.ts'
import { importCollection, item, pairs, recordingServer, runImported, type Answer } from './collections.ts'
import { ASSERTIONS, EXTRACTING, EXTRACTING_IF, TESTING } from './translated-scripts.ts'

/** Translation against execution: both forms of a collection get the same responses. */

const json = (body: unknown, status = 200): Answer => ({ status, body: JSON.stringify(body) })

async function outcomeOf(form: Imported, sent: string[]): Promise<{ failure: string | null; sent: string[] }> {
  const { steps } = await runImported(form)
  return { failure: steps.find(({ failure }) => failure !== null)?.failure ?? null, sent: sent.splice(0) }
}

/**
 * Both must send the same and agree on the verdict. The one exception: the plain form fails if a value that it needs is
 * missing, while Postman goes on without it. Returns for how many responses both have passed; null if it is not translated.
 */
async function compare(test: string, answers: readonly Answer[], initial: object = {}): Promise<number | null> {
  let answer: Answer = {}
  const { base, sent } = await recordingServer((url) => (url === '/first' ? answer : {}))
  const usesValue = /set\w*\('x'/.test(test)
  const second = item('/second', {}, usesValue ? { method: 'POST', body: { mode: 'raw', raw: '<{{x}}>' } } : {})
  const document = { variable: pairs({ base, ...initial }), item: [item('/first', { test }), second] }
  const [plain, executed] = [await importCollection(document), await importCollection(document, {}, true)]
  if (plain.spec.code !== undefined) return null
  let passed = 0
  for (answer of answers) {
    const [ours, theirs] = [await outcomeOf(plain, sent), await outcomeOf(executed, sent)]
    const about = `${test}\n${JSON.stringify([answer, initial, plain.spec.steps![0], ours.failure, theirs])}`
    const isMissing = /nothing found for/.test(ours.failure ?? '') || /<(?:\{\{x\}\}|old|)>$/.test(theirs.sent.at(-1)!)
    if (ours.failure === null) expect.soft(theirs, about).toEqual(ours)
    else if (!isMissing) expect.soft(theirs.failure, about).not.toBeNull()
    if (ours.failure === null) passed++
  }
  return passed
}

const BODY = {
  ...{ access_token: 'a', 'odd key': 'b', id: 'a1', n: 5, role: 'admin', ids: [1, 2], token: { value: 'v' } },
  ...{ data: { items: [{ id: 3 }] }, user: { id: 4, name: 'Ada' }, a: { b: [true] }, ready: true },
  items: [
    { id: 1, name: 'a', n: 1 },
    { id: 2, name: 'a', n: 2 },
  ],
}
const headers = {
  'content-type': 'application/json',
  'x-token': 't',
  etag: 'e',
  'set-cookie': 'sid=9',
  Location: '/orders/12',
}
const ANSWERS: Answer[] = [
  { ...json(BODY), headers },
  json(BODY, 201),
  json([
    { id: 1, on: 0 },
    { id: 2, on: 1 },
  ]),
  json({ a: 1, b: 2 }),
  json({ error: 'no', id: null }, 500),
  { body: 'pong' },
]

it.each([...EXTRACTING.map(([script]) => script), ...EXTRACTING_IF, ...TESTING.map(([script]) => script)])(
  '%s',
  async (script) => expect(await compare(script, ANSWERS)).toBeGreaterThan(0),
)

it.each(ASSERTIONS)('pm.expect%s', async (assertion, passing, failing) => {
  const answers = [...passing, ...failing].map((v) => json({ v }))
  expect(await compare(`const j = pm.response.json()\npm.expect${assertion}`, answers)).toBe(passing.length)
})

const one = fc.constantFrom
const text = (parts: TemplateStringsArray, ...values: fc.Arbitrary<string>[]): fc.Arbitrary<string> =>
  fc.tuple(...values).map((filled) => String.raw(parts, ...filled))

const member = one('j.a', 'j.b', 'j.a.b', 'j.a?.b', 'j.list[0]', "j['a']")
const literal = one('1', '2', "'t'", "'1'", "''", 'true', 'null')
const condition = fc.oneof(
  member,
  text`!${member}`,
  text`${member} ${one('===', '!==')} ${fc.oneof(literal, one('undefined'))}`,
  text`pm.response.code ${one('=== 200', '=== 201', '!== 200', '< 300')}`,
  one('j.a && j.a.b', "typeof j.a === 'string'", 'Array.isArray(j.b)', "j.hasOwnProperty('a')", 'j.b.length > 0'),
)
const chain = fc.oneof(
  text`${one('eql', 'equal', 'include')}(${literal})`,
  text`be.${one('above(1)', 'below(2)', 'within(1, 2)', 'ok', 'true', 'null', 'undefined', 'empty')}`,
  text`be.a(${one("'string'", "'number'", "'array'", "'object'")})`,
  one(
    'exist',
    "have.property('b')",
    "have.property('b', 1)",
    'have.lengthOf(1)',
    "be.oneOf(['t', 'u'])",
    "have.keys('b')",
  ),
)
const assertion = fc.oneof(
  { weight: 4, arbitrary: text`pm.expect(${member}).to.${one('', '', 'not.')}${chain}` },
  text`pm.expect(${condition}).to.be.${one('true', 'false', 'ok')}`,
  text`pm.response.to.${one('have.status(200)', 'be.success', 'not.be.error', "have.jsonBody('a')")}`,
)
const value = fc.oneof(
  member,
  text`'id-' + ${member}`,
  text`${one('String', 'JSON.stringify')}(${member})`,
  text`${member} ?? 'none'`,
)
const setting = text`${one('pm.environment.set', 'pm.collectionVariables.set', 'postman.setEnvironmentVariable')}('x', ${value})`
const simple = fc.oneof(setting, text`pm.test('t', () => { ${assertion} })`, text`tests.t = ${condition}`)
const statement = fc.oneof(
  { weight: 4, arbitrary: simple },
  text`if (${condition}) { ${simple} }`,
  text`if (${condition}) { console.log('ends'); return }`,
  text`console.log(${member})`,
  text`try { ${setting} } catch (error) { console.log(error) }`,
  member.map((path) => `if (${path} != null) pm.environment.set('x', ${path})`),
)
const cell = one(undefined, null, 1, 2, 't', '1', true, [], ['t'], {}, { b: 1 }, { b: 't' }, { b: null })
const body = fc.record({ a: cell, b: cell, list: one(undefined, [], [1], ['t'], [null]) })
const answer = fc.tuple(body, one(200, 200, 200, 201)).map(([content, status]) => json(content, status))
const cases = fc.record({
  statements: fc.array(statement, { minLength: 1, maxLength: 2 }),
  answers: fc.array(answer, { minLength: 8, maxLength: 8 }),
  initial: one({}, { x: '' }, { x: 'old' }),
})

it('generated scripts', { timeout: 600_000 }, async () => {
  const count = Number(process.env['SCRIPTS'] ?? 60)
  const results: (number | null)[] = []
  for (const { statements, answers, initial } of await fc.sample(fc.noBias(cases), { numRuns: count, seed: 1 }))
    results.push(await compare(['const j = pm.response.json()', ...statements].join(';\n'), answers, initial))
  expect(results.filter(Boolean).length).toBeGreaterThan(count / 3)
})
