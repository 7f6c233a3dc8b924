import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import {
  _electron,
  chromium,
  type Browser,
  type BrowserContext,
  type ElectronApplication,
  type Page,
} from 'playwright-core'
import { nodeCommand } from '../../scripts/node-snapshot.mjs'
import { CHROMIUM } from '../support/chromium.ts'
import { endWithTests } from '../support/end-with-tests.ts'

/** The desktop app, and the console in a browser, with the same screens. */
export const HOSTS = ['desktop', 'console'] as const
export type HostName = (typeof HOSTS)[number]

export interface Host {
  name: HostName
  page: Page
  /** Version of the browser or Electron, e.g. `Electron 45.4.1` or `stand-in on Chromium`. */
  what: string
  dataDir: string
  /** Main process of the desktop app. Null for the console. */
  app: ElectronApplication | null
  /** Quits the product. Keeps the data folder if it was given. */
  close(): Promise<void>
  /** Kills the process that generates the load with SIGKILL. */
  kill(): Promise<void>
}

export interface HostOptions {
  /** Data folder to use and keep. Default: a new one, removed at the end. */
  dataDir?: string
  /** Project folder to open. The desktop app opens it through its menu, which needs the stand-in. */
  folder?: string
  colorScheme?: 'dark' | 'light'
  /** Locale of the system, e.g. `zh-CN`. */
  locale?: string
}

const root = fileURLToPath(new URL('../..', import.meta.url))
export const PRODUCT = process.env['STAMPEDE_PRODUCT'] ?? root
const SIZE = { width: 1440, height: 900 }

/** Opens the built product (`out/`) and prints whether it runs on Electron or on the replacement. */
export async function open(name: HostName, options: HostOptions = {}): Promise<Host> {
  const dataDir = options.dataDir ?? (await mkdtemp(join(tmpdir(), 'stampede-e2e-')))
  const host = await (name === 'desktop' ? openDesktop(dataDir, options) : openConsole(dataDir, options))
  console.log(`${name} host: ${host.what}`)
  const close = async (): Promise<void> => {
    await host.close()
    if (options.dataDir === undefined)
      await rm(dataDir, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 })
  }
  return { name, dataDir, ...host, close }
}

/** Returns the binary that `npx install-electron` downloads, or null if it is not installed. */
function electronBinary(): string | null {
  const folder = join(root, 'node_modules', 'electron')
  if (!existsSync(join(folder, 'path.txt'))) return null
  const binary = join(folder, 'dist', readFileSync(join(folder, 'path.txt'), 'utf8').trim())
  return existsSync(binary) ? binary : null
}

/** Whether the desktop app runs on the stand-in, which alone lets tests see and answer native dialogs and menus. */
export const IS_STANDIN = electronBinary() === null

export const ELECTRON = electronBinary() ?? join(root, 'test', 'standin', 'electron-bin')

type Opened = Omit<Host, 'name' | 'dataDir'>

async function openDesktop(dataDir: string, { colorScheme, locale, folder }: HostOptions): Promise<Opened> {
  const app = await _electron.launch({
    executablePath: ELECTRON,
    args: ['.', `--data-dir=${dataDir}`, ...(locale === undefined ? [] : [`--lang=${locale}`])],
    cwd: PRODUCT,
    env: { ...(process.env as Record<string, string>), ...(locale === undefined ? {} : { STANDIN_LOCALE: locale }) },
    timeout: 30_000,
    acceptDownloads: true,
  })
  const page = await app.firstWindow()
  await page.waitForURL((url) => url.protocol !== 'about:')
  await page.emulateMedia({ colorScheme: colorScheme ?? null })
  await page.setViewportSize(SIZE)
  if (folder !== undefined)
    await app.evaluate((electron, path) => {
      const { standin, Menu } = electron as typeof electron & { standin: { answers: unknown[] } }
      standin.answers.push({ canceled: false, filePaths: [path] })
      Menu.getApplicationMenu()?.getMenuItemById('open-folder')?.click()
    }, folder)
  const what = IS_STANDIN
    ? 'stand-in on Chromium'
    : `Electron ${await app.evaluate(() => process.versions.electron ?? '?')}`
  return {
    page,
    what,
    app,
    close: () => app.close(),
    kill: async () => {
      app.process().kill('SIGKILL')
      await once(app.process(), 'exit')
    },
  }
}

async function openConsole(dataDir: string, { colorScheme, locale, folder }: HostOptions): Promise<Opened> {
  const [node, ...flags] = nodeCommand()
  const server = spawn(
    node,
    [...flags, join(PRODUCT, 'out', 'main', 'cli.js'), 'serve', '--port', '0', '--data-dir', dataDir].concat(
      folder ?? [],
    ),
    { cwd: PRODUCT, stdio: ['ignore', 'pipe', 'inherit'] },
  )
  endWithTests(server)
  const ended = new Promise<void>((resolve) => server.once('exit', () => resolve()))
  const { page, context } = await openPage(await linkOf(server.stdout), { colorScheme, locale })
  return {
    page,
    what: `Chromium ${context.browser()?.version()}`,
    app: null,
    async close() {
      await context.close()
      server.kill('SIGTERM')
      await ended
    },
    async kill() {
      server.kill('SIGKILL')
      await ended
      await context.close()
    },
  }
}

/** One browser for all files that this process tests. Playwright ends it with the process. */
let running: Promise<Browser> | null = null

export function browser(): Promise<Browser> {
  return (running ??= chromium.launch({ executablePath: CHROMIUM, args: ['--no-sandbox'] }))
}

/** Opens a page with the sign-in link of a console, with its own cookies and storage. */
export async function openPage(
  url: string,
  { colorScheme, locale }: { colorScheme?: HostOptions['colorScheme']; locale?: string | undefined } = {},
): Promise<{ page: Page; context: BrowserContext }> {
  const options = { viewport: SIZE, colorScheme: colorScheme ?? null, ...(locale === undefined ? {} : { locale }) }
  const context = await (await browser()).newContext(options)
  const page = await context.newPage()
  await page.goto(url)
  return { page, context }
}

/** Returns the sign-in link that `serve` prints. */
export async function linkOf(output: NodeJS.ReadableStream): Promise<string> {
  for await (const line of createInterface({ input: output })) {
    const found = /https?:\/\/\S+/.exec(line)?.[0]
    if (found !== undefined) return found
  }
  throw new Error('`serve` ended without printing a link.')
}
