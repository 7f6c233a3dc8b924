import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { afterAll, describe, expect, it } from 'vitest'
import { totalIterations } from '../../../../src/shared/task/load/load.ts'
import { portOf } from '../../../support/closing.ts'
import { runCode } from '../../../support/code-run.ts'
import { skippedOf } from '../imported.ts'
import { importPlan, plan } from './plan-text.ts'
import { answerTo, CODE, lineOf, REFERENCE_PLANS } from './reference-plans.ts'

let sent: string[] = []
const site = createServer((request, response) => {
  void text(request).then((body) => {
    const { method, url, headers } = request
    sent.push(lineOf({ method, url, headers, body }))
    const answer = answerTo(url!)
    response.writeHead(answer.status, answer.headers).end(answer.body)
  })
})
const server = `http://127.0.0.1:${await portOf(site)}`
afterAll(() => void site.close())

describe.each([
  ['as it is', ''],
  ['with further code', CODE],
])('a plan %s sends and fails as in JMeter', (_, added) => {
  it.each(Object.entries(REFERENCE_PLANS))('%s', async (_name, { groups, failed = 0, notes = [], ...expected }) => {
    const result = await importPlan(plan({}, groups, added), { server })
    const { load, request: _request, ...task } = result.spec
    sent = []
    const { steps } = await runCode(task, { iterations: totalIterations(load) })
    expect(sent).toEqual(expected.sent)
    expect(steps.flatMap(({ failure }) => failure ?? [])).toHaveLength(failed)
    expect([...new Set(Object.values(skippedOf(result)))]).toEqual(notes)
  })
})
