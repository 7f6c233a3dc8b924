import { msg } from '../messages/en/results.ts'
import { z } from 'zod'
import { AppError, ERROR_KINDS } from '../errors.ts'
import type { Summary } from '../results/summary.ts'
import { diagnosisSchema, serverTimingSchema, tracingResultSchema } from './evidence-schema.ts'
import { PROFILES } from '../task/load/load-variant.ts'
import { upgradeSummary } from '../upgrade/run.ts'
import { RESULT_LIMITS } from '../input-limits.ts'
import { requireJsonWithin } from '../json-text.ts'

/**
 * Validates result files, which may come from anywhere, so that reports and comparisons can rely on their structure.
 * Unknown fields are kept, because a newer version may have added them.
 */

const number = z.number()
const count = z.number().min(0)
const ms = z.number().min(0).nullable()
const text = z.string()
const part = z.looseObject({ scenario: text.optional(), transaction: text.optional() })
const counts = z.record(text, count)
const times = z.looseObject({
  unit: z.literal('ms'),
  min: ms,
  mean: ms,
  p50: ms,
  p75: ms,
  p90: ms,
  p95: ms,
  p99: ms,
  'p99.9': ms,
  'p99.99': ms,
  max: ms,
})
const kind = z.enum(ERROR_KINDS)
const healthKind = z.enum(['cpu', 'loop-lag', 'schedule-lag', 'ports', 'sockets'])

const sample = z.looseObject({
  kind,
  status: number,
  message: text,
  atMs: number,
  method: text,
  url: text,
  responseTimeMs: number,
  head: text,
  body: text,
  answer: text.optional(),
})
const failures = z.looseObject({
  kind,
  status: number,
  message: text,
  count,
  answers: z.record(text, count).optional(),
})
const group = failures.extend({ firstAtMs: number, samples: z.array(sample) })
export const monitoredSchema: z.ZodType = z.array(number.nullable())
export const metricPointsSchema: z.ZodType = z
  .array(
    z.looseObject({
      name: text,
      type: z.enum(['time', 'trend', 'counter', 'rate', 'gauge']),
      value: number,
      p95: number.optional(),
    }),
  )
  .max(100)
export const heldPointSchema: z.ZodType = z.looseObject({ open: count, lost: count, messages: count })
export const answerPointSchema: z.ZodType = z.looseObject({
  tokens: count.nullable(),
  promptTokens: count.nullable(),
  firstTextP50: ms,
  firstTextP95: ms,
  tokenGapP50: ms,
  tokenGapP95: ms,
  speedP50: ms,
})
const length = z.looseObject({ min: count, p50: count, mean: count, p95: count, max: count })
const goodput = z.looseObject({ requests: count, share: count, perSecond: count })
const stream = z.looseObject({
  chunks: count,
  firstChunk: times,
  gap: times,
  firstText: times.optional(),
  tokenGap: times.optional(),
  textGap: times.optional(),
  tokensPerSecond: z.looseObject({ min: ms, p5: ms, p50: ms, mean: ms, max: ms }).optional(),
  tokens: count.optional(),
  tokenRate: count.optional(),
  promptTokens: count.optional(),
  promptTokenRate: count.optional(),
  cachedTokens: count.optional(),
  answerLength: length.optional(),
  promptLength: length.optional(),
  held: z
    .looseObject({
      opened: count,
      fromWarmup: count.optional(),
      lost: count,
      mostOpen: count,
      messagesPerSecond: count,
    })
    .optional(),
})
const point = z.looseObject({
  atMs: count,
  warmup: z.boolean(),
  target: count,
  planned: count,
  started: count,
  completed: count,
  failed: count,
  unanswered: count.optional(),
  dropped: count,
  cancelled: count,
  p50: ms,
  p90: ms,
  p95: ms,
  p99: ms,
  p999: ms,
  max: ms,
  serviceP50: ms,
  serviceP99: ms,
  lagP99: ms,
  inFlight: count,
  queued: count,
  connections: count,
  bytesReceived: count,
  errors: z.array(failures),
  statuses: counts,
  heat: z.array(count),
  cpuPercent: count,
  loopLagMs: count,
  ownLagMs: count.optional(),
  connectMs: count.optional(),
  problems: z.array(healthKind),
  nodes: z.array(
    z.looseObject({
      id: text,
      started: count,
      completed: count,
      cpuPercent: number,
      loopLagMs: number,
      lagP99: ms,
      threads: count.optional(),
      ownLagMs: count.optional(),
    }),
  ),
  steps: z
    .array(
      z.looseObject({
        completed: count,
        failed: count,
        p50: ms,
        p90: ms,
        p95: ms,
        p99: ms,
        p999: ms,
        max: ms,
        serviceP99: ms,
        unanswered: count.optional(),
        inFlight: count.optional(),
        held: heldPointSchema.optional(),
        answers: answerPointSchema.optional(),
        heat: z.array(count),
      }),
    )
    .optional(),
  moreSteps: z.string().optional(),
  monitored: monitoredSchema.optional(),
  serverTiming: serverTimingSchema.optional(),
  metrics: metricPointsSchema.optional(),
  held: heldPointSchema.optional(),
  answers: answerPointSchema.optional(),
})
const event = z.looseObject({
  atMs: number,
  kind: z.enum([
    'rate-changed',
    'users-changed',
    'scenario-started',
    'node-joined',
    'node-lost',
    'node-drained',
    'shares-moved',
    'master-changed',
    'gap',
    'deficit',
    'overload',
    'threshold-crossed',
    'threshold-recovered',
    'stop-requested',
    'error-limit',
    'storage-failed',
    'rows-limited',
    'generator-problem',
  ]),
  detail: z.record(text, z.union([text, number, z.boolean(), z.null()])),
})

