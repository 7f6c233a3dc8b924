import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Share } from '../../../../src/shared/cluster/cluster.ts'
import {
  firstShares,
  nextShares,
  type SharingNode,
  type ChangeTimes,
} from '../../../../src/main/node/shares/sharing.ts'
import {
  asAcknowledged,
  asWritten,
  firstAssignment,
  formerShare,
  fromManifest,
  latestShare,
  withoutPast,
  withShare,
  type Stamp,
  type ShareAssignment,
} from '../../../../src/main/node/shares/assignments.ts'
import { common, floorOnGrid, isSame, union, WHOLE, without } from '../../../../src/shared/cluster/share.ts'
import { measure } from '../../../../src/shared/cluster/split.ts'

const writtenIn: Stamp = { epoch: 1, revision: 1 }
const sharer = (share: Share, changes: Partial<SharingNode> = {}): SharingNode => ({
  shareAssignments: [{ share, fromMs: 0, confirmedMs: 0, writtenIn }],
  weight: 1,
  cap: 1,
  mode: 'takes',
  goal: null,
  ...changes,
})
const piece = (from: number, to: number): Share => [{ from, to }]
const at = (nowMs: number): ChangeTimes => ({ nowMs, soonMs: nowMs + 300, plannedMs: nowMs + 3000 })

describe('nextShares', () => {
  test('changes nothing when the nodes have not changed', () => {
    expect(nextShares([sharer(piece(0, 0.5)), sharer(piece(0.5, 1))], at(1000))).toEqual({ changes: [], deficit: 0 })
  })

  test('divides the share of a missing node among the others by weight, and they keep their own', () => {
    const { changes, deficit } = nextShares(
      [sharer(piece(0, 0.25), { weight: 1 }), sharer(piece(0.75, 1), { weight: 3 })],
      at(1000),
    )
    expect(changes).toEqual([
      { index: 0, share: piece(0, 0.375), fromMs: 1300 },
      { index: 1, share: piece(0.375, 1), fromMs: 1300 },
    ])
    expect(deficit).toBe(0)
  })

  test('respects the limits of the nodes, and returns the part that no node can take', () => {
    const { changes, deficit } = nextShares(
      [sharer(piece(0, 0.25), { cap: 0.375 }), sharer(piece(0.25, 0.5), { cap: 0.5 })],
      at(0),
    )
    expect(changes.map(({ share }) => measure(share))).toEqual([0.375, 0.5])
    expect(deficit).toBe(0.125)
  })

  test('takes the share from a drained node first, and assigns it to the others for the same time after confirmation', () => {
    const leaving = sharer(piece(0, 0.5), { mode: 'yields' })
    const staying = sharer(piece(0.5, 1))
    const first = nextShares([leaving, staying], at(1000))
    expect(first.changes).toEqual([{ index: 0, share: [], fromMs: 4000 }])
    leaving.shareAssignments = withShare(leaving, [], 4000)
    leaving.shareAssignments = asWritten(leaving, { epoch: 1, revision: 2 })
    expect(nextShares([leaving, staying], at(1500)).changes).toEqual([])
    leaving.shareAssignments = asAcknowledged(leaving, { epoch: 1, revision: 2 }, 1600)
    expect(nextShares([leaving, staying], at(1600)).changes).toEqual([{ index: 1, share: WHOLE, fromMs: 4000 }])
  })

  test('reduces a share at once when a higher rate exceeds the limit of a node', () => {
    const { changes, deficit } = nextShares([sharer(piece(0, 0.5), { cap: 0.25 }), sharer(piece(0.5, 1))], at(0))
    expect(changes).toEqual([{ index: 0, share: piece(0, 0.25), fromMs: 300 }])
    expect(deficit).toBe(0)
  })

  test('takes a proportional part from every node for a new node with a goal, but only when no other share moves', () => {
    const joiner = sharer([], { goal: 0.5 })
    const first = nextShares([sharer(piece(0, 0.75)), sharer(piece(0.75, 1)), joiner], at(0))
    expect(first.changes).toEqual([
      { index: 0, share: piece(0, 0.375), fromMs: 3000 },
      { index: 1, share: piece(0.75, 0.875), fromMs: 3000 },
    ])
    const moving = sharer(piece(0, 0.75))
    moving.shareAssignments = withShare(moving, piece(0, 0.5), 2000)
    moving.shareAssignments = asWritten(moving, writtenIn)
    expect(nextShares([moving, sharer(piece(0.5, 1)), joiner], at(0)).changes).toEqual([])
  })

  test('gives a new node the part that is missing, and otherwise changes nothing', () => {
    expect(nextShares([sharer(piece(0, 1)), sharer([])], at(0)).changes).toEqual([])
    expect(nextShares([sharer(piece(0, 0.5), { cap: 0.5 }), sharer([])], at(0)).changes).toEqual([
      { index: 1, share: piece(0.5, 1), fromMs: 300 },
    ])
  })

  test('divides the share of one of 1,000 nodes among a few nodes with the smallest shares', () => {
    const shares = firstShares(Array.from({ length: 1000 }, () => ({ weight: 1, cap: 1 })))
    const { changes } = nextShares(
      shares.slice(1).map((share) => sharer(share)),
      at(0),
    )
    expect(changes).toHaveLength(32)
    expect(changes.reduce((sum, { index, share }) => sum + measure(share) - measure(shares[index + 1]!), 0)).toBe(
      measure(shares[0]!),
    )
  })
})

