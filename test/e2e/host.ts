import { spawn } from 'node:child_process'
import { once } from 'node:events'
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
import { test } from 'vitest'
import { forAllFiles } from '../support/end-with-tests.ts'
import { CHROMIUM } from '../support/chromium.ts'
import { endWithTests } from '../support/end-with-tests.ts'
import { ownDisplay } from '../support/display.ts'
import { ELECTRON, ELECTRON_FLAGS } from '../support/electron.ts'
import { TIMEOUT } from '../support/until.ts'
import { agreeToAll, answer, clickMenu, watchNative } from './native.ts'
import { noteOpened } from './opened-pages.ts'

/** The desktop app, and the console in a browser, with the same screens. */
export type HostName = 'desktop' | 'console'
export const HOSTS: HostName[] = ELECTRON === null ? ['console'] : ['desktop', 'console']

export const desktopTest = ELECTRON === null ? Object.assign(test.skip, { runIf: () => test.skip }) : test

export interface Host {
  name: HostName
  page: Page
  dataDir: string
  /** Main process of the desktop app. Null for the console. */
  app: ElectronApplication | null
  /** Quits the product. Keeps the data folder if it was given. */
  close(): Promise<void>
  /** Kills the process that generates the load with SIGKILL. */
  kill(): Promise<void>
}

export type Desktop = Host & { app: ElectronApplication }

export interface HostOptions {
  /** Data folder to use and keep. Default: a new one, removed at the end. */
  dataDir?: string
  /** Project folder to open. The desktop app opens it through its menu. */
  folder?: string
  colorScheme?: 'dark' | 'light'
  /** Locale of the system, e.g. `zh-CN`. */
  locale?: string
  /** Further arguments of the desktop app. */
  args?: string[]
  /** Further environment variables of the desktop app. */
  env?: Record<string, string>
  /** Another folder with the desktop app. */
  product?: string
}

const root = fileURLToPath(new URL('../..', import.meta.url))
export const PRODUCT = process.env['STAMPEDE_PRODUCT'] ?? root
/** A page of a test is closed before optimized code pays off. */
const NO_OPTIMIZING = '--js-flags=--no-opt --no-maglev --single-threaded-gc'
const SIZE = { width: 1440, height: 900 }

/** Opens the built product (`out/`). */
export async function open(name: 'desktop', options?: HostOptions): Promise<Desktop>
export async function open(name: HostName, options?: HostOptions): Promise<Host>
export async function open(name: HostName, options: HostOptions = {}): Promise<Host> {
  const dataDir = options.dataDir ?? (await mkdtemp(join(tmpdir(), 'stampede-e2e-')))
  const host = await (name === 'desktop' ? openDesktop(dataDir, options) : openConsole(dataDir, options))
  const close = async (): Promise<void> => {
    await host.close()
    if (options.dataDir === undefined)
      await rm(dataDir, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 })
  }
  return { name, dataDir, ...host, close }
}

type Opened = Omit<Host, 'name' | 'dataDir'>

async function openDesktop(dataDir: string, options: HostOptions): Promise<Opened> {
  const { colorScheme, locale, folder, args = [], product = PRODUCT } = options
  const language = locale === undefined ? {} : { LANGUAGE: locale.replace('-', '_') }
  const app = await _electron.launch({
    executablePath: ELECTRON!.binary,
    args: [
      ...ELECTRON_FLAGS,
      '--password-store=basic',
      '.',
      `--data-dir=${dataDir}`,
      ...(locale === undefined ? [] : [`--lang=${locale}`]),
      ...args,
    ],
    cwd: product,
    env: { ...(process.env as Record<string, string>), ...(await ownDisplay()), ...language, ...options.env },
    colorScheme: colorScheme ?? null,
    ...TIMEOUT,
  })
  const child = endWithTests(app.process())
  const ended = once(child, 'exit')
  app.context().setDefaultTimeout(TIMEOUT.timeout)
  const page = await app.firstWindow(TIMEOUT)
  noteOpened(page)
  await watchNative(app)
  await page.getByRole('navigation').waitFor()
  if (folder !== undefined) {
    await clickMenu(app, 'open-folder')
    await answer(app, folder)
  }
  return {
    page,
    app,
    async close() {
      await agreeToAll(app).catch(() => undefined) // the test has ended the app
      await app.close()
      await ended
    },
    async kill() {
      child.kill('SIGKILL')
      await ended
    },
  }
}

async function openConsole(dataDir: string, { colorScheme, locale, folder }: HostOptions): Promise<Opened> {
  const server = spawn(
    process.execPath,
    [join(PRODUCT, 'out', 'main', 'cli.js'), 'serve', '--port', '0', '--data-dir', dataDir].concat(folder ?? []),
    { cwd: PRODUCT, stdio: ['ignore', 'pipe', 'inherit'] },
  )
  endWithTests(server)
  const ended = new Promise<void>((resolve) => server.once('exit', () => resolve()))
  const { page, context } = await openPage(await linkOf(server.stdout), { colorScheme, locale })
  return {
    page,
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
  return (running ??= forAllFiles(CHROMIUM, () =>
    chromium.launch({ executablePath: CHROMIUM, args: ['--no-sandbox', '--disable-gpu', NO_OPTIMIZING] }),
  ))
}

/** Opens a page with the sign-in link of a console, with its own cookies and storage. */
export async function openPage(
  url: string,
  { colorScheme, locale }: { colorScheme?: HostOptions['colorScheme']; locale?: string | undefined } = {},
): Promise<{ page: Page; context: BrowserContext }> {
  const options = { viewport: SIZE, colorScheme: colorScheme ?? null, ...(locale === undefined ? {} : { locale }) }
  const context = await (await browser()).newContext(options)
  context.setDefaultTimeout(TIMEOUT.timeout)
  const page = await context.newPage()
  noteOpened(page)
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
