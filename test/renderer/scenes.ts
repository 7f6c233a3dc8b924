import type { Distribution, Point } from '../../src/shared/results/summary.ts'
import { upgradeEnding } from '../../src/shared/upgrade/ending.ts'
import type { RunView } from '../../src/shared/results/run.ts'
import type { Script } from './scripted-bridge.ts'
import { goingOn, searchOfUsers, searchViews } from './capacity-scenes.ts'
import { clusterScenes, scriptedNode } from './cluster-scenes.ts'
import { compareScenes } from './compare-scenes.ts'
import { editorScenes } from './editor-scenes.ts'
import { recordScenes } from './record-scenes.ts'
import { ALONE, emptyScript, scriptedTask } from './scripted-bridge.ts'
import { withScenarioPoints, withScenarios } from './scenario-scenes.ts'
import { NO_TOTALS, points, runView, SPEC, withSteps } from './synthetic-run.ts'
import { withTarget } from './target-scenes.ts'

/** A screen in a certain state. */
export interface Scene {
  path: string
  script: Script
  /** Called when the screen is shown. */
  act?: (page: Document) => void
}

const NOW = Date.now()

export const SCENES: Record<string, () => Scene> = {
  live: () => live((view) => view),
  bottleneck: () => live(bottleneck, 192, true),
  target: () =>
    live((view) => ({
      ...view,
      tone: 'warn',
      sentence: { key: 'live.bound', params: { achieved: '9,870 req/s', target: '12,000 req/s', waiting: '1,846' } },
      recent: { ...view.recent, achievedRate: 9870, inFlight: 1846 },
    })),
  users: () =>
    live((view) => ({
      ...view,
      plan: [],
      users: [
        [0, 0],
        [60_000, 400],
        [240_000, 400],
        [300_000, 0],
      ],
    })),
  starting: () => live(starting, 0),
  stopping: () =>
    live((view) => ({
      ...view,
      run: { ...view.run, status: 'stopping' },
      pending: { order: 'stop', waitingFor: ['w3'], of: 4 },
    })),
  changing: () =>
    live((view) => ({ ...view, pending: { order: 'rate', waitingFor: ['w1', 'w3'], of: 4, toRate: 15_000 } })),
  short: () => live(short, 2),
  done: () => live(done, 300),
  details: () => ({
    ...live(done, 300),
    act: (page) => {
      for (const button of page.querySelectorAll<HTMLElement>('[data-fold] > h2 > [aria-expanded="false"]'))
        button.click()
      page.querySelector<HTMLElement>('[aria-expanded="false"].row')?.click()
    },
  }),
  /** One hour, to measure the cost of drawing. */
  long: () =>
    live(
      (view) => ({
        ...view,
        plannedMs: 7_200_000,
        plan: [
          [0, 12_000],
          [7_200_000, 12_000],
        ],
      }),
      3600,
    ),
  silent: () => live(silent, 30),
  ...compareScenes(NOW, withTasks, () => live(done, 300)),
  second: () => ({
    ...live(steps, 192, false, withSteps),
    act: () => {
      const chart = document.querySelector<HTMLElement>('[data-testid="chart-overview"]')
      for (const key of [...Array<string>(52).fill('ArrowLeft'), ' '])
        chart?.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }))
    },
  }),
  steps: () => live(steps, 192, false, withSteps),
  'steps-one': () => ({
    ...live(steps, 192, false, withSteps),
    act: () => void document.querySelectorAll<HTMLElement>('[data-testid="slowest-parts"] li button')[1]?.click(),
  }),
  scenarios: () => live(withScenarios, 192, false, withScenarioPoints),
  'scenarios-one': () => ({
    ...live(withScenarios, 192, false, withScenarioPoints),
    act: () => void document.querySelectorAll<HTMLElement>('[data-testid="scenario-row"] button')[2]?.click(),
  }),
  'scenarios-done': () => live((view) => withScenarios(done(view)), 300, false, withScenarioPoints),
  metrics: () => live(withMetrics),
  first: () => ({ path: '/tasks', script: emptyScript(NOW) }),
  tasks: () => ({ path: '/tasks', script: withTasks() }),
  palette: () => ({
    path: '/tasks',
    script: withTasks(),
    act: () => window.dispatchEvent(new KeyboardEvent('keydown', { key: 'k', ctrlKey: true })),
  }),
  'task-menu': () => ({ path: '/tasks', script: withTasks() }),
  editor: () => ({ path: '/tasks/t2', script: withTasks() }),
  'editor-new': () => ({ path: '/tasks/new', script: withTasks() }),
  history: () => ({ path: '/history', script: withTasks() }),
  'history-empty': () => ({ path: '/history', script: emptyScript(NOW) }),
  nodes: () => ({ path: '/nodes', script: withTasks() }),
  ...clusterScenes(NOW, withTasks),
  capacity: () => ({ path: '/capacity', script: { ...withTasks(), searches: searchViews(NOW) } }),
  'capacity-users': () => ({ path: '/capacity', script: { ...withTasks(), searches: [searchOfUsers(NOW)] } }),
  'capacity-running': () => ({ path: '/capacity', script: { ...withTasks(), searches: goingOn(NOW) } }),
  'capacity-empty': () => ({ path: '/capacity', script: emptyScript(NOW) }),
  monitors: () => withTarget(live((view) => view)),
  findings: () => withTarget(live(done, 300)),
  'monitors-day': () =>
    withTarget(
      live(done, 300, false, (some) =>
        Array.from({ length: 86_400 }, (_, i) => ({ ...some[i % 300]!, atMs: (i + 1) * 1000 })),
      ),
    ),
  'monitors-compare': () => withTarget(SCENES.compare!()),
  'capacity-findings': () => withTarget(SCENES.capacity!()),
  ...editorScenes(NOW, withTasks),
  ...recordScenes(withTasks),
  settings: () => ({
    path: '/settings',
    script: { ...withTasks(), settings: { ...emptyScript(NOW).settings, allowedHosts: ['api.example.com'] } },
  }),
}

