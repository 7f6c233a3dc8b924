import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Page } from 'playwright-core'
import { command } from '../../test/e2e/command.ts'
import { ELECTRON_FLAGS } from '../../test/support/electron.ts'
import { startApp } from '../../test/support/started-app.ts'
import { until } from '../../test/support/until.ts'
import { inRepository, type Bench } from '../bench-context.ts'
import { electronBinary } from '../builds.ts'
import { checkRequests, parseOurs, type TreeRun } from '../k6/runs.ts'
import { watchNoise } from '../noise.ts'
import { treeCpu } from '../proc.ts'
import { trusting } from '../targets/certificates.ts'
import type { Counted } from '../targets/counted.ts'

export interface AppWork {
  source: { script: string } | { collection: string; load: object }
  server: Counted
  seconds: number
}

/** Time for the app to become idle after its start, and for a run to begin and end, ms. */
const SETTLE_MS = 2000

/** Measures all processes of a new desktop app, from the start of a run until its window shows the result. */
export async function runInApp(
  { cores, folder, nginx }: Bench,
  { source, server, seconds }: AppWork,
): Promise<Pick<TreeRun, 'cpuSeconds' | 'served' | 'noise'>> {
  const flags = [...ELECTRON_FLAGS, inRepository(), `--data-dir=${mkdtempSync(join(folder, 'app-'))}`]
  const [program, ...args] = trusting(nginx.root, ['taskset', '-c', String(cores.client), electronBinary(), ...flags])
  const app = await startApp(program!, args)
  try {
    const page = await app.connect()
    const { id } = await command(page, 'task.create', { spec: await specOf(page, source) })
    await sleep(SETTLE_MS)
    const before = { cpu: treeCpu(app.pid), served: await server.requests() }
    const noiseSince = watchNoise(server.pids)
    const { runId } = await command(page, 'task.start', { id })
    await page.evaluate((shown) => (location.hash = `#/runs/${shown}`), runId)
    // A page that is attached reports every event to the debugger.
    await page.context().browser()!.close()
    await sleep(1000 * seconds + SETTLE_MS)
    const again = await app.connect()
    const summary = await until('the result', () => command(again, 'run.summary', { id: runId }))
    const cpuSeconds = treeCpu(app.pid) - before.cpu
    const served = (await server.requests()) - before.served
    checkRequests('the app', parseOurs(JSON.stringify(summary)), served)
    return { cpuSeconds, served, noise: noiseSince(cpuSeconds) }
  } finally {
    process.kill(app.pid)
    await app.ended
  }
}

async function specOf(page: Page, source: AppWork['source']): Promise<object> {
  if ('script' in source)
    return (await command(page, 'import.script', { script: { file: 'a.js', modules: { 'a.js': source.script } } })).spec
  const { spec } = await command(page, 'import.parse', { format: 'auto', text: source.collection })
  return { ...spec, load: source.load }
}
