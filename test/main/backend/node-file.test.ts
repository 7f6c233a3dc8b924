import { mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { claimNodeId } from '../../../src/main/backend/node-file.ts'
import { thisProcess } from '../../../src/main/backend/owner.ts'

let folder: string
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'stampede-node-'))))
afterEach(() => rmSync(folder, { recursive: true, force: true }))

/** A process that has ended. Linux never assigns this id, because it is above pid_max. */
const GONE = { pid: 2 ** 22 + 1, ticks: 1, at: Date.now() }

test('a node keeps its id after a restart', () => {
  const first = claimNodeId(folder, 'node')
  first.release()
  expect(claimNodeId(folder, 'node').id).toBe(first.id)
})

test.each([
  ['as before keeps its drain and priority', { name: 'w1', priority: 5 }, { drained: true, priority: 70 }],
  ['with another priority has that one', { name: 'w1', priority: 0 }, { drained: true, priority: null }],
  ['under another name has no orders', { name: 'w2', priority: 5 }, { drained: false, priority: null }],
])('a node that is restarted %s', (_, start, orders) => {
  const first = claimNodeId(folder, 'node')
  first.orders({ name: 'w1', priority: 5 }).save({ drained: true, priority: 70 })
  first.release()
  const second = claimNodeId(folder, 'node')
  expect([second.id, second.orders(start).atStart]).toEqual([first.id, orders])
})

test('a second process in the same folder gets another id, and keeps that one too', () => {
  const first = claimNodeId(folder, 'node')
  const second = claimNodeId(folder, 'node')
  expect(second.id).not.toBe(first.id)
  second.release()
  expect(claimNodeId(folder, 'node').id).toBe(second.id)
})

test('the id of a dead process is used again', () => {
  const { id } = claimNodeId(folder, 'node', { owner: GONE })
  expect(claimNodeId(folder, 'node').id).toBe(id)
})

test('a sentinel and a node in the same folder have different ids', () => {
  expect(claimNodeId(folder, 'sentinel').id).not.toBe(claimNodeId(folder, 'node').id)
})

test('a new empty lock file counts as held, an old one does not', () => {
  const { id, release } = claimNodeId(folder, 'node')
  release()
  const lock = join(folder, 'node.json.lock')
  writeFileSync(lock, '')
  const other = claimNodeId(folder, 'node')
  expect(other.id).not.toBe(id)
  utimesSync(lock, 0, 0)
  expect(claimNodeId(folder, 'node').id).toBe(id)
})

test('a damaged file is replaced, and an unusable folder still gives a valid id', () => {
  writeFileSync(join(folder, 'node.json'), '{"id": 7')
  const { id, release } = claimNodeId(folder, 'node')
  release()
  expect(claimNodeId(folder, 'node').id).toBe(id)
  expect(claimNodeId(join(folder, 'node.json', 'below-a-file'), 'node').id).toMatch(/^[0-9A-Z]{26}$/)
})

test('only ids and the locks of living processes stay in the folder', () => {
  claimNodeId(folder, 'node', { owner: GONE })
  claimNodeId(folder, 'node', { owner: thisProcess(Date.now()) }).release()
  expect(readdirSync(folder)).toEqual(['node.json'])
})
