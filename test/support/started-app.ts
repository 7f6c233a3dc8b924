import { spawn, type SpawnOptions } from 'node:child_process'
import { once } from 'node:events'
import { chromium, type Page } from 'playwright-core'
import { ownDisplay } from './display.ts'
import { endWithTests } from './end-with-tests.ts'
import { until } from './until.ts'

export interface StartedApp {
  pid: number
  ended: Promise<unknown>
  /** Attaches to the page of the main window. To detach, close its browser. */
  connect(): Promise<Page>
}

/**
 * Starts the desktop app as a user does, without the debugger for its main process that Playwright would add. A package
 * refuses that debugger, and it would slow down a benchmark.
 */
export async function startApp(program: string, args: string[], options: SpawnOptions = {}): Promise<StartedApp> {
  const env = { ...(options.env ?? process.env), ...(await ownDisplay()) }
  const child = spawn(program, [...args, '--remote-debugging-port=0'], {
    ...options,
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  let errors = ''
  endWithTests(child).stderr.on('data', (chunk) => (errors += String(chunk)))
  const address = async (): Promise<string> =>
    /DevTools listening on (\S+)\n/.exec(errors)?.[1] ?? Promise.reject(new Error(errors))
  return {
    pid: child.pid!,
    ended: once(child, 'exit'),
    async connect() {
      const [context] = (await chromium.connectOverCDP(await until('the app', address))).contexts()
      return until('its window', async () => context!.pages().find((page) => page.url().startsWith('file:')))
    },
  }
}
