import { describe, expect, test } from 'vitest'
import { runLine } from '../../src/main/cli/output/history-lines.ts'
import { renderSummary } from '../../src/main/cli/output/summary.ts'
import { exportRun } from '../../src/main/report/exports.ts'
import { packReport, secondsIn } from '../../src/main/report/page/data.ts'
import { usersOf, viewOfScenario } from '../../src/renderer/src/labels/scenario-view.ts'
import { packSeconds } from '../../src/renderer/src/stores/packed-seconds.ts'
import { metricFigure } from '../../src/shared/compare/measurements.ts'
import { count, latency, percent, rate } from '../../src/shared/format.ts'
import { factsOfView } from '../../src/shared/overview/facts.ts'
import { loadOfSummary } from '../../src/shared/overview/reached-load.ts'
import { handledIn } from '../../src/shared/results/counting/series/second-counts.ts'
import { viewOfEnded } from '../../src/shared/results/views/run-view.ts'
import { secondsOfStep } from '../../src/shared/results/views/step-seconds.ts'
import { stretchOf } from '../../src/shared/results/views/stretch.ts'
import { sum } from '../../src/shared/sum.ts'
import { sendingEndMs } from '../../src/shared/task/load/run-rates.ts'
import { hasScope, METRICS, needsStatistic } from '../../src/shared/task/thresholds/metric-table.ts'
import { asScenarios, asTask, generateRun } from './measured-runs.ts'

/** `RUNS=200` tries more. */
const SEEDS = Array.from({ length: Number(process.env['RUNS'] ?? 12) }, (_, i) => i + 1)

/** Thresholds on each row of the table, as a count and as a rate. */
function allThresholds(hasRate: boolean, metrics = METRICS): string[] {
  return metrics
    .filter(({ name }) => hasRate || name !== 'rate')
    .flatMap((metric) => {
      const name = needsStatistic(metric) ? `${metric.name}.p95`.replace(/^response\./, '') : metric.name
      const rates = metric.name === 'stream.open' ? [] : ['/s']
      const units = metric.kind === 'count' ? [metric.name === 'goodput' ? '%' : '', ...rates] : [metric.unit]
      return units.map((unit) => `${name}>=5${unit}`)
    })
}

const THRESHOLDS = ['p95<1s', 'errors<50%', 'requests>=1/s', 'iterations>=1/s', 'http_req_failed: rate<0.9']

