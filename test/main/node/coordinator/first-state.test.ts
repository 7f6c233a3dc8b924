import { expect, test } from 'vitest'
import { firstStateOf } from '../../../../src/main/node/coordinator/distributor.ts'
import { joiningParticipantOf } from '../../../../src/main/node/run/active-run-state.ts'
import type { Round } from '../../../../src/main/node/run/round.ts'
import { runningTask } from '../run/run-fixtures.ts'

const nodeOf = (id: string, name: string) => ({ id, name, boot: 'boot' })

test('nodes with the same name get different names in a run, also if they join later', () => {
  const nodes = [nodeOf('01AAAAAA', 'vm'), nodeOf('01BBBBBB', 'vm'), nodeOf('01CCCCCC', 'desk')]
  const round = {
    now: 0,
    usable: () => nodes,
    usableFor: () => nodes,
    tooOldFor: () => new Map(),
    firstShares: () => nodes.map((_, i) => [{ from: i / 4, to: (i + 1) / 4 }]),
  }
  const state = firstStateOf({ scenario: null, task: runningTask() }, 'run', round as unknown as Round)
  expect(state.participants.map(({ name }) => name)).toEqual(['vm [AAAAAA]', 'vm [BBBBBB]', 'desk'])
  const joining = [nodeOf('01DDDDDD', 'vm'), nodeOf('01EEEEEE', 'desk'), nodeOf('01FFFFFF', 'new'), nodes[2]!]
  expect(joining.map((node) => joiningParticipantOf(state, node, [], null, 0).name)).toEqual([
    'vm [DDDDDD]',
    'desk [EEEEEE]',
    'new',
    'desk (2)',
  ])
})
