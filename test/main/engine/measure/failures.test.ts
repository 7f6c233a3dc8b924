import { createServer } from 'node:http'
import { expect, onTestFinished, test } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { portOf } from '../../../support/closing.ts'
import { runFlow } from '../../../support/flow-run.ts'

const common = {
  load: { connections: 2, requests: 4 },
  thresholds: ['failures < 1', 'errors <= 0%', '"http_req_failed": rate<0.9'],
}

async function refusingServer(): Promise<string> {
  const server = createServer((request, response) =>
    request.url === '/reset' ? request.socket.destroy() : response.writeHead(401).end('{"ok":false}'),
  )
  onTestFinished(() => void server.close())
  return `http://127.0.0.1:${await portOf(server)}`
}

test('a status that no check examines is an error, but no failure', async () => {
  const { aggregate } = await runFlow({ ...common, request: { url: await refusingServer() }, checks: ['$.ok exists'] })
  expect(aggregate.thresholds()).toMatchObject([
    { value: 0, ok: true },
    { value: 100, ok: false },
    { value: 1, ok: false },
  ])
})

test('failures are failed checks, missing values and missing responses, whatever the status', async () => {
  const url = await refusingServer()
  const steps = [
    { name: 'expected', request: { url }, checks: ['status == 401'] },
    { name: 'untested', request: { url } },
    { name: 'written', request: { url }, checks: ['status < 400'] },
    { name: 'body', request: { url }, checks: ['$.ok == true'] },
    { name: 'value', request: { url }, extract: { id: '$.id' } },
    { name: 'reset', request: { url: `${url}/reset` } },
  ]
  const task = { ...common, steps: steps.map((step) => ({ ...step, onFailure: 'fail-at-end' })) }
  const { aggregate, saved } = await runFlow(task, { threads: 2 })
  const restored = RunAggregate.restore(requireTaskSpec(task), aggregate.load, saved()).figures
  for (const one of [aggregate, restored]) expect(one.thresholds()[0]).toMatchObject({ value: 16, ok: false })
  expect(aggregate.thresholds()[2]).toMatchObject({ value: 0.833333, ok: true })
})
