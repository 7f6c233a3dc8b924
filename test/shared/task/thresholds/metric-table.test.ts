import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { k6DataOf } from '../../../../src/main/report/k6-data.ts'
import {
  EVERYTHING,
  FIGURES,
  metricLabel,
  setMetric,
} from '../../../../src/renderer/src/editor/checks/threshold-choices.ts'
import { newThreshold, thresholdRow, thresholdText } from '../../../../src/renderer/src/editor/checks/threshold-form.ts'
import { dictionary } from '../../../../src/renderer/src/locales/index.ts'
import { translate } from '../../../../src/shared/locales/translate.ts'
import { wordsIn } from '../../../../src/shared/locales/words.ts'
import { shownThreshold } from '../../../../src/shared/results/counting/figures/threshold-value.ts'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import type { Summary } from '../../../../src/shared/results/summary.ts'
import { resultOf } from '../../../../src/shared/results/verdict/run-state.ts'
import { thresholdLabel } from '../../../../src/shared/results/views/labels.ts'
import { newRun } from '../../../../src/shared/results/views/run-view.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { isK6Metric } from '../../../../src/shared/task/thresholds/k6-metrics.ts'
import {
  hasScope,
  metricOfThreshold,
  METRICS,
  needsStatistic,
  type Metric,
} from '../../../../src/shared/task/thresholds/metric-table.ts'
import { parseThreshold, thresholdOf } from '../../../../src/shared/task/thresholds/threshold-parser.ts'
import { formatThreshold } from '../../../../src/shared/task/thresholds/threshold.ts'
import { histogramOf, sample, spec, times } from '../../samples.ts'

const CHINESE = /\p{Script=Han}/u

function written(metric: Metric): string {
  return needsStatistic(metric) ? `${metric.name}.p95`.replace(/^response\./, '') : metric.name
}

/** Two seconds of a step `chat` whose responses are streamed. */
function summaryWith(thresholds: string[]): Summary {
  const single = spec({ rate: 10, duration: '2s' }, thresholds)
  const task = { ...single, steps: [{ name: 'chat', request: single.request }] }
  const load = compileLoad(task.load)
  const aggregate = new RunAggregate(task, load)
  const ms20 = histogramOf(times(10, 20_000)).encode()
  const held = { opened: 10, lost: 0, open: 10 }
  const ofModels = {
    tokens: 50,
    promptTokens: 9,
    firstText: ms20,
    tokenGap: ms20,
    textGap: ms20,
    tokensPerSecond: ms20,
  }
  const stream = { held, chunks: 30, firstChunk: ms20, gap: ms20, ...ofModels }
  const steps = [{ requests: 10, failed: 0, response: ms20, service: ms20, stream }]
  for (const second of [0, 1]) {
    const one = sample(second, { response: times(10, 20_000), steps })
    aggregate.add('a', { ...one, tally: { ...one.tally, stream } })
    aggregate.closeSecond(second)
  }
  aggregate.end(2000)
  const run = newRun({ id: 'T1', spec: task }, 'R1', 1_700_000_000_000)
  const nodes = [{ id: 'a', name: 'desk', share: 1 }]
  return resultOf({ version: '1.0.0', run, load, lane: 'http1', nodes, events: [] }, aggregate, [], {
    status: 'finished',
  })
}