function live(
  change: (view: RunView) => RunView,
  seconds = 192,
  saturated = false,
  changePoints: (points: Point[]) => Point[] = (points) => points,
): Scene {
  const script = withTasks()
  script.views.set('r1', { view: change(runView(NOW)), points: changePoints(points(seconds, saturated)) })
  return { path: '/runs/r1', script }
}

function bottleneck(view: RunView): RunView {
  return {
    ...view,
    tone: 'warn',
    cause: 'generator-late',
    sentence: {
      key: 'live.generator',
      params: { node: 'w3', detail: 'engine thread at 97% of a core, sends 41 ms late (p99)' },
    },
    recent: { ...view.recent, achievedRate: 11_107, p50: 7.58, p95: 50.3, p99: 164, lagP99: 41, inFlight: 1846 },
    events: [...view.events, { atMs: 151_000, kind: 'generator-problem', detail: { name: 'w3' } }],
  }
}

function starting(view: RunView): RunView {
  return {
    ...view,
    run: { ...view.run, status: 'starting', startedAt: NOW },
    elapsedMs: 0,
    tone: 'pending',
    sentence: { key: 'verdict.starting', params: {} },
    totals: NO_TOTALS,
    recent: NO_TOTALS,
    errors: [],
    statusCodes: {},
    events: [],
    thresholds: view.thresholds.map((result) => ({ ...result, value: null, failingSinceMs: null })),
    pending: { order: 'start', waitingFor: ['w3'], of: 4 },
  }
}

/** Two seconds of a 30 s run at a low rate, which the charts must already show. */
function short(view: RunView): RunView {
  return {
    ...view,
    elapsedMs: 2000,
    plannedMs: 30_000,
    plan: [
      [0, 500],
      [30_000, 500],
    ],
    events: [],
    errors: [],
    run: { ...view.run, startedAt: NOW - 2000 },
    tone: 'ok',
    sentence: { key: 'live.passing', params: { n: 3 } },
  }
}

