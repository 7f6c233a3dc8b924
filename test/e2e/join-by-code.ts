import type { Page } from 'playwright-core'
import type { Summary } from '../../src/shared/results/summary.ts'
import { command } from './command.ts'

/** Joins a cluster as a tester does with the mouse, and waits until the page lists these workers. */
export async function joinByCode(page: Page, code: string, workers: readonly string[]): Promise<void> {
  await page.getByTestId('cluster-chip').click()
  await enterCode(page, code)
  await page.locator('[data-testid=joined-cluster][data-works=true]').waitFor()
  // The page is loaded again in the new cluster.
  await page.waitForFunction(
    () => (performance.getEntriesByType('navigation')[0] as PerformanceNavigationTiming).type === 'reload',
  )
  for (const name of workers) await page.getByTestId('node-row').filter({ hasText: name }).waitFor()
}

export async function enterCode(page: Page, code: string): Promise<void> {
  await page.getByTestId('join-code').click()
  await page.keyboard.insertText(code)
  await page.getByTestId('join-cluster').click()
}

/** Stores a task, starts it with the mouse, and returns its result. */
export async function runByMouse(page: Page, spec: { name: string }): Promise<Summary> {
  const { id } = await command(page, 'task.create', { spec })
  await page.getByRole('navigation').getByRole('link', { name: 'Tasks' }).click()
  await page.getByTestId('task-row').filter({ hasText: spec.name }).click()
  await page.getByTestId('run-button').click()
  await page.getByTestId('baseline-button').waitFor()
  const [run] = await command(page, 'run.list', { taskId: id })
  return command(page, 'run.summary', { id: run!.id })
}
