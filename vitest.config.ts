import { defineConfig, type TestProjectConfiguration } from 'vitest/config'
import { inlineScript } from './scripts/inline-script.mjs'
import { quickTests } from './scripts/quick-tests.ts'
import { TIMEOUT } from './test/support/until.ts'

/** Generous timeouts that only catch hanging tests, because a busy machine slows down all tests. */
const LIMITS = { testTimeout: 180_000, hookTimeout: 180_000, expect: { poll: TIMEOUT } }

/** Fewer full garbage collections in processes that execute many test files. */
const LARGE_HEAP = ['--no-memory-reducer', '--initial-old-space-size=512']

/** Reports embed these style sheets. Vitest replaces all other CSS with empty text. */
const REPORT_STYLES = { include: [/(tokens|report)\.css/] }

const UNIT = {
  plugins: [inlineScript()],
  test: {
    name: 'unit',
    include: ['test/**/*.test.ts'],
    exclude: [
      'test/e2e/**',
      'test/cli/**',
      'test/cluster/processes/**',
      'test/examples/**',
      'test/package/**',
      'test/released/**',
    ],
    environment: 'node',
    setupFiles: ['test/support/property-seed.ts'],
    // On a busy machine, V8's Maglev compiler sometimes crashes in the Node of conda-forge.
    execArgv: ['--no-maglev', ...LARGE_HEAP],
    // Twice as many as cores, because a third of the time these tests wait.
    maxWorkers: 4,
    // One process for many files: starting one per file takes half a second.
    isolate: false,
    ...LIMITS,
    sequence: { groupOrder: 1 },
    css: REPORT_STYLES,
  },
}

/**
 * The projects `cli`, `e2e` and `unit` share one group, in this order: the many short files of `unit` use the cores while
 * the last long ones end. Further groups run one after the other, for the smallest machines, which have two cores.
 * Clusters of real processes are a group of their own, because their guarantees have time limits.
 */
const PROJECTS = [
  UNIT,
  {
    plugins: [inlineScript()],
    test: {
      name: 'cli',
      include: ['test/cli/**/*.test.ts', 'test/released/**/*.test.ts'],
      environment: 'node',
      // Twice as many as cores, because these tests mostly wait for runs.
      maxWorkers: 4,
      // Most commands run in the process of their test, which loads the product once.
      isolate: false,
      // Node 22 warns about its SQLite, which would appear in the output of those commands.
      execArgv: ['--disable-warning=ExperimentalWarning', ...LARGE_HEAP],
      ...LIMITS,
      sequence: { groupOrder: 1 },
      css: REPORT_STYLES,
    },
  },
  {
    test: {
      name: 'cluster',
      include: ['test/cluster/processes/**/*.test.ts', 'test/examples/**/*.test.ts'],
      environment: 'node',
      maxWorkers: 2,
      ...LIMITS,
      sequence: { groupOrder: 2 },
    },
  },
  {
    test: {
      name: 'e2e',
      include: ['test/e2e/**/*.test.ts'],
      environment: 'node',
      maxWorkers: 4,
      // One browser for many files.
      isolate: false,
      ...LIMITS,
      // Polls less often, because each poll takes CPU time away from the page.
      expect: { poll: { ...TIMEOUT, interval: 200 } },
      sequence: { groupOrder: 1 },
    },
  },
  {
    test: {
      name: 'package',
      include: ['test/package/**/*.test.ts'],
      environment: 'node',
      fileParallelism: false,
      ...LIMITS,
      sequence: { groupOrder: 3 },
    },
  },
]

/** The unit tests that depend on the runtime: connections, TLS, scripts and their rights. They run on Electron's too. */
const OF_THE_RUNTIME = [
  'test/conformance/**/*.test.ts',
  'test/main/{content,script,system}/**/*.test.ts',
  'test/main/engine/{script,transport}/**/*.test.ts',
  'test/main/engine/{process-engine,thread-heaps,tls-handshake,tls-resumption}.test.ts',
]

function projectsOf(mode: string): TestProjectConfiguration[] {
  const some = (name: string, include: string[]) => [{ ...UNIT, test: { ...UNIT.test, name, include } }]
  if ('electron' in process.versions) return some('electron', OF_THE_RUNTIME)
  return mode === 'quick' ? some('quick', quickTests(UNIT.test.include, UNIT.test.exclude)) : PROJECTS
}

export default defineConfig(({ mode }) => ({ test: { projects: projectsOf(mode) } }))
