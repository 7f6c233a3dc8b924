import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'

const folder = temporaryFolder()
const options = { dataDir: join(folder.path, 'data'), cwd: folder.path }
let server: Server
let received = 0
/** Whether every second request fails. */
let isWorse = false
beforeAll(async () => {
  server = createServer((_request, response) => {
    response.writeHead(++received % 2 === 1 && isWorse ? 500 : 200).end()
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
})
afterAll(() => {
  server.close()
  folder.remove()
})

const urlOf = (listening: Server): string => `http://127.0.0.1:${(listening.address() as AddressInfo).port}/`
const run = (...flags: string[]) =>
  runCommand(
    [
      ...['run', urlOf(server), '-r', '20', '-d', '7s', '-Q'],
      ...['--lang', 'en', '--threshold', 'errors<100%', '--baseline', 'baseline.json', '--fail-on', 'worse', ...flags],
    ],
    options,
  )

test('run --fail-on worse fails after three runs that are worse', async () => {
  rmSync(join(folder.path, 'baseline.json'), { force: true })
  received = 0
  isWorse = false
  const first = await run('--baseline', 'last', '-o', 'json=baseline.json')
  expect([first.code, first.stdout]).toEqual([0, expect.stringContaining('there is no baseline yet')])
  expect(received).toBe(140)

  // The baseline has no failed requests, so runs with failures are worse on any machine.
  isWorse = true
  const worse = await run('-o', 'json=worse.json')
  expect([worse.code, worse.stderr]).toEqual([97, expect.stringMatching(/\(2 of 3\)[^]*\(3 of 3\)[^]*Errors/)])
  expect(received).toBe(4 * 140)
  expect(existsSync(join(folder.path, 'worse.json'))).toBe(true)
})

test('--fail-on without a baseline, with an invalid value or a broken file is refused and sends nothing', async () => {
  const before = received
  writeFileSync(join(folder.path, 'broken.json'), '{')
  for (const flags of [
    ['--fail-on', 'worse'],
    ['--baseline', 'baseline.json', '--fail-on', 'better'],
    ['--baseline', 'broken.json', '--fail-on', 'worse'],
  ])
    expect((await runCommand(['run', urlOf(server), '-n', '1', ...flags], options)).code).toBe(2)
  expect(received).toBe(before)
})
