import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { startCountingTarget, type CountingTarget } from '../support/counting-target.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'

const folder = temporaryFolder()
const options = { dataDir: join(folder.path, 'data'), cwd: folder.path }
const silent = await holdRefusingPort()
/** The address in the files, which refuses connections. */
const SHOP = `http://127.0.0.1:${silent.port}`
let preview: CountingTarget

beforeAll(async () => {
  preview = await startCountingTarget()
})
afterAll(async () => {
  await preview.stop()
  await silent.release()
  folder.remove()
})

const FILES = {
  'task.yaml': `
schema: stampede.task/1
load: { connections: 1, requests: 3 }
request: { url: '${SHOP}/task?id={{seq}}' }
`,
  'variable.yaml': `
schema: stampede.task/1
load: { connections: 1, requests: 3 }
request: { url: '{{env.TARGET}}/variable?id={{seq}}' }
`,
  'script.js': `
import http from 'k6/http'
export const options = { iterations: 3 }
const base = __ENV.SHOP_URL || '${SHOP}'
export default () => { http.get(base + '/script') }
`,
  'variable.js': `
import http from 'k6/http'
export const options = { iterations: 3 }
export default () => { http.get(__ENV.TARGET + '/variable') }
`,
  'shop.har': JSON.stringify({
    log: {
      version: '1.2',
      entries: [
        {
          request: { method: 'GET', url: `${SHOP}/har`, headers: [], queryString: [] },
          response: { status: 200, headers: [], content: { mimeType: 'application/json' } },
        },
      ],
    },
  }),
  'collection.json': JSON.stringify({
    info: { name: 'shop', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' },
    item: [{ name: 'orders', request: { method: 'GET', url: '{{baseUrl}}/postman' } }],
  }),
}

test('demo keeps its own target if STAMPEDE_TARGET is set', async () => {
  const before = await preview.count()
  const ended = await runCommand(['demo', '-c', '1', '-n', '3', '--json', '-Q'], {
    ...options,
    env: { STAMPEDE_TARGET: preview.url },
  })
  expect(summaryOf(ended).ledger.completed).toBe(3)
  expect(await preview.count()).toBe(before)
})

test.each(Object.entries(FILES))('--target sends the requests of %s to another server', async (name, text) => {
  writeFileSync(join(folder.path, name), text)
  const load = /\.(har|json)$/.test(name) ? ['-c', '1', '-n', '3'] : []
  const before = await preview.count()
  const ended = await runCommand(['run', name, '--target', preview.url, ...load, '--json', '-Q'], options)
  expect(ended.code, ended.stderr).toBe(0)
  expect(summaryOf(ended).requests).toMatchObject({ sent: 3, succeeded: 3 })
  expect((await preview.count()) - before).toBe(3)
})
