import { canSave, type LeftOutRequest } from '../../shared/contract/recording.ts'
import { isStatic, siteOf, unsendable } from '../imports/formats/har-entries.ts'
import { isGone } from './fewer-steps.ts'
import { isSocket, type RecordedEntry, type RecordedRequest } from './recorded-request.ts'
import { placeName, type Step } from './recorded-step.ts'
import { shortened } from './review.ts'
import { labelOf } from './step-labels.ts'

/** Requests of a recording that do not become steps, and why. */

export function lostRequest(step: Step): LeftOutRequest {
  const { request, values } = step
  if (isGone(step)) return { request: labelOf(request), reason: 'gone' }
  const lost = values.find(({ origin }) => origin === 'lost')?.place
  if (lost === undefined) return { request: labelOf(request), reason: 'waits' }
  return {
    request: labelOf(request),
    reason: 'lost',
    value: { name: placeName(lost), recorded: shortened(lost.value) },
  }
}

/** Requests that may change data, but are left out because they go to another site or got no response. */
export function foreignRequests(
  entries: readonly RecordedEntry[],
  requests: readonly RecordedRequest[],
): LeftOutRequest[] {
  const sites = new Set(requests.map(({ url }) => siteOf(url)))
  return entries.flatMap(({ entry }): LeftOutRequest[] => {
    if (!canSave({ request: entry.name }) || isStatic(entry) || isSocket(entry)) return []
    const reason = unsendable(entry)
    if (reason !== null && reason !== 'unanswered') return []
    const isOwn = sites.has(siteOf(entry.url))
    if (isOwn && entry.status > 0) return []
    return [
      {
        request: isOwn ? labelOf(entry) : `${entry.method} ${entry.url.origin}${entry.path}`,
        reason: isOwn ? 'unanswered' : 'otherSite',
      },
    ]
  })
}

/** Puts the requests that may change data first. */
export function writesFirst(requests: readonly LeftOutRequest[]): LeftOutRequest[] {
  return [...requests.filter(canSave), ...requests.filter((one) => !canSave(one))]
}