const value = number.nullable()
const metric = z.discriminatedUnion('type', [
  z.looseObject({ name: text, type: z.literal('counter'), count: number, perSecond: number }),
  z.looseObject({ name: text, type: z.literal('gauge'), value: number, min: number, max: number }),
  z.looseObject({ name: text, type: z.literal('rate'), passed: count, total: count }),
  z.looseObject({
    name: text,
    type: z.literal('trend'),
    unit: z.enum(['ms', '']),
    count,
    histogram: text.optional(),
    min: value,
    mean: value,
    p50: value,
    p75: value,
    p90: value,
    p95: value,
    p99: value,
    'p99.9': value,
    'p99.99': value,
    max: value,
  }),
])

const message: z.ZodType = z.looseObject({
  key: text,
  params: z.record(text, z.union([text, number])),
  messages: z
    .record(
      text,
      z.lazy(() => message),
    )
    .optional(),
})
const remarks = z.array(z.looseObject({ text, messages: z.record(text, message).optional() }))
/** Any outcome and cause is accepted, because a newer version may have added them. */
export const endingSchema: z.ZodType = z.looseObject({
  outcome: text,
  cause: text,
  warnings: remarks,
  remarks: remarks.optional(),
})

/** Any signal and unit is accepted, because a newer version may have added them. */
export const monitoringSchema: z.ZodType = z.looseObject({
  series: z
    .array(
      z.looseObject({
        monitor: text,
        subject: text,
        name: text,
        signal: text.optional(),
        unit: text,
        usual: z.number().optional(),
      }),
    )
    .max(10_000),
  monitors: z.array(
    z.looseObject({
      name: text,
      recognized: z.array(text),
      reads: count,
      failedReads: count,
      watched: count.optional(),
      partlyWatched: z.literal(true).optional(),
      intervalMs: count.optional(),
      problem: message.optional(),
    }),
  ),
})

const rateLimits = z.array(
  z.looseObject({ name: text, waitedMs: count, stillWaiting: count, afterStages: count, turns: count }),
)

const queues = z.array(
  z.looseObject({
    name: text,
    put: count,
    taken: count,
    givenUp: count,
    stillWaiting: count,
    didNotFit: count,
    left: count.optional(),
  }),
)

