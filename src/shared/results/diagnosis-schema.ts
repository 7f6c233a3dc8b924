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
