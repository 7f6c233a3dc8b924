import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { chromium, type Browser } from 'playwright-core'
import { chromiumPath } from '../../scripts/chromium.mjs'
import { inRepository } from '../bench-context.ts'
import { consoleUrl } from './console-url.ts'

const TASKS = 1000
const SUBFOLDERS = 20

const taskText = (n: number): string => `schema: stampede.task/1
name: orders ${n}
load: { rate: ${n + 1}/s, duration: 1m }
steps:
  - name: list
    request:
      url: http://127.0.0.1:8080/shops/${n}/orders
    extract: { id: $.id }
  - name: order # the newest one
    request:
      url: http://127.0.0.1:8080/orders/{{step.id}}
thresholds: [p99 < 200ms]
`

/** From the link of a new console, ms. It reads the files within this time. */
interface Opening {
  firstRowMs: number
  allMs: number
}

export async function openFolder(rounds: number): Promise<Opening[]> {
  const folder = mkdtempSync(join(tmpdir(), 'stampede-ui-'))
  const browser = await chromium.launch({ executablePath: chromiumPath(), args: ['--no-sandbox'] })
  try {
    for (let n = 0; n < TASKS; n++) {
      const subfolder = join(folder, 'project', `team-${n % SUBFOLDERS}`)
      mkdirSync(subfolder, { recursive: true })
      writeFileSync(join(subfolder, `orders-${n}.yaml`), taskText(n))
    }
    const times: Opening[] = []
    while (times.length < rounds)
      times.push(await measure(browser, join(folder, 'project'), join(folder, `data-${times.length}`)))
    return times
  } finally {
    await browser.close()
    rmSync(folder, { recursive: true, force: true })
  }
}

async function measure(browser: Browser, project: string, dataDir: string): Promise<Opening> {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } })
  const args = [inRepository('out', 'main', 'cli.js'), 'serve', project, '--port', '0', '--data-dir', dataDir]
  const server = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
  try {
    const url = await consoleUrl(server)
    const from = performance.now()
    await page.goto(url)
    await page.waitForFunction(() => document.querySelector('[data-testid="task-row"]') !== null)
    const firstRowMs = performance.now() - from
    await page.waitForFunction(() => document.querySelector('[data-testid="project"]') !== null)
    return { firstRowMs, allMs: performance.now() - from }
  } finally {
    await page.close()
    if (server.kill()) await once(server, 'exit')
  }
}
