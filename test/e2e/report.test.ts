import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import type { ErrorSample } from '../../src/shared/results/sample.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import { latency } from '../../src/shared/format.ts'
import { syntheticSummary } from '../main/report/report-run.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'
import { violations } from './axe.ts'
import { browser, open } from './host.ts'
import { openSections } from './sections.ts'
import { runOfSteps, stepsOf } from '../shared/compare/simulated-steps.ts'
import { shopWithSteps } from '../shared/stepped-run.ts'
import { diagnosedRun } from '../main/report/monitored-run.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

/** Opens a report in a browser and collects its errors, dialogs and network requests. */
async function openReport(
  path: string,
  options: BrowserContextOptions = {},
): Promise<{ page: Page; complaints: string[] }> {
  const context = await (await browser()).newContext({ viewport: { width: 1120, height: 900 }, ...options })
  onTestFinished(() => context.close())
  const page = await context.newPage()
  const complaints: string[] = []
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type())) complaints.push(message.text())
  })
  page.on('pageerror', (error) => complaints.push(error.message))
  page.on('dialog', (dialog) => {
    complaints.push(dialog.message())
    void dialog.dismiss()
  })
  page.on('request', (request) => {
    if (request.url() !== pathToFileURL(path).href) complaints.push(`asked for ${request.url()}`)
  })
  await page.goto(pathToFileURL(path).href)
  return { page, complaints }
}

/** Creates a report with the real command line from results in a file. */
async function writeReport(name: string, summary: Summary, ...flags: string[]): Promise<string> {
  const [from, to] = [join(folder.path, `${name}.json`), join(folder.path, `${name}.html`)]
  writeFileSync(from, JSON.stringify(summary))
  const ended = await runCli(['report', from, '-o', to, '--lang', 'en', ...flags], { dataDir: folder.path })
  expect(ended).toMatchObject({ code: 0 })
  return to
}

/** Also works without the script of the report. */
async function openFolds(page: Page): Promise<void> {
  const closed = page.locator('.fold:not([open]) > summary')
  while ((await closed.count()) > 0) await closed.first().click()
}

const figures = (page: Page): Promise<string[]> => page.locator('.tiles .figure').allInnerTexts()

test('a report has the same values as the console, the terminal and --json', async () => {
  const html = join(folder.path, 'real.html')
  const ended = await runCli(['demo', '-r', '200', '-d', '2s', '--json', '-Q', '-o', `html=${html}`, '--lang', 'en'], {
    dataDir: folder.path,
  })
  const summary = JSON.parse(ended.stdout) as Summary
  const shown = await runCli(['history', summary.run.id, '--lang', 'en'], { dataDir: folder.path })
  const { page, complaints } = await openReport(html)
  const [, p95 = '', errors = ''] = await figures(page)
  const [p50 = '', , , p99 = ''] = await page.locator('section:has(#slowest) td').allInnerTexts()
  expect(complaints).toEqual([])
  const compact = (text: string): string => text.replace(/\s+/g, '')
  const { responseTime } = summary
  expect([p50, p95, p99].map(compact)).toEqual(
    [responseTime.p50, responseTime.p95, responseTime.p99].map((value) => compact(latency(value))),
  )
  for (const figure of [p50, p95, p99]) expect(shown.stdout).toContain(figure.replace(/\s+/, ' '))
  const host = await open('console', { dataDir: folder.path, locale: 'en' })
  try {
    await host.page.goto(`${new URL(host.page.url()).origin}/#/runs/${summary.run.id}`)
    const tile = async (name: string): Promise<string> =>
      host.page.getByTestId(`tile-${name}`).locator('.value').innerText()
    await host.page.getByTestId('rerun-button').waitFor()
    await openSections(host.page, 'times')
    for (const [name, figure] of Object.entries({ p50, p95, p99, errors }))
      expect(compact(await tile(name)), name).toBe(compact(figure))
  } finally {
    await host.close()
  }
})

test('the report of a run of one hour has no errors, meets WCAG 2.2 AA in both themes, and has about 700 KB', async () => {
  const path = await writeReport('hour', syntheticSummary(3600))
  expect(readFileSync(path).length).toBeLessThan(760_000)
  for (const colorScheme of ['light', 'dark'] as const) {
    const { page, complaints } = await openReport(path, { colorScheme })
    await openFolds(page)
    await page.locator('details.samples summary').click()
    expect(await violations(page), colorScheme).toEqual([])
    expect(complaints).toEqual([])
    await page.context().close()
  }
})

