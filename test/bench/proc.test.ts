import { expect, test } from 'vitest'
import {
  childrenOf,
  parseMachineTimes,
  parseMemory,
  parseOpenFiles,
  parseProcessCpu,
  parsePss,
  treeCpu,
} from '../../bench/proc.ts'

test('parseMachineTimes adds up all busy time, and returns stolen time separately', () => {
  const text = 'cpu  100 20 300 5000 40 5 75 60 0 0\ncpu0 50 10 150 2500 20 2 37 30 0 0\n'
  expect(parseMachineTimes(text)).toEqual({ busy: 5, steal: 0.6 })
})

test('parseProcessCpu includes ended child processes, and accepts names with spaces and brackets', () => {
  expect(parseProcessCpu('4711 (a (b) c) S 1 4711 4711 0 -1 4194560 100 0 0 0 250 50 70 30 20 0 11 0 123 0 0')).toBe(4)
})

test('parseMemory returns MB, or NaN for a missing value', () => {
  const text = 'Name:\tnode\nVmHWM:\t  112640 kB\nVmRSS:\t   71680 kB\n'
  expect(parseMemory(text, 'VmRSS')).toBe(70)
  expect(parseMemory(text, 'VmHWM')).toBe(110)
  expect(parseMemory('Name:\tkthreadd\n', 'VmRSS')).toBeNaN()
})

test('parsePss counts own pages of each process, and the pages of a file once, whoever else shares them', () => {
  const mapping = (place: string, residentMb: number, anonymousMb: number): string =>
    `55d0-55e0 r-xp ${place}\nSize: 999999 kB\nRss:  ${residentMb * 1024} kB\nPss:  ${anonymousMb * 1024 + 1} kB\nAnonymous:  ${anonymousMb * 1024} kB\nVmFlags: rd ex\n`
  const [code, data, heap] = ['00000000 fe:00 77  /bin/node', '00a00000 fe:00 77  /bin/node', '00000000 00:00 0']
  const command = mapping(code, 40, 0) + mapping(data, 3, 1) + mapping(heap, 20, 20) + mapping(heap, 5, 5)
  const engine = mapping(code, 30, 0) + mapping(data, 3, 1) + mapping(heap, 50, 50)
  expect(parsePss([command])).toBe(68)
  expect(parsePss([command, engine])).toBe(68 + 1 + 50)
  expect(parsePss([])).toBe(0)
})

test('parseOpenFiles returns the soft limit', () => {
  expect(
    parseOpenFiles(
      'Limit  Soft Limit  Hard Limit  Units\nMax open files            1024                 20000                files\n',
    ),
  ).toBe(1024)
  expect(parseOpenFiles('Max open files            unlimited            unlimited            files\n')).toBe(Infinity)
})

test.runIf(process.platform === 'linux')(
  'treeCpu measures the current process, and childrenOf finds none for an unknown process',
  () => {
    expect(treeCpu(process.pid)).toBeGreaterThan(0)
    expect(childrenOf(2 ** 30)).toEqual([])
  },
)
