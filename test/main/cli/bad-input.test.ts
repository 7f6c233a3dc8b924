import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { temporaryFolder } from '../../support/folder.ts'
import { runCommand } from '../../support/command.ts'
import { holdRefusingPort, type RefusingPort } from '../../support/refusing-port.ts'

const folder = temporaryFolder()
let target: RefusingPort
beforeAll(async () => {
  target = await holdRefusingPort()
})
afterAll(async () => {
  await target.release()
  folder.remove()
})

describe('stampede run exits with 2 for bad input, and the message names it', () => {
  test.each([
    [['run', 'URL', '-r', '-5'], /--rate: .*1\/h/],
    [['run', 'URL', '-r', '100', '-d', '5min'], /--duration: .*5m/],
    [['run', 'htURL'], /Did you mean http:\/\/127\.0\.0\.1:\d+\//],
    [['run', 'URL', '-H', 'Foo Bar: x'], /--header: .*spaces/],
    [['run', 'URL', '-H', 'X: a\r\nEvil: b'], /--header: /],
    [['run', 'URL', '--rte', '5'], /--rate/],
    [['run', 'URL', '--threshold', 'p99 is nice'], /--threshold: /],
    [['run', 'URL', '-o', 'pdf=x'], /json/],
    [['run', 'missing.yaml'], /no such file/],
    [['run'], /URL/],
  ])('%j', async (args, message) => {
    const url = (arg: string): string =>
      arg.replace('htURL', target.url.replace('http', 'htp')).replace('URL', target.url)
    const { code, stdout, stderr } = await runCommand(args.map(url), { dataDir: folder.path })
    expect(stderr).toMatch(message)
    expect([code, stdout]).toEqual([2, ''])
  })
})
