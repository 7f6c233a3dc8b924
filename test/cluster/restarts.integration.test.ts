import { describe, expect, test } from 'vitest'
import type { Summary } from '../../src/shared/results/summary.ts'
import type { Defects, Fleet } from './fleet.ts'
import { withFleet } from './simulate.ts'
import { COUNTED_SECONDS, type LoadKind } from './simulated-loads.ts'
import { SimulatedUser } from './simulated-user.ts'

const WORKERS = ['w1', 'w2', 'w3', 'w4']
/** With virtual users, 20 of them. */
const RATE = 80
const DURATION_MS = COUNTED_SECONDS * 1000
/** Time for a node to get ready and for its share to move. */
const MOVED_MS = 6000
const EVEN: Defects = { notifications: 1, master: (deps) => ({ ...deps, strategy: (nodes) => nodes.map(() => 1) }) }
const EXACT = { planned: RATE * COUNTED_SECONDS, sent: RATE * COUNTED_SECONDS, lost: 0, twice: 0, flaws: [] }

interface Setup {
  load?: LoadKind
  scenarios?: number
  nodes?: readonly string[]
  defects?: Defects
}

/** Runs `script` during a run. The first node is master. Returns the shares after it, and the counts of the run. */
function during({ load, scenarios, nodes = WORKERS, defects = EVEN }: Setup, script: (fleet: Fleet) => Promise<void>) {
  return withFleet(1, defects, async (fleet) => {
    fleet.node(nodes[0]!)
    await fleet.pass(1000)
    for (const id of nodes.slice(1)) fleet.node(id)
    await fleet.pass(1000)
    const user = new SimulatedUser(fleet, RATE, DURATION_MS, false, scenarios, load)
    await user.begin()
    await fleet.pass(4000)
    await script(fleet)

    const runIds = user.executed(user.runs[0]!)
    const shares = runIds.map((runId) => percentOf(fleet.sharesOf(runId)))
    const summary = await summaryOf(fleet, user)
    const counts = {
      planned: summary.ledger.planned,
      sent: runIds.reduce((sum, runId) => sum + fleet.traffic.of(runId).size, 0),
      lost: summary.ledger.lost,
      twice: fleet.traffic.twice.length + fleet.userTraffic.twice.length,
      flaws: [
        summary.imbalance ?? [],
        summary.events.filter(({ kind }) => kind === 'gap' || kind === 'node-lost'),
      ].flat(),
    }
    return { shares: shares[0]!, allShares: shares, counts, moves: movesOf(fleet, runIds[0]!) }
  })
}

async function summaryOf(fleet: Fleet, { runs }: SimulatedUser): Promise<Summary> {
  await fleet.until(async () => (await fleet.redis.tasks.summary(runs[0]!)) !== null, 2 * DURATION_MS, 1000)
  return (await fleet.redis.tasks.summary(runs[0]!))!
}

function percentOf(shares: ReadonlyMap<string, number>): Record<string, number> {
  return Object.fromEntries([...shares].map(([id, share]) => [id, Math.round(share * 100)]))
}

/** How often virtual users have continued in another process, and how many different ones. Each move is a new login. */
function movesOf({ userTraffic }: Fleet, runId: string): { times: number; users: number } {
  const places = new Map<number, string>()
  const moved: number[] = []
  for (const [key, { boot }] of [...userTraffic.of(runId)].sort(([one], [other]) => one - other)) {
    if ((places.get(key % 1000) ?? boot) !== boot) moved.push(key % 1000)
    places.set(key % 1000, boot)
  }
  return { times: moved.length, users: new Set(moved).size }
}

async function stop(fleet: Fleet, id: string): Promise<void> {
  const node = fleet.nodes.get(id)!
  fleet.terminate(node)
  await fleet.until(() => node.dead, 15_000)
}

function order({ redis }: Fleet, op: 'drain' | 'resume', nodeId: string): void {
  void redis.cluster.request({ id: `${op} ${nodeId}`, op, nodeId })
}

const WAYS = {
  'stopped and started': async (fleet: Fleet, id: string) => {
    await stop(fleet, id)
    fleet.node(id)
  },
  'replaced by one that starts first': async (fleet: Fleet, id: string) => {
    fleet.node(`new ${id}`)
    await fleet.pass(1000)
    await stop(fleet, id)
  },
  'drained and resumed': async (fleet: Fleet, id: string) => {
    order(fleet, 'drain', id)
    await fleet.pass(MOVED_MS)
    order(fleet, 'resume', id)
  },
}

function inTurn(restart: (fleet: Fleet, id: string) => Promise<void>, ids = WORKERS, pauseMs = MOVED_MS) {
  return async (fleet: Fleet): Promise<void> => {
    for (const id of ids) {
      await restart(fleet, id)
      await fleet.pass(pauseMs)
    }
  }
}

