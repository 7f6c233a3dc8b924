import { describe, expect, test } from 'vitest'
import {
  mayFollowOldManifest,
  type ActiveRunState,
  type Participant,
} from '../../../../src/main/node/run/active-run-state.ts'
import { ActiveRun } from '../../../../src/main/node/run/active-run.ts'
import { inheritRun } from '../../../../src/main/node/run/inherited-run.ts'
import { mayExecute } from '../../../../src/main/node/shares/assignments.ts'
import type { Manifest, Share } from '../../../../src/shared/cluster/cluster.ts'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'
import { rateAt } from '../../../../src/shared/task/load/load.ts'
import { runOf } from './run-fixtures.ts'

const FIRST_HALF: Share = [{ from: 0, to: 0.5 }]
const SECOND_HALF: Share = [{ from: 0.5, to: 1 }]

/** A run that began at 1 s. Its first manifests have revision 2. */
function begun(shares: Record<string, Share> = { a: WHOLE }): ActiveRun {
  const run = new ActiveRun(runOf(shares))
  run.begin(0, 1000)
  run.markWritten({ epoch: 1, revision: 2 })
  return run
}

const saved = ({ state }: ActiveRun): ActiveRunState => JSON.parse(JSON.stringify(state)) as ActiveRunState

function manifestOf(run: ActiveRun, revision: number, part: Participant = run.state.participants[0]!): Manifest {
  const { nodeId, boot } = part
  const orders = { drained: false, priority: null }
  return { nodeId, boot, epoch: 1, token: 't', revision, orders, assignments: [run.assignmentOf(part)] }
}

/** Returns the state from which the next master continues, without its own event about the change of master. */
function inherited(state: ActiveRunState, manifests: readonly Manifest[]): ActiveRunState {
  const next = inheritRun(state, 12_000, manifests, { now: 13_000, node: 'next', epoch: 2 })
  expect(next.events.at(-1)).toEqual({
    atMs: next.phase === 'prepare' ? 0 : 12_000,
    kind: 'master-changed',
    detail: { node: 'next', epoch: 2, afterMs: 1000 },
  })
  return { ...next, events: next.events.slice(0, -1) }
}

describe('after a change of master, a rate change', () => {
  test('that was saved and written is kept', () => {
    const run = begun()
    run.changeLoad({ rate: 40 }, 4, 11_000, 300)
    expect(inherited(saved(run), [manifestOf(run, 3)])).toMatchObject({
      changes: [{ atMs: 10_300, writtenIn: { epoch: 1, revision: 3 } }],
      events: [{ kind: 'rate-changed', detail: { from: 100, to: 40 } }],
      orderNo: 4,
    })
  })

  test('that was saved but not written is decided again', () => {
    const run = begun()
    const written = manifestOf(run, 2)
    run.changeLoad({ rate: 40 }, 4, 11_000, 300)
    const next = inherited(saved(run), [written])
    expect([next.changes, next.events, next.orderNo]).toEqual([[], [], 3])
    expect(next.load.model === 'open' && rateAt(next.load.profile, 20_000)).toBe(100)
  })

  test('that was written is kept, although a later one was only saved', () => {
    const run = begun()
    run.changeLoad({ rate: 40 }, 4, 11_000, 300)
    const written = manifestOf(run, 3)
    run.changeLoad({ rate: 20 }, 5, 11_500, 300)
    expect(inherited(saved(run), [written])).toMatchObject({
      changes: [{ atMs: 10_300, writtenIn: { epoch: 1, revision: 3 } }],
      events: [{ kind: 'rate-changed', detail: { from: 100, to: 40 } }],
      orderNo: 4,
    })
  })

  test('that was written but not saved is found in the manifests', () => {
    const run = begun()
    const state = saved(run)
    run.changeLoad({ rate: 40 }, 4, 11_000, 300)
    expect(inherited(state, [manifestOf(run, 3)])).toMatchObject({
      orderNo: 4,
      wantedRate: 40,
      changes: [{ atMs: 10_300, writtenIn: { epoch: 1, revision: 3 } }],
    })
  })
})

test('after a change of master, a stop that was written but not saved is found in the manifests', () => {
  const run = begun()
  const state = saved(run)
  run.stop(4, 11_000, 300)
  expect(inherited(state, [manifestOf(run, 3)])).toMatchObject({
    phase: 'stop',
    stopAtMs: 10_300,
    run: { status: 'stopping' },
    events: [{ kind: 'stop-requested' }],
  })
})