test('firstShares covers all arrivals once, by weight and within the limits', async () => {
  const takers = fc.array(
    fc.record({
      weight: fc.double({ min: 0, max: 100, noNaN: true }),
      cap: fc.double({ min: 0.001, max: 1, noNaN: true }),
    }),
    { minLength: 1, maxLength: 40 },
  )
  await fc.assert(
    fc.property(takers, (list) => {
      const shares = firstShares(list)
      const room = list.reduce((sum, { cap }) => sum + floorOnGrid(cap), 0)
      expect(shares.reduce((sum, share) => sum + measure(share), 0)).toBe(Math.min(1, room))
      shares.forEach((share, index) => expect(measure(share)).toBeLessThanOrEqual(list[index]!.cap))
      expect(measure(union(shares))).toBe(Math.min(1, room))
    }),
  )
})

/** A node of the model. Its engine applies each manifest when the node receives it. */
interface ModelNode {
  sharer: SharingNode
  manifest: { stamp: Stamp; share: Share; fromMs: number; former: Share }
  applied: Stamp
  engine: { share: Share; fromMs: number }[]
  alive: boolean
  lost: boolean
}

/** A cluster with any network delay, and a master that can be replaced at any time. */
class Model {
  nowMs = 1000
  nodes: ModelNode[] = []
  epoch = 1
  #revision = 1

  constructor(caps: readonly number[]) {
    const shares = firstShares(caps.map((cap) => ({ weight: 1, cap })))
    caps.forEach((cap, index) => this.#add(cap, shares[index]!, null))
    this.commit()
    for (const node of this.nodes) this.receive(node)
  }

  #add(cap: number, share: Share, goal: number | null): void {
    const shareAssignments: readonly ShareAssignment[] = share.length === 0 ? [] : firstAssignment(share)
    const stamp = { epoch: 0, revision: 0 }
    this.nodes.push({
      sharer: { shareAssignments, weight: 1 + this.nodes.length, cap, mode: 'takes', goal },
      manifest: { stamp, share: [], fromMs: 0, former: [] },
      applied: stamp,
      engine: [],
      alive: true,
      lost: false,
    })
  }

  join(cap: number, goal: number | null): void {
    if (this.nodes.length < 8) this.#add(cap, [], goal)
  }

  get present(): ModelNode[] {
    return this.nodes.filter((node) => !node.lost)
  }

  /** One round of the master. */
  round(): number {
    const { present } = this
    const sharers = present.map(({ sharer }) => sharer)
    const { changes } = nextShares(sharers, at(this.nowMs))
    for (const { index, share, fromMs } of changes)
      sharers[index]!.shareAssignments = withShare(sharers[index]!, share, fromMs)
    if (changes.length > 0) this.commit()
    return changes.length
  }

