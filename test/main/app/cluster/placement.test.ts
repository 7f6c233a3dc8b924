import { describe, expect, test } from 'vitest'
import { placed, type Machine, type Starting } from '../../../../src/main/app/cluster/placement.ts'
import type { NodeInfo } from '../../../../src/shared/cluster/cluster.ts'
import type { NodeRow } from '../../../../src/shared/contract/contract.ts'
import { earlyWarnings } from '../../../../src/shared/task/preparation.ts'
import { preparationOf } from '../../../../src/shared/task/running/prepared-task.ts'
import { nodeOf } from '../../../contract/fixtures.ts'
import { prepared } from '../../../support/prepared.ts'

const NAMES: Record<string, string[]> = { 'laptop.lan': ['10.0.0.5'], localhost: ['127.0.0.1'] }
const machine: Machine = {
  id: 'here',
  name: 'laptop',
  addresses: ['127.0.0.1', '10.0.0.5'],
  resolve: async (host) => NAMES[host] ?? [],
}
const rowOf = (name: string, info: Partial<NodeInfo>, row: Partial<NodeRow> = {}): NodeRow => ({
  info: nodeOf(name, { name, rttMs: 1, ...info }),
  isMaster: false,
  isThis: false,
  state: 'ok',
  silentMs: null,
  ...row,
})
const own = rowOf('me', { machine: 'here', ownRunsOnly: true })
const remote = rowOf('w1', { machine: 'there' }, { isMaster: true })
const local = rowOf('w0', { machine: 'here' })

async function place(url: string, rows: NodeRow[], starting: Partial<Starting> = {}, fields: object = {}) {
  const task = await prepared({ request: { url }, load: { rate: 1, duration: '1s' }, ...fields })
  const all = { nodeId: 'me', address: 'redis://10.0.0.9:6379', mayStayHere: false, isPersonal: true, ...starting }
  const result = await placed(task, rows, all, machine)
  const preparation = preparationOf(result)
  const warnings = earlyWarnings(preparation)
  return { ...result, ...preparation, keys: warnings.map(({ messages }) => messages?.['text']?.key) }
}

describe('a run that the user keeps on this machine', () => {
  const keep = async (rows: NodeRow[]) => {
    const task = await prepared({ request: { url: 'http://10.0.0.7/' }, load: { rate: 1, duration: '1s' } })
    const starting = { nodeId: 'me', address: 'redis://10.0.0.9:6379', mayStayHere: false, isPersonal: true }
    return placed({ ...task, onThisMachine: true }, rows, starting, machine)
  }

  test('leaves out the other machines, and says so', async () => {
    const task = await keep([own, remote])
    expect(task.starter).toEqual({ nodeId: 'me', onlyMachine: 'here' })
    expect(earlyWarnings(preparationOf(task))).toMatchObject([{ text: expect.stringContaining('only this machine') }])
  })

  test('is refused rather than given to the workers', async () => {
    await expect(keep([rowOf('me', { machine: 'here', drained: true }), remote])).rejects.toThrow('drained')
  })
})

describe('a target on 127.0.0.1', () => {
  const URL = 'http://127.0.0.1:8080/'

  test('gets a warning that names the workers on other machines, and what to do', async () => {
    const { warnings, starter } = await place(URL, [own, local, remote])
    expect(warnings).toMatchObject([
      { changesResult: true, text: expect.stringMatching(/of w1 do.*--target.*--local/) },
    ])
    expect(starter).toEqual({ nodeId: 'me' })
  })

  test.each<[string, NodeRow[]]>([
    ['all nodes are on this machine', [own, local]],
    ['the other machine is a tester’s', [own, rowOf('colleague', { machine: 'there', ownRunsOnly: true })]],
    ['the other machine is drained', [own, rowOf('w1', { machine: 'there', drained: true })]],
    ['the other machine is lost', [own, rowOf('w1', { machine: 'there' }, { state: 'lost' })]],
  ])('gets none if %s', async (_, rows) => {
    expect((await place(URL, rows)).keys).toEqual([])
  })

  test('stays on this machine in a cluster that was joined with a code, and the run says so', async () => {
    expect(await place(URL, [own, remote], { mayStayHere: true })).toMatchObject({
      starter: { nodeId: 'me', onlyMachine: 'here' },
      machine: 'me',
      keys: ['start.staysHere'],
    })
  })

  test.each([['this machine sends no load', [rowOf('me', { machine: 'here', drained: true }), remote]]])(
    'cannot stay if %s',
    async (_, rows) => {
      const { starter, keys } = await place(URL, rows, { mayStayHere: true })
      expect([starter, keys]).toEqual([{ nodeId: 'me' }, ['start.loopbackTarget']])
    },
  )
})

test('a monitor on 127.0.0.1 gets a warning if the master is on another machine', async () => {
  const monitors = [{ url: 'http://127.0.0.1:9100/metrics' }]
  expect((await place('http://10.0.0.7/', [own, remote], {}, { monitors })).keys).toEqual(['start.loopbackMonitor'])
  expect((await place('http://10.0.0.7/', [{ ...own, isMaster: true }], {}, { monitors })).keys).toEqual([])
})

describe('a Redis on the machine of the tester', () => {
  const keysOf = async (rows: NodeRow[], address: string, more: Partial<Starting> = {}) =>
    (await place('http://10.0.0.7/', rows, { address, ...more })).keys

  test.each(['127.0.0.1', 'localhost', '10.0.0.5', 'laptop.lan'])('gets a warning at %s', async (host) => {
    expect(await keysOf([own, remote], `redis://${host}:6379`)).toEqual(['start.redisHere'])
  })

  test('gets none without remote workers, on a host of the cluster, or behind a tunnel', async () => {
    const far = rowOf('me', { machine: 'here', rttMs: 30 })
    expect([
      await keysOf([own], 'redis://10.0.0.5:6379'),
      await keysOf([own, local, remote], 'redis://10.0.0.5:6379'),
      await keysOf([own, remote], 'redis://10.0.0.5:6379', { isPersonal: false }),
      await keysOf([far, remote], 'redis://127.0.0.1:6379'),
      await keysOf([own, remote], 'redis+sentinel://10.0.0.5:26379,10.0.0.6:26379/main'),
    ]).toEqual([[], [], [], [], []])
  })
})

test.each([
  ['capacity', /about 3,040 open files on large, but the limit is 2,000\. Raise/],
  ['even', /about 1,707 open files on small, but the limit is 1,100\. Raise/],
])('each worker is checked with its share by %s, and an older one is not', async (strategy, text) => {
  const sockets = (openFiles: number) => ({ platform: 'linux', openFiles, ports: 28_232, timeWaitMs: 60_000 })
  const rows = [
    rowOf('large', { cores: 6, machine: 'a', sockets: sockets(2000), strategy }, { isMaster: true }),
    rowOf('small', { cores: 2, machine: 'b', sockets: sockets(1100) }),
    rowOf('older', { cores: 2 }),
  ]
  const { keys, warnings } = await place('http://10.0.0.7/', rows, {}, { load: { users: 5000, duration: '1m' } })
  expect(keys).toEqual(['start.openFiles'])
  expect(warnings.at(-1)!.text).toMatch(text)
})
