import { expect, test } from 'vitest'
import { clockCheck, versionChecks } from '../../../../src/main/cli/commands/doctor.ts'
import { PROTOCOL } from '../../../../src/main/node/common/process.ts'
import { nodeOf } from '../../../contract/fixtures.ts'

const node = (name: string, version: string, runtime?: string) => ({
  ...nodeOf(name),
  name,
  version,
  protocol: { ...PROTOCOL, release: version },
  ...(runtime === undefined ? {} : { runtime }),
})

test('equal versions give no warning, even if the runtime of a node is unknown', () => {
  expect(
    versionChecks({ nodes: [node('a', '1.0.0', '24.1.0'), node('b', '1.0.0')] }, { version: '1.0.0' }),
  ).toMatchObject([
    { name: 'node versions', warning: false, value: 'Stampede 1.0.0: this command, a, b' },
    { name: 'node runtimes', warning: false, value: 'Node 24.1.0: a; unknown: b' },
  ])
})

test('a node of another protocol gives a warning, even if its version number is the same', () => {
  const nodes = [node('a', '0.1.0'), { ...node('b', '0.1.0'), protocol: { major: 1, minor: 0 } }]
  expect(versionChecks({ nodes }, { version: '0.1.0' })[0]).toMatchObject({
    warning: true,
    value: 'Stampede 0.1.0: this command, a; 0.1.0 (protocol 1.0): b',
  })
})

test('different versions give a warning that lists the nodes of each version', () => {
  const nodes = [
    node('a', '1.0.0', '24.1.0'),
    node('b', '1.1.0', '22.19.0'),
    ...[1, 2, 3, 4, 5].map((n) => node(`w${n}`, '1.1.0', '22.19.0')),
  ]
  expect(versionChecks({ nodes }, { version: '1.1.0' })).toMatchObject([
    {
      warning: true,
      value: 'Stampede 1.1.0: this command, b, w1, w2, w3 and 2 more; 1.0.0: a',
      cure: 'Only machines with the same release work together. Install it on all of them.',
    },
    { warning: true, value: 'Node 24.1.0: a; 22.19.0: b, w1, w2, w3, w4 and 1 more' },
  ])
  expect(versionChecks({ nodes: [] }, { version: '1.1.0' })).toMatchObject([
    { ok: true, value: 'no node is in the cluster at the moment' },
  ])
})

test('clock differences are measured against Redis, and unmeasured clocks are listed as unknown', () => {
  const clocked = (name: string, clockOffsetMs: number, rttMs = 1) => ({ ...node(name, '1.0.0'), clockOffsetMs, rttMs })
  expect(clockCheck({ aheadMs: 2, nodes: [clocked('a', 12.5), clocked('s', 0, 0)] })).toMatchObject({
    warning: false,
    value: 'this machine, a within 12.5 ms of Redis; unknown for s',
  })
  expect(clockCheck({ aheadMs: null, nodes: [clocked('a', -61_500), clocked('b', 2500)] })).toMatchObject({
    warning: true,
    value: 'a is 1m 02s ahead of Redis; b is 2.50 s behind Redis; unknown for this machine',
  })
})