  commit(): void {
    const stamp = { epoch: this.epoch, revision: ++this.#revision }
    for (const node of this.present) {
      node.sharer.shareAssignments = asWritten(node.sharer, stamp)
      node.manifest = {
        stamp,
        share: latestShare(node.sharer),
        fromMs: node.sharer.shareAssignments.at(-1)?.fromMs ?? 0,
        former: formerShare(node.sharer, this.nowMs),
      }
    }
  }

  receive(node: ModelNode): void {
    const { share, fromMs, stamp } = node.manifest
    node.applied = stamp
    if (!node.alive || isSame(node.engine.at(-1)?.share ?? [], share)) return
    node.engine = [...node.engine.filter((each) => each.fromMs < fromMs), { share, fromMs }]
  }

  report(node: ModelNode): void {
    if (node.alive && !node.lost) node.sharer.shareAssignments = asAcknowledged(node.sharer, node.applied, this.nowMs)
  }

  /** The master removes the node from its list. It does so only when the node certainly sends nothing more. */
  lose(node: ModelNode): void {
    node.alive = false
    node.lost = true
  }

  succeed(): void {
    this.epoch++
    for (const { sharer, manifest } of this.present)
      sharer.shareAssignments =
        manifest.stamp.epoch === 0 ? [] : fromManifest(manifest.share, manifest.former, manifest.fromMs, manifest.stamp)
    this.commit()
  }

  /** The share that a node executes of the arrivals due at `ms`, with the manifests that it has received. */
  executes({ engine, alive }: ModelNode, ms: number): Share {
    return alive ? (engine.findLast(({ fromMs }) => fromMs <= ms)?.share ?? []) : []
  }

  check(): void {
    const { present } = this
    const instants = [
      this.nowMs,
      ...present
        .flatMap(({ engine, sharer }) => [...engine, ...sharer.shareAssignments].map(({ fromMs }) => fromMs))
        .filter((ms) => ms > this.nowMs),
    ]
    for (const ms of instants) {
      const shares = present.map((node) => this.executes(node, ms))
      const sum = shares.reduce((all, share) => all + measure(share), 0)
      expect(measure(union(shares)), 'two nodes execute the same arrivals').toBe(sum)
      const possible = present.map(({ sharer }) => possibleAt(sharer, ms))
      possible.forEach((one, index) =>
        possible
          .slice(index + 1)
          .forEach((other) => expect(common(one, other), 'two nodes could execute the same arrivals').toEqual([])),
      )
      present.forEach((node, index) =>
        expect(without(shares[index]!, possible[index]!), 'the master does not know what a node does').toEqual([]),
      )
    }
  }

  /** Delivers all manifests and reports until nothing changes any more. */
  settle(): void {
    for (let rest = 0; rest < 60; rest++) {
      for (const node of this.present) this.receive(node)
      for (const node of this.present) this.report(node)
      this.round()
      this.nowMs += 500
      for (const { sharer } of this.present) sharer.shareAssignments = withoutPast(sharer, this.nowMs)
      this.check()
    }
  }
}

/** The share that a node could execute of the arrivals due at `ms`, whichever manifests it has received. */
function possibleAt({ shareAssignments }: SharingNode, ms: number): Share {
  return union(
    shareAssignments
      .filter(
        ({ fromMs }, index) =>
          fromMs <= ms &&
          !shareAssignments.slice(index + 1).some(({ confirmedMs }) => confirmedMs !== null && confirmedMs <= ms),
      )
      .map(({ share }) => share),
  )
}

const action = fc.record({
  kind: fc.constantFrom(
    'round',
    'round',
    'receive',
    'receive',
    'report',
    'report',
    'lose',
    'drain',
    'join',
    'join-with-goal',
    'cap',
    'succeed',
  ),
  node: fc.nat(7),
  cap: fc.constantFrom(1, 0.75, 0.5, 0.3, 0.1),
  passMs: fc.constantFrom(0, 50, 400, 1000, 3500),
})

test('no two nodes ever execute the same arrivals, and all arrivals are shared in the end, after any losses, drains, joins, limits, delays and changes of master', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.constantFrom(1, 0.6, 0.4), { minLength: 1, maxLength: 5 }),
      fc.array(action, { maxLength: 60 }),
      (caps, actions) => {
        const model = new Model(caps)
        for (const { kind, node: index, cap, passMs } of actions) {
          const node = model.present[index % Math.max(1, model.present.length)]
          if (kind === 'join') model.join(cap, null)
          else if (kind === 'join-with-goal') model.join(cap, 0.25)
          else if (kind === 'succeed') model.succeed()
          else if (kind === 'round' || node === undefined) model.round()
          else if (kind === 'receive') model.receive(node)
          else if (kind === 'report') model.report(node)
          else if (kind === 'lose') model.lose(node)
          else if (kind === 'drain') node.sharer.mode = 'yields'
          else node.sharer.cap = cap
          model.check()
          model.nowMs += passMs
          for (const { sharer } of model.present) sharer.shareAssignments = withoutPast(sharer, model.nowMs)
          model.check()
        }
        model.settle()
        const able = model.present.filter(({ sharer }) => sharer.mode === 'takes')
        const sharers = model.present.map(({ sharer }) => sharer)
        const { changes, deficit } = nextShares(sharers, at(model.nowMs))
        expect(changes).toEqual([])
        expect(sharers.reduce((sum, each) => sum + measure(latestShare(each)), 0) + deficit).toBe(1)
        for (const { sharer: each } of model.present)
          expect(measure(latestShare(each))).toBeLessThanOrEqual(each.mode === 'yields' ? 0 : each.cap)
        if (able.some(({ sharer: each }) => measure(latestShare(each)) < floorOnGrid(each.cap))) expect(deficit).toBe(0)
        for (const node of model.present) expect(model.executes(node, model.nowMs)).toEqual(latestShare(node.sharer))
      },
    ),
    { numRuns: 250 },
  )
})
