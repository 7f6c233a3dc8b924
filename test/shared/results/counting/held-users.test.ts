import { expect, it } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { movedTo } from '../../../../src/shared/task/load/waiting-load.ts'
import { waitingLoad } from '../../../../src/shared/task/workload/task-load.ts'
import { sampleOf, specOf } from '../../../contract/fixtures.ts'

it.each([{ activeUsers: 2 }, { last: true }])(
  'misses no users of a load that begins within a second (%j)',
  (fields) => {
    const spec = { ...specOf(), load: { connections: 2, requests: 8, after: ['other'] } }
    const held = waitingLoad(spec, Infinity)
    const aggregate = new RunAggregate(spec, held)
    aggregate.setLoad(movedTo(held, 300))
    aggregate.add('node', sampleOf('run', 0, fields))
    aggregate.closeSecond(0)
    expect(aggregate.missingUsers).toBe(0)
  },
)
