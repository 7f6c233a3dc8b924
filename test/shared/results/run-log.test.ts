import { expect, test } from 'vitest'
import { LogBuffer } from '../../../src/main/engine/measure/log-buffer.ts'
import { scrubberOfScript } from '../../../src/main/engine/request/scrubber.ts'
import { logFrom, mergeLogs, type WithLog } from '../../../src/shared/results/run-log.ts'

const textsOf = ({ scriptLog }: WithLog): string[] => scriptLog!.lines.map(({ text }) => text)

test('a long log keeps its beginning, its end and a rare error, and counts all other lines', () => {
  const buffer = new LogBuffer((text) => text)
  let log: WithLog = {}
  for (let second = 0; second < 20; second++) {
    for (let n = 0; n < 1000; n++) buffer.add('info', `${second}/${n}`)
    if (second === 9) buffer.add('error', 'sold out')
    log = mergeLogs([log, logFrom({ second }, buffer.drain())])
  }
  expect(textsOf(log)).toEqual(expect.arrayContaining(['0/0', 'sold out', '19/0']))
  expect(textsOf(log).length + log.scriptLog!.dropped).toBe(20_001)
  expect(JSON.stringify(log).length).toBeLessThan(45_000)
})

test('lines that arrive late are sorted by their time, between setup and teardown', () => {
  const origins = [{ stage: 'teardown' }, { second: 2 }, { second: 0 }, { stage: 'setup' }] as const
  const logs = origins.map((origin, i) =>
    logFrom(origin, { scriptLog: { lines: [{ level: 'info', text: `${i}` }], dropped: 0 } }),
  )
  expect(textsOf(mergeLogs(logs))).toEqual(['3', '2', '1', '0'])
})

test('masks the tokens in a logged response, and a secret at the place where a long line is cut', () => {
  const buffer = new LogBuffer(scrubberOfScript({ env: { API_KEY: 'open-sesame-123' } }))
  buffer.add('info', '{"access_token":"a1b2c3d4e5f6a7b8c9d0"}')
  buffer.add('info', `${'.'.repeat(1990)}open-sesame-123`)
  const [response, long] = textsOf(buffer.drain())
  expect(response).toBe('{"access_token":"•••"}')
  expect(long).toMatch(/^\.+•*…$/)
})
