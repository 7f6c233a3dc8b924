import type { ClusterState, Commit } from '../../src/main/backend/cluster-state.ts'
import type { Lease, Manifest } from '../../src/shared/cluster/cluster.ts'
import { decorated } from '../../src/shared/decorated.ts'
import type { Fault } from './faults.ts'
import type { Defects } from './fleet.ts'
import type { PlayOptions } from './schedule.ts'
import { peakUsers } from '../../src/shared/task/load/load.ts'

/** Simpler designs of the cluster, each with a known weakness. The checks must detect every one of them. */
export interface Variant {
  /** What the simpler design does. */
  does: string
  defects(): Defects
  /** Faults that expose the weakness. */
  faults: readonly Fault[]
  /** Seed of a schedule that exposes it. `npm run test:chaos -- --variant NAME` finds others. */
  seed: number
  load?: PlayOptions['load']
}

const DEPOSING: readonly Fault[] = ['stop', 'cut', 'rate', 'join']
const NO_DEADLINE = { timings: { leaseTtlMs: 1e9 } }

export const VARIANTS = {
  'expire-without-owner': {
    does: 'renews any lock, has no deadline for its own lease, and does not check the epoch of writes',
    defects: () => ({ state: (state) => unguarded(renewingAnyLease(state)), options: () => NO_DEADLINE }),
    faults: DEPOSING,
    seed: 199,
  },
  'unguarded-writes': {
    does: 'checks the owner when it renews the lease but not when it writes, and has no deadline for its own lease',
    defects: () => ({ state: unguarded, options: () => NO_DEADLINE }),
    faults: DEPOSING,
    seed: 199,
  },
  'epoch-by-incr': {
    does: 'stores the last epoch only in Redis',
    defects: () => ({ state: counting }),
    faults: ['redis-loss', 'redis-roll-back', 'crash'],
    seed: 1,
  },
  'fire-and-forget': {
    does: 'sends commands by pub/sub without a later check',
    defects: () => ({ seen: notifiedOnly, notifications: 0.97 }),
    faults: ['cut', 'stop', 'rate', 'stop-start'],
    seed: 9,
  },
  'early-reassignment': {
    does: 'reassigns the load of a silent node before its lease has expired',
    defects: () => ({ master: (deps) => ({ ...deps, timings: { ...deps.timings, lostAfterMs: 3500 } }) }),
    faults: ['cut', 'crash'],
    seed: 8,
  },
  'no-self-stop': {
    does: 'continues to send after losing contact with Redis',
    defects: () => ({ options: () => ({ timings: { runLeaseMs: Infinity } }) }),
    faults: ['cut'],
    seed: 7,
  },
  'monotonic-clock-only': {
    does: 'uses a clock that stops while the machine sleeps',
    defects: () => ({ options: ({ monotonic }) => ({ wall: monotonic, uptime: monotonic }), wallClockLeases: false }),
    faults: ['sleep'],
    seed: 1,
  },
  'stop-by-master-only': {
    does: 'sends stops only through the master',
    defects: () => ({ state: (state) => decorated(state, { stop: async () => undefined }) }),
    faults: ['stop-start', 'crash', 'cut'],
    seed: 77,
  },
  'results-without-sequence': {
    does: 'accepts results without checking their sequence number',
    defects: () => ({ state: unnumbered }),
    faults: ['reset', 'lossy', 'cut'],
    seed: 2,
  },
  'removal-without-check': {
    does: 'reassigns the load of a silent node even if a new heartbeat has arrived',
    defects: () => ({
      state: (state) =>
        decorated(state, {
          commit: async (lease, commit) =>
            state.commit(lease, { ...commit, removed: await withCurrentBeats(state, commit.removed) }),
        }),
    }),
    faults: ['stop', 'cut', 'slow'],
    seed: 661,
  },
  'missing-manifest-stops': {
    does: 'stops when there is no manifest',
    defects: () => ({ seen: stoppingWithoutManifest }),
    faults: ['redis-loss'],
    seed: 1,
  },
  'no-acknowledgement': {
    does: 'reassigns shares before their former nodes have acknowledged the change',
    defects: () => ({ state: assumingAcknowledged }),
    faults: ['cut', 'stop', 'slow', 'drain', 'join', 'rate'],
    seed: 242,
  },
  'users-divided-again': {
    does: 'divides all virtual users again on a node that joins after their number was changed',
    defects: () => ({ seen: dividingAllUsers, master: (deps) => ({ ...deps, rebalance: 'on-join' }) }),
    faults: ['rate', 'join'],
    load: 'changing-users',
    seed: 8,
  },
} satisfies Record<string, Variant>

export type VariantName = keyof typeof VARIANTS

export function optionsOf(name: VariantName): PlayOptions {
  const { defects, faults, load }: Variant = VARIANTS[name]
  return { defects: defects(), faults, ...(load && { load }) }
}

/** Renews the current lock, regardless of its owner. */
function renewingAnyLease(state: ClusterState): ClusterState {
  return decorated(state, { renew: async (lease) => state.renew((await state.master()) ?? lease) })
}