describe.each(METRICS)('the metric $name', (metric) => {
  const name = written(metric)
  const unit = metric.name === 'goodput' ? '/s' : metric.unit
  const [met, missed] = ['>=', '<'].map((operator) => `${name}${operator}0${unit}`)
  const expression = `${name}<5${unit}`

  test('is parsed in any case, and written back', () => {
    for (const text of [expression, `${name.toUpperCase()} < 5${unit}`]) {
      const threshold = thresholdOf({ expression: text })!
      expect(metricOfThreshold(threshold)).toBe(metric)
      expect(formatThreshold(threshold)).toBe(expression)
    }
  })

  test('is accepted and offered only in its scopes', () => {
    const texts = [`chat: ${expression}`, `iteration_duration: ${expression}`, `${name}{status:200}<5${unit}`]
    expect(texts.map((text) => parseThreshold(text).ok)).toEqual(
      (['step', 'iteration', 'status'] as const).map((scope) => hasScope(metric, scope)),
    )
    for (const scope of ['step', 'transaction', 'iteration'] as const)
      expect(FIGURES[scope].includes(metric.name)).toBe(hasScope(metric, scope))
  })

  test('is judged, and its judgement is in the k6 summary', () => {
    const scopes = hasScope(metric, 'step') ? ['', 'chat: '] : ['']
    const summary = summaryWith(scopes.flatMap((scope) => [scope + met, scope + missed]))
    const judged = (ok: boolean): object => ({ ok, unit, value: expect.any(Number) })
    expect(summary.thresholds).toMatchObject(scopes.flatMap(() => [judged(true), judged(false)]))
    const { metrics } = k6DataOf(summary)
    for (const [i, { expression: shown, ok, value }] of summary.thresholds.entries()) {
      const gauge = `stampede_threshold{${shown}}`
      const k6Name = metric.k6Name === null ? gauge : `${metric.k6Name}${i < 2 ? '' : '{name:chat}'}`
      expect(metrics[k6Name]?.thresholds?.[shown]).toEqual({ ok })
      if (metric.k6Name === null) expect(metrics[gauge]!.values['value']).toBe(value)
    }
  })

  test('has its texts in both languages', () => {
    const [en, zh] = (['en', 'zh-CN'] as const).map((language) => {
      const words = wordsIn(language, dictionary)
      const subject = shownThreshold({ expression, value: 7, unit: metric.unit, ok: false }).name
      return {
        choice: words(`threshold.of.${metric.name}`),
        field: metricLabel(name, words),
        result: thresholdLabel(expression, words),
        verdict: typeof subject === 'string' ? subject : translate(language, subject),
      }
    })
    expect(Object.values(en).join()).not.toMatch(/figure\.|[{}]|\p{Script=Han}/u)
    expect(zh.choice).toMatch(CHINESE)
    if ('ofStream' in metric) return
    expect(zh.field).toMatch(CHINESE)
    if (metric.name !== 'response') expect(zh.result).toMatch(CHINESE)
    if (!needsStatistic(metric)) expect(zh.verdict).toMatch(CHINESE)
  })

  test('can be chosen in the editor, and comes back from it unchanged', () => {
    const row = newThreshold('max')
    setMetric(row, EVERYTHING, { figure: metric.name, stat: 'p95' })
    expect(thresholdText(row)).toBe(`${name}${metric.initial.join('')}${metric.unit}`)
    expect(thresholdRow(thresholdText(row))).toEqual(row)
    expect(thresholdText(thresholdRow(expression))).toBe(expression)
  })

  test('is in a table of the manual', () => {
    const rows = ['checks', 'language-models']
      .flatMap((page) =>
        readFileSync(new URL(`../../../../docs/reference/${page}.md`, import.meta.url), 'utf8').split('\n'),
      )
      .filter((line) => /^\| `[^|]*[<>]/.test(line))
    const named = rows
      .flatMap((line) => [...line.matchAll(/`([^`]+)`/g)].map(([, code]) => code))
      .map((code) => metricOfThreshold(thresholdOf({ expression: code }) ?? { metric: code })?.name)
    expect(named).toContain(metric.name)
  })
})

// `rate` is only shown under `http_reqs`.
test.each(METRICS.filter(({ name, k6Name }) => name !== 'rate' && isK6Metric(k6Name ?? '')))(
  'a threshold of k6 on $k6Name limits $name',
  ({ name, kind, k6Name }) => {
    const condition = { time: 'p(95)<5', share: 'rate<0.5', count: 'count<5' }[kind]
    expect(thresholdOf({ expression: `${k6Name}: ${condition}` })?.metric).toBe(name)
  },
)
