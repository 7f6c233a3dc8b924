import { performance } from 'node:perf_hooks'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import {
  appCpuMeter,
  countWindowAsOwn,
  otherProgramsMeter,
  VitalsMeter,
} from '../../../../src/main/engine/threads/vitals.ts'
import { Histogram } from '../../../../src/shared/results/histogram.ts'

afterEach(() => vi.restoreAllMocks())

test('a step of the CPU clock in a very short window does not look like a busy thread', () => {
  const clock = { ms: 0, cpuMs: 0 }
  vi.spyOn(performance, 'now').mockImplementation(() => clock.ms)
  vi.spyOn(process, 'threadCpuUsage').mockImplementation(() => ({ user: clock.cpuMs * 1000, system: 0 }))
  const meter = new VitalsMeter(10)
  const cpuAt = (ms: number, cpuMs: number): number => {
    Object.assign(clock, { ms, cpuMs })
    return meter.drain(new Histogram()).cpuPercent
  }
  expect(cpuAt(1000, 900)).toBe(90)
  expect(cpuAt(2000, 1000)).toBe(10)
  expect(cpuAt(2001, 1004)).toBeCloseTo(10.4, 1)
})

test('other programs are not blamed for a stall, whose seconds are all reported at once', () => {
  const clock = { ms: 0, ownMs: 0, busy: 0, total: 0 }
  vi.spyOn(performance, 'now').mockImplementation(() => clock.ms)
  vi.spyOn(process, 'cpuUsage').mockImplementation(() => ({ user: clock.ownMs * 1000, system: 0 }))
  const othersPercent = otherProgramsMeter(undefined, () => clock)
  Object.assign(clock, { ms: 5000, ownMs: 5000, busy: 5000, total: 10_000 })
  expect(othersPercent()).toBe(0)
  // The system counts the times of the machine in steps of 10 ms.
  Object.assign(clock, { ms: 5002, ownMs: 5002, busy: 5010, total: 10_010 })
  expect(othersPercent()).toBeLessThan(1)
})

test('the other processes of the same node are not other programs', () => {
  const clock = { ms: 0, ownMs: 0, busy: 0, total: 0 }
  vi.spyOn(performance, 'now').mockImplementation(() => clock.ms)
  vi.spyOn(process, 'cpuUsage').mockImplementation(() => ({ user: clock.ownMs * 1000, system: 0 }))
  const othersPercent = otherProgramsMeter(
    () => 130,
    () => clock,
  )
  // Two busy cores: 50 % of a core for this process, 130 % for its siblings, and 20 % for other programs.
  Object.assign(clock, { ms: 1000, ownMs: 500, busy: 2000, total: 2000 })
  expect(othersPercent()).toBe(10)
})

test('the window of the desktop app is not another program', () => {
  const clock = { ms: 0, ownMs: 0, windowMs: 0, busy: 0, total: 0 }
  vi.spyOn(performance, 'now').mockImplementation(() => clock.ms)
  vi.spyOn(process, 'cpuUsage').mockImplementation(() => ({ user: clock.ownMs * 1000, system: 0 }))
  countWindowAsOwn(() => clock.windowMs)
  onTestFinished(() => countWindowAsOwn(() => 0))
  const [othersPercent, appPercent] = [otherProgramsMeter(undefined, () => clock), appCpuMeter()]
  Object.assign(clock, { ms: 1000, ownMs: 500, windowMs: 1300, busy: 2000, total: 2000 })
  expect([othersPercent(), appPercent()]).toEqual([10, 180])
})
