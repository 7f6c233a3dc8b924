import type { RunTotals, RunView, ScenarioView } from '../../src/shared/results/run.ts'
import type { Point, StepPoint, StepResult } from '../../src/shared/results/summary.ts'
import type { ScenarioSpec, TaskSpec } from '../../src/shared/task/task.ts'
import { NO_TOTALS, PLAN, SPEC } from './synthetic-run.ts'

/** A run with four scenarios: two by rate, one that begins later, and one by virtual users. */

const REQUEST = { method: 'GET', url: 'https://staging.shop.test/products', headers: {} }
const SCENARIOS: Record<string, ScenarioSpec> = {
  browse: { load: { stages: SPEC.load.stages! }, request: REQUEST, checks: ['status == 200'] },
  buy: {
    load: { stages: SPEC.load.stages! },
    steps: ['login', 'add to basket', 'pay'].map((name) => ({ name, request: { ...REQUEST, method: 'POST' } })),
    checks: ['status in 200-201', '$.paid == true'],
    thresholds: ['p95<30ms', 'errors<1%'],
  },
  'nightly export': { load: { rate: 40, duration: '30s', startAfter: '4m' }, request: REQUEST },
  support: { load: { connections: 25, duration: '5m' }, request: REQUEST, thresholds: ['p99<500ms'] },
}
export const SCENARIO_SPEC: TaskSpec = { ...SPEC, name: 'shop', scenarios: SCENARIOS }

/** For each scenario: its share of the load, and the factor for its response times. */
const PARTS: Record<string, [load: number, time: number]> = {
  browse: [0.78, 0.6],
  buy: [0.2, 1],
  'nightly export': [0, 1],
  support: [0.02, 1.4],
}

export function withScenarios(view: RunView): RunView {
  const scenarios = Object.keys(SCENARIOS).map((name) => scenarioView(view, name))
  return {
    ...view,
    run: { ...view.run, taskName: 'shop', spec: SCENARIO_SPEC },
    steps: scenarios.map(({ name, totals }) => stepOf(name, totals)),
    scenarios,
  }
}

function scenarioView(view: RunView, name: string): ScenarioView {
  const [load, time] = PARTS[name] ?? [0, 1]
  const { run, events: _, nodes: __, ...results } = view
  const isLate = name === 'nightly export'
  const plan: ScenarioView['plan'] = isLate
    ? [
        [0, 0],
        [240_000, 0],
        [240_000, 40],
        [270_000, 40],
      ]
    : name === 'support'
      ? []
      : PLAN.map(([ms, rate]) => [ms, rate * load])
  return {
    ...results,
    name,
    status: run.status,
    plan,
    totals: isLate ? NO_TOTALS : part(view.totals, load, time),
    recent: isLate ? NO_TOTALS : { ...part(view.recent, load, time), ...(plan.length === 0 && { targetRate: null }) },
    thresholds:
      name === 'buy'
        ? [
            { expression: 'p95<30ms', value: 40.6, unit: 'ms', ok: false, failingSinceMs: 151_000 },
            { expression: 'errors<1%', value: 0.42, unit: '%', ok: true, failingSinceMs: null },
          ]
        : name === 'support'
          ? [{ expression: 'p99<500ms', value: 157, unit: 'ms', ok: true, failingSinceMs: null }]
          : [],
    sentence:
      name === 'buy'
        ? { key: 'live.failing', params: { name: 'p95', expression: 'p95<30ms', since: '02:31', value: '40.6 ms' } }
        : { key: 'live.passing', params: { n: 1 } },
    tone: name === 'buy' ? 'bad' : 'ok',
    errors: isLate ? [] : view.errors.slice(name === 'buy' ? 0 : 1, name === 'buy' ? 4 : 2),
    checks: (SCENARIOS[name]?.checks ?? []).map((expression, i) => ({ expression, passed: 170_112, failed: i * 412 })),
    steps:
      name === 'buy'
        ? SCENARIOS.buy!.steps!.map((step, i) => stepOf(step.name, part(view.totals, 0.2, 0.4 + i / 3)))
        : [],
  }
}

function part(totals: RunTotals, load: number, time: number): RunTotals {
  const scaled = (name: keyof RunTotals, by: number): number => Math.round((totals[name] ?? 0) * by * 100) / 100
  const counts = ['targetRate', 'achievedRate', 'planned', 'started', 'completed', 'failed', 'inFlight'] as const
  const times = ['p50', 'p90', 'p95', 'p99', 'p999', 'max', 'serviceP50', 'serviceP99'] as const
  return {
    ...totals,
    ...Object.fromEntries(counts.map((name) => [name, Math.round(scaled(name, load))])),
    ...Object.fromEntries(times.map((name) => [name, scaled(name, time)])),
  }
}

function stepOf(name: string, { completed, failed, p50, p95, p99, max }: RunTotals): StepResult {
  const times = {
    unit: 'ms',
    min: 1,
    mean: p50,
    p50,
    p75: p50,
    p90: p95,
    p95,
    p99,
    'p99.9': max,
    'p99.99': max,
    max,
  } as const
  return { name, requests: completed, failed, responseTime: times, serviceTime: times }
}

/** The same seconds with the results of each scenario. */
export function withScenarioPoints(points: readonly Point[]): Point[] {
  return points.map((point) => ({
    ...point,
    steps: Object.values(PARTS).map(([load, time]) => partOf(point, load, time)),
  }))
}

function partOf(point: Point, load: number, time: number): StepPoint {
  const of = (ms: number | null): number | null => (ms === null || load === 0 ? null : ms * time)
  const { completed, failed, p50, p90, p95, p99, p999, max, serviceP99, heat } = point
  return {
    completed: Math.round(completed * load),
    failed: Math.round(failed * load),
    ...{
      p50: of(p50),
      p90: of(p90),
      p95: of(p95),
      p99: of(p99),
      p999: of(p999),
      max: of(max),
      serviceP99: of(serviceP99),
    },
    heat:
      load === 0
        ? []
        : heat.map((value, i) =>
            i % 2 === 0 ? Math.max(0, value + Math.round(Math.log10(time) * 8)) : Math.ceil(value * load),
          ),
  }
}
