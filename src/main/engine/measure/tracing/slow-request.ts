import { significant } from '../../../../shared/format.ts'
import { MAX_TIMING_NAMES, type SlowRequest } from '../../../../shared/results/tracing.ts'
import { utf8Of } from '../../request/variable-places.ts'
import { originText } from '../../transport/common/compiled-request.ts'
import type { ExchangeDetails } from '../../transport/common/exchange-details.ts'
import type { LogMasking } from '../log/log-masking.ts'
import { parseServerTiming } from './server-timing.ts'

const MAX_URL_CHARACTERS = 300
const MAX_LABEL_CHARACTERS = 48

/** A request that has ended. Times are `performance.now()`, or 0 for what has not happened. */
export interface EndedRequest extends Pick<SlowRequest, 'atMs' | 'status'> {
  dueAt: number
  sentAt: number
  headAt: number
  endedAt: number
  grpcStatus?: number | undefined
  failed: boolean
  /** As the task has them. Used if the lane has not told what it sent. */
  written: { method: string; url: string }
  /** Those of the iteration: from its rows, and extracted ones. */
  secrets: readonly string[]
}

/** One of the slowest requests so far. Most are replaced before their second ends, so nothing is masked yet. */
export interface Candidate extends Pick<SlowRequest, 'step' | 'responseTimeMs' | 'traceId' | 'unsampled'> {
  request: EndedRequest
  details: Pick<ExchangeDetails, 'target' | 'message' | 'serverTiming'>
}

export function slowRequestOf({ request, details, ...known }: Candidate, masking: LogMasking): SlowRequest {
  const { dueAt, endedAt, status, grpcStatus, secrets } = request
  const sentAt = request.sentAt || endedAt
  const headAt = request.headAt || endedAt
  const { method, url } = requestLineOf(details) ?? request.written
  const label = (text: string): string => shortLabel(masking.text(text, secrets))
  const serverTiming = parseServerTiming(details.serverTiming)
    .slice(0, MAX_TIMING_NAMES)
    .map(({ name, description, ...duration }) => ({
      name: label(name),
      ...duration,
      ...(description === undefined ? {} : { description: label(utf8Of(description)) }),
    }))
  return {
    ...known,
    atMs: Math.max(0, Math.round(request.atMs)),
    responseTimeMs: shown(known.responseTimeMs),
    method: /^(ws|tcp|tls)/.test(url) && status === 0 ? '' : method,
    url: shortened(masking.url(url, secrets), MAX_URL_CHARACTERS),
    status,
    ...(grpcStatus === undefined ? {} : { grpcStatus }),
    ...(request.failed ? { failed: true } : {}),
    phases: { blocked: shown(sentAt - dueAt), waiting: shown(headAt - sentAt), receiving: shown(endedAt - headAt) },
    ...(serverTiming.length === 0 ? {} : { serverTiming }),
  }
}

export function shortLabel(text: string, ending = ''): string {
  return shortened(text, MAX_LABEL_CHARACTERS - ending.length) + ending
}

export function requestLineOf({ target, message }: Candidate['details']): EndedRequest['written'] | null {
  if (target === null || message === null) return null
  const [method = '', path = ''] = typeof message === 'string' ? message.split(' ', 2) : [message.method, message.path]
  // A request that a proxy forwards has the whole URL.
  const origin = path.startsWith('/') ? originText(target, target.grpc === undefined ? 'http' : 'grpc') : ''
  return { method, url: origin + path }
}

/** Rounded like the values of histograms, so that the slowest request has the maximum response time. */
function shown(ms: number): number {
  return significant(Math.max(0, Math.round(ms * 1000)) / 1000)
}

function shortened(text: string, characters: number): string {
  return text.length <= characters ? text : `${text.slice(0, characters - 1).toWellFormed()}…`
}