describe.each(SEEDS)('generated run %i', (seed) => {
  let generated: ReturnType<typeof generateRun> | undefined
  let summarized: Promise<ReturnType<typeof asTask>[]> | undefined
  const generate = () => (generated ??= generateRun(seed))
  /** One workload as a task, and all as scenarios. */
  const results = () =>
    (summarized ??= generate().then(({ nodeIds, workloads }) => [
      asTask(nodeIds, workloads[0]!, THRESHOLDS),
      asScenarios(nodeIds, workloads, THRESHOLDS),
    ]))

  test('a task equals its only scenario', async () => {
    const { nodeIds, workloads } = await generate()
    const thresholds = allThresholds(workloads[0]!.users === null)
    const task = asTask(nodeIds, workloads[0]!, thresholds).summary
    const parent = asScenarios(nodeIds, workloads.slice(0, 1), thresholds).summary
    const ofParts = allThresholds(
      false,
      METRICS.filter((metric) => hasScope(metric, 'step')),
    )
    const byName = asScenarios(
      nodeIds,
      workloads.slice(0, 1),
      ofParts.map((one) => `s0: ${one}`),
    ).summary
    const figuresOf = ({
      run,
      ledger,
      requests,
      rate,
      unanswered,
      responseTime,
      serviceTime,
      statusCodes,
      ...more
    }) => {
      const { users, durationMs } = run
      const { bytes, stream, metrics, goodput } = more
      return {
        goodput,
        users,
        durationMs,
        ledger,
        requests,
        rate,
        unanswered,
        responseTime,
        serviceTime,
        statusCodes,
        bytes,
        stream,
        metrics,
      }
    }
    const valuesOf = ({ thresholds }) => thresholds.map(({ expression, value, ok }) => [expression, value, ok])
    expect(valuesOf(parent)).toEqual(valuesOf(task))
    expect(valuesOf(task)).toEqual(
      expect.arrayContaining(valuesOf(byName).map(([name, ...rest]) => [name.slice(4), ...rest])),
    )
    expect(figuresOf(parent)).toEqual(figuresOf(task))
    expect(figuresOf(parent.scenarios![0]!)).toEqual(figuresOf(task))
    expect(parent.verdict).toBe(task.verdict)
  })

  test('all outputs have the same number of users', async () => {
    const { workloads } = await generate()
    const [task, parent] = await results()
    expect(task.summary.run.users ?? null).toBe(workloads[0]!.users)
    const view = viewOfEnded(parent.run, parent.summary)
    const ofScenarios = view.scenarios!.map((one) => factsOfView(viewOfScenario(view, one)).load.users?.amount ?? null)
    expect(ofScenarios).toEqual(workloads.map(({ users }) => users))
    for (const { run, summary } of [task, parent].filter(({ summary }) => summary.rate.target === null)) {
      const { users } = summary.run
      const view = viewOfEnded(run, summary)
      const shown = [run.headline!.users, usersOf(view), factsOfView(view).load.users!.amount]
      const ofReports = [run.spec, null].map((spec) => loadOfSummary(summary, spec).users!.amount)
      expect([...shown, ...ofReports]).toEqual([users, users, users, users, users])
      expect(runLine(run)).toContain(` ${users} users`)
      expect(renderSummary(summary, 'en', false, null, run.spec)).toMatch(new RegExp(`Users +${users}\\b`))
      expect(await exported('md', run, summary)).toContain(` ${users} users`)
      // For k6, the iterations of a rate have users too.
      if (summary.scenarios?.some(({ rate }) => rate.target !== null)) continue
      const { vus, vus_max } = JSON.parse(await exported('k6', run, summary)).metrics
      expect([vus.values.max, vus_max.values.max]).toEqual([users, users])
    }
  })

  test('the goodput is a part of the requests, in its count and in its rate', async () => {
    for (const { summary } of await results())
      for (const { goodput, requests } of [summary, ...(summary.scenarios ?? [])]) {
        expect(goodput!.requests).toBeLessThanOrEqual(requests.sent)
        expect(goodput!.perSecond).toBeLessThanOrEqual(requests.perSecond)
      }
  })

  test('all outputs have the same counts, rates and times', async () => {
    for (const { run, summary } of await results()) {
      const { ledger, requests, responseTime } = summary
      const [p95, errors, perSecond, , failedRequests] = summary.thresholds.map(({ value }) => value!)
      const { totals } = viewOfEnded(run, summary)
      const { metrics: k6 } = JSON.parse(await exported('k6', run, summary))
      const ended = totals.endedRequests!
      const same = (digits: number, ...values: number[]) =>
        expect(values.map((value) => value / (values[0] || 1))).toEqual(
          values.map(() => expect.closeTo(values[0] === 0 ? 0 : 1, digits)),
        )
      same(
        9,
        responseTime.p95!,
        p95!,
        totals.p95!,
        run.headline!.time.ms!,
        k6.http_req_duration.values['p(95)'],
        metricFigure('p95', summary)!,
      )
      same(
        4,
        ledger.failed / ledger.completed,
        errors! / 100,
        totals.errorRate!,
        run.headline!.errorRate,
        metricFigure('errors', summary)!,
      )
      same(4, ended.failed / ended.requests, failedRequests!, k6.http_req_failed.values.rate)
      same(
        9,
        summary.rate.achieved,
        k6.iterations.values.rate,
        totals.achievedRate,
        run.headline!.achievedRate,
        metricFigure('rate', summary)!,
      )
      same(2, requests.perSecond, perSecond!, totals.requestRate!, run.headline!.requestRate!, k6.http_reqs.values.rate)
      expect([k6.http_reqs.values.count, k6.iterations.values.count]).toEqual([requests.sent, ledger.completed])
      for (const text of [renderSummary(summary, 'en', false, null, run.spec), await exported('md', run, summary)])
        for (const figure of [
          latency(p95!),
          rate(summary.rate.achieved, 'iter/s'),
          rate(requests.perSecond),
          percent(ended.failed / ended.requests),
          `${count(ended.failed)} of ${count(ended.requests)}`,
        ])
          expect(text).toContain(figure)
    }
  })

  test('a zoom over the whole run equals the run, and the rates of its parts add up', async () => {
    for (const { run, summary } of await results()) {
      const { totals } = viewOfEnded(run, summary)
      const points = packSeconds(summary.points)
      const measured = points.filter(({ warmup }) => !warmup)
      const { achievedRate, requestRate, completed, failed, errorRate, p50, p95, p99, max } = totals
      const whole = stretchOf(measured, 's', { points, totals })
      expect(whole).toMatchObject({ achievedRate, requestRate, completed, failed, errorRate, p50, p95, p99, max })
      if (measured.length < points.length) continue
      const answered = (results = summary) => results.ledger.completed - results.unanswered!
      const parts = [points.slice(0, 3), points.slice(3)].map((part) => stretchOf(part)!)
      const inParts = sum(parts.map(({ achievedRate, fromMs, toMs }) => (achievedRate * (toMs - fromMs)) / 1000))
      expect(inParts / answered()).toBeCloseTo(1, 2)
      expect(sum(parts.map((part) => part.completed))).toBe(completed)
      const report = secondsIn(packReport({ summary, requests: [] } as never))
      expect(sum(report.map(handledIn))).toBe(answered())
      summary.scenarios?.forEach((one, scenario) =>
        expect(sum(secondsOfStep(points, { scenario }).map(handledIn))).toBe(answered(one as never)),
      )
    }
  })

  test('scenarios, steps and nodes add up to their total', async () => {
    const [task, parent] = await results()
    const { scenarios = [], ledger, requests, rate } = parent.summary
    for (const name of Object.keys(ledger)) expect(sum(scenarios.map((one) => one.ledger[name]))).toBe(ledger[name])
    expect(sum(scenarios.map((one) => one.requests.sent))).toBe(requests.sent)
    const { workloads } = await generate()
    const periods = workloads.map(({ load, stopAtMs }) => [load.warmupMs, sendingEndMs(load, stopAtMs)].join())
    if (new Set(periods).size === 1) {
      expect(sum(scenarios.map((one) => one.rate.achieved)) / rate.achieved).toBeCloseTo(1, 1.7)
      expect(sum(scenarios.map((one) => one.requests.perSecond)) / requests.perSecond).toBeCloseTo(1, 1.7)
    } else {
      const sendingMs = Math.max(...workloads.map(({ load, stopAtMs }) => sendingEndMs(load, stopAtMs)))
      const fromMs = Math.min(...workloads.map(({ load }) => load.warmupMs))
      expect(rate.achieved).toBeLessThanOrEqual((1010 * ledger.completed) / (sendingMs - fromMs))
    }
    for (const { summary } of [task, parent]) {
      const { nodes, ledger, requests, steps, scenarios } = summary
      const ofSteps = (scenarios?.flatMap((one) => one.steps) ?? steps).filter(({ transaction }) => !transaction)
      expect(sum(nodes.map(({ completed }) => completed))).toBe(ledger.completed)
      expect(sum(nodes.map((node) => node.requests!))).toBe(requests.sent)
      expect(sum(ofSteps.map((one) => one.requests))).toBe(requests.sent)
      for (const one of scenarios ?? [summary]) {
        const rates = one.steps.map(({ transaction, perSecond }) => (transaction ? 0 : perSecond!))
        expect(sum(rates) / one.requests.perSecond).toBeCloseTo(1, 1.7)
      }
    }
  })
})

function exported(format: 'md' | 'k6', run, summary): Promise<string> {
  return exportRun(format, { summary, spec: run.spec, baseline: null }, { language: 'en' })
}
