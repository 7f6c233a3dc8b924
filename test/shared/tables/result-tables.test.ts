import { createPinia } from 'pinia'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { createSSRApp, h, shallowRef } from 'vue'
import { renderToString } from 'vue/server-renderer'
import { createMemoryHistory, createRouter } from 'vue-router'
import { renderSummary } from '../../../src/main/cli/output/summary.ts'
import { exportRun } from '../../../src/main/report/exports.ts'
import { provideRunCharts } from '../../../src/renderer/src/charts/run-charts.ts'
import { createTexts } from '../../../src/renderer/src/locales/use-text.ts'
import { generatorRows } from '../../../src/renderer/src/run/common/generators.ts'
import RunDetails from '../../../src/renderer/src/run/details/RunDetails.vue'
import { useOverview } from '../../../src/renderer/src/run/overview/use-overview.ts'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { tableText } from '../../../src/shared/locales/tables.ts'
import type { Language } from '../../../src/shared/messages/message.ts'
import { RARE_COUNT_NAMES } from '../../../src/shared/results/rare-counts.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { viewOfEnded } from '../../../src/shared/results/views/run-view.ts'
import { resultTables, sourceOfSummary, TABLES, type Topic } from '../../../src/shared/tables/result-tables.ts'
import { tableReader, type Table } from '../../../src/shared/tables/table.ts'
import { visibleText } from '../../support/visible-text.ts'
import { shopWithSteps } from '../stepped-run.ts'

// Charts need a canvas.
vi.mock('../../../src/renderer/src/charts/ChartSurface.vue', () => ({ default: () => null }))

const { run, summary: shop } = shopWithSteps(2, () => 20)
const times = (ms: number) => ({ ...shop.responseTime, p50: ms, p95: ms, p99: ms, max: ms })
const checks = [{ expression: 'cart is full', passed: 4321, failed: 12 }]
const node = { share: 0.5, started: 50, completed: 50, cpuPercent: 30, loopLagMsP99: 1, lostAtMs: null }
const held = { opened: 900, lost: 0, mostOpen: 822, messagesPerSecond: 1 }
const request = { method: 'GET', url: '/slow', atMs: 1000, status: 200, traceId: 'ab'.repeat(16) }

const length = (mean: number) => ({ min: 1, p50: mean, mean, p95: mean, max: mean })
const model = (firstMs: number) => ({
  ...{ chunks: 1, firstChunk: times(1), gap: times(5), firstText: times(firstMs), answers: 9, tokenGap: times(830) },
  ...{ tokens: 831, tokenRate: 832, answerLength: length(833), promptTokens: 1, promptLength: length(834) },
})

/** Has something for every table, each with figures of its own. */
const SUMMARY: Summary = {
  ...shop,
  requests: {
    ...shop.requests,
    ...Object.fromEntries(RARE_COUNT_NAMES.map((name, i) => [name, 701 + i])),
    redirects: [{ step: 'Save', to: '/login', count: 654 }],
    queues: [{ name: 'orders', put: 661, taken: 650, givenUp: 662, stillWaiting: 663, didNotFit: 664, left: 11 }],
  },
  statusCodes: { 200: 9000, 429: 987 },
  responseTimeByStatus: { 200: times(811), 429: times(812) },
  responseTime: { ...shop.responseTime, p90: 813 },
  phases: { ...shop.phases, tls: times(814) },
  goodput: { requests: 826, share: 0.75, perSecond: 82.7 },
  stream: { ...model(828), chunks: 60, firstChunk: times(815) },
  steps: shop.steps.map((one) => ({ ...one, stream: { chunks: 823, firstChunk: times(824), gap: times(825), held } })),
  metrics: [{ name: 'basket', type: 'gauge', value: 816, min: 1, max: 900 }],
  checks,
  errors: [{ kind: 'reset', status: 0, message: 'hung up', count: 817, firstAtMs: 0, samples: [] }],
  tracing: {
    serverTiming: [{ name: 'db', count: 5, mean: 818, ...times(818) }],
    slowest: [{ ...request, responseTimeMs: 819, phases: { blocked: 1, waiting: 1, receiving: 1 } }],
  },
  nodes: ['east', 'west'].map((name) => ({ ...node, id: name, name })),
  scenarios: shop.scenarios!.map((one) => ({
    ...one,
    checks,
    responseTime: times(820),
    statusCodes: { 418: 821 },
    steps: one.steps.map((step, i) => ({
      ...step,
      stream: i === 0 ? model(829) : { chunks: 835, firstChunk: times(836), gap: times(837) },
    })),
  })),
}

