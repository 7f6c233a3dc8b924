import { mkdirSync, realpathSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { askForFineClock, findClockAddon } from '../../../../src/main/engine/threads/ticker-clock.ts'
import { temporaryFolder } from '../../../support/folder.ts'

test('the Windows clock is set to ticks of 1 ms, also for background processes, and reset afterwards', () => {
  const calls: [name: string, ...values: unknown[]][] = []
  const native = {
    load: (library: string) => ({
      func:
        (prototype: string) =>
        (...values: unknown[]) => {
          const name = / (\w+)\(/.exec(prototype)?.[1] ?? ''
          calls.push([`${library} ${name}`, ...values])
          return name === 'GetCurrentProcess' ? -1 : 0
        },
    }),
  }
  const leave = askForFineClock('koffi.node', () => native)
  const state = Buffer.from([1, 0, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0])
  expect(calls).toEqual([
    ['kernel32.dll GetCurrentProcess'],
    ['kernel32.dll SetProcessInformation', -1, 4, state, 12],
    ['winmm.dll timeBeginPeriod', 1],
  ])
  leave()
  expect(calls.at(-1)).toEqual(['winmm.dll timeEndPeriod', 1])
})

test('the clock is not changed without the native module or on other systems', () => {
  const missing = () => {
    throw new Error('Cannot find module')
  }
  expect(() => askForFineClock('koffi.node', missing)()).not.toThrow()
  expect(() => askForFineClock(undefined, missing)()).not.toThrow()
  expect(() => askForFineClock(findClockAddon(import.meta.url, 'win32'))()).not.toThrow()
})

test.each([
  ['app.asar/out/main/ticker.js', 'koffi/koffi.node'],
  ['out/main/ticker.js', `node_modules/@koromix/koffi-win32-${process.arch}/index.js`],
])('on Windows, %s finds its native module at %s', (program, module) => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const [entry, addon] = [pathToFileURL(join(folder.path, program)).href, join(folder.path, module)]
  mkdirSync(dirname(addon), { recursive: true })
  writeFileSync(addon, '')
  expect(findClockAddon(entry, 'win32')).toBe(realpathSync(addon))
  expect(findClockAddon(entry, 'linux')).toBeUndefined()
})
