import { expect, it } from 'vitest'
import { Checks } from '../../../../src/main/engine/measure/checks.ts'
import { checksOf } from '../../../../src/shared/task/expressions/check.ts'
import { imported } from '../imported.ts'
import { ASSERTIONS } from './translated-scripts.ts'

function withTest(script: string) {
  const event = [{ listen: 'test', script: { exec: ['const j = pm.response.json()', script] } }]
  return imported({ item: [{ name: 'a', event, request: 'http://shop.test/' }] })
}

function passes(checks: readonly string[], v: unknown): boolean {
  const body = Buffer.from(JSON.stringify({ v }))
  const exchange = { status: 200, head: null, body, bytesReceived: 0, responseTimeMs: 1 }
  return new Checks(checksOf({ checks })).judge(exchange, new Float64Array(9), new Float64Array(9)) === null
}

it.each(ASSERTIONS)('pm.expect%s passes and fails as in Postman', async (assertion, passing, failing) => {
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
