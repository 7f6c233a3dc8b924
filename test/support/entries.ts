import { enableCompileCache } from 'node:module'
import { hasCurrentBuild } from '../../scripts/build-stamp.mjs'

// Threads load their code several times as fast with the compile cache, and inherit it from the process that starts them.
enableCompileCache()

/** Whether out/ was built from the current sources. Determined once per process, because it reads all sources. */
const build = globalThis as { isBuiltForTests?: boolean }
build.isBuiltForTests ??= hasCurrentBuild()

/** The built script, which needs a fifth of the time to start, or its source if it has changed since the build. */
const entry = (output: string, source: string): URL =>
  new URL(build.isBuiltForTests ? `../../out/main/${output}.js` : `../../src/main/${source}.ts`, import.meta.url)

/** The scripts that an app starts as processes and threads. */
export const entries = {
  cli: entry('cli', 'cli'),
  thread: entry('engine', 'engine/engine-thread'),
  ticker: entry('ticker', 'engine/ticker-thread'),
  process: entry('engine-process', 'engine/process/child-main'),
  importer: entry('importer', 'task-files/import-thread'),
  monitor: entry('monitor', 'monitor/monitor-thread'),
}

/** A timeout for requests that must succeed, also while other programs use the CPU. */
export const PATIENT = '60s'
