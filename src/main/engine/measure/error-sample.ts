import type { ErrorSample } from '../../../shared/results/sample.ts'
import { maskHead, maskResponseBody } from '../../../shared/task/masking.ts'
import { scrubberFor, type Scrub } from '../request/scrubber.ts'
import type { ExchangeDetails } from '../transport/common/exchange-details.ts'
import { SAMPLE_BODY_BYTES, type Exchange } from './checks.ts'
import { LogMasking } from './log/log-masking.ts'
import { requestLineOf } from './tracing/slow-request.ts'

const MAX_CHARACTERS = 2048

export interface FailedRequest {
  /** As the task or the script has them. Used if `details` does not tell what was sent. */
  written: { method: string; url: string }
  details?: ExchangeDetails
  /** Returns those of the iteration: from its rows, and extracted ones. */
  secrets?: () => string[]
}

/** What an error sample shows of a request and its response. @param scrubTask removes the secrets of the task. */
export function maskedExchange(
  { written, details, secrets = () => [] }: FailedRequest,
  { head, body }: Exchange,
  scrubTask: Scrub,
): Pick<ErrorSample, 'method' | 'url' | 'head' | 'body'> {
  const { method, url } = (details && requestLineOf(details)) ?? written
  const scrubOwn = scrubberFor(secrets)
  const scrub = (text: string): string => scrubTask(scrubOwn(text, true), true)
  return {
    method,
    url: new LogMasking(scrubTask).url(url, secrets()).slice(0, MAX_CHARACTERS),
    head: head === null ? '' : maskHead(scrub(head.toString('latin1')), MAX_CHARACTERS),
    body: body === null ? '' : maskResponseBody(scrub(body.toString('utf8', 0, SAMPLE_BODY_BYTES))),
  }
}
