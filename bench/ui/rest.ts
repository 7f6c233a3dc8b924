import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { chromium, type Page } from 'playwright-core'
import { chromiumPath } from '../../scripts/chromium.mjs'
import { inRepository } from '../bench-context.ts'
import { residentMb, treeCpu } from '../proc.ts'
import { consoleUrl } from './console-url.ts'

const SETTLE_MS = 10_000
/** CPU time is counted in steps of 10 ms, so it is measured over a long period. */
const WATCHED_MS = 30_000
const wait = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

export interface Rest {
  /** The process of the product with all its children, % of a core. */
  productPercent: number
  /** The browser with the page open, minus the same browser with an empty page, % of a core. */
  pagePercent: number
  emptyPercent: number
  /** Resident memory of the product after the second run, divided by that after the first. */
  memoryRatio: number
}

/** Measures the product with its page open, from 10 s after the end of a run. */
export async function atRest(): Promise<Rest> {
  const folder = mkdtempSync(join(tmpdir(), 'stampede-ui-'))
  const server = spawn(
    process.execPath,
    [inRepository('out', 'main', 'cli.js'), 'serve', '--port', '0', '--data-dir', folder],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  )
  const browser = await chromium.launchServer({ executablePath: chromiumPath(), args: ['--no-sandbox'] })
  const pids = [server.pid!, browser.process().pid!]
  try {
    const page = await (
      await chromium.connect(browser.wsEndpoint())
    ).newPage({ viewport: { width: 1440, height: 900 } })
    await page.goto(await consoleUrl(server))
    // The first run is a warm-up for code, connections and caches.
    await runOnce(page, 'run-button')
    await wait(SETTLE_MS)
    const before = residentMb(server.pid!)
    await runOnce(page, 'rerun-button')
    const [productPercent = NaN, withPage = NaN] = await percentOf(pids)
    const memoryRatio = residentMb(server.pid!) / before
    await page.goto('about:blank')
    const [, emptyPercent = NaN] = await percentOf(pids)
    return { productPercent, pagePercent: withPage - emptyPercent, emptyPercent, memoryRatio }
  } finally {
    await browser.close()
    server.kill()
    await once(server, 'exit')
    rmSync(folder, { recursive: true, force: true })
  }
}

/** CPU time of each process with its children, in % of a core, after a pause. */
async function percentOf(pids: readonly number[]): Promise<number[]> {
  await wait(SETTLE_MS)
  const [before, at] = [pids.map(treeCpu), performance.now()]
  await wait(WATCHED_MS)
  const passedMs = performance.now() - at
  return pids.map((pid, i) => ((treeCpu(pid) - before[i]!) * 100_000) / passedMs)
}

async function runOnce(page: Page, button: 'run-button' | 'rerun-button'): Promise<void> {
  await page.getByTestId(button).click()
  await page.getByTestId('stop-button').waitFor()
  await page.getByTestId('rerun-button').waitFor({ timeout: 120_000 })
}
