import { readFileSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { listen } from '../../../src/main/api/http/listen.ts'
import { createDemoServer } from '../../../src/main/demo/server.ts'
import { tryOnce } from '../../../src/main/engine/try/try-once.ts'
import { EXAMPLE_SERVER } from '../../../src/shared/examples.ts'
import { preparedFile } from '../../support/collection-run.ts'
import { temporaryFolder } from '../../support/folder.ts'

const server = createDemoServer()
beforeAll(() => listen(server, { host: '127.0.0.1', port: 0 }))
const folder = temporaryFolder()
afterAll(() => {
  server.close().closeAllConnections()
  folder.remove()
})

/** Tries an example with a change of its text. */
async function tryExample(name: string, written: string, changed: string) {
  const file = join(folder.path, `${name}.yaml`)
  const text = readFileSync(new URL(`../../../examples/${name}.yaml`, import.meta.url), 'utf8')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  writeFileSync(file, text.replaceAll(EXAMPLE_SERVER, url).replace(written, changed))
  const { steps = [] } = await tryOnce((await preparedFile(file, { timeout: '2m' })).spec)
  return steps
}

test.each([
  ['a result', '"b":2', '"b":3', []],
  ['a result with isError', '"b":2', '"b":"two"', ['call add']],
  ['a JSON-RPC error', '"name":"add"', '"name":"subtract"', ['call add']],
])('the MCP example judges %s, and ends its session', async (_, written, changed, failed) => {
  const steps = await tryExample('mcp', written, changed)
  expect(steps.filter(({ ok }) => !ok).map(({ name }) => name)).toEqual(failed)
  expect(steps.at(-1)).toMatchObject({ name: 'end session', status: 204 })
})

test('the chat example sends its answers back, with their quotes and line breaks', async () => {
  const steps = await tryExample('chat', '"max_tokens":32', '"max_tokens":5')
  expect(steps.map(({ ok }) => ok)).toEqual([true, true, true])
  const { messages } = JSON.parse(steps[2].sent!.body)
  expect(messages.map(({ role }) => role)).toEqual(['system', 'user', 'assistant', 'user', 'assistant', 'user'])
  expect(messages[2].content).toBe(' The demo model says "hello",\nand')
})
