import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { connectDevTools, type DevTools } from './devtools.ts'

export interface OpenBrowser extends DevTools {
  /** Address on which other programs can control the browser. */
  address: string
  /** Resolves when the user has closed it. */
  closed: Promise<void>
  close(): Promise<void>
}

export interface BrowserOptions {
  path: string
  /** Without a window. */
  headless?: boolean
  /** Accept any certificate. */
  insecure?: boolean
}

const FLAGS = [
  '--remote-debugging-port=0',
  '--no-first-run',
  '--no-default-browser-check',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--disable-features=Translate,MediaRouter',
]
const STARTS_WITHIN_MS = 30_000
const ENDS_WITHIN_MS = 5000

/**
 * Opens a browser with a profile of its own, which is deleted at the end: the user's cookies, passwords and extensions
 * are not used. Throws AppError `cannot-start`.
 */
export async function openBrowser({ path, headless = false, insecure = false }: BrowserOptions): Promise<OpenBrowser> {
  const profile = await mkdtemp(join(tmpdir(), 'stampede-browser-'))
  const flags = [
    ...FLAGS,
    ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
    ...(headless ? ['--headless'] : []),
    ...(insecure ? ['--ignore-certificate-errors'] : []),
  ]
  const child = spawn(path, [...flags, `--user-data-dir=${profile}`, 'about:blank'], { stdio: 'ignore' })
  const gone = once(child, 'exit').then(
    () => undefined,
    () => undefined,
  )
  const remove = async (): Promise<void> => {
    if (child.exitCode === null && child.signalCode === null) child.kill()
    await Promise.race([gone, sleep(ENDS_WITHIN_MS, undefined, { ref: false })])
    // Retries, because the browser's child processes can still write to the profile for a moment.
    await rm(profile, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 })
  }
  try {
    const address = await Promise.race([addressOf(profile), gone.then(() => null)])
    if (address === null) throw new AppError('cannot-start', msg('record.browserFailed', { path }))
    const { send, on, closed } = await connectDevTools(address)
    const close = async (): Promise<void> => {
      await Promise.race([send('Browser.close').catch(() => undefined), closed])
      await remove()
    }
    return { address: address.replace(/^ws:(.*)\/devtools\/.*$/, 'http:$1'), send, on, closed, close }
  } catch (error) {
    await remove()
    throw error
  }
}

/** The browser writes its address to a file in the profile. */
async function addressOf(profile: string): Promise<string | null> {
  for (const until = performance.now() + STARTS_WITHIN_MS; performance.now() < until; await sleep(50)) {
    const [port, path] = (await readFile(join(profile, 'DevToolsActivePort'), 'utf8').catch(() => '')).split('\n')
    // The browser may still be writing the file.
    if (path?.startsWith('/devtools/') === true && path.length > '/devtools/browser/'.length)
      return `ws://127.0.0.1:${port}${path}`
  }
  return null
}
