import { cpSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { summaryOf } from '../../support/cli.ts'
import type { ClusterProcesses } from '../../support/cluster.ts'
import { test } from '../../support/cluster-test.ts'
import { until } from '../../support/until.ts'

const idIn = (dataDir: string): string =>
  (JSON.parse(readFileSync(join(dataDir, 'node.json'), 'utf8')) as { id: string }).id
const idsByName = async (cluster: ClusterProcesses): Promise<Record<string, string>> =>
  Object.fromEntries((await cluster.nodes()).map(({ name, id }) => [name, id]))

/**
 * Copies a data folder as if the whole machine had been copied: the process that holds the lock does not exist there.
 */
function copyOf(cluster: ClusterProcesses, dataDir: string): string {
  const copy = cluster.newDataDir()
  cpSync(dataDir, copy, { recursive: true })
  rmSync(join(copy, 'node.json.lock'))
  return copy
}

test.concurrent('workers with a copied data folder get new ids, and each executes its share', async ({
  cluster,
  nginx,
  terminal,
}) => {
  const original = cluster.newDataDir()
  await cluster.worker('w1', { dataDir: original })
  const w1 = await until('the worker', async () => (await idsByName(cluster))['w1'])
  // Both copies start at the same time.
  const copies = [copyOf(cluster, original), copyOf(cluster, original)]
  await Promise.all([cluster.worker('w2', { dataDir: copies[0]! }), cluster.worker('w3', { dataDir: copies[1]! })])
  const ids = await until('three workers', async () =>
    Object.keys(await idsByName(cluster)).length === 3 ? idsByName(cluster) : null,
  )
  expect(ids['w1']).toBe(w1)
  expect(new Set(Object.values(ids)).size).toBe(3)
  expect([original, ...copies].map(idIn)).toEqual([ids['w1'], ids['w2'], ids['w3']])

  const before = await nginx.requests()
  const ended = await terminal.run(
    'run',
    nginx.url,
    '-r',
    '300',
    '-d',
    '5s',
    '--workers',
    '3',
    '--no-local-load',
    '--strategy',
    'even',
    '--json',
  )
  const { ledger, nodes, requests } = summaryOf(ended)
  expect(ledger).toMatchObject({ planned: 1500, started: 1500 - ledger.lost })
  expect(nodes.map(({ name, share }) => [name, Math.round(share * 3)]).sort()).toEqual([
    ['w1', 1],
    ['w2', 1],
    ['w3', 1],
  ])
  expect((await nginx.requests()) - before).toBe(requests.sent)
})

test.concurrent('a node keeps its id when it is restarted after a crash', async ({ cluster }) => {
  const dataDir = cluster.newDataDir()
  const sentinelDir = cluster.newDataDir()
  const [worker, sentinel] = await Promise.all([
    cluster.worker('w1', { dataDir }),
    cluster.sentinel('s1', { dataDir: sentinelDir }),
  ])
  const before = await until('both', async () =>
    Object.keys(await idsByName(cluster)).length === 2 ? idsByName(cluster) : null,
  )
  await Promise.all([worker.kill(), sentinel.kill()])
  await Promise.all([cluster.worker('w1', { dataDir }), cluster.sentinel('s1', { dataDir: sentinelDir })])
  await until('both again', async () => Object.keys(await idsByName(cluster)).length === 2)
  expect(await idsByName(cluster)).toEqual(before)
})

test.concurrent('a frozen node stops with an explanation when another node has taken its id meanwhile', async ({
  cluster,
}) => {
  const dataDir = cluster.newDataDir()
  const frozen = await cluster.worker('w1', { dataDir })
  const w1 = await until('the worker', async () => (await idsByName(cluster))['w1'])
  frozen.freeze()
  await cluster.worker('w2', { dataDir: copyOf(cluster, dataDir) })
  expect(await until('the copy', async () => (await idsByName(cluster))['w2'])).toBe(w1)
  frozen.thaw()
  const { code, stderr } = await frozen.ended
  expect(code).toBe(3)
  expect(stderr).toContain(
    'Another process uses the id of this node, for example because its data folder or its machine was copied. This process has stopped. After a restart it uses',
  )
  const lease = await until('the copy is on the list', async () => (await cluster.nodes()).find(({ id }) => id === w1))
  expect(lease.name).toBe('w2')
})
