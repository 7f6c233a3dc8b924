import { afterEach, beforeEach, expect, test } from 'vitest'
import { ClusterProcesses } from '../support/cluster.ts'
import { constantLoad, startRun } from '../support/cluster-runs.ts'
import { startNginx, type Nginx } from '../support/nginx.ts'
import { openPage } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

let cluster: ClusterProcesses
let nginx: Nginx
let context: Awaited<ReturnType<typeof openPage>>['context'] | undefined

beforeEach(async () => {
  cluster = await ClusterProcesses.start()
  nginx = await startNginx()
})
afterEach(async () => {
  await context?.close()
  await cluster.stop()
  await nginx.stop()
})

// Second attempt: the silent node is named only from 5 s after the stop until it counts as lost, after 12 s.
test(
  'a run is shown as stopped only after every node has stopped, and silent nodes are named meanwhile',
  { retry: 1 },
  async () => {
    const desk = await cluster.serve('desk')
    const hand = await cluster.worker('hand')
    await cluster.joined(desk, 'desk', 'hand')
    const opened = await openPage(desk.url)
    context = opened.context
    const { page } = opened
    const state = (): Promise<string> => page.getByTestId('run-state').innerText()

    const { runId } = await startRun(desk, constantLoad(nginx.url, 60, '10m'))
    await page.evaluate((id) => (location.hash = `#/runs/${id}`), runId)
    await page.getByTestId('chart-overview').waitFor(TIMEOUT)
    hand.freeze()
    await page.keyboard.press('ControlOrMeta+.')
    await expect.poll(() => page.getByTestId('stop-button').innerText(), TIMEOUT).toMatch(/Stopping… \d of 2 left/)
    await expect.poll(() => page.getByTestId('silent-nodes').innerText(), TIMEOUT).toContain('hand')
    expect(await state()).toMatch(/Stopping/)
    hand.thaw()
    await page.getByTestId('rerun-button').waitFor(TIMEOUT)
    expect(await state()).not.toMatch(/Stopping/)
  },
)