test('a report shows its charts without JavaScript', async () => {
  const path = await writeReport('still', syntheticSummary(60))
  const { page } = await openReport(path, { javaScriptEnabled: false })
  await openFolds(page)
  await expect.poll(() => page.locator('svg[data-chart]').count()).toBe(5)
  const box = await page.locator('svg[data-chart="latency"] .line.p99').boundingBox()
  expect(box?.width).toBeGreaterThan(700)
  expect(await page.getByRole('button').count()).toBe(0)
})

test('a report can change its language, zoom, sort, show single seconds and export its data', async () => {
  const { page, complaints } = await openReport(await writeReport('lively', syntheticSummary(300)))
  const english = await figures(page)
  await page.getByRole('button', { name: 'Open or close all details' }).click()
  await page.getByRole('button', { name: '中文' }).click()
  await expect.poll(() => page.locator('html').getAttribute('lang')).toBe('zh-CN')
  await expect.poll(() => page.locator('main').innerText()).toContain('未通过')
  expect(await figures(page)).toEqual(english)
  await page.getByRole('button', { name: 'English' }).click()

  const chart = page.locator('[data-plot="latency"][data-label]')
  await chart.scrollIntoViewIfNeeded()
  const box = await chart.boundingBox()
  if (box === null) throw new Error('The chart has no place.')
  await page.mouse.move(box.x + 300, box.y + 80)
  await expect.poll(() => chart.locator('.tip').innerText()).toMatch(/p99\s+[\d.]+ ms/)
  await expect.poll(() => page.locator('.cross:not([hidden])').count()).toBe(5)
  await page.mouse.down()
  await page.mouse.move(box.x + 500, box.y + 80, { steps: 4 })
  await page.mouse.up()
  const from = async (): Promise<number> =>
    Number(await page.locator('svg[data-chart="latency"]').getAttribute('data-from'))
  await expect.poll(from).toBeGreaterThan(60_000)
  expect(Number(await page.locator('svg[data-chart="overview"]').getAttribute('data-from'))).toBe(await from())
  await chart.focus()
  await page.keyboard.press('Escape')
  await expect.poll(from).toBe(0)
  await chart.focus()
  await page.keyboard.press('ArrowLeft')
  await expect.poll(() => chart.locator('.tip').count()).toBe(1)

  const column = (): Promise<string[]> => page.locator('section:has(#generators) tbody td:nth-child(5)').allInnerTexts()
  await page.locator('section:has(#generators) thead').getByRole('button', { name: 'CPU mean' }).click()
  expect(await column()).toEqual(['71%', '64%', '61%', '38%'])

  await page.getByText('Show as table').click()
  await expect.poll(() => page.locator('.table-of tbody tr').count()).toBe(300)
  const download = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Download data' }).click()
  const data = JSON.parse(readFileSync(await (await download).path(), 'utf8')) as Summary
  expect(data).toMatchObject({ schema: 'stampede.summary/1', responseTime: { p99: 112 } })
  expect(data.points).toHaveLength(300)
  expect(complaints).toEqual([])
})

test('a report escapes all texts of the results, and sends no requests', async () => {
  const other = await holdRefusingPort()
  const evil = `</script><script>window.broken=1</script><img src="${other.url}x" onerror="window.broken=1">"'\`<svg onload=window.broken=1><!--`
  const sample: ErrorSample = {
    kind: 'check',
    status: 500,
    message: evil,
    atMs: 100,
    method: evil,
    url: `http://h.test/${evil}`,
    responseTimeMs: 1,
    head: `HTTP/1.1 500 x\r\nx: ${evil}\r\n`,
    body: evil,
  }
  const plain = syntheticSummary(10)
  const path = await writeReport('hostile', {
    ...plain,
    run: {
      ...plain.run,
      id: `r${evil}`,
      name: evil,
      target: `javascript:window.broken=1//${evil}`,
      method: evil,
      lane: evil,
    },
    reason: evil,
    sentence: { key: evil, params: { evil } },
    imbalance: evil,
    version: evil,
    thresholds: [{ expression: evil, value: 1, unit: '', ok: false, failingSinceMs: 1 }],
    errors: [{ kind: 'check', status: 500, message: evil, count: 3, firstAtMs: 1, samples: [sample] }],
    checks: [{ expression: evil, passed: 1, failed: 1 }],
    steps: [evil, `2${evil}`].map((name) => ({
      name,
      requests: 1,
      failed: 1,
      responseTime: plain.responseTime,
      serviceTime: plain.serviceTime,
    })),
    nodes: plain.nodes.map((node) => ({ ...node, id: evil, name: evil })),
    statusCodes: { [evil]: 1 },
    events: [{ atMs: 1000, kind: 'node-lost', detail: { node: evil, name: evil } }],
    health: { ok: false, problems: [{ atMs: 0, untilMs: 1000, node: evil, kind: 'cpu', detail: evil }] },
  })
  const { page, complaints } = await openReport(path)
  const broken = (): Promise<unknown> => page.evaluate(() => (window as unknown as { broken?: unknown }).broken)
  await openFolds(page)
  await page.locator('details.samples summary').click()
  await page.locator('[data-plot="rate"][data-label]').hover()
  await page.getByRole('button', { name: '中文' }).click()
  expect(await broken()).toBeUndefined()
  await expect
    .poll(() => page.locator('img, iframe, object, a:not([href^="#fold-"]), script:not(#data)').count())
    .toBe(1)
  expect(complaints).toEqual([])
  await other.release()
})

