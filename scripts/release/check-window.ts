// Starts an installed desktop app and waits for its first screen and its manual. A blank window or an error box fails.
import { chromium } from 'playwright-core'
import { InstalledProgram } from './installed-program.ts'

const timeout = 90_000

const [path, ...flags] = process.argv.slice(2)
if (path === undefined) throw new Error('Usage: check-window.ts PROGRAM [FLAG …]')

// Playwright's launcher for Electron needs --inspect, which the fuses turn off. The keychain of macOS would ask a user.
const app = new InstalledProgram(path, [...flags, '--remote-debugging-port=0', '--use-mock-keychain'])
try {
  const [, address] = await app.prints(/DevTools listening on (ws:\S+)\s/)
  const browser = await chromium.connectOverCDP(address!, { timeout })
  const context = browser.contexts()[0]!
  const page = context.pages()[0] ?? (await context.waitForEvent('page', { timeout }))
  await page.getByTestId('run-button').waitFor({ timeout })
  console.log('The first screen is shown.')
  await page.getByTestId('help').click({ timeout })
  const [manual] = await Promise.all([
    context.waitForEvent('page', { timeout }),
    page.getByRole('menuitem', { name: 'Manual' }).click({ timeout }),
  ])
  await manual.getByRole('heading', { name: 'The Stampede manual' }).waitFor({ timeout })
  console.log('The manual is shown.')
} finally {
  await app.stop()
}
