import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Locator } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import type { RunBundle } from '../../src/shared/result-files/run-bundle.ts'
import { TIMEOUT } from '../support/until.ts'
import { violations } from './axe.ts'
import { command } from './command.ts'
import { open } from './host.ts'
import { openSections } from './sections.ts'

const POOL = '<img src=x>{a}|b'
const METRICS = `hikaricp_connections_active{pool="${POOL}"} 7
hikaricp_connections_max{pool="${POOL}"} 10
hikaricp_connections_pending{pool="${POOL}"} 0
process_resident_memory_bytes 5e7
process_open_fds 20
go_threads 4
nodejs_heap_size_used_bytes 2e7
`

const textOf = (locator: Locator) => expect.poll(async () => (await locator.innerText()).replace(/\s+/g, ' '), TIMEOUT)

/** A copy of a run with known seconds and a finding, because a real knee depends on the speed of the machine. */
function withFinding({ schema, run, summary }: RunBundle): RunBundle {
  const indexOf = (name: string): number => summary.monitoring!.series.findIndex((series) => series.name === name)
  const second = summary.points.findLast(({ monitored }) => monitored?.[indexOf('pool.used')] === 7)!
  const points = [0, 0, 0, 3, null, 85].map((waiting, i) => ({
    ...second,
    atMs: (i + 1) * 1000,
    monitored: second.monitored!.with(indexOf('pool.waiting'), waiting),
  }))
  const sentence = { key: 'finding.poolOfUnknownSize', params: { source: POOL } }
  const finding = { rule: 'pool', text: POOL, sentence, fromMs: 3000, toMs: 6000 }
  const levels = [10, 20, 30].map((load) => ({ load, throughput: Math.min(load, 20), p50: 5, p95: load, errors: 0 }))
  const diagnosis = {
    curve: { unit: 'req/s' as const, levels, knee: { load: 20, atMs: 3000 } },
    findings: [[indexOf('pool.waiting')], [indexOf('process.files')], []].map((series) => ({ ...finding, series })),
  }
  return {
    schema,
    run: { ...run, id: 'copy' },
    summary: { ...summary, run: { ...summary.run, id: 'copy' }, points, diagnosis },
  }
}

test("shows the target's metrics live, with findings and in a comparison, and markup in labels as text", async () => {
  const target = createServer(({ url }, response) => response.writeHead(url === '/gone' ? 404 : 200).end(METRICS))
  await once(target.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => target.close().closeAllConnections())
  const url = `http://127.0.0.1:${(target.address() as AddressInfo).port}`
  const host = await open('console', { locale: 'en' })
  onTestFinished(() => host.close())
  const { page } = host
  const go = (path: string) => page.goto(`${new URL(page.url()).origin}/#/${path}`)
  const charts = page.getByTestId('series-chart')
  await page.getByRole('navigation').waitFor(TIMEOUT)

  const monitors = ['shop', 'gone'].map((name) => ({ name, url: `${url}/${name}` }))
  const spec = { name: 'watched', request: { url }, load: { rate: 5, duration: '3m' }, monitors }
  const { id } = await command(page, 'task.create', { spec })
  const { runId } = await command(page, 'task.start', { id })
  await go(`runs/${runId}`)
  await openSections(page, 'target')
  await charts.first().scrollIntoViewIfNeeded(TIMEOUT)
  await textOf(charts.first()).toContain(`shop · ${POOL} Connections in use 7 Waiting for a connection 0 Pool size 10`)
  await textOf(page.getByTestId('monitor-state').first()).toContain('HikariCP')
  await textOf(page.getByTestId('monitor-state').last()).toMatch(/gone No data.*404/)
  await command(page, 'task.stop', { id })
  await page.getByTestId('rerun-button').waitFor(TIMEOUT)

  const copy = withFinding(await command(page, 'run.export', { id: runId }))
  await command(page, 'run.import', { text: JSON.stringify(copy) })
  await go('runs/copy')
  await textOf(page.getByTestId('finding').first()).toContain(POOL)
  await page.getByLabel('Filter metrics').fill('shop memory')
  await textOf(charts).toContain('Process memory')
  await page.getByRole('button', { name: /^Load curve and target metrics/ }).click()
  expect(await charts.count()).toBe(0)
  await page.getByTestId('more-findings').click()
  const links = page.getByRole('button', { name: 'Show chart' })
  await links.nth(2).click()
  await textOf(page.locator(':focus')).toContain('Knee at 20 req/s')
  await links.nth(1).click()
  await textOf(charts.first()).toBe('Open files shop max 20')
  await links.first().click()
  await textOf(charts.first()).toContain('Waiting for a connection max 85')

  // The crosshair and the zoom of the response times: the last second, the gap, and the two seconds before it.
  await page.mouse.move(0, 0)
  await page.locator('.latency').getByRole('application').focus()
  for (const key of ['ArrowLeft', 'Space', 'ArrowLeft']) await page.keyboard.press(key)
  await textOf(page.getByTestId('second')).toContain(`Waiting for a connection · shop · ${POOL} 85 0`)
  await charts.first().scrollIntoViewIfNeeded()
  await textOf(charts.first()).toContain('in use 7 Waiting for a connection –')
  for (const key of ['ArrowLeft', 'Enter', 'ArrowLeft', 'Enter', 'Tab']) await page.keyboard.press(key)
  await textOf(charts.first()).toContain('Waiting for a connection max 3')
  expect(await page.locator('main img').count()).toBe(0)
  expect(await violations(page)).toEqual([])

  await go(`compare/${runId},copy`)
  await page.getByRole('button', { name: /^Charts/ }).click()
  const row = page.getByTestId('compared-series').filter({ hasText: 'Waiting' })
  await textOf(row).toContain(`${POOL} 0 max 0 17.6 max 85`)
  await row.getByRole('button').click()
  await page.getByRole('img', { name: /^p99/ }).hover()
  await textOf(page.getByRole('img', { name: /^Waiting/ }).locator('.cursor')).toMatch(/^\d\d:\d\d A \S+ B \S+$/)
})