test('a report prints on A4 without cutting charts at page breaks', async () => {
  const { page } = await openReport(await writeReport('paper', syntheticSummary(300)))
  await openFolds(page)
  const pdf = (await page.pdf({ format: 'A4' })).toString('latin1')
  const pages = pdf.match(/\/Type\s*\/Page\b/g)?.length ?? 0
  expect(pages).toBeGreaterThanOrEqual(2)
  expect(pages).toBeLessThanOrEqual(7)
  await page.emulateMedia({ media: 'print' })
  const cut = await page
    .locator('.chart')
    .evaluateAll(
      (charts) =>
        charts.filter(
          (chart) => getComputedStyle(chart).breakInside !== 'avoid' || chart.scrollWidth > chart.clientWidth,
        ).length,
    )
  expect(cut).toBe(0)
})

test('the steps of a report can be sorted, copied and charted', async () => {
  const path = await writeReport('steps', shopWithSteps(3, () => 400).summary)
  const { page, complaints } = await openReport(path, { permissions: ['clipboard-read', 'clipboard-write'] })
  await openFolds(page)
  const steps = page.getByRole('region', { name: 'Steps and transactions' })
  await steps.getByRole('button', { name: 'p95' }).click()
  await steps.getByRole('button', { name: 'Copy as CSV' }).click()
  await steps.getByRole('button', { name: 'Copied' }).waitFor()
  expect((await page.evaluate(() => navigator.clipboard.readText())).split('\n')[1]).toContain('buy,s3,step,100,10,')
  await steps.getByRole('button', { name: 'buy › s3' }).press('Enter')
  await expect
    .poll(() => steps.locator('tbody tr:nth-child(2) .line.p95').getAttribute('d'))
    .toMatch(/^M[\d. ]+(H[\d.]+){11}$/)
  expect([...complaints, ...(await violations(page))]).toEqual([])
})

test("a finding leads to the target's series, which share crosshair and zoom with the response times", async () => {
  const { page, complaints } = await openReport(await writeReport('diagnosed', diagnosedRun('<img src=x>')))
  await page.getByRole('link', { name: 'Show chart' }).first().click()
  await expect.poll(() => page.locator(':target').innerText()).toContain('<img src=x>')
  const chart = page.locator('[data-plot="series-8"]')
  await chart.scrollIntoViewIfNeeded()
  const valuesOf = (selector: string, name: string): Promise<(string | null)[]> =>
    page
      .locator(selector)
      .evaluateAll((all, attribute) => [...new Set(all.map((one) => one.getAttribute(attribute)))], name)
  const { x, y, width } = (await chart.boundingBox())!
  const scale = width / 974
  await page.mouse.move(x + 260 * scale, y + 60)
  await expect.poll(() => chart.locator('.tip').innerText()).toMatch(/00:03\s+Queue length\s+3\s/)
  await expect.poll(() => valuesOf('.fold .cross', 'x1')).toEqual(['262'])
  await page.mouse.down()
  await page.mouse.move(x + 510 * scale, y + 60)
  await expect.poll(() => chart.locator('.tip').innerText()).toMatch(/Queue length\s+–/)
  await page.mouse.up()
  await page.getByRole('button', { name: 'Show all 9 charts' }).click()
  await page.getByRole('button', { name: '中文' }).click()
  await expect.poll(() => page.locator('[data-chart^="series-"]').count()).toBe(9)
  await expect.poll(() => valuesOf('[data-chart]', 'data-from')).toEqual([expect.stringMatching(/^2\d{3}/)])
  await expect.poll(() => page.locator('.findings').first().innerText()).toContain('队列')
  expect(complaints).toEqual([])
})

