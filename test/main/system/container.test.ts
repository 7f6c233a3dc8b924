import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { initialThreads } from '../../../src/main/engine/run/thread-count.ts'
import { Container } from '../../../src/main/system/container.ts'
import { createVitals } from '../../../src/main/system/vitals.ts'
import { constant } from '../../support/profiles.ts'

const GIB = 2 ** 30
let root: string
beforeEach(() => (root = mkdtempSync(join(tmpdir(), 'stampede-container-'))))
afterEach(() => rmSync(root, { recursive: true, force: true }))

/** Creates a container with its own /proc and /sys folders. */
function container(files: Record<string, string | number>, processors = '0-15'): Container {
  for (const [path, text] of Object.entries({
    'proc/self/status': `Name:\tnode\nCpus_allowed_list:\t${processors}\n`,
    ...files,
  })) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), `${text}\n`)
  }
  return new Container(root)
}

const version2 = { 'proc/self/cgroup': '0::/kubepods/pod1/app' }
const version1 = { 'proc/self/cgroup': '5:memory:/docker/1\n4:cpu,cpuacct:/docker/1\n3:cpuset:/docker/1\n0::/' }

describe('a container with cgroups version 2', () => {
  test('has the lowest CPU limit of its own group and the groups above', () => {
    const own = container({
      ...version2,
      'sys/fs/cgroup/kubepods/pod1/app/cpu.max': 'max 100000',
      'sys/fs/cgroup/kubepods/pod1/cpu.max': '150000 100000',
      'sys/fs/cgroup/kubepods/cpu.max': '800000 100000',
    })
    expect(own.cores).toBe(1.5)
    expect(own.memory).toBeNull()
  })

  test('reads limits and usage at the root, and does not count inactive file cache as used memory', () => {
    const own = container({
      'proc/self/cgroup': '0::/',
      'sys/fs/cgroup/cpu.max': '200000 100000',
      'sys/fs/cgroup/cpu.stat': 'usage_usec 1234000\nuser_usec 1',
      'sys/fs/cgroup/memory.max': GIB,
      'sys/fs/cgroup/memory.current': 0.75 * GIB,
      'sys/fs/cgroup/memory.stat': `anon 1\ninactive_file ${GIB / 4}\nactive_file 7`,
    })
    expect(own).toMatchObject({ cores: 2, cpuUsedMs: 1234, memory: { active: GIB / 2, total: GIB } })
  })
})

describe('a container with cgroups version 1', () => {
  test('reads the limits from one folder per resource, at its own path or at the root', () => {
    const files = {
      'cpu,cpuacct': { 'cpu.cfs_quota_us': 50_000, 'cpu.cfs_period_us': 100_000, 'cpuacct.usage': 3_000_000_000 },
      memory: {
        'memory.limit_in_bytes': 2 * GIB,
        'memory.usage_in_bytes': GIB,
        'memory.stat': `inactive_file 5\ntotal_inactive_file ${GIB / 2}`,
      },
    }
    for (const place of ['docker/1/', '']) {
      rmSync(root, { recursive: true })
      const own = container({
        ...version1,
        ...Object.fromEntries(
          Object.entries(files).flatMap(([kind, texts]) =>
            Object.entries(texts).map(([name, text]) => [`sys/fs/cgroup/${kind}/${place}${name}`, text]),
          ),
        ),
      })
      expect(own.cores).toBe(0.5)
      expect(own.memory).toEqual({ active: GIB / 2, total: 2 * GIB })
      expect(own.cpuUsedMs).toBe(3000)
    }
  })

  test('without limits has all cores of the machine', () => {
    const own = container({
      ...version1,
      'sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us': -1,
      'sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us': 100_000,
      'sys/fs/cgroup/memory/memory.limit_in_bytes': '9223372036854771712',
    })
    expect(own).toMatchObject({ cores: 16, memory: null, cpuUsedMs: null })
  })
})

test('the number of cores follows the allowed processors, or the machine if nothing can be read', () => {
  expect(container(version2, '0-2,8')).toMatchObject({ cores: 4, processors: [0, 1, 2, 8] })
  expect(container({ ...version2, 'sys/fs/cgroup/kubepods/cpu.max': '800000 100000' }, '5').cores).toBe(1)
  expect(new Container(join(root, 'nowhere'))).toMatchObject({
    cores: availableParallelism(),
    memory: null,
    processors: null,
  })
})

test('a node in a container reports the cores, memory and CPU usage of the container', async () => {
  const folder = 'sys/fs/cgroup'
  const files = {
    'proc/self/cgroup': '0::/',
    [`${folder}/cpu.max`]: '50000 100000',
    [`${folder}/cpu.stat`]: 'usage_usec 0',
    [`${folder}/memory.max`]: GIB / 4,
    [`${folder}/memory.current`]: GIB / 16,
  }
  const vitals = createVitals({ container: container(files), probe: () => Promise.reject(new Error('not needed')) })
  writeFileSync(join(root, folder, 'cpu.stat'), 'usage_usec 900000000\n')
  expect(await vitals.read()).toMatchObject({ cores: 0.5, memoryBytes: GIB / 4, memoryPercent: 25, cpuPercent: 100 })
  vitals.close()
})

test('the first engine threads leave one core free, but there is at least one thread', () => {
  const plan = {
    threads: 0,
    load: {
      model: 'open' as const,
      profile: constant(1_000_000, 1000),
      warmupMs: 0,
      arrivals: 'uniform' as const,
      maxConnections: 100,
      maxInFlight: 100,
    },
    share: [{ from: 0, to: 1 }],
  }
  const spec = { request: { url: 'http://shop/' }, checks: [], load: {}, transport: { keepAlive: true } }
  expect([0.5, 1.5, 2.5, 3.9, 8].map((cores) => initialThreads({ ...plan, spec }, cores))).toEqual([1, 1, 1, 2, 7])
})
