import { z } from 'zod'

/** The parts of a result file that show why a target was slow: the types of `tracing.ts` and `diagnosis.ts`. */

const number = z.number()
const text = z.string()
const ofStep = { scenario: text.optional(), step: text.optional() }
const timing = { name: text, count: number, mean: number, max: number }

export const serverTimingSchema: z.ZodType = z.array(z.looseObject(timing))

export const tracingResultSchema: z.ZodType = z.looseObject({
  link: text.optional(),
  serverTiming: z.array(z.looseObject({ ...ofStep, ...timing, p50: number, p95: number, p99: number })),
  slowest: z.array(
    z.looseObject({
      ...ofStep,
      atMs: number,
      responseTimeMs: number,
      method: text,
      url: text,
      status: number,
      grpcStatus: number.optional(),
      phases: z.looseObject({ blocked: number, waiting: number, receiving: number }),
      serverTiming: z
        .array(z.looseObject({ name: text, ms: number.optional(), description: text.optional() }))
        .optional(),
      traceId: text.optional(),
    }),
  ),
})

/** `Diagnosis` in a result file. Any rule is accepted, because a newer version may have added it. */
export function diagnosisSchema(sentence: z.ZodType): z.ZodType {
  const level = z.looseObject({
    load: number,
    throughput: number,
    p50: number.nullable(),
    p95: number.nullable(),
    errors: number,
  })
  const curve = z.looseObject({
    unit: z.enum(['req/s', 'iter/s', 'users']),
    shownPer: z.enum(['m', 'h']).optional(),
    counts: z.literal('requests').optional(),
    step: z.string().optional(),
    handled: number.optional(),
    levels: z.array(level),
    knee: z.looseObject({ load: number, atMs: number }).nullable(),
  })
  const finding = z.looseObject({
    rule: z.string(),
    text: z.string(),
    sentence,
    series: z.array(number),
    fromMs: number,
    toMs: number,
  })
  const goal = z.looseObject({ expression: z.string(), scenario: z.string().optional() })
  const held = z.looseObject({
    load: number.nullable(),
    missed: goal.extend({ load: number }).nullable(),
    notJudged: z.array(goal),
  })
  return z.looseObject({ curve: curve.optional(), held: held.optional(), findings: z.array(finding) })
}
