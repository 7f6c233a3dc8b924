import { texts } from '../../../src/shared/messages/message.ts'
import { msg as clusterMsg } from '../../../src/shared/messages/en/cluster.ts'
import { msg as laneMsg } from '../../../src/shared/messages/en/lanes.ts'
import { msg } from '../../../src/shared/messages/en/results.ts'
import { createHash } from 'node:crypto'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { msg as engineMsg } from '../../../src/shared/messages/en/engine.ts'
import { packReport, summaryIn } from '../../../src/main/report/page/data.ts'
import { renderReport } from '../../../src/main/report/document.ts'
import { escapeText, html, jsonIn } from '../../../src/main/report/page/markup.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { overTime } from '../../../src/main/report/page/times.ts'
import { viewReport } from '../../../src/main/report/page/view.ts'
import { reportInput, syntheticSummary } from './report-run.ts'

const HOUR = syntheticSummary(3600)

/** Decodes the HTML entities, as a browser would. */
function readBack(text: string): string {
  return text
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&quot;', '"')
    .replaceAll('&#39;', "'")
    .replaceAll('&amp;', '&')
}

test('HTML and JSON templates escape any text, and the text can be read back', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'grapheme' }), (text) => {
      const { text: markup } = html`<p title="${text}">${text}</p>`
      expect(markup.replace(/&(lt|gt|quot|#39|amp);/g, '').replace(/^<p title="[^"<>]*">[^<>]*<\/p>$/, '')).toBe('')
      expect(readBack(escapeText(text)).length).toBeGreaterThanOrEqual(text.length)
      expect(JSON.parse(jsonIn(text).text)).toBe(text)
      expect(jsonIn(text).text).not.toContain('<')
    }),
  )
})

test('the report of one hour has about 700 KB', () => {
  const samples = HOUR.errors.flatMap((group) =>
    Array.from({ length: 200 / HOUR.errors.length }, (_, i) => ({
      ...group,
      message: `${group.message} ${i}`,
      samples: Array.from({ length: 5 }, () => ({
        kind: group.kind,
        status: 500,
        message: 'm',
        atMs: 1,
        method: 'GET',
        url: 'http://h/',
        responseTimeMs: 1,
        head: 'h'.repeat(2048),
        body: 'b'.repeat(4096),
      })),
    })),
  )
  expect(renderReport(reportInput(HOUR)).length).toBeLessThan(750_000)
  // 200 kinds of errors with samples of the maximum size must still fit into an e-mail.
  expect(renderReport(reportInput({ ...HOUR, errors: samples })).length).toBeLessThan(1_000_000)
})

test('the report names the node of an error if the run had several nodes', () => {
  const [first] = HOUR.errors
  const errors = [{ ...first!, samples: [{ ...first!.samples[0]!, nodeId: HOUR.nodes[1]!.id }] }]
  const articleOf = (nodes: Summary['nodes']): string =>
    /<article><p>.*?<\/p>/s.exec(renderReport(reportInput({ ...HOUR, errors, nodes })))?.[0] ?? ''
  expect(articleOf(HOUR.nodes)).toContain(`, ${HOUR.nodes[1]!.name}</p>`)
  expect(articleOf(HOUR.nodes.slice(1, 2))).not.toContain(HOUR.nodes[1]!.name)
})

test('the report translates the reason of a failed run and the kinds of errors', () => {
  const failed: Summary = {
    ...HOUR,
    errors: [{ ...HOUR.errors[0]!, kind: 'refused', ...texts({ message: laneMsg('socket.refused') }), samples: [] }],
    status: 'failed',
    ending: { outcome: 'could-not-run', cause: 'could-not-run', warnings: [] },
    sentence: msg('verdict.could-not-run', { reason: clusterMsg('node.namedNotReady', { names: 'w1' }) }),
  }
  const [english, chinese] = (['en', 'zh-CN'] as const).map((language) =>
    renderReport(reportInput(failed, { language })).replace(/<script[\s\S]*?<\/script>/g, ''),
  )
  expect(english).toContain('w1 did not become ready in time.')
  expect(chinese).toContain('w1 未能及时就绪。')
  expect(chinese).not.toContain('The node was not ready')
  expect(english).toContain('</i>connection refused<')
  expect(chinese).toContain('</i>连接被拒绝<')
})

