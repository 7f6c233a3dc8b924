import { expect, test } from 'vitest'
import { ScenarioRun, steady } from '../../scenario-run.ts'

const request = { method: 'GET', url: 'http://127.0.0.1:9/', headers: {} }
const code = { shared: "const jmeter = require('stampede/jmeter')" }
const scenario = {
  load: { rate: 1, duration: '2s' },
  request,
  steps: [{ name: 'count', request, before: 'pm.execution.skipRequest()' }],
  each: () => ({ ...steady(1, 5)(), requests: 0, statuses: {} }),
}

test.each([
  ['its own', { code }, {}],
  ["the task's", {}, { code }],
])('a run whose scenarios only execute code says that it has sent nothing, with %s shared code', (_, own, shared) => {
  const { ending } = new ScenarioRun({ count: { ...scenario, ...own } }, ['errors<1%'], shared).until(2).end()
  expect(JSON.stringify(ending)).toContain('warning.code-sent-nothing')
})
