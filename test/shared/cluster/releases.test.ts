import { expect, test } from 'vitest'
import { clusterRelease, leadingRelease, releaseOf } from '../../../src/shared/cluster/releases.ts'
import { nodeOf } from '../../contract/fixtures.ts'

const node = (release: string, id: string, info = {}, silentMs = 0) => ({
  info: nodeOf(id, { role: 'auto', priority: 5, protocol: { major: 2, minor: 5, release }, ...info }),
  silentMs,
})
const TESTER = { ownRunsOnly: true }
const BUSY = { work: [{ runId: 'r' }] }

test.each([
  ['most workers', [node('1', 'm'), node('2', 'a'), node('2', 'b')], 'm', '2'],
  ['as many workers, and the master', [node('1', 'm'), node('2', 'a')], 'm', '1'],
  ['a worker, against testers', [node('1', 'm', TESTER), node('1', 't', TESTER), node('2', 'a')], 'm', '2'],
  ['a run', [node('1', 'm', { ...TESTER, ...BUSY }), node('2', 'a')], 'm', '1'],
  ['a run that has lost its master', [node('1', 'a', BUSY), node('2', 'b'), node('2', 'c')], null, '1'],
  ['the master, against what is left of a run', [node('2', 'm'), node('1', 'a', BUSY)], 'm', '2'],
  ['a node that can lead', [node('1', 'a', { role: 'worker' }), node('2', 't', TESTER)], null, '2'],
  ['living workers', [node('1', 'm'), node('2', 'a', {}, 4000), node('2', 'b', {}, 4000)], 'm', '1'],
  ['the node that asks', [node('1', 'a'), node('2', 'b')], null, '2'],
])('the release with %s leads', (_, nodes, masterId, expected) => {
  expect(leadingRelease(nodes, masterId, '2')).toBe(expected)
  expect(leadingRelease(nodes.toReversed(), masterId, '2')).toBe(expected)
})

test('a cluster has the release of its master until that is replaced', () => {
  const nodes = [node('1', 'm', TESTER), node('2', 'a')]
  expect([clusterRelease(nodes, 'm', '3'), clusterRelease(nodes, null, '3')]).toEqual(['1', '2'])
})

test('a node without a release in its protocol differs from one with the same version', () => {
  expect(releaseOf({ version: '0.5.0', protocol: { major: 1, minor: 5 } })).toBe('0.5.0 (protocol 1.5)')
})
