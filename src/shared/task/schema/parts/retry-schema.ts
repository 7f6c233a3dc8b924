import { z } from 'zod'
import { defined } from '../../../records.ts'
import type { RetrySpec } from '../../task.ts'
import { MAX_RETRIES, MAX_RETRY_WAIT_MS } from '../../steps/retry.ts'
import { countMeta, durationMeta, field, readCount, readDuration, type Refuse } from './task-fields.ts'

export const retryObject = z.strictObject({
  status: field(readStatuses, {
    type: ['integer', 'string', 'array'],
    items: { type: ['integer', 'string'] },
    description:
      'Statuses after which the request is sent again. Default: 429 and 503, which in gRPC stand for RESOURCE_EXHAUSTED and UNAVAILABLE.',
    examples: [503, [429, 502, 503]],
  }).optional(),
  times: field(
    readCount(1, MAX_RETRIES),
    countMeta('How often the request is sent again at most. Default: 3.', MAX_RETRIES, [3]),
  ).optional(),
  backoff: field(
    readDuration(0, MAX_RETRY_WAIT_MS),
    durationMeta('The first wait, if the response has no Retry-After. It doubles with each retry. Default: 1s.', [
      '1s',
    ]),
  ).optional(),
})

/** `true` stands for the defaults, and `false` for no retries. */
export const retryField = z
  .preprocess((written) => (written === true ? {} : written === false ? undefined : written), retryObject.optional())
  .transform((retry) => {
    const given = retry && defined<RetrySpec>(retry)
    return given !== undefined && Object.keys(given).length === 0 ? (true as const) : given
  })
  .meta({
    type: ['boolean', 'object'],
    description: 'After 429 or 503, wait for Retry-After or a back-off, and send the same request again.',
  })

function readStatuses(value: unknown, refuse: Refuse): number | number[] | undefined {
  const read = (status: unknown): number | undefined => readCount(400, 599)(status, refuse)
  return Array.isArray(value) && value.length > 0 ? [...new Set(value.flatMap((one) => read(one) ?? []))] : read(value)
}