function done(view: RunView): RunView {
  const totals = { ...view.totals, achievedRate: 10_200, targetRate: 10_233, p50: 6.04, p95: 40.2, p99: 112, max: 488 }
  return {
    ...view,
    run: {
      ...view.run,
      status: 'finished',
      verdict: 'failed',
      ending: { outcome: 'failed', cause: 'threshold-failed', warnings: [] },
      endedAt: NOW,
      headline: {
        targetRate: 10_233,
        achievedRate: 10_200,
        time: { percentile: 99, ms: 112 },
        p99: 112,
        errorRate: 0.0042,
        durationMs: 300_000,
      },
    },
    elapsedMs: 300_000,
    totals,
    recent: totals,
    figures: {
      responseTime: timesOf(6.04),
      serviceTime: timesOf(5.94),
      scheduleLag: timesOf(0.11),
      phases: { dns: timesOf(0.4), connect: timesOf(1.2), tls: timesOf(8.1), firstByte: timesOf(5.2) },
      bytes: { sent: 1e9, received: 4.44e10 },
    },
    sentence: { key: 'verdict.failed', params: { name: 'p99', value: '112 ms', expression: 'p99<100ms' } },
  }
}

function timesOf(p50: number): Distribution {
  const of = (factor: number): number => Number((p50 * factor).toPrecision(3))
  return {
    unit: 'ms',
    min: of(0.2),
    mean: of(2),
    p50,
    p75: of(1.5),
    p90: of(3.8),
    p95: of(6.7),
    p99: of(18.5),
    'p99.9': of(38),
    'p99.99': of(66),
    max: of(81),
  }
}

function steps(view: RunView): RunView {
  const distribution = (p50: number, p95: number, p99: number) => ({
    unit: 'ms' as const,
    min: 1,
    mean: p50,
    p50,
    p75: p50,
    p90: p95,
    p95,
    p99,
    'p99.9': p99,
    'p99.99': p99,
    max: p99,
  })
  const row = (name: string, requests: number, failed: number, p50: number, p95: number, p99: number) => ({
    name,
    requests,
    failed,
    responseTime: distribution(p50, p95, p99),
    serviceTime: distribution(p50, p95, p99),
  })
  const { request } = view.run.spec
  const own = ['login', 'list orders', 'upload receipt'].map((name) => ({ name, request }))
  return {
    ...view,
    run: { ...view.run, spec: { ...view.run.spec, steps: own } },
    recent: { ...view.recent, requestRate: 35_870 },
    steps: [
      row('login', 590_112, 0, 4.12, 11.3, 24.1),
      row('list orders', 589_870, 3, 6.4, 38.2, 92.1),
      row('upload receipt', 588_201, 7418, 22.3, 88.1, 131),
      { ...row('expense report', 588_201, 7421, 29.2, 131, 219), transaction: true },
    ],
  }
}

function withMetrics(view: RunView): RunView {
  const trend = {
    type: 'trend',
    count: 9012,
    min: 1,
    mean: 22.1,
    p50: 18.2,
    p90: 51.2,
    p95: 74.1,
    p99: 131,
    max: 402,
  } as const
  return {
    ...view,
    run: { ...view.run, spec: { ...view.run.spec, script: { file: 'shop.js', modules: { 'shop.js': '' } } } },
    metrics: [
      { name: 'iteration_duration', unit: 'ms', ...trend },
      { name: 'time_to_first_item', unit: 'ms', ...trend },
      { name: 'basket_size', unit: '', ...trend, max: 12 },
      { name: 'orders', type: 'counter', count: 12_034, perSecond: 62.1 },
      { name: 'sessions', type: 'gauge', value: 212, min: 1, max: 400 },
      { name: 'successful_logins', type: 'rate', passed: 11_790, total: 12_034 },
    ],
  }
}

function silent(view: RunView): RunView {
  const totals = {
    ...NO_TOTALS,
    targetRate: 50,
    achievedRate: 50,
    planned: 1500,
    started: 1500,
    completed: 1500,
    failed: 1500,
    errorRate: 1,
  }
  return {
    ...view,
    totals,
    recent: totals,
    statusCodes: {},
    events: [],
    errors: [
      {
        kind: 'refused',
        status: 0,
        message: 'connect ECONNREFUSED 127.0.0.1:8080',
        count: 1500,
        firstAtMs: 12,
        samples: [],
      },
    ],
    sentence: { key: 'live.unanswered', params: { message: 'connect ECONNREFUSED 127.0.0.1:8080' } },
  }
}

