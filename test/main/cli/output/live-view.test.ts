import { PassThrough } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { LiveView } from '../../../../src/main/cli/output/live-view.ts'
import { terminalLanguage } from '../../../../src/main/config/language.ts'
import { runView } from '../../../renderer/synthetic-run.ts'
import { screenAfter } from '../../../support/screen.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }))
afterEach(() => void vi.useRealTimers())

const newKeyboard = () => Object.assign(new PassThrough(), { isTTY: true, setRawMode() {}, unref() {} })

/** Draws the view once in a terminal of this size. */
function openView({ columns = 80, rows = 40, keyboard = newKeyboard(), view = runView(0) } = {}) {
  let output = ''
  const out = { columns, rows, write: (text: string) => (output += text) } as unknown as NodeJS.WriteStream
  const rates: number[] = []
  const loads: object[] = []
  const live = new LiveView(out, keyboard as unknown as NodeJS.ReadStream, {
    color: false,
    language: 'en',
    setRate: async (rate) => rates.push(rate),
    setLoad: async (wanted) => loads.push(wanted),
    stop: async () => undefined,
  })
  onTestFinished(() => live.close())
  live.show(view)
  vi.advanceTimersByTime(250)
  return {
    live,
    out,
    rates,
    loads,
    output: () => output,
    screen: () => screenAfter(output, { columns, rows }),
    async type(...keys: string[]) {
      for (const key of keys) {
        keyboard.write(key)
        await setImmediate()
      }
      vi.advanceTimersByTime(250)
    },
  }
}

test('the whole view is erased, even if its lines are too long or contain line breaks', async () => {
  const view = runView(0)
  const { live, screen } = openView({ columns: 40, view: { ...view, run: { ...view.run, taskName: 'two\nlines' } } })
  expect(await screen()).toContain('two lines')
  live.close()
  expect(await screen()).toBe('')
})

test.each([3, 6, 10])('the view and the cursor leave one of %i rows free, and the keys stay visible', async (rows) => {
  const lines = (await openView({ rows }).screen()).split('\n')
  expect(lines).toHaveLength(rows - 2)
  expect(lines.at(-1)).toContain('q stop')
})

test('u changes the users and x the factor, and only keys that apply are offered', async () => {
  const view = runView(0)
  const run = { ...view.run, spec: { ...view.run.spec, load: { connections: 30, duration: '1h' } } }
  const { type, loads, screen } = openView({ view: { ...view, run } })
  await type('u90\r', 'x85%\r', 'x0\r')
  expect(loads).toEqual([{ users: 90 }, { scale: 0.85 }])
  expect(await screen()).toMatch(/is not a factor[^]*\n u users {3}x factor {3}q stop/)
})

test('other output appears above the view, and stays when the view is closed', async () => {
  const { live, out, screen } = openView()
  const view = await screen()
  out.write('warning: first\nsecond\n')
  vi.advanceTimersByTime(250)
  expect(await screen()).toBe(`warning: first\nsecond\n${view}`)
  live.close()
  expect(await screen()).toBe('warning: first\nsecond')
})

test('the cursor is shown again if the process exits while the view is open', () => {
  const before = process.listeners('exit')
  const { output } = openView()
  for (const listener of process.listeners('exit')) if (!before.includes(listener)) listener(130)
  expect(output().slice(-6)).toBe('\x1b[?25h')
})

test.each([
  [['250'], 250],
  [['2k'], 2000],
  [['1,500'], 1500],
  [['600/m'], 10],
  [['500', '\x7f'], 50],
  [['500', '\b'], 50],
  [['5', '\x1b[D', '0'], 50],
  [['9', '\x1b', 'r', '7'], 7],
])('the keys %j set the rate to %d', async (keys, rate) => {
  const view = openView()
  await view.type('r', ...keys, '\r')
  expect(view.rates).toEqual([rate])
})

test.each(['0,5', '1e3', '+10%', '1.2.3'])('the rate %s is refused with a message', async (typed) => {
  const view = openView()
  await view.type('r', typed, '\r')
  expect(view.rates).toEqual([])
  expect(await view.screen()).toContain(`"${typed}" is not a valid rate.`)
})

test('the keys also work in a repeated run', async () => {
  const keyboard = newKeyboard()
  openView({ keyboard }).live.close()
  const second = openView({ keyboard })
  await second.type('r5\r')
  expect(second.rates).toEqual([5])
})

test('empty locale variables are skipped when the language is detected', () => {
  expect(terminalLanguage(undefined, { LC_ALL: '', LANG: 'zh_CN.UTF-8' })).toBe('zh-CN')
})

test('only Ctrl-C is offered if the input is no terminal', async () => {
  const { screen } = openView({ keyboard: Object.assign(newKeyboard(), { isTTY: false }) })
  expect((await screen()).split('\n').at(-1)).toBe(' Ctrl-C stop')
})

test('the generator is shown with its own delay, and not with the time to connect', async () => {
  const view = runView(0)
  const { screen } = openView({ view: { ...view, recent: { ...view.recent, lagP99: 308, ownLagMs: 1.5 } } })
  expect(await screen()).toMatch(/generator +own delay p99 1\.50 ms/)
  expect(await screen()).toMatch(/service .* schedule lag p99 308 ms/)
})

test('control characters in a notice or in the view do not reach the terminal', () => {
  const text = 'MARK\x1b]0;title\x07\u009b2J'
  const view = runView(0)
  const { live, output } = openView({ view: { ...view, run: { ...view.run, taskName: text } } })
  live.notice({ sentence: text } as never)
  expect(output().match(/MARK.{13}/g)).toEqual(Array(2).fill('MARK\ufffd]0;title\ufffd\ufffd2J'))
})