/** Accepts writes of every node as if it held the lock, and does not compare revisions. */
function unguarded(state: ClusterState): ClusterState {
  let revision = 0
  const anybody = async (lease: Lease): Promise<Lease> => (await state.master()) ?? lease
  return decorated(state, {
    poll: async (lease, cursor) => state.poll(await anybody(lease), cursor),
    commitAggregate: async (lease, commit) => state.commitAggregate(await anybody(lease), commit),
    commit: async (lease, commit) => {
      const next = Math.max(revision + 1, commit.revision)
      const answer = await state.commit(await anybody(lease), {
        ...commit,
        expectRevision: revision,
        revision: next,
        removed: [],
      })
      if (answer.ok && answer.value === 'done') revision = next
      return answer
    },
  })
}

/** Counts epochs like INCR in Redis: after a loss of data they start at 1 again. */
function counting(state: ClusterState): ClusterState {
  let count = 0
  const real = new Map<string, number>()
  const shown = new Map<number, number>()
  const realOf = (lease: Lease): Lease => ({ ...lease, epoch: real.get(lease.token) ?? -1 })
  const shownOf = <T extends { epoch: number }>(held: T): T => ({ ...held, epoch: shown.get(held.epoch) ?? held.epoch })
  return decorated(state, {
    acquire: async (nodeId, _claimed, token, stale) => {
      const answer = await state.acquire(nodeId, 0, token, stale)
      if (!answer.acquired) return { ...answer, holder: answer.holder && shownOf(answer.holder) }
      real.set(token, answer.lease.epoch)
      shown.set(answer.lease.epoch, ++count)
      return { ...answer, lease: shownOf(answer.lease) }
    },
    renew: async (lease) => state.renew(realOf(lease)),
    release: async (lease) => state.release(realOf(lease)),
    poll: async (lease, cursor) => state.poll(realOf(lease), cursor),
    commit: async (lease, commit) => state.commit(realOf(lease), commit),
    commitAggregate: async (lease, commit) => state.commitAggregate(realOf(lease), commit),
    master: async () => {
      const master = await state.master()
      return master && shownOf(master)
    },
    heartbeat: async (info, applied) => {
      const reply = await state.heartbeat(info, applied)
      return { ...reply, master: reply.master && shownOf(reply.master) }
    },
  })
}

/** Returns commands only with the heartbeat that follows a notification. */
function notifiedOnly(cluster: ClusterState): ClusterState {
  let notified = false
  return decorated(cluster, {
    watch: (topic, listener) =>
      cluster.watch(topic, () => {
        notified ||= topic === 'work'
        listener()
      }),
    heartbeat: async (...input) => {
      const wasNotified = notified
      notified = false
      const reply = await cluster.heartbeat(...input)
      return wasNotified ? reply : { ...reply, manifest: null, stops: [] }
    },
  })
}

/** Removes nodes even if they have sent a heartbeat since. */
async function withCurrentBeats(state: ClusterState, removed: Commit['removed']): Promise<Commit['removed']> {
  const beats = new Map((await state.nodes()).map(({ id, boot, beat }) => [`${id}#${boot}`, beat]))
  return removed.map((node) => ({ ...node, beat: beats.get(`${node.nodeId}#${node.boot}`) ?? node.beat }))
}

/** Accepts every result as new. */
function unnumbered(state: ClusterState): ClusterState {
  const counts = new Map<string, number>()
  return decorated(state, {
    report: async (batch) => {
      const key = `${batch.runId} ${batch.nodeId}#${batch.boot}`
      const from = counts.get(key) ?? 0
      const entries = batch.entries.map(({ sample }, index) => ({ seq: from + index + 1, sample }))
      counts.set(key, from + entries.length)
      await state.report({ ...batch, entries })
      return { accepted: batch.entries.at(-1)?.seq ?? 0 }
    },
  })
}

/** Pretends that all nodes have applied the latest manifests. */
function assumingAcknowledged(state: ClusterState): ClusterState {
  let written = { epoch: 0, revision: 0 }
  return decorated(state, {
    commit: async (lease, commit) => {
      const answer = await state.commit(lease, commit)
      if (answer.ok && answer.value === 'done') written = { epoch: lease.epoch, revision: commit.revision }
      return answer
    },
    members: async (...input) =>
      (await state.members(...input)).map((member) => ({
        ...member,
        info: { ...member.info, work: member.info.work.map((report) => ({ ...report, ...written })) },
      })),
  })
}

/** Treats a missing manifest as an empty one. */
function stoppingWithoutManifest(cluster: ClusterState): ClusterState {
  return decorated(cluster, {
    heartbeat: async (info, applied) => {
      const reply = await cluster.heartbeat(info, applied)
      if (reply.manifest !== null || reply.confirmed || applied.epoch === 0) return reply
      const nothing: Manifest = {
        nodeId: info.id,
        boot: info.boot,
        epoch: applied.epoch + 1,
        token: 'nobody',
        revision: 1,
        orders: { drained: false, priority: null },
        assignments: [],
      }
      return { ...reply, manifest: nothing }
    },
  })
}

function dividingAllUsers(cluster: ClusterState): ClusterState {
  return decorated(cluster, {
    heartbeat: async (info, applied) => {
      const reply = structuredClone(await cluster.heartbeat(info, applied))
      for (const { load } of reply.manifest?.assignments ?? [])
        if (load.model === 'closed') load.connections = peakUsers(load)
      return reply
    },
  })
}
