import { execFile, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import type { Summary } from '../../src/shared/results/summary.ts'
import { command } from '../../test/e2e/command.ts'
import { ownDisplay } from '../../test/support/display.ts'
import { ELECTRON_FLAGS } from '../../test/support/electron.ts'
import { endWithTests } from '../../test/support/end-with-tests.ts'
import { startNginx } from '../../test/support/nginx.ts'
import { startApp } from '../../test/support/started-app.ts'
import { until } from '../../test/support/until.ts'
import { inRepository } from '../bench-context.ts'
import { plainRow, type Row } from '../row.ts'

/** Whether the window of the desktop app delays the load: the same run from the window and from the command. */

const SECONDS = 20
const LOAD = { rate: 1000, duration: `${SECONDS}s` }
/** Nothing is attached to the app for this long after its start, ms. */
const SETTLE_MS = 4000

interface Round {
  window: Summary
  command: Summary
  firstScreenMs: number
}

/** @param electron runs both the window and the command, as in an installed package. */
export async function ofTheWindow(electron: string, rounds: number): Promise<Row[]> {
  await ownDisplay()
  const nginx = await startNginx()
  const quiet = await measure(electron, nginx.url, rounds)
  const loop = endWithTests(spawn(process.execPath, ['-e', 'for (;;);'], { stdio: 'ignore' }))
  const busy = await measure(electron, nginx.url, rounds)
  loop.kill()
  await nginx.stop()
  const starts = quiet.map(({ firstScreenMs }) => firstScreenMs)
  return [
    plainRow(
      'desktop app: first screen',
      'ms',
      2000,
      starts,
      'from the start of the process, with an empty data folder',
    ),
    ...lagRows(quiet, 'quiet'),
    ...lagRows(busy, 'one core busy'),
  ]
}

function lagRows(rounds: Round[], machine: string): Row[] {
  const lagOf = ({ scheduleLag }: Summary): number => scheduleLag.p99!
  // Noise only adds lag. In a ratio per round, a disturbed command would make the window look good.
  const lowest = (way: 'window' | 'command'): number => Math.min(...rounds.map((round) => lagOf(round[way])))
  const [ratio, note] = [lowest('window') / lowest('command'), `the lowest of each; 1,000/s for ${LOAD.duration}`]
  return [
    plainRow(`schedule lag p99, window / command, ${machine}`, 'ratio', 1.5, [ratio], note),
    ...(['window', 'command'] as const).map((way) => {
      const runs = rounds.map((round) => round[way])
      const trusted = runs.filter(({ verdict }) => verdict !== 'not-trustworthy').length
      return plainRow(`from the ${way}`, 'ms', null, runs.map(lagOf), `${trusted} of ${runs.length} runs trustworthy`)
    }),
  ]
}

async function measure(electron: string, url: string, rounds: number): Promise<Round[]> {
  const all: Round[] = []
  for (let round = 0; round < rounds; round++) {
    const folder = mkdtempSync(join(tmpdir(), 'stampede-ui-'))
    const first = round % 2 === 0 ? await fromCommand(electron, url, join(folder, 'command')) : null
    const window = await fromWindow(electron, url, join(folder, 'window'))
    all.push({ ...window, command: first ?? (await fromCommand(electron, url, join(folder, 'command'))) })
    rmSync(folder, { recursive: true, maxRetries: 5 })
  }
  return all
}

async function fromCommand(electron: string, url: string, dataDir: string): Promise<Summary> {
  const args = ['run', url, '-r', String(LOAD.rate), '-d', LOAD.duration, '--json', '--data-dir', dataDir]
  const env = { ...process.env, ELECTRON_RUN_AS_NODE: '1' }
  const ended = promisify(execFile)(electron, [inRepository('out', 'main', 'cli.js'), ...args], { env })
  // A run that is not trustworthy has an exit code, and a result all the same.
  return JSON.parse((await ended.catch((error: { stdout: string }) => error)).stdout) as Summary
}

async function fromWindow(electron: string, url: string, dataDir: string): Promise<Omit<Round, 'command'>> {
  const startedAt = Date.now()
  const app = await startApp(electron, [...ELECTRON_FLAGS, inRepository(), `--data-dir=${dataDir}`])
  await sleep(SETTLE_MS)
  const page = await app.connect()
  await page.getByTestId('run-button').waitFor()
  const firstScreenMs = (await page.evaluate(paintedAt)) - startedAt
  const { id } = await command(page, 'task.create', { spec: { request: { url }, load: LOAD } })
  const { runId } = await command(page, 'task.start', { id })
  await page.evaluate((shown) => (location.hash = `#/runs/${shown}`), runId)
  await page.context().browser()!.close()
  await sleep(SECONDS * 1000 + 1500)
  const again = await app.connect()
  const window = await until('the result', () => command(again, 'run.summary', { id: runId }))
  process.kill(app.pid)
  await app.ended
  return { window, firstScreenMs }
}

/** When the page has painted its largest content, ms since the epoch. */
function paintedAt(): Promise<number> {
  return new Promise((resolve) => {
    const observer = new PerformanceObserver((list) =>
      resolve(performance.timeOrigin + list.getEntries().at(-1)!.startTime),
    )
    observer.observe({ type: 'largest-contentful-paint', buffered: true })
  })
}
