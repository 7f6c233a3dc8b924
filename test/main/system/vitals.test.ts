import { expect, test } from 'vitest'
import { createVitals, firstVitals, type SystemProbe } from '../../../src/main/system/vitals.ts'

test('the measured values of the machine are in a valid range', async () => {
  const vitals = createVitals({ detailAfterMs: 0 })
  const { cpuPercent, memoryPercent, memoryBytes, cores, loopLagMs } = await vitals.read()
  vitals.close()
  for (const percent of [cpuPercent, memoryPercent]) expect(percent).toBeGreaterThanOrEqual(0)
  expect(cpuPercent).toBeLessThanOrEqual(100)
  expect(memoryPercent).toBeLessThanOrEqual(100)
  expect(memoryBytes).toBeGreaterThan(2 ** 20)
  expect(cores).toBeGreaterThanOrEqual(1)
  expect(loopLagMs).toBeGreaterThanOrEqual(0)
})

test('a node that is in no list keeps its first measurement', async () => {
  const { read } = firstVitals()
  expect((await read()).cores).toBeGreaterThan(0)
  expect(await read()).toBe(await read())
})

test('the system library is loaded only after some seconds, and memory is read every five seconds at most', async () => {
  let time = 0
  const calls: string[] = []
  const probe = async (): Promise<SystemProbe> => {
    calls.push('load')
    return {
      memory: async () => {
        calls.push('memory')
        return { active: 1, total: 4 }
      },
    }
  }
  const vitals = createVitals({ now: () => time, detailAfterMs: 3000, probe })
  await vitals.read()
  expect(calls).toEqual([])
  for (time of [3000, 4000, 7999]) expect(await vitals.read()).toMatchObject({ memoryPercent: 25, memoryBytes: 4 })
  expect(calls).toEqual(['load', 'memory'])
  time = 8000
  await vitals.read()
  vitals.close()
  expect(calls).toEqual(['load', 'memory', 'memory'])
})

test('without the system library, memory is still measured', async () => {
  const vitals = createVitals({ detailAfterMs: 0, probe: () => Promise.reject(new Error('not here')) })
  expect((await vitals.read()).memoryPercent).toBeGreaterThan(0)
  vitals.close()
})

test.each([
  ['win32', 0],
  ['darwin', 1],
] as const)('in an idle minute on %s, the library that starts programs is called %i times', async (platform, times) => {
  let [time, calls] = [0, 0]
  const probe = async (): Promise<SystemProbe> => ({ memory: async () => ({ active: ++calls, total: 100 }) })
  const vitals = createVitals({ now: () => time, detailAfterMs: 0, probe, platform })
  for (; time <= 60_000; time += 5000) expect((await vitals.read(false)).memoryPercent).toBeGreaterThan(0)
  vitals.close()
  expect(calls).toBe(times)
})