/** What the summaries of runs and scenarios have in common. */
const results = {
  run: z.looseObject({
    id: text,
    taskId: text,
    name: text,
    target: text,
    method: text,
    firstStep: z.looseObject({ target: text, method: text }).optional(),
    startedAt: z.iso.datetime(),
    endedAt: z.iso.datetime(),
    durationMs: count,
    lane: text,
    model: z.enum(['open', 'closed']),
    users: count.optional(),
    measuredFromMs: number.optional(),
    plan: z.array(z.tuple([number, number])).optional(),
    environment: text.optional(),
    profile: z.enum(PROFILES).optional(),
    scale: z.number().optional(),
    servers: z.array(text).optional(),
    machine: text.optional(),
    release: text.optional(),
    tolerances: z.array(text).optional(),
  }),
  status: z.enum(['finished', 'aborted', 'failed']),
  verdict: z.enum(['passed', 'failed', 'no-thresholds', 'not-trustworthy']),
  reason: text,
  sentence: z.looseObject({ key: text, params: z.record(text, z.union([text, number])) }),
  ending: endingSchema.optional(),
  diagnosis: diagnosisSchema(message).optional(),
  imbalance: text.nullable(),
  ledger: z.looseObject({
    planned: count,
    started: count,
    dropped: count,
    lost: count,
    completed: count,
    failed: count,
    cancelled: count,
  }),
  goodput: goodput.optional(),
  requests: z.looseObject({
    sent: count,
    succeeded: count,
    failed: count,
    perSecond: count,
    resent: count.optional(),
    challenges: count.optional(),
    refusals: count.optional(),
    retries: count.optional(),
    relogins: count.optional(),
    refreshes: count.optional(),
    refusedRefreshes: count.optional(),
    sentWith: z.record(text, count).optional(),
    failedAtEnd: count.optional(),
    emptyIterations: count.optional(),
    missedCleanups: count.optional(),
    pacingMissed: count.optional(),
    unstartedUsers: count.optional(),
    stoppedUsers: count.optional(),
    restartedUsers: count.optional(),
    movedUsers: count.optional(),
    unplannedUsers: count.optional(),
    pausesSkipped: count.optional(),
    skippedSteps: count.optional(),
    extraReplies: count.optional(),
    unreadMessages: count.optional(),
    punctualUsers: count.optional(),
    lateUsers: count.optional(),
    unsentAtEnd: count.optional(),
    cutShort: count.optional(),
    rateLimits: rateLimits.optional(),
    queues: queues.optional(),
    redirects: z.array(z.looseObject({ step: text, to: text, count })).optional(),
  }),
  unanswered: count.optional(),
  rate: z.looseObject({ target: count.nullable(), achieved: count, shownPer: z.enum(['m', 'h']).optional() }),
  responseTime: times,
  serviceTime: times,
  scheduleLag: times,
  histogram: text.optional(),
  phases: z.looseObject({ dns: times, connect: times, tls: times, firstByte: times }),
  bytes: z.looseObject({ sent: count, received: count }),
  statusCodes: counts,
  responseTimeByStatus: z.record(text, times).optional(),
  errors: z.array(group),
  checks: z.array(
    z.looseObject({
      expression: text,
      passed: count,
      failed: count,
      isDefault: z.literal(true).optional(),
      groups: z.array(text).optional(),
    }),
  ),
  thresholds: z.array(
    z.looseObject({
      expression: text,
      value: number.nullable(),
      unit: z.enum(['ms', '%', '/s', '/m', '/h', '']),
      failedRequests: number.optional(),
      includes: z.enum(['setup', 'unsent']).optional(),
      worst: part.optional(),
      window: z.looseObject({ fromMs: number, toMs: number }).optional(),
      missedBy: z.array(part.extend({ value: number.nullable() })).optional(),
      ok: z.boolean(),
      failingSinceMs: number.nullable(),
    }),
  ),
  steps: z.array(
    z.looseObject({
      name: text,
      transaction: z.literal(true).optional(),
      includesPauses: z.literal(true).optional(),
      within: text.optional(),
      perSecond: count.optional(),
      percentiles: z.array(number).optional(),
      requests: count,
      retried: count.optional(),
      unsent: count.optional(),
      goodput: goodput.optional(),
      statusCodes: counts.optional(),
      responseTimeByStatus: z.record(text, times).optional(),
      responseTime: times,
      stream: stream.optional(),
    }),
  ),
  stream: stream.optional(),
  metrics: z.array(metric).optional(),
  health: z.looseObject({
    ok: z.boolean(),
    problems: z.array(z.looseObject({ atMs: number, untilMs: number, node: text, kind: healthKind, detail: text })),
  }),
  events: z.array(event),
}

const nodeLines = z.looseObject({ id: text, name: text, lines: count, missing: counts, isExact: z.boolean() })

const summary = z.looseObject({
  schema: z.literal('stampede.summary/1'),
  version: text,
  ...results,
  nodes: z.array(
    z.looseObject({
      id: text,
      name: text,
      share: number,
      started: count,
      completed: count,
      requests: count.optional(),
      warmupRequests: count.optional(),
      repeats: count.optional(),
      queues: queues.optional(),
      cpuPercent: number,
      loopLagMsP99: number,
      lostAtMs: number.nullable(),
      drainedAtMs: number.optional(),
    }),
  ),
  points: z.array(z.unknown()),
  requestLog: z.array(z.looseObject({ file: text, nodes: z.array(nodeLines) })).optional(),
  monitoring: monitoringSchema.optional(),
  tracing: tracingResultSchema.optional(),
  scriptLog: z.looseObject({ lines: z.array(z.looseObject({ level: text, text })), dropped: count }).optional(),
  scenarios: z.array(z.looseObject({ name: text, ...results })).optional(),
})

/**
 * Parses a summary written by `--json`. Throws AppError `bad-input` that describes the first problem.
 * @param name name of the file, for the message.
 */
export function parseSummary(json: string, name: string): Summary {
  const read = summary.safeParse(parsed(json, name))
  if (!read.success) throw invalid(name, read.error)
  // Points are checked one by one, because Zod would copy the whole list. For a long run, that takes gigabytes.
  for (const [index, each] of read.data.points.entries()) {
    const { error } = point.safeParse(each)
    if (error !== undefined) throw invalid(name, error, ['points', index])
  }
  return upgradeSummary(read.data as unknown as Summary, null)
}

function invalid(name: string, { issues: [issue] }: z.ZodError, parent: PropertyKey[] = []): AppError {
  const path = [...parent, ...(issue?.path ?? [])].map(String).join('.')
  return new AppError(
    'bad-input',
    msg('summary.invalid', {
      name,
      path: path === '' ? '' : `${path}: `,
      reason: issue?.message ?? msg('summary.unexpected'),
    }),
    { hint: msg('summary.fileHint') },
  )
}

function parsed(json: string, name: string): unknown {
  requireJsonWithin(json, RESULT_LIMITS, name)
  try {
    return JSON.parse(json)
  } catch {
    throw new AppError('bad-input', msg('summary.notJson', { name }), { hint: msg('summary.fileHint') })
  }
}