/** A line that each table has in every output. */
const LINES: Record<string, RegExp> = {
  'rare-counts': /701/,
  redirects: /Save → \/login.*654|654.*Save → \/login/,
  queues: /orders.*661.*650.*662.*663.*664.*11/,
  codes: /429.*987.*812 ms/,
  'scenario-codes': /buy.*418 \(821\)/,
  checks: /cart is full.*4,321.*12/,
  errors: /hung up.*817/,
  percentiles: /p90.*813 ms/,
  phases: /TLS.*814 ms/,
  streams: /(first chunk|首块时间).*815 ms/,
  goodput: /826.*75%.*82\.7 req\/s/,
  answers: /TTFT.*828 ms.*828 ms.*828 ms/,
  tokens: /831.*832.*833/,
  'answer-parts': /buy › s\d.*829 ms.*829 ms.*830 ms.*832.*834.*833/,
  'stream-parts': /buy › s\d.*835.*836 ms.*837 ms/,
  'held-parts': /buy.*822.*0.*823.*824 ms.*825 ms/,
  'server-timing': /db.*818 ms/,
  'slowest-requests': /\/slow.*819 ms|819 ms.*\/slow/,
  metrics: /basket.*816 \(1 – 900\)/,
  scenarios: /buy.*820 ms/,
  generators: /west.*50%/,
}
/** The steps are described in `shared/compare/step-table.ts`, because comparisons show them too. */
const STEPS = /buy › s2.*100.*20\.0 ms/

function report(format: 'md' | 'html', summary: Summary, language: Language): Promise<string> {
  return exportRun(format, { summary, spec: null, baseline: null }, { language, now: 0, zone: 'UTC' })
}

/** The details of the run screen, with all sections open. */
function screen(summary: Summary, language: Language): Promise<string> {
  const view = viewOfEnded(run.run, summary)
  const app = createSSRApp({
    setup() {
      provideRunCharts(shallowRef([]), shallowRef(view))
      const overview = useOverview(() => view).value
      const generators = generatorRows(view, summary.points, [], ['east', 'west'])
      const props = { view, shown: view, overview, shownOverview: overview, generators, evidence: null }
      return () => h(RunDetails, { ...props, folds: { isOpen: () => true } })
    },
  })
  const router = createRouter({ history: createMemoryHistory(), routes: [] })
  app.provide(BRIDGE, { on: () => () => {}, invoke: () => new Promise(() => {}) })
  return renderToString(app.use(createPinia()).use(router).use(createTexts(language)))
}

const OUTPUTS: Record<string, (summary: Summary, language: Language) => Promise<string> | string> = {
  terminal: (summary, language) => renderSummary(summary, language, false),
  Markdown: (summary, language) => report('md', summary, language),
  HTML: async (summary, language) => visibleText(await report('html', summary, language)),
  screen: async (summary, language) => visibleText(await screen(summary, language)),
}
const TOPICS = Object.keys(TABLES) as Topic[]

test('the sample has rows for every table', () => {
  const reader = tableReader('en', 'full', ({ message }) => message)
  const ids = TOPICS.flatMap((topic) => resultTables(topic, sourceOfSummary(SUMMARY, []), reader)).map(({ id }) => id)
  expect(ids).toHaveLength(Object.values(TABLES).flat().length)
  expect(ids.toSorted()).toEqual(Object.keys(LINES).toSorted())
})

describe.each(Object.entries(OUTPUTS))('%s', (_, render) => {
  test.each(['en', 'zh-CN'] as const)('has every table and every rare count, in %s', async (language) => {
    const text = await render(SUMMARY, language)
    for (const [id, line] of Object.entries({ ...LINES, steps: STEPS })) expect(text, id).toMatch(line)
    const lines = text.toLowerCase().split('\n')
    for (const name of RARE_COUNT_NAMES) {
      const label = tableText[`rare.${name}`][language].toLowerCase()
      expect(
        lines.find((line) => line.includes(label)),
        name,
      ).toContain(String(SUMMARY.requests[name]))
    }
  })

  test('shows a table that is added to any topic', async () => {
    for (const topic of TOPICS) {
      const rows = [[{ text: `new in ${topic}` }, { text: '12345' }]]
      TABLES[topic].push((): Table => ({ id: `new-${topic}`, title: 'New', heads: ['Name', 'Size'], rows }))
      onTestFinished(() => void TABLES[topic].pop())
    }
    const text = await render(SUMMARY, 'en')
    for (const topic of TOPICS) expect(text).toMatch(new RegExp(`new in ${topic}.*12345`))
  })
})

test('text from a result cannot move the cursor of the terminal, or be markup in Markdown', async () => {
  const link = 'https://t.example/{traceId}?a=(b|c)'
  const name = '\u001b[2J<b>|@team'
  const summary = { ...SUMMARY, checks: [{ ...checks[0]!, expression: name }], tracing: { ...SUMMARY.tracing!, link } }
  expect(renderSummary(summary, 'en', false)).not.toContain('\u001b')
  const text = await report('md', summary, 'en')
  expect(text).toContain('\\[2J\\<b\\>\\|@\u200bteam | 4,321 |')
  expect(text).toContain('?a=%28b%7cc%29) |')
})
