import { z } from 'zod'

/** The types of `tracing.ts` in result files. */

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
