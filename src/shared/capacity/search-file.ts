import { z } from 'zod'
import { AppError } from '../errors.ts'
import { msg } from '../messages/en/capacity.ts'
import type { CapacityView } from '../results/capacity.ts'
import { upgradeSearch, type StoredSearch } from '../upgrade/search.ts'
import { RESULT_LIMITS } from '../input-limits.ts'
import { requireJsonWithin } from '../json-text.ts'

const text = z.string().max(65_536)
const figure = z.number().nullable()
const message = z.looseObject({
  key: text,
  params: z.record(z.string(), z.union([text, z.number()])),
  get messages() {
    return z.record(z.string(), message).optional()
  },
})
const messages = z.record(z.string(), message).optional()
const limit = z.enum(['generator', 'pool', 'connections', 'max-rate', 'accounts', 'rows', 'script'])

const level = z.looseObject({
  rate: z.number(),
  outcome: z.enum(['held', 'failed', 'untrusted']).nullable(),
  sentence: message.nullable(),
  achievedRate: figure,
  throughput: z.number().optional(),
  connections: z.number().optional(),
  goodput: z.object({ perSecond: z.number(), share: z.number() }).optional(),
  responses: z.number().optional(),
  model: z.record(z.string(), figure).optional(),
  p95: figure.optional(),
  p99: figure,
  errorRate: figure,
  thresholds: z
    .array(z.looseObject({ expression: text, scenario: text.optional(), value: figure, unit: text, ok: z.boolean() }))
    .optional(),
  steps: z
    .array(z.looseObject({ name: text, requests: z.number(), errorRate: figure, p50: figure, p95: figure }))
    .optional(),
  monitored: z
    .array(z.looseObject({ monitor: text, subject: text, name: text, unit: text, mean: z.number(), max: z.number() }))
    .optional(),
})

/** The fields that reports and comparisons read. */
const search = z.looseObject({
  id: text,
  taskName: text,
  environment: text.optional(),
  target: text,
  preparation: z
    .looseObject({ servers: z.array(text), warnings: z.array(z.looseObject({ text, messages })) })
    .optional(),
  by: z.enum(['users', 'rate']).optional(),
  levels: z.array(z.number()).max(1000).optional(),
  total: z.record(z.string(), z.number()).optional(),
  planned: z.number().optional(),
  unit: z.enum(['req/s', 'iter/s']),
  shownPer: z.enum(['s', 'm', 'h']).optional(),
  counted: text.optional(),
  thresholds: z.array(text),
  status: z.enum(['finished', 'stopped', 'failed']),
  startedAt: z.number().min(0).max(8e15),
  holds: z.array(level).max(1000),
  bounds: z.looseObject({
    holds: z.number().min(0).nullable(),
    failsAt: z.number().min(0).nullable(),
    limitedBy: z.union([z.enum(['target', 'ceiling']), limit]).nullable(),
  }),
  sentence: message,
  visits: z.array(message).optional(),
  notes: z.array(message).optional(),
  diagnosis: z.looseObject({ findings: z.array(z.looseObject({ text, sentence: message })) }).optional(),
})

/** Parses what `stampede capacity --json` or `stampede sweep --json` has written. Throws AppError `bad-input`. */
export function parseSearch(written: string, path: string): CapacityView {
  requireJsonWithin(written, RESULT_LIMITS, path)
  try {
    return upgradeSearch(search.parse(JSON.parse(written)) as unknown as StoredSearch)
  } catch {
    throw new AppError('bad-input', msg('capacity.noFile', { path }))
  }
}
