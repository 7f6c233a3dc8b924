import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Summary } from '../../src/shared/results/summary.ts'
import { joinByCode, runByMouse } from '../e2e/join-by-code.ts'
import { ownDisplay } from '../support/display.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startApp } from '../support/started-app.ts'
import { TIMEOUT, until, wait } from '../support/until.ts'
import type { Container } from './containers.ts'
import { shopTask, STAGING } from './shop.ts'

/** A colleague opens the installed app for the first time, joins, and runs the task in an environment. */
export async function runInWindow(laptop: Container, code: string, workers: string[]): Promise<Summary> {
  await laptop.sh('useradd --create-home grace')
  const folder = temporaryFolder()
  const launcher = join(folder.path, 'launcher')
  const asUser = 'DISPLAY="$DISPLAY" DBUS_SESSION_BUS_ADDRESS=disabled: runuser -u grace -- env -C /home/grace'
  writeFileSync(launcher, `#!/bin/sh\nexec ${laptop.entry.join(' ')} ${asUser} stampede-app "$@"\n`, { mode: 0o755 })
  const app = await startApp(launcher, ['--disable-gpu'])
  const page = await app.connect().finally(() => folder.remove())
  page.context().setDefaultTimeout(3 * TIMEOUT.timeout)
  await joinByCode(page, code, workers)
  await page.getByRole('navigation').getByRole('link', { name: 'Environments' }).click()
  await page.getByTestId('environment-new').click()
  await page.getByTestId('environment-name').fill('staging')
  await page.getByTestId('environment-target').fill(STAGING.target)
  await page.getByTestId('environment-save').click()
  await page.getByRole('navigation').getByRole('link', { name: 'Tasks' }).first().click()
  await page.getByTestId('environment-select').click()
  await page.getByRole('option', { name: 'staging' }).click()
  const summary = await runByMouse(page, { ...shopTask('10s'), name: 'in the window' })
  execFileSync('xdotool', ['key', 'ctrl+q'], { env: { ...process.env, ...(await ownDisplay()) } })
  await until('the app to quit', () => Promise.race([app.ended, wait(100)]))
  return summary
}