test('the shares of status codes add up to all responses, also if an iteration sends several requests', () => {
  const ledger = { ...HOUR.ledger, completed: 30, failed: 30 }
  const text = renderReport(reportInput({ ...HOUR, ledger, errors: [], statusCodes: { 200: 60, 500: 30 } }))
  const table = /Status codes[^]*?<\/table>/.exec(text.replace(/<script[^]*?<\/script>/g, ''))![0]
  expect(table.match(/\d+%/g)).toEqual(['67%', '33%'])
})

test('the points of one hour are reduced to at most 1200, without losing extremes or counts', () => {
  const { points } = summaryIn(packReport(reportInput(HOUR)))
  const peak = (summary: readonly Summary['points'][number][]): number =>
    Math.max(...summary.map(({ p99 }) => p99 ?? 0))
  const least = (summary: readonly Summary['points'][number][]): number =>
    Math.min(...summary.map(({ p50 }) => p50 ?? Infinity))
  expect(points.length).toBeLessThanOrEqual(1200)
  expect(peak(points)).toBeCloseTo(peak(HOUR.points), 1)
  expect(least(points)).toBeCloseTo(least(HOUR.points), 1)
  const responses = (all: readonly { heat: number[] }[]): number =>
    all.reduce((sum, { heat }) => sum + heat.reduce((part, n, i) => part + (i % 2 === 1 ? n : 0), 0), 0)
  expect(responses(points)).toBe(responses(HOUR.points))
  const failures = (all: readonly { errors: { count: number }[] }[]): number =>
    all.reduce((sum, { errors }) => sum + errors.reduce((part, { count }) => part + count, 0), 0)
  expect(failures(points)).toBe(failures(HOUR.points))
  for (const { p50, p95, p99, max } of points) expect(p50! <= p95! && p95! <= p99! && p99! <= max!).toBe(true)
})

test('the points of a short run are complete, except for the values per node', () => {
  const summary = syntheticSummary(5)
  const rounded = (value: unknown): unknown =>
    JSON.parse(
      JSON.stringify(value, (_, part: unknown) => (typeof part === 'number' ? Number(part.toPrecision(4)) : part)),
    )
  expect(rounded(summaryIn(packReport(reportInput(summary))).points)).toEqual(
    rounded(summary.points.map((point) => ({ ...point, nodes: [] }))),
  )
})

test('errors that occurred only in the warm-up keep their kind', () => {
  const summary = syntheticSummary(5)
  const errors = [{ kind: 'check' as const, status: 503, message: 'still starting', count: 7 }]
  const points = summary.points.map((point, i) => (i === 0 ? { ...point, warmup: true, errors } : point))
  expect(summaryIn(packReport(reportInput({ ...summary, points }))).points[0]!.errors).toEqual(errors)
})

