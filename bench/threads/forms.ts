import { join } from 'node:path'
import type { Bench, Build } from '../bench-context.ts'
import { inStampede, written, type Command } from '../k6/runs.ts'
import { scriptText } from '../k6/workloads.ts'
import { trusting } from '../targets/certificates.ts'
import type { Work } from './cases.ts'

/** The same load for a task and for a k6 script. */
export interface Load {
  task: object
  scenario: object
  pauseSeconds?: number
}

export function taskFile(bench: Bench, { path, step }: Work, { task: load, pauseSeconds }: Load): string {
  const pause = pauseSeconds === undefined ? {} : { thinkTime: `${pauseSeconds}s` }
  const steps = [{ request: { url: bench.nginx.url + path }, ...step, ...pause }]
  return written(bench, 'threads.json', { load, transport: { timeout: '60s' }, steps })
}

export function scriptFile(bench: Bench, { path, test }: Work, { scenario, pauseSeconds }: Load): string {
  const code = `check(http.get('${bench.nginx.url}${path}'), { ok: (response) => ${test} })
  ${pauseSeconds === undefined ? '' : `sleep(${pauseSeconds})`}`
  return written(bench, 'threads.js', scriptText(code, { scenarios: { main: scenario } }))
}

/** Starts a worker, and then the command, which sends nothing itself. So both are processes of the measured program. */
export function onWorker(
  bench: Bench,
  build: Build,
  kind: string,
  file: string,
  redisUrl: string,
  flags: readonly string[] = [],
): Command {
  // What a worker of an earlier run has left in Redis must not be taken for this one.
  const script = `count=$1; shift; export STAMPEDE_NAMESPACE=bench-$$ STAMPEDE_SECRET=secret-of-the-benchmark
    "\${@:1:count}" >/dev/null 2>&1 & worker=$!
    "\${@:count+1}"; code=$?
    kill $worker; wait $worker; exit $code`
  const cluster = ['--redis', redisUrl, '--allow-scripts']
  const worker = trusting(bench.nginx.root, [
    ...build.command,
    'worker',
    ...cluster,
    '--data-dir',
    join(build.dataFolder, 'worker'),
  ])
  const command = inStampede(bench, build, kind, file, [...flags, ...cluster, '--workers', '1', '--no-local-load'])
  return { ...command, argv: ['bash', '-c', script, 'bash', String(worker.length), ...worker, ...command.argv] }
}
