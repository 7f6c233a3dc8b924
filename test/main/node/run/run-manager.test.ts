import { expect, test } from 'vitest'
import type { MasterDeps } from '../../../../src/main/node/common/driver.ts'
import { ActiveRun } from '../../../../src/main/node/run/active-run.ts'
import type { ActiveRunState } from '../../../../src/main/node/run/active-run-state.ts'
import type { Round } from '../../../../src/main/node/run/round.ts'
import { RunManager } from '../../../../src/main/node/run/run-manager.ts'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'
import { TIMINGS } from '../../../../src/shared/cluster/timings.ts'
import { runOf, runningTask } from './run-fixtures.ts'

/** A run that began ten seconds ago. */
function world(changes: (state: ActiveRunState) => Partial<ActiveRunState> = () => ({})) {
  const run = new ActiveRun(runOf({ a: WHOLE }))
  run.begin(0, 1000)
  const state = { ...run.state, command: null }
  const round = {
    now: 11_000,
    nodes: { find: () => null },
    leadTimes: () => ({ startMs: 1000, commandMs: 300, moveMs: 3000 }),
  } as unknown as Round
  const manager = new RunManager(
    { ...state, ...changes(state) },
    { timings: TIMINGS } as unknown as MasterDeps,
    () => undefined,
  )
  return { round, manager }
}

test('a command is applied even if its number was used before, because the task store may be an older copy', () => {
  const { round, manager } = world()
  const { run } = manager
  manager.changeLoad(runningTask({ revision: 4, wantedRate: 40 }), round)
  manager.changeLoad(runningTask({ revision: 4, wantedRate: 40 }), round)
  expect(run.state.changes).toHaveLength(1)
  manager.changeLoad(runningTask({ revision: 4, wantedRate: 70 }), round)
  expect([run.state.changes.length, run.state.wantedRate]).toEqual([2, 70])
  manager.stop(runningTask({ revision: 4, status: 'pending-stop' }), round)
  expect([run.state.phase, run.state.stopAtMs, run.state.orderNo]).toEqual(['stop', 10_300, 4])
})

test('a new rate takes effect after all planned changes of shares', () => {
  const move = { share: [], fromMs: 12_500, confirmedMs: null, writtenIn: null }
  const { round, manager } = world(({ participants }) => ({
    participants: participants.map((part) => ({ ...part, shareAssignments: [...part.shareAssignments, move] })),
  }))
  manager.changeLoad(runningTask({ revision: 4, wantedRate: 140 }), round)
  expect(manager.run.state.changes).toMatchObject([{ atMs: 12_500 }])
})