test('after a change of master, a start that was saved but not written is decided again, with the shares that the nodes know', () => {
  const run = new ActiveRun(runOf({ a: WHOLE }))
  const written = manifestOf(run, 2)
  run.divide([FIRST_HALF])
  run.begin(0, 1000)
  expect(inherited(saved(run), [written])).toMatchObject({
    phase: 'prepare',
    startAt: 0,
    participants: [{ status: 'in', shareAssignments: [{ share: WHOLE }] }],
  })
})

describe('after a change of master, a node', () => {
  test('that had to leave still leaves, and the run continues', () => {
    const run = begun()
    const state = saved(run)
    run.releaseDrained(() => true, 11_000)
    run.assign(run.state.participants, [{ index: 0, share: [], fromMs: 13_000 }], 11_000)
    expect(inherited(state, [manifestOf(run, 3)])).toMatchObject({
      phase: 'run',
      stopAtMs: null,
      events: [],
      participants: [{ status: 'leaving' }],
    })
  })

  test('does not get its share again if its departure was written but not saved', () => {
    const run = begun({ a: FIRST_HALF, c: SECOND_HALF })
    const state = saved(run)
    run.assign(run.state.participants, [{ index: 0, share: WHOLE, fromMs: 13_000 }], 11_000)
    const left: Manifest = { ...manifestOf(run, 3, run.state.participants[1]), assignments: [] }
    expect(inherited(state, [manifestOf(run, 3), left]).participants[1]).toMatchObject({
      status: 'leaving',
      shareAssignments: [{ share: [], confirmedMs: 0, writtenIn: { epoch: 1, revision: 3 } }],
    })

    // An empty manifest has no meaning if it is older than the share of the node, or belongs to another process.
    const newer = { ...state, participants: state.participants.map((part) => ({ ...part })) }
    const writtenIn = { epoch: 1, revision: 4 }
    newer.participants[1] = {
      ...newer.participants[1]!,
      shareAssignments: [{ share: SECOND_HALF, fromMs: 0, confirmedMs: null, writtenIn }],
    }
    for (const next of [
      inherited(newer, [manifestOf(run, 3), left]),
      inherited(state, [manifestOf(run, 3), { ...left, boot: 'other' }]),
    ])
      expect(next.participants[1]).toMatchObject({ status: 'in', shareAssignments: [{ share: SECOND_HALF }] })
  })

  test('joins again if its first share was saved but not written, and the run does not begin again', () => {
    const run = begun()
    run.giveUp(run.state.participants[0]!, 10_000)
    run.markWritten({ epoch: 1, revision: 3 })
    run.invite([{ node: { id: 'c', boot: 'c-boot', name: 'c' }, plannedShare: WHOLE, goal: null }], 10_000)
    const written = manifestOf(run, 4, run.state.participants[1])
    run.assign(run.state.participants, [{ index: 1, share: WHOLE, fromMs: 15_000 }], 11_000)
    expect(run.state.participants[1]).toMatchObject({ status: 'in', fromMs: 15_000 })
    expect(inherited(saved(run), [written])).toMatchObject({
      phase: 'run',
      startAt: 1000,
      participants: [{ status: 'out' }, { status: 'joining', shareAssignments: [], invitedAt: 13_000 }],
    })
  })

  test('may still execute its share if its removal was not written, until it is given up again', () => {
    const run = begun()
    const written = manifestOf(run, 2)
    run.giveUp(run.state.participants[0]!, 10_000)
    expect(mayExecute(run.state.participants[0]!, 9000)).toEqual([])
    const next = new ActiveRun(inherited(saved(run), [written]))
    const part = next.state.participants[0]!
    expect([mayFollowOldManifest(part), mayExecute(part, 60_000)]).toEqual([true, WHOLE])
    next.giveUp(part, 13_000)
    expect([mayFollowOldManifest(part), mayExecute(part, 12_000)]).toEqual([false, []])
  })

  test('still executes nothing if its removal was written', () => {
    const run = begun()
    run.giveUp(run.state.participants[0]!, 10_000)
    run.markWritten({ epoch: 1, revision: 3 })
    const part = inherited(saved(run), [manifestOf(run, 4)]).participants[0]!
    expect([mayFollowOldManifest(part), mayExecute(part, 9000)]).toEqual([false, []])
  })
})