/** A ramp that has all parts of the first screen, with more of each than there is room for. */
async function crowdedReport(): Promise<string> {
  const diagnosed = diagnosedRun()
  const [before, now] = [20, 100].map((medianMs) => {
    const steps = stepsOf(8, { medianMs }).map((step) => ({
      ...step,
      name: `POST /admin/shop/order/${step.name}/?next=/`,
    }))
    return runOfSteps(steps, medianMs)
  }) as [Summary, Summary]
  const text = 'writing: 7 of 54 iterations took longer than their pacing.'
  const warnings = Array.from({ length: 3 }, () => ({ kind: 'pacing-missed' as const, text }))
  const goal = (ms: number) => ({
    expression: `p95<${ms}ms`,
    value: 140,
    unit: 'ms' as const,
    ok: ms > 140,
    failingSinceMs: null,
  })
  const base = join(folder.path, 'base.json')
  writeFileSync(base, JSON.stringify(before))
  const summary: Summary = {
    ...now,
    ending: { outcome: 'failed', cause: 'threshold-failed', warnings },
    thresholds: [900, 800, 700, 600, 500, 400, 100].map(goal),
    diagnosis: diagnosed.diagnosis,
    monitoring: diagnosed.monitoring,
  }
  return writeReport('crowded', summary, '--baseline', base)
}

test('the first screen and the first printed page have the whole answer, in few words', async () => {
  const { page, complaints } = await openReport(await crowdedReport(), { viewport: { width: 1366, height: 768 } })
  const parts = [
    'h1',
    '.verdict',
    '.tiles',
    '[data-chart="overview"]',
    '.findings',
    ...['goals', 'slowest', 'change'].map((id) => `section:has(> #${id})`),
  ]
  const bottom = async (): Promise<number> => {
    const boxes = await Promise.all(parts.map((part) => page.locator(part).first().boundingBox()))
    return Math.max(...boxes.map((box) => box!.y + box!.height))
  }
  const wordsIn = async (selector: string): Promise<number> =>
    (await page.locator(selector).allInnerTexts()).join(' ').match(/\S*[\p{L}\d]\S*/gu)!.length
  expect(await bottom()).toBeLessThanOrEqual(768)
  await expect.poll(() => page.locator('section:has(> #goals) tr').first().innerText()).toMatch(/✕\s*p95 < 100 ms/)
  expect(await wordsIn('header, .verdict, .tiles, .chart-notes, .reasons')).toBeLessThanOrEqual(150)
  expect(await wordsIn('main')).toBeLessThan(400)
  await page.locator('[data-plot="overview"][data-label]').hover()
  await expect.poll(() => page.locator('.tip').innerText()).toMatch(/Median\s+[\d.]+ ms/)
  expect([...complaints, ...(await violations(page))]).toEqual([])
  for (const format of ['A4', 'Letter'])
    expect((await page.pdf({ format })).toString('latin1').match(/\/Type\s*\/Page\b/g), format).toHaveLength(1)
  await page.getByRole('button', { name: '中文' }).click()
  expect(await bottom()).toBeLessThanOrEqual(768)
})

test('a link opens its fold, and steps fold under their transaction', async () => {
  const plain = syntheticSummary(20)
  const step = (name: string, more: object) => ({ ...plain.steps[0]!, name, ...more })
  const steps = [
    ...['form', 'post'].map((name) => step(name, { within: 'Save' })),
    step('query', { within: 'Search' }),
    ...['Save', 'Search'].map((name) => step(name, { transaction: true })),
  ]
  const { page, complaints } = await openReport(await writeReport('folded', { ...plain, steps }))
  expect(await page.locator('#errors').isVisible()).toBe(false)
  await page.locator('.reasons').getByRole('link', { name: 'Details' }).click()
  await expect.poll(() => page.locator('#errors').isVisible()).toBe(true)
  await page.locator('#fold-steps > summary').click()
  const names = async (): Promise<string[]> =>
    (await page.locator('.steps tbody th').allInnerTexts()).map((name) => name.replace(/[▸▾]\s*/, ''))
  expect(await names()).toEqual(['Save', 'Search query'])
  await page.getByRole('button', { name: 'Steps of Save' }).click()
  await page.getByRole('button', { name: '中文' }).click()
  expect(await names()).toEqual(['Save', 'form', 'post', 'Search query'])
  expect([...complaints, ...(await violations(page))]).toEqual([])
})
