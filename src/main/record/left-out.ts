import { canSave, isRoutine, type LeftOutRequest } from '../../shared/contract/recording.ts'
import { urlPattern } from '../../shared/task/request/url-pattern.ts'
import { literally } from '../../shared/task/expressions/template-text.ts'
import { requestLabels, type LabeledRequest } from '../imports/common/request-labels.ts'
import { isStatic, siteOf, unsendable } from '../imports/formats/har-entries.ts'
import { isGone } from './fewer-steps.ts'
import { isSocket, type RecordedEntry, type RecordedRequest } from './traffic/recorded-request.ts'
import { placeName, type Step } from './traffic/recorded-step.ts'
import { shortened } from './review.ts'
import { isFromScript } from './traffic/static-files.ts'

/** Names the requests of a recording that do not become steps, and says why. */

export function leftOutAs(
  reason: LeftOutRequest['reason'],
  { method, url }: Pick<LabeledRequest, 'method' | 'url'>,
): LeftOutRequest {
  return { request: literally(requestLabels([{ method, url }])[0]!), reason }
}

/** For a request that the replay has shown to be of no use. */
export function lostRequest(step: Step): LeftOutRequest {
  const { request, values } = step
  if (isGone(step)) return leftOutAs('gone', request)
  const lost = values.find(({ origin }) => origin === 'lost')?.place
  if (lost === undefined) return leftOutAs('waits', request)
  return { ...leftOutAs('lost', request), value: { name: placeName(lost), recorded: shortened(lost.value) } }
}

/** The requests that are not replayed, although they may change data or a script has sent them. */
export function unsentRequests(
  entries: readonly RecordedEntry[],
  requests: readonly RecordedRequest[],
): LeftOutRequest[] {
  const sites = new Set(requests.map(({ url }) => siteOf(url)))
  return entries.flatMap(({ entry, isFile }): LeftOutRequest[] => {
    const isWrite = canSave({ request: entry.name }) && !isStatic(entry)
    if (!(isWrite || isFromScript(entry)) || isSocket(entry)) return []
    const reason = unsendable(entry)
    if (reason !== null && reason !== 'unanswered') return []
    if (!sites.has(siteOf(entry.url)))
      return [{ request: `${entry.method} ${entry.origin}${urlPattern(entry.path)}`, reason: 'otherSite' }]
    if (entry.status <= 0) return [leftOutAs('unanswered', entry)]
    return isFile ? [leftOutAs('file', entry)] : []
  })
}

/** Puts the requests that may change data first, and the static files last. */
export function byImportance(requests: readonly LeftOutRequest[]): LeftOutRequest[] {
  const rank = (one: LeftOutRequest): number => (canSave(one) ? 0 : one.reason === 'file' ? 3 : isRoutine(one) ? 2 : 1)
  return requests.toSorted((one, other) => rank(one) - rank(other))
}
