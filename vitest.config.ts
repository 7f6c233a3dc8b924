import vue from '@vitejs/plugin-vue'
import { defineConfig, type TestProjectConfiguration, type TestUserConfig } from 'vitest/config'
import { inlineScript } from './scripts/inline-script.mjs'
import { TIMEOUT } from './test/support/until.ts'

/** The tests of the second tier, by project. Every other test belongs to the first tier, and may need only Node. */
const SECOND_TIER = {
  integration: ['test/**/*.integration.test.ts'],
  cli: ['test/cli/**/*.test.ts'],
  e2e: ['test/e2e/**/*.test.ts'],
  cluster: ['test/cluster/processes/**/*.test.ts', 'test/examples/**/*.test.ts'],
  package: ['test/package/**/*.test.ts'],
}

/** The tests of the first tier that run whole commands. */
const COMMANDS = ['test/{main-job,released}/**/*.test.ts']

/** The unit tests that depend on the runtime: connections, TLS, scripts and their rights. They run on Electron's too. */
const OF_THE_RUNTIME = [
  'test/conformance/**/*.test.ts',
  'test/main/{content,script,system}/**/*.test.ts',
  'test/main/engine/{script,transport}/**/*.test.ts',
  'test/main/app/code-rights.integration.test.ts',
  'test/main/engine/**/{node-engine,thread-heaps,tls-resumption}*.test.ts',
]

/** Generous timeouts that only catch hanging tests, because a busy machine slows down all tests. */
const LIMITS = { testTimeout: 180_000, hookTimeout: 180_000, expect: { poll: TIMEOUT } }

/**
 * Fewer and cheaper full garbage collections in processes that execute many test files. The last three save a quarter of
 * the CPU time: otherwise V8 marks the whole heap after every 64 MB of histograms.
 */
const FEWER_COLLECTIONS = [
  '--no-memory-reducer',
  '--initial-old-space-size=512',
  '--external-memory-accounted-in-global-limit',
  '--single-threaded-gc',
  '--no-incremental-marking',
]

const LEFT_BEHIND = 'test/support/left-behind.ts'

/** For tests that load the product into their own process. */
const IN_PROCESS: TestUserConfig = {
  setupFiles: [LEFT_BEHIND, 'test/support/property-seed.ts'],
  execArgv: [
    // V8 sometimes crashes when a background thread allocates memory for machine code, and has to sweep that memory
    // first. These two compilers would do so. Without Maglev, the short-lived code of tests also costs less.
    '--no-concurrent-sparkplug',
    '--no-maglev',
    ...FEWER_COLLECTIONS,
  ],
  // Twice as many as cores, because a third of the time these tests wait.
  maxWorkers: 4,
  // One process for many files: starting one per file takes half a second.
  isolate: false,
  // Reports embed these style sheets. Vitest replaces all other CSS with empty text.
  css: { include: [/(tokens|report)\.css/] },
}

/** On a busy machine any run can be late, and would end with exit code 98. A test of that verdict sets this to `false`. */
const BUSY = { STAMPEDE_ALLOW_SATURATED: 'true' }

/** Projects of one group share its processes. The groups run one after the other, for machines with two cores. */
function project(name: string, groupOrder: number, settings: TestUserConfig): TestProjectConfiguration {
  return {
    plugins: [inlineScript(), vue()],
    test: { name, setupFiles: [LEFT_BEHIND], ...LIMITS, env: BUSY, sequence: { groupOrder }, ...settings },
  }
}

const notFirstTier = Object.values(SECOND_TIER).flat()
/** `test/support/programs.ts` reads it. */
const env = { ...BUSY, TEST_TIER: 'first' }

const FIRST_TIER_PROJECTS = [
  project('commands', 1, { ...IN_PROCESS, env, include: COMMANDS, exclude: notFirstTier }),
  project('unit', 1, { ...IN_PROCESS, env, include: ['test/**/*.test.ts'], exclude: [...notFirstTier, ...COMMANDS] }),
]

const SECOND_TIER_PROJECTS = [
  project('integration', 1, { ...IN_PROCESS, include: SECOND_TIER.integration }),
  project('cli', 1, { ...IN_PROCESS, include: SECOND_TIER.cli }),
  project('e2e', 1, {
    include: SECOND_TIER.e2e,
    setupFiles: [LEFT_BEHIND, 'test/e2e/failed-screens.ts'],
    maxWorkers: 4,
    // One browser for many files.
    isolate: false,
    // Polls less often, because each poll takes CPU time away from the page.
    expect: { poll: { ...TIMEOUT, interval: 200 } },
  }),
  // A group of its own, because a starved node counts as lost, which these tests would take for a fault. They check verdicts too.
  project('cluster', 2, { include: SECOND_TIER.cluster, env: {}, maxWorkers: 2 }),
  project('package', 3, { include: SECOND_TIER.package, fileParallelism: false }),
]

function projectsOf(mode: string): TestProjectConfiguration[] {
  if ('electron' in process.versions) return [project('electron', 1, { ...IN_PROCESS, include: OF_THE_RUNTIME })]
  return [
    ...(mode === 'second-tier' ? [] : FIRST_TIER_PROJECTS),
    ...(mode === 'first-tier' ? [] : SECOND_TIER_PROJECTS),
  ]
}

export default defineConfig(({ mode }) => ({ test: { projects: projectsOf(mode) } }))
