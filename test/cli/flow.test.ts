import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'

/** The first example below a heading of docs/reference/flow.md. */
function exampleOf(heading: string): string {
  const docs = readFileSync(new URL('../../docs/reference/flow.md', import.meta.url), 'utf8')
  return /```yaml\n([^]*?)```/.exec(docs.slice(docs.indexOf(`${heading}\n`)))![1]!
}

test('runs the flow in the docs, and the summary has the same counts as the server', async () => {
  const folder = temporaryFolder()
  const counts: Record<string, number> = {}
  let logins = 0
  const server = createServer((request, response) => {
    const path = request.url!.slice(1)
    counts[path] = (counts[path] ?? 0) + 1
    response.end(path === 'login' ? JSON.stringify({ role: logins++ % 5 === 0 ? 'admin' : 'guest' }) : '{}')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    server.close()
    folder.remove()
  })
  const file = join(folder.path, 'flow.yaml')
  const { port } = server.address() as AddressInfo
  writeFileSync(file, exampleOf('# Flow').replaceAll('https://shop.example', `http://127.0.0.1:${port}`))
  const { ledger, steps } = summaryOf(await runCommand(['run', file, '-d', '1s', '--json'], { dataDir: folder.path }))
  expect(ledger).toMatchObject({ planned: 50, completed: 50, failed: 0 })
  expect(counts).toMatchObject({ login: 50, audit: 10 })
  expect(counts['products']).toBeGreaterThanOrEqual(100)
  expect(counts['products']).toBeLessThanOrEqual(250)
  expect(counts['orders']).toBeLessThan(40)
  expect(steps.map(({ name, transaction, requests }) => [name, transaction, requests])).toEqual([
    ['login', undefined, 50],
    ['browse', undefined, counts['products']],
    ['order', undefined, counts['orders']],
    ['pay', undefined, counts['orders']],
    ['audit', undefined, 10],
    ['checkout', true, counts['orders']],
  ])
})
