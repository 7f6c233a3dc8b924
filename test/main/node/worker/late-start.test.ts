import { expect, it, vi } from 'vitest'
import { SampleRing } from '../../../../src/main/node/worker/sample-ring.ts'
import { WorkRun } from '../../../../src/main/node/worker/work-run.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { sample, spec } from '../../../shared/samples.ts'

const USERS = { connections: 10, duration: '2s' }

/** The absences in each sample of a node that has half of the load, and learns of the start at `atMs` of the run. */
async function reported({ atMs = 900, load = USERS, shareFromMs = 0, isShared = true, ring = undefined }) {
  const ended = Promise.withResolvers<void>()
  const engine = { begin() {}, kill() {}, samples: () => [sample(0, {}), sample(1, {}, { last: true })] }
  const share = [{ from: 0, to: 0.5 }]
  const run = new WorkRun(
    { runId: 'R', spec: spec(load), load: compileLoad(load), share, shareFromMs, phase: 'run', startAt: 5000 },
    { epoch: 1, revision: 1 },
    {
      engine: { prepare: () => engine },
      threads: () => 1,
      maxInFlight: () => null,
      admit() {},
      whole: (task) => task,
      isShared,
      now: () => 5000 + atMs,
      toLocal: (at) => at,
      onChange() {},
      onSample: () => push.mock.lastCall![0].last && ended.resolve(),
    },
    ring,
  )
  const push = vi.spyOn(run.ring, 'push')
  await ended.promise
  await run.kill()
  return push.mock.calls.map(([{ absences }]) => absences)
}

it.each([900, 1800])('reports once that its users start %i ms late', async (atMs) => {
  expect(await reported({ atMs })).toEqual([[{ cause: 'late-start', users: 5, atMs }], undefined])
})

it.each([
  ['is in time', { atMs: -200 }],
  ['has a rate', { load: { rate: 10, duration: '2s' } }],
  ['has no users yet', { load: { ...USERS, startAfter: '5s' } }],
  ['takes users over', { shareFromMs: 800 }],
  ['is on its own', { isShared: false }],
  ['joins again', { ring: new SampleRing('R') }],
])('reports nothing if it %s', async (_, how) => {
  expect(await reported(how)).toEqual([undefined, undefined])
})
