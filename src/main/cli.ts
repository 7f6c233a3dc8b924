#!/usr/bin/env node
import './system/require-node.ts'
import * as nodeModule from 'node:module'
import { growYoungGeneration } from './system/young-generation.ts'

/**
 * Entry point of the command line. It uses only Node's APIs, never Electron's. The packaged app runs it with
 * ELECTRON_RUN_AS_NODE.
 */
// A named import of enableCompileCache would fail on an older Node before its refusal is printed.
const hasCache = nodeModule.enableCompileCache().status !== nodeModule.constants.compileCacheStatus.FAILED
// Node's folder in /tmp belongs to the first user who has needed it. After "sudo stampede", that is root.
if (!hasCache && !process.env['NODE_COMPILE_CACHE'] && process.env['HOME'])
  nodeModule.enableCompileCache(`${process.env['HOME']}/.cache/stampede`)
// A closed pipe, as in `… | head -1`, or a closed terminal is not an error: the command runs to its end.
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', ({ code, message }: NodeJS.ErrnoException) => {
    if (code === 'EPIPE' || code === 'EOF' || (code === 'EIO' && stream.isTTY) || stream === process.stderr) return
    process.stderr.write(`Standard output cannot be written: ${message}.\n`)
    process.exit(1)
  })
}
const launcherPipe = process.env['STAMPEDE_LAUNCHER_PIPE']
if (launcherPipe !== undefined) {
  // The processes that this one starts must not connect.
  delete process.env['STAMPEDE_LAUNCHER_PIPE']
  const { receiveLauncherSignals } = await import('./cli/launcher-signals.ts')
  receiveLauncherSignals(launcherPipe)
}
if (process.argv[2] === 'run') growYoungGeneration()
// This hidden command is handled first, because the demo target needs none of the other code.
if (process.argv[2] === 'demo-target')
  await (await import('./demo/server.ts')).serveDemoTarget(Number(process.argv[3] ?? 0))
const { runCommandLine } = await import('./cli/program.ts')
process.exitCode = await runCommandLine(process.argv.slice(2), {
  cli: new URL(import.meta.url),
  thread: new URL('./engine.js', import.meta.url),
  ticker: new URL('./ticker.js', import.meta.url),
  process: new URL('./engine-process.js', import.meta.url),
  importer: new URL('./importer.js', import.meta.url),
  monitor: new URL('./monitor.js', import.meta.url),
  renderer: new URL('../renderer/', import.meta.url),
})
