import { expect, it } from 'vitest'
import { Checks } from '../../../../src/main/engine/measure/checks.ts'
import { checksOf } from '../../../../src/shared/task/expressions/check.ts'
import { imported } from '../imported.ts'

function withTest(script: string) {
  const event = [{ listen: 'test', script: { exec: ['const j = pm.response.json()', script] } }]
  return imported({ item: [{ name: 'a', event, request: 'http://shop.test/' }] })
}

function passes(checks: readonly string[], v: unknown): boolean {
  const body = Buffer.from(JSON.stringify({ v }))
  const exchange = { status: 200, head: null, body, bytesReceived: 0, responseTimeMs: 1 }
  return new Checks(checksOf({ checks })).judge(exchange, new Float64Array(9), new Float64Array(9)) === null
}

// The results are those of newman 6.2.
it.each<[assertion: string, passing: unknown[], failing: unknown[]]>([
  ['(j.v).to.exist', [0, '', false, []], [null, undefined]],
  ['(j.v).to.not.exist', [null, undefined], [0, '']],
  ['(j.v).to.be.ok', [1, 'a', []], [0, '', false, null]],
  ['(j.v).to.not.be.empty', ['[]', [1], { a: 1 }], ['', [], {}, null, 5, undefined]],
  ['(j.v).to.be.empty', ['', [], {}], ['a', null, 0, undefined]],
  ["(j.v).to.have.keys('a')", [{ a: null }], [{ a: 1, b: 2 }, {}]],
  ["(j.v).to.include.keys('a')", [{ a: 1, b: 2 }], [{}]],
  ["(j.v).to.not.have.any.keys('a', 'b')", [{}], [{ b: 1 }, null]],
  ["(j.v).to.be.a('string')", ['', '1'], [1, null]],
  ["(j.v).to.be.an('array')", [[]], ['[]', {}]],
  ["(j.v).to.be.an('object')", [{}], [[], null]],
  ["(typeof j.v).to.eql('object')", [{}, [], null], ['a', undefined]],
  ['(Array.isArray(j.v)).to.be.true', [[]], ['a', {}]],
  ['(j.v.length).to.be.above(0)', ['a', [1]], ['', [], { a: 1 }, 5]],
  ['(j.v).to.have.lengthOf(2)', ['ab', [1, 2]], [[1], { a: 1, b: 2 }]],
  ["(j.v).to.include('a')", ['ab', ['a']], [['ab'], { a: 1 }]],
  ["(j.v).to.not.include('a')", ['b', ['ab']], ['ab', null, undefined]],
  ['(j.v).to.match(/a/)', ['ab'], [{ a: 1 }]],
  ['(j.v).to.be.oneOf([1, 5])', [1], ['1']],
  ["(j.v).to.have.property('a.b')", [{ 'a.b': 1 }], [{ a: { b: 1 } }]],
  ["(j.v).to.not.have.property('a')", [{}], [null, undefined]],
  ['(j.v.a).to.be.undefined', [{}], [null, undefined]],
  ['(j.v?.a).to.be.undefined', [{}, null, undefined], [{ a: 1 }]],
  ['(j.v != null).to.be.true', [0], [null, undefined]],
  ['(j.other && j.v).to.be.ok', [], [1]],
])('pm.expect%s passes and fails as in Postman', async (assertion, passing, failing) => {
  const { spec, skipped } = await withTest(`pm.expect${assertion}`)
  expect(skipped).toEqual([])
  expect([...passing, ...failing].filter((value) => passes(spec.checks, value))).toEqual(passing)
})

it.each([
  "pm.expect(j.v).to.have.any.keys('a', 'b')",
  "pm.expect(Number(j.v)).to.be.a('number')",
  'pm.expect(j.v.trim()).to.not.be.empty',
  "pm.response.to.not.have.jsonBody('v', 1)",
  "pm.environment.set('x', j.v); pm.expect(pm.environment.get('x')).to.exist",
  "if (!j.v) throw new Error('missing')",
  "const { assert } = require('chai'); assert.isOk(j.v)",
])('a test that no check expresses is executed: %s', async (script) => {
  const result = await withTest(script)
  expect([result.spec.steps?.[0]?.after, result.skipped]).toEqual([expect.stringContaining(script), []])
})
