import { msg } from '../messages/en/results.ts'
import { z } from 'zod'
import { AppError } from '../errors.ts'
import { FORBIDDEN_KEYS } from '../plain-input.ts'
import { parseTaskSpec } from '../task/schema/task-schema.ts'
import type { Run } from '../results/run.ts'
import type { Summary } from '../results/summary.ts'
import {
  endingSchema,
  answerPointSchema,
  heldPointSchema,
  metricPointsSchema,
  monitoredSchema,
  monitoringSchema,
} from './summary-schema.ts'
import { archivedSpec } from '../task/secrets/mask-spec.ts'
import { upgradeRun, upgradeSummary, type StoredRun } from '../upgrade/run.ts'
import { TASK_FORMAT } from '../upgrade/task.ts'
import { withoutLog } from '../results/run-log.ts'
import { RESULT_LIMITS } from '../input-limits.ts'
import { requireJsonWithin } from '../json-text.ts'

/**
 * A stored run as a file (`.stampede`), to open on another machine: the run with its task, and the summary with its
 * points.
 */
export interface RunBundle {
  schema: 'stampede.run/1'
  /** `taskFormat` is the `format` of a stored task. It is not in `spec`, so that this stays a valid task file. */
  run: Run & { taskFormat?: number }
  summary: Summary
}

export const BUNDLE_SCHEMA: RunBundle['schema'] = 'stampede.run/1'

const text = z.string().max(65_536)
const count = z.number()
const figure = z.number().nullable()
const sentence = z.looseObject({ key: z.string().max(200), params: z.record(z.string(), z.union([text, count])) })
const event = z.looseObject({
  atMs: count,
  kind: z.string().max(100),
  detail: z.record(z.string(), z.union([text, count, z.boolean(), z.null()])),
})
const group = z.looseObject({ kind: z.string().max(100), status: count, message: text, count })
const point = z.looseObject({
  atMs: count,
  warmup: z.boolean(),
  target: count,
  planned: count,
  started: count,
  completed: count,
  failed: count,
  dropped: count,
  p50: figure,
  p90: figure,
  p95: figure,
  p99: figure,
  max: figure,
  inFlight: count,
  errors: z.array(group).max(1000),
  statuses: z.record(z.string(), count),
  heat: z.array(count).max(4096),
  monitored: monitoredSchema.optional(),
  held: heldPointSchema.optional(),
  answers: answerPointSchema.optional(),
  metrics: metricPointsSchema.optional(),
  problems: z.array(z.string()).max(100),
  nodes: z.array(z.looseObject({ id: text, started: count, completed: count })).max(1000),
})
const distribution = z.looseObject({
  unit: z.literal('ms'),
  p50: figure,
  p90: figure,
  p95: figure,
  p99: figure,
  max: figure,
})

/** What the summaries of runs and scenarios have in common. */
const results = {
  run: z.looseObject({ id: text, durationMs: count }),
  status: z.enum(['finished', 'failed', 'aborted']),
  sentence,
  ledger: z.record(z.string(), count),
  rate: z.looseObject({ target: figure, achieved: count, shownPer: z.enum(['m', 'h']).optional() }),
  responseTime: distribution,
  serviceTime: distribution,
  scheduleLag: distribution,
  statusCodes: z.record(z.string(), count),
  responseTimeByStatus: z.record(z.string(), distribution).optional(),
  errors: z.array(group).max(10_000),
  checks: z.array(z.looseObject({ expression: text, passed: count, failed: count })),
  thresholds: z.array(z.looseObject({ expression: text, value: figure, ok: z.boolean() })),
  health: z.looseObject({
    ok: z.boolean(),
    problems: z.array(z.looseObject({ atMs: count, untilMs: count, node: text, kind: z.string() })),
  }),
  events: z.array(event).max(100_000),
  ending: endingSchema.optional(),
}

const bundle = z.strictObject({
  schema: z.literal(BUNDLE_SCHEMA),
  run: z.looseObject({
    id: z.string().regex(/^[\w.:-]{1,128}$/),
    taskId: z.string().regex(/^[\w.:-]{1,128}$/),
    taskName: text,
    environment: text.optional(),
    servers: z.array(text).optional(),
    machine: text.optional(),
    spec: z.looseObject({}),
    taskFormat: z.int().min(1).optional(),
    status: z.enum(['finished', 'failed', 'aborted']),
    verdict: z.enum(['passed', 'failed', 'no-thresholds', 'not-trustworthy']).nullable(),
    startedAt: count,
    endedAt: count,
    tags: z.record(z.string(), text),
  }),
  summary: z.looseObject({
    schema: z.literal('stampede.summary/1'),
    ...results,
    nodes: z.array(z.looseObject({ id: text, name: text, share: count })).max(10_000),
    points: z.array(point).max(1_000_000),
    monitoring: monitoringSchema.optional(),
    scenarios: z
      .array(z.looseObject({ name: text, ...results }))
      .max(100)
      .optional(),
  }),
})

/** Masks secrets as a report does. `onlyNodeId` is not part of the file format: an import takes it from the summary. */
export function bundleOf({ onlyNodeId: _, ...run }: Run, summary: Summary): RunBundle {
  const exported = { ...run, spec: archivedSpec(run.spec), taskFormat: TASK_FORMAT }
  return { schema: BUNDLE_SCHEMA, run: exported, summary: withoutLog(summary) }
}

/** Earlier releases ran tasks with these problems. And in a run, `vars` have their values, which may contain braces. */
const HARMLESS = /^(?:variable\.|awaited\.|protocol\.grpcStatusOnly|threshold\.missesRedirects)/

/** Parses an exported run. Throws AppError `bad-input` if the file is not a valid one. */
export function parseRunBundle(written: string): RunBundle {
  const parsed = bundle.safeParse(jsonOf(written))
  if (!parsed.success) throw new AppError('bad-input', msg('bundle.noRun'), { hint: msg('bundle.openExported') })
  const {
    run: { taskFormat: format = 1, ...stored },
    summary,
  } = parsed.data as unknown as RunBundle
  const run = upgraded({ ...stored, spec: { ...stored.spec, format } })
  const spec = parseTaskSpec(run.spec)
  const problems = spec.ok
    ? []
    : spec.problems.filter(({ messages }) => !HARMLESS.test(messages?.['message']?.key ?? ''))
  if (problems.length > 0) throw new AppError('bad-input', msg('bundle.taskInvalid'), { problems })
  return { schema: BUNDLE_SCHEMA, run, summary: upgradeSummary(summary, run.spec) }
}

/** Only today's format of a task can be validated, so a migration can meet fields that no release has written. */
function upgraded(run: StoredRun): Run {
  try {
    return upgradeRun(run)
  } catch (cause) {
    throw cause instanceof AppError ? cause : new AppError('bad-input', msg('bundle.taskInvalid'), { cause })
  }
}

/** Removes keys that could modify object prototypes. */
function jsonOf(written: string): unknown {
  requireJsonWithin(written, RESULT_LIMITS)
  try {
    return JSON.parse(written, (key, value: unknown) => (FORBIDDEN_KEYS.has(key) ? undefined : value))
  } catch {
    return null
  }
}
