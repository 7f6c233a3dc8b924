import { expect, test } from 'vitest'
import { ActiveRun } from '../../../../src/main/node/run/active-run.ts'
import { fromStored, toStored } from '../../../../src/main/node/run/stored-state.ts'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'
import { runOf } from './run-fixtures.ts'

const fieldsOf = (object: object) => Object.keys(object).sort().join(' ')

test('the stored state has the fields that masters of other releases read, and is read back unchanged', () => {
  const run = new ActiveRun(runOf({ a: WHOLE }))
  run.begin(0, 1000)
  run.changeLoad({ rate: 40 }, 2, 11_000, 300, 0)
  const stored = JSON.parse(JSON.stringify(toStored(run.state)))
  expect(fieldsOf(stored)).toBe(
    'changes deficit events freed ledSinceMs load openedAt order orderNo parts phase places run sharers staged startAt stopAtMs wantedRate',
  )
  expect(fieldsOf(stored.parts[0])).toBe(
    'asked askedAt boot executed fromMs goal id isGone lastHeartbeatMs lastTaken lostAtMs name nodeId report standing taken tenures',
  )
  expect(stored.parts[0].tenures).toEqual([{ share: WHOLE, fromMs: 0, sureMs: null, told: null }])
  expect(fieldsOf(stored.changes[0])).toBe('atMs before told')
  expect(fromStored(stored)).toEqual(run.state)
})
