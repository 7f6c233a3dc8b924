import { z } from 'zod'

const number = z.number()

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
  return z.looseObject({ curve: curve.optional(), findings: z.array(finding) })
}
