import { expect, test } from 'vitest'
import { serve } from '../../../support/answering-server.ts'
import { runCode } from '../../../support/code-run.ts'

const code = `const isGone = () => pm.response.code === 404
  const check = (name, isTrue) => pm.test(name, () => pm.expect(isTrue).to.be.true)
  function hasStatus(given, wanted) { pm.test('status', () => pm.expect(given).to.equal(wanted)) }
  function isQuick() { if (pm.response.code === 429) console.log('throttled'); return pm.response.responseTime < 1e6 }`

async function failureAfter(after: string) {
  const { url } = await serve(() => [404, '{"status":"ok"}'])
  const { steps, tests } = await runCode({ code, steps: [{ request: { url }, after }] })
  expect(tests.filter(([name, problem]) => problem !== null && name !== 'status < 400')).toEqual([])
  return steps[0].failure
}

const inTest = (lines: string) => `pm.test('t', () => { ${lines} })`

test.for([
  inTest('pm.response.to.have.status(404)'),
  inTest('pm.response.to.be.notFound'),
  inTest("pm.expect(pm.response).to.have.property('code', 404)"),
  inTest("pm.expect(pm.response.status).to.equal('Not Found')"),
  inTest('pm.expect([200, 404]).to.include(pm.response.code)'),
  inTest('pm.expect({ s: pm.response.code }).to.eql({ s: 404 })'),
  inTest('pm.expect(Math.floor(pm.response.code / 100)).to.equal(4)'),
  inTest('pm.expect(`${pm.response.code}`).to.match(/^4/)'),
  inTest('pm.expect(isGone()).to.be.true'),
  inTest("require('assert').strictEqual(404, pm.response.code)"),
  inTest('if (pm.response.code !== 404) throw new Error()'),
  inTest('if (pm.response.code !== 404) return false'),
  inTest('switch (pm.response.code) { case 404: break; default: throw new Error() }'),
  "pm.test('t', () => pm.response.code === 404)",
  "pm.test('t', pm.response.code === 404)",
  "pm.test('t', isGone)",
  "pm.test('t', async () => { const { code } = pm.response; await null; return code === 404 }); pm.test('u', () => true)",
  `const gone = pm.response.code === 404; ${inTest('pm.expect(gone).to.be.true')}`,
  `const { code, headers } = pm.response, wanted = 404; ${inTest('return code === wanted')}`,
  `const seen = { status: pm.response.code }; ${inTest('pm.expect(seen.status).to.equal(404)')}`,
  `const { strictEqual } = require('assert'); ${inTest('strictEqual(pm.response.code, 404)')}`,
  "check('gone', pm.response.code === 404)",
  'hasStatus(pm.response.code, 404)',
  "tests['gone'] = responseCode.code === 404",
  inTest('pm.response.to.be.clientError'),
  inTest("pm.response.to.have.status('Not Found')"),
  inTest('pm.expect(pm.response.code).to.be.oneOf([200, 404])'),
  inTest('pm.expect(pm.response.code).to.be.within(400, 499)'),
  inTest('pm.expect(pm.response.code).to.be.lessThan(500)'),
  inTest('pm.expect(pm.response.code).to.be.at.least(400)'),
  inTest("require('chai').assert.equal(pm.response.code, 404)"),
  inTest('return [200, 404].includes(pm.response.code)'),
  inTest('return /^40[14]$/.test(pm.response.code)'),
  inTest('return pm.response.code >= 400 && 500 > pm.response.code'),
  inTest('if (pm.response.code >= 500) throw new Error()'),
  `const is = (given, wanted) => given === wanted; ${inTest('return is(pm.response.code, 404)')}`,
])('%s names the status', async (after) => {
  expect(await failureAfter(after)).toBeNull()
})

const QUICK = 'pm.expect(pm.response.responseTime < 1e6).to.be.true'

test.for([
  inTest('pm.expect(pm.response.code).to.not.equal(429)'),
  inTest('pm.expect(pm.response.code).to.not.be.oneOf([429, 500])'),
  inTest('pm.expect([429, 500]).to.not.include(pm.response.code)'),
  inTest('pm.response.to.not.have.status(429)'),
  inTest('pm.response.to.not.be.serverError'),
  inTest("pm.expect(pm.response.code).to.be.a('number').and.to.be.at.least(200)"),
  inTest("pm.expect(pm.response).to.have.property('code')"),
  inTest('pm.expect(`${pm.response.code}`).to.match(/^\\d{3}$/)'),
  inTest("require('assert').notStrictEqual(pm.response.code, 429)"),
  inTest('return pm.response.code !== 429'),
  inTest('return ![429, 503].includes(pm.response.code)'),
  inTest('if (pm.response.code === 429) throw new Error()'),
  inTest('if (pm.response.code >= 400 && pm.response.code < 404) throw new Error()'),
  inTest('switch (pm.response.code) { case 429: throw new Error() }'),
  inTest("if (pm.response.code === 404) console.log('gone'); pm.expect(pm.response.code !== 429).to.be.true"),
  inTest('return pm.response.json().list?.includes(pm.response.code) !== true'),
  "tests['not limited'] = responseCode.code !== 429",
  `if (pm.response.code === 429) console.log('throttled'); ${inTest(QUICK)}`,
  inTest(`if (pm.response.code === 429) pm.variables.set('slow', 1); ${QUICK}`),
  inTest(`pm.variables.set('last', pm.response.code); ${QUICK}`),
  inTest(`const { code, responseTime } = pm.response; if (code === 429) console.log(1); return responseTime < 1e6`),
  inTest(`pm.response.code !== 429 && ${QUICK}`),
  inTest("pm.expect(pm.response.responseTime < 1e6, 'status ' + pm.response.code).to.be.true"),
  inTest('pm.expect(pm.response.responseTime).to.be.below(1e6, `status ${pm.response.code}`)'),
  inTest('console.log(Date.now(), pm.response.code); return pm.response.text().length > 0'),
  inTest("const note = 'got ' + pm.response.code; if (!pm.response.text()) throw new Error(note)"),
  inTest('if (isGone()) console.log(1); return true'),
  `const ok = pm.response.code === 200; if (ok) console.log(1); ${inTest(QUICK)}`,
  `const last = pm.response.code, { status } = pm.response.json(); ${inTest("pm.expect(status).to.equal('ok')")}`,
  "pm.test('status ' + pm.response.code, () => true)",
  "pm.test('t', isQuick)",
  "pm.test('t', () => isQuick())",
  "if (pm.response.code === 429) throw new Error('throttled'); check('t', true)",
  "console.log(responseCode.code); tests['quick'] = responseTime < 1e6",
])('%s leaves the default check in place', async (after) => {
  expect(await failureAfter(after)).toBe('404 Not Found')
})

test('the text of a function is what its author has written', async () => {
  const { url } = await serve()
  const text = '(x) => { console.log(typeof y); return pm.response.code/isGone(x) }'
  const { log } = await runCode({ code, steps: [{ request: { url }, after: `console.log(String(${text}))` }] })
  expect(log).toEqual([text])
})
