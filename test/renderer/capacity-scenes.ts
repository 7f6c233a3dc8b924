import type { CapacityHold, CapacityView } from '../../src/shared/results/capacity.ts'
import type { MessageData } from '../../src/shared/messages/message.ts'

function hold(i: number, rate: number, outcome: CapacityHold['outcome'], p99: number | null): CapacityHold {
  const sentence: MessageData | null =
    outcome === null
      ? null
      : outcome === 'held'
        ? { key: 'verdict.passed', params: { n: 3 } }
        : { key: 'verdict.failed', params: { name: 'p99', value: `${String(p99)} ms`, expression: 'p99<100ms' } }
  return {
    rate,
    runId: `c${String(i)}`,
    outcome,
    sentence,
    achievedRate: outcome === null ? null : rate * 0.999,
    p50: p99 === null ? null : p99 / 9,
    p99,
    errorRate: outcome === null ? null : outcome === 'held' ? 0.0004 : 0.021,
  }
}

const HOLDS = [
  hold(0, 5000, 'held', 18.2),
  hold(1, 7500, 'held', 31.5),
  hold(2, 11_300, 'failed', 231),
  hold(3, 11_300, 'failed', 247),
  hold(4, 9400, 'held', 71.4),
]

/** Finished searches, as released versions have stored them. */
export function searchViews(now: number): CapacityView[] {
  const shared = {
    taskName: 'checkout-api',
    taskId: 't3',
    by: 'rate',
    unit: 'req/s',
    target: 'https://staging.shop.test/v1/orders',
    thresholds: ['p99<100ms', 'errors<1%', 'rate>=95%'],
    holdMs: 20_000,
  }
  const found = { key: 'capacity.found', params: { holds: '9,890 req/s', failsAt: '10,100 req/s' } }
  return [
    {
      ...shared,
      id: 's2',
      status: 'finished',
      startedAt: now - 400_000,
      holds: [...HOLDS, hold(5, 10_100, 'failed', 161), hold(6, 10_100, 'failed', 158), hold(7, 9890, 'held', 93.1)],
      rate: null,
      bounds: { holds: 9890, failsAt: 10_100, limitedBy: 'target' },
      sentence: found,
    },
    {
      ...shared,
      id: 's1',
      status: 'finished',
      startedAt: now - 86_400_000,
      holds: HOLDS.slice(0, 2),
      rate: null,
      bounds: { holds: 7500, failsAt: null, limitedBy: 'generator' },
      sentence: { key: 'capacity.generator', params: { holds: '7,500 req/s', rate: '11,300 req/s' } },
    },
  ]
}

export function goingOn(now: number): CapacityView[] {
  const [, former] = searchViews(now)
  const [first] = searchViews(now)
  return [
    {
      ...first!,
      status: 'running',
      holds: [...HOLDS, hold(5, 10_400, null, null)],
      rate: 10_400,
      bounds: { holds: 9400, failsAt: 11_300, limitedBy: null },
      progress: { phase: 'measuring', levelLeftMs: 12_000, leftMs: 58_000, isMinimum: false },
      sentence: { key: 'capacity.measuring', params: { load: '10,400 req/s' } },
    },
    former!,
  ]
}

/** Users whose "Save" gets too slow above 140. */
export function searchOfUsers(now = 0): CapacityView {
  const levels = [
    [20, 210],
    [40, 220],
    [80, 260],
    [160, 4200],
    [140, 880],
    [146, 1310],
  ] as const
  const miss = 'At 146 users, "Save" misses p95 < 1s (1.31 s).'
  return {
    ...searchViews(now)[0]!,
    by: 'users',
    planned: 20,
    unit: 'iter/s',
    shownPer: 'h',
    counted: 'Save',
    thresholds: ['p99<9s', 'writing: Save: p95<1s'],
    holds: levels.map(([users, value], i) => ({
      ...hold(i, users, value < 1000 ? 'held' : 'failed', 5000),
      throughput: (30 * Math.min(users, 140)) / 3600,
      thresholds: [
        { expression: 'p99<9s', value: 5000, unit: 'ms', ok: true, failingSinceMs: null },
        { expression: 'Save: p95<1s', scenario: 'writing', value, unit: 'ms', ok: value < 1000, failingSinceMs: null },
      ],
    })),
    bounds: { holds: 140, failsAt: 146, limitedBy: 'target' },
    sentence: { key: 'capacity.answer', params: { load: '140 users', miss } },
    notes: [{ key: 'capacity.note.together', params: {} }],
  }
}

export function sweepOfModel(): CapacityView {
  const expression = 'stream.firstText.p95<1s'
  const level = (rate: number, perSecond: number, firstText: number, gap: number): CapacityHold => ({
    ...hold(rate, rate, firstText < 1000 ? 'held' : 'failed', firstText + 40 * gap),
    achievedRate: 2 * perSecond,
    throughput: perSecond,
    goodput: { perSecond, share: 0.5 },
    responses: 60 * perSecond,
    model: {
      firstTextP50: firstText / 2,
      firstTextP95: firstText,
      tokenGapP50: gap,
      tokenGapP95: gap,
      speedP50: 1000 / gap,
      tokenRate: 40 * perSecond,
      promptTokenRate: 100 * perSecond,
      promptLength: 100,
      answerLength: 40,
    },
    thresholds: [{ expression, value: firstText, unit: 'ms', ok: firstText < 1000, failingSinceMs: null }],
  })
  return {
    ...searchViews(1e9)[0],
    by: 'users',
    levels: [1, 4, 8],
    thresholds: [expression],
    holds: [level(1, 0.5, 200, 40), level(4, 1.5, 400, 50), level(8, 1.5, 2900, 50)],
    bounds: { holds: 4, failsAt: 8, limitedBy: 'target' },
  }
}