test('the content security policy allows only the script of the report', () => {
  const text = renderReport(reportInput(syntheticSummary(5)))
  const script = /<script>([\s\S]*)<\/script>/.exec(text)?.[1] ?? ''
  expect(script.length).toBeGreaterThan(10_000)
  expect(readBack(text.slice(0, 2000))).toContain(
    `script-src 'sha256-${createHash('sha256').update(script).digest('base64')}'`,
  )
  expect(readBack(text.slice(0, 2000))).toContain("default-src 'none'")
  expect(text).not.toMatch(/(src|href)="?https?:/)
})

test.each([0, 1, 2])('the report of a run of %d seconds has no empty chart', (seconds) => {
  const text = renderReport(reportInput(syntheticSummary(seconds)))
  if (seconds === 0) expect(text).toContain('so there are no charts')
  else expect(text).toMatch(/class="dot accent" d="M[\d.]+ [\d.]+h0/)
})

test('the reports in both languages contain the same figures', () => {
  const summary = syntheticSummary(60)
  const figures = (language: 'en' | 'zh-CN'): string[] =>
    [...renderReport(reportInput(summary, { language })).matchAll(/<d[dt] class="figure">([^<]*)/g)].map(
      ([, figure = '']) => figure,
    )
  expect(figures('zh-CN')).toEqual(figures('en'))
  expect(renderReport(reportInput(summary, { language: 'zh-CN' }))).toContain('<html lang="zh-CN">')
})

test('transactions are marked, and follow the steps', () => {
  const [step] = HOUR.steps
  const named = (name: string): Summary['steps'][number] => ({ ...step!, name })
  const steps = [named('order'), named('pay'), { ...named('checkout'), transaction: true as const }]
  const tablesOf = (rows: Summary['steps']): string[] =>
    [...renderReport(reportInput({ ...HOUR, steps: rows })).matchAll(/<table[^]*?<\/table>/g)].map(([table]) => table)
  const tables = tablesOf(steps)
  const holding = (name: string): string | undefined => tables.findLast((table) => table.includes(`>${name}<`))
  expect(holding('order')).toMatch(/>pay<.*>checkout \(transaction\)</)
})

test('problems of the generator are in the language of the report', () => {
  const late = texts({ detail: engineMsg('health.sentLate', { ms: 5.5 }) })
  const problems = [{ atMs: 0, untilMs: 1000, kind: 'schedule-lag' as const, node: 'vm', ...late }]
  const page = (language: 'en' | 'zh-CN'): string =>
    renderReport(reportInput({ ...HOUR, health: { ok: false, problems } }, { language })).replace(/<script[^]*/, '')
  expect(page('en')).toContain('sent late by 5.5 ms')
  expect(page('zh-CN')).toContain('发送滞后 5.5 ms')
})

test('metrics of a script are in a table, in both languages', () => {
  const metrics: Summary['metrics'] = [
    { name: 'orders', type: 'counter', count: 1200, perSecond: 20 },
    { name: 'logins <ok>', type: 'rate', passed: 3, total: 4 },
  ]
  const report = (summary: Summary, language: 'en' | 'zh-CN'): string =>
    renderReport(reportInput(summary, { language })).replace(/<script[^]*/, '')
  for (const [language, title] of [
    ['en', '<h3 id="metrics">Metrics'],
    ['zh-CN', '<h3 id="metrics">指标'],
  ] as const) {
    const text = report({ ...HOUR, metrics }, language)
    for (const part of [title, 'orders', '1,200 (20/s)', 'logins &lt;ok&gt;', '75% (3 / 4)'])
      expect(text).toContain(part)
    expect(report(HOUR, language)).not.toContain(title)
  }
})

test('the report explains the hatched periods of its charts, if there are any in the visible time', () => {
  const explained = 'A load generator was late'
  const points = HOUR.points.map((point) => ({ ...point, problems: point.atMs === 60_000 ? ['cpu' as const] : [] }))
  const troubled = viewReport(packReport(reportInput({ ...HOUR, points, health: { ok: false, problems: [] } })))
  expect(overTime(troubled).text).toContain(explained)
  expect(overTime(troubled, { fromMs: 0, toMs: 90_000 }).text).toContain(explained)
  expect(overTime(troubled, { fromMs: 600_000, toMs: 900_000 }).text).not.toMatch(/was late|url\(#hatch/)
  const calm = HOUR.points.map((point) => ({ ...point, problems: [] }))
  expect(overTime(viewReport(packReport(reportInput({ ...HOUR, points: calm })))).text).not.toContain(explained)
})

test('rates in the report leave out the warm-up, like the counts that they come from', () => {
  const short = syntheticSummary(10)
  const text = renderReport(
    reportInput({
      ...short,
      points: short.points.map((point) => ({ ...point, warmup: point.atMs <= 5000 })),
      bytes: { sent: 0, received: 100_000 },
      nodes: [{ ...HOUR.nodes[0]!, started: 3900, completed: 3885 }],
    }),
  ).replace(/<script[^]*?<\/script>/g, '')
  expect(text).toContain('Received: 100 kB (20.0 kB/s)')
  expect(text).toContain('>777<')
})

test('the dots and labels of the rate chart lie on its line, also in a partial last second', () => {
  const short = syntheticSummary(4)
  const points = short.points.map((point) => ({ ...point, target: 100, completed: point.atMs > 3000 ? 50 : 100 }))
  const view = viewReport(packReport(reportInput({ ...short, points, run: { ...short.run, durationMs: 3500 } })))
  const dots = /class="dot accent" d="([^"]*)"/.exec(overTime(view).text)![1]!
  const heights = [...dots.matchAll(/ ([\d.]+)h0/g)].map(([, y]) => y)
  expect(heights).toEqual(Array.from({ length: 4 }, () => heights[0]))
  const labels = [...overTime(view).text.matchAll(/class="name[^"]*" x="[^"]*" y="([\d.]+)">(?:target|achieved)</g)]
  // Both lines end at the same height, so the second label is one line below the first.
  expect(labels.map(([, y]) => Math.round(Number(y) - Number(heights[0])))).toEqual([4, 18])
})