describe.each(Object.entries(WAYS))(
  'the load is spread again, with exact counts, after each worker was %s',
  (_, way) => {
    test.each(['rate', 'users', 'iterations'] as const)('with the load "%s"', async (load) => {
      const { shares, counts } = await during({ load }, inTurn(way))

      expect(Object.values(shares)).toEqual([25, 25, 25, 25])
      expect(counts).toEqual(EXACT)
    })

    test('with two scenarios and a laptop that carries load', async () => {
      const { allShares, counts } = await during({ scenarios: 2, nodes: ['laptop', ...WORKERS] }, inTurn(way))

      expect(allShares.flatMap((shares) => Object.values(shares))).toEqual(Array(10).fill(20))
      expect(counts).toEqual(EXACT)
    })

    test('without a pause between the workers, and on machines that are differently busy', async () => {
      const { shares, counts } = await during({ defects: { notifications: 1 } }, async (fleet) => {
        await inTurn(way, WORKERS, 300)(fleet)
        await fleet.pass(2 * MOVED_MS)
      })

      expect(Object.keys(shares)).toHaveLength(4)
      expect(Math.max(...Object.values(shares))).toBeLessThanOrEqual(1.5 * 25)
      expect(counts).toEqual(EXACT)
    })
  },
)

test.each([500, 6000])('the load is spread again after each worker was killed and started %i ms later', async (ms) => {
  const killed = async (fleet: Fleet, id: string): Promise<void> => {
    fleet.kill(fleet.nodes.get(id)!)
    await fleet.pass(ms)
    fleet.node(id)
  }
  const { shares, counts } = await during({}, async (fleet) => {
    await inTurn(killed)(fleet)
    await fleet.pass(MOVED_MS)
  })

  expect(shares).toEqual({ w1: 25, w2: 25, w3: 25, w4: 25 })
  expect(counts).toMatchObject({ planned: EXACT.planned, twice: 0 })
})

test('the load is spread again after all workers were killed at once, and return one by one', async () => {
  const { shares } = await during({}, async (fleet) => {
    for (const node of fleet.alive) fleet.kill(node)
    await inTurn(async (_, id) => void fleet.node(id))(fleet)
    await fleet.pass(MOVED_MS)
  })

  expect(Math.max(...Object.values(shares))).toBeLessThanOrEqual(1.5 * 25)
  expect(Object.keys(shares)).toHaveLength(4)
})

test('a replacement that needs long to get ready is not reported as lost', async () => {
  let prepareMs = 0
  const admit = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, prepareMs))
  const { shares, counts } = await during({ defects: { ...EVEN, options: () => ({ admit }) } }, async (fleet) => {
    prepareMs = 15_000
    await inTurn(WAYS['stopped and started'], ['w2'], prepareMs + MOVED_MS)(fleet)
  })

  expect(shares).toEqual({ w1: 25, w2: 25, w3: 25, w4: 25 })
  expect(counts).toEqual(EXACT)
})

test('a worker that was cut off gets its share back', async () => {
  const { shares } = await during({}, async (fleet) => {
    const { link } = fleet.nodes.get('w2')!
    link.worsen({ cut: true })
    await fleet.pass(16_000)
    expect(fleet.sharesOf('run-1').get('w1')).toBeCloseTo(1 / 3)
    link.heal()
    await fleet.pass(2 * MOVED_MS)
  })

  expect(shares).toEqual({ w1: 25, w2: 25, w3: 25, w4: 25 })
})

test('a worker returns also long after it was drained, and more than once', async () => {
  const { shares, counts } = await during({}, async (fleet) => {
    order(fleet, 'drain', 'w2')
    await fleet.pass(30_000)
    await inTurn(WAYS['drained and resumed'], ['w2', 'w2'])(fleet)
  })

  expect(shares).toEqual({ w1: 25, w2: 25, w3: 25, w4: 25 })
  expect(counts).toEqual(EXACT)
})

test('only the users of the worker that stops move: once if its replacement is there, otherwise away and back', async () => {
  const movesAfter = async (way: keyof typeof WAYS) =>
    (await during({ load: 'users' }, inTurn(WAYS[way], ['w2']))).moves

  expect(await movesAfter('replaced by one that starts first')).toEqual({ users: 5, times: 5 })
  expect(await movesAfter('stopped and started')).toEqual({ users: 5, times: 10 })
})

test('workers that join a healthy run get nothing, and only one of them replaces a worker that stops', async () => {
  const { shares } = await during({}, async (fleet) => {
    for (const id of ['x1', 'x2']) fleet.node(id)
    await fleet.pass(2 * MOVED_MS)
    expect([...fleet.sharesOf('run-1').keys()]).toEqual(WORKERS)
    await inTurn(stop, ['w3'])(fleet)
  })

  expect(Object.values(shares)).toEqual([25, 25, 25, 25])
})
