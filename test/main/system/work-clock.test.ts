import { expect, test } from 'vitest'
import { WorkClock } from '../../../src/main/system/work-clock.ts'

test.each([
  ['all the time of a process that has a core', { cpu: 500, isRunnable: true }, 500, 1, 500],
  ['only the CPU time of a process that waits for a core', { cpu: 20, isRunnable: true }, 500, 1, 20],
  ['no more than the time that has passed', { cpu: 2000, isRunnable: true }, 500, 1, 500],
  ['all the time of a process that sleeps', { cpu: 0, isRunnable: false }, 500, 1, 500],
  ['a pause of the machine as one second', { cpu: 0, isRunnable: false }, 600_000, 1, 1000],
  ['all the time of an unknown process if cores are free', null, 500, 0.5, 500],
  ['a tenth of the time of an unknown process if the machine is busy', null, 500, 1, 50],
])('a work clock counts %s', (_, process, passedMs, busyShare, countedMs) => {
  let now = 0
  const machine = () => ({ busy: now * busyShare, total: now })
  const clock = new WorkClock({ now: () => now, process: () => process, machine })
  now = passedMs
  expect(clock.advance()).toBe(countedMs)
})
