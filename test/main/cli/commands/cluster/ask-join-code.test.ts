import { PassThrough, Readable } from 'node:stream'
import { afterEach, expect, test, vi } from 'vitest'
import { askJoinCode } from '../../../../../src/main/cli/commands/cluster/ask-join-code.ts'
import { refuseJoinCode } from '../../../../../src/main/cli/input/cluster-flags.ts'
import { writeJoinCode } from '../../../../../src/shared/cluster/join-code.ts'
import { SAMPLE_CODE } from '../../../../support/sample-join-code.ts'

const text = writeJoinCode(SAMPLE_CODE)
afterEach(() => void vi.useRealTimers())

test('the prompt takes a paste of several lines in raw mode, and shows nothing of it', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  const setRawMode = vi.fn()
  const [input, output] = [Object.assign(new PassThrough(), { isTTY: true, setRawMode }), new PassThrough()]
  const asked = askJoinCode({ env: {}, input, output })
  for (const keys of ['stampede1 by mistake\u0015', `${text.slice(0, 200)}\r`, `x\u007f${text.slice(200)}`, '\r']) {
    input.emit('data', Buffer.from(keys))
    await vi.advanceTimersByTimeAsync(100)
  }
  await vi.advanceTimersByTimeAsync(60_000)
  expect(await asked).toEqual(SAMPLE_CODE)
  expect(setRawMode.mock.calls).toEqual([[true], [false]])
  expect(String(output.read(output.readableLength))).toBe('Paste the join code and press Enter (it is not shown): \n')
})

test('the code comes from the variable, else from a pipe, also in the encoding of PowerShell', async () => {
  const ask = (env: NodeJS.ProcessEnv, ...piped: Buffer[]) =>
    askJoinCode({ env, input: Readable.from(piped), output: new PassThrough() })
  expect(await ask({ STAMPEDE_JOIN_CODE: text })).toEqual(SAMPLE_CODE)
  expect(await ask({}, Buffer.from(`\ufeff${text}\r\n`, 'utf16le'))).toEqual(SAMPLE_CODE)
  await expect(ask({})).rejects.toThrow('No join code was given.')
})

test('a code in an argument is refused without being quoted', () => {
  for (const argv of [
    ['cluster', 'join', text],
    ['run', `--redis=${text}`],
  ]) {
    expect(() => refuseJoinCode(argv)).toThrow('no longer safe')
    expect(() => refuseJoinCode(argv)).not.toThrow(/\w{20}/)
  }
})
