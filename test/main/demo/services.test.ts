import { readFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { parse } from 'yaml'
import { listen } from '../../../src/main/api/http/listen.ts'
import { createDemoServer } from '../../../src/main/demo/server.ts'
import { EXAMPLE_SERVER } from '../../../src/shared/examples.ts'
import { runFlow } from '../../support/flow-run.ts'

const server = createDemoServer()
beforeAll(() => listen(server, { host: '127.0.0.1', port: 0 }))
afterAll(() => server.close().closeAllConnections())

/** One iteration of an example without its pauses, with a change of its text. */
async function runExample(name: string, written: string, changed: string) {
  const text = readFileSync(new URL(`../../../examples/${name}.yaml`, import.meta.url), 'utf8')
    .replaceAll(EXAMPLE_SERVER, `http://127.0.0.1:${(server.address() as AddressInfo).port}`)
    .replace('1s-3s', '0s')
    .replace(written, changed)
  const { aggregate } = await runFlow({ ...parse(text), load: { users: 1, iterations: 1 } })
  return aggregate
}

test.each([
  ['a result', '"b":2', '"b":3', 0],
  ['a result with isError', '"b":2', '"b":"two"', 1],
  ['a JSON-RPC error', '"name":"add"', '"name":"subtract"', 1],
])('the MCP example judges %s', async (_, written, changed, failed) => {
  expect((await runExample('mcp', written, changed)).ledger()).toMatchObject({ started: 1, failed })
})

test('the chat example sends its answers back, with their quotes and line breaks', async () => {
  const aggregate = await runExample('chat', '"max_tokens":32', '"max_tokens":5')
  expect(aggregate.ledger()).toMatchObject({ completed: 1, failed: 0 })
})