function withTasks(): Script {
  const script = emptyScript(NOW)
  const hour = 3_600_000
  const runs = (id: string, p99s: number[], verdict: 'passed' | 'failed') =>
    p99s.map((p99, i) => ({
      runId: `${id}-r${String(i)}`,
      startedAt: NOW - (i + 1) * 2 * hour,
      status: 'finished' as const,
      verdict,
      outcome: verdict,
      p99,
      time: { percentile: 99, ms: p99 },
    }))
  const other = (name: string, method: string, path: string, rate: number, duration: string) => ({
    ...SPEC,
    name,
    load: { rate, duration },
    request: { ...SPEC.request, method, url: `https://staging.shop.test${path}` },
  })
  script.tasks = [
    { task: scriptedTask('t1', SPEC, NOW, { status: 'running', runId: 'r1' }), recent: [] },
    {
      task: scriptedTask('t2', other('create-order', 'POST', '/v1/orders?shop=12', 500, '30s'), NOW - hour),
      recent: [],
    },
    {
      task: scriptedTask('t3', other('search-api', 'GET', '/v1/search', 2000, '5m'), NOW - 3 * hour),
      recent: runs('t3', [38.1, 37.2, 41, 40.2, 36.6, 35.9], 'passed'),
    },
    {
      task: scriptedTask('t4', other('login-flow', 'POST', '/v1/session', 300, '10m'), NOW - 72 * hour),
      recent: runs('t4', [812, 420, 390, 202], 'failed'),
    },
  ]
  script.views.set('r1', { view: runView(NOW), points: points(192) })
  script.runs = script.tasks.flatMap(({ task, recent }) =>
    recent.map((run) => ({
      id: run.runId,
      taskId: task.id,
      taskName: task.spec.name,
      spec: task.spec,
      status: run.status,
      verdict: run.verdict,
      sentence: null,
      ending: upgradeEnding({ ...run, sentence: null }),
      startedAt: run.startedAt,
      endedAt: run.startedAt + 300_000,
      headline: {
        targetRate: task.spec.load.rate ?? null,
        achievedRate: (task.spec.load.rate ?? 0) * 0.998,
        time: { percentile: 99, ms: run.p99 },
        p99: run.p99,
        errorRate: 0.0042,
        durationMs: 300_000,
      },
      tags: {},
    })),
  )
  script.runs = [runView(NOW).run, ...script.runs]
  script.nodes = [scriptedNode('desk', { isMaster: true, isThis: true }, { cpuPercent: 38 })]
  script.cluster = { ...ALONE, master: { nodeId: 'desk', name: 'desk', epoch: 1, renewedMs: 800 } }
  script.measuredRate = 21_300
  script.sharing = { address: null }
  script.tryResult = {
    lane: { lane: 'http1', reason: '' },
    ok: true,
    status: 201,
    head: 'HTTP/1.1 201 Created\r\ncontent-type: application/json\r\n',
    body: '{"id":"ord_8f21","status":"ok","items":[{"sku":"A-1029","qty":2}]}',
    bodyBytes: 66,
    truncated: false,
    timings: { dnsMs: 1.2, connectMs: 0.3, tlsMs: 8.1, firstByteMs: 36.9, totalMs: 38.2 },
    checks: [
      { expression: 'status in 200-201', ok: true, actual: '201' },
      { expression: 'duration < 500ms', ok: true, actual: '38.2 ms' },
      { expression: 'body contains "id"', ok: true, actual: '66 B' },
    ],
    error: null,
    sent: {
      method: 'POST',
      url: 'https://staging.shop.test/v1/orders?shop=12',
      headers: [
        ['Host', 'staging.shop.test'],
        ['content-type', 'application/json'],
        ['authorization', '********'],
        ['User-Agent', 'stampede'],
        ['Content-Length', '77'],
      ],
      body: '{"user":"1","items":[{"sku":"A-1029","qty":3}],"note":"load test"}',
      truncated: false,
    },
  }
  script.imported = { spec: SPEC, taken: [], skipped: [] }
  return script
}
