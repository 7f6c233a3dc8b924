import { findHeader } from '../../shared/task/request/header-name.ts'
import { urlPattern } from '../../shared/task/request/url-pattern.ts'
import { decoded } from '../imports/common/bodies.ts'
import { list, member, number, record, text } from '../imports/common/foreign.ts'
import type { Trigger } from '../imports/common/transactions.ts'
import { pageTitles } from '../imports/formats/har-pages.ts'
import type { HideEntered } from './traffic/entered-texts.ts'
import { headerOf, type RecordedRequest } from './traffic/recorded-request.ts'
import { extracted } from './values/sources.ts'

/** Finds out which click, key or page has led to each request of a recording. */

interface Action {
  /** ms since the epoch. */
  at: number
  label: string
  isTyping: boolean
}

interface Group {
  label: string
  action?: Action
  requests: RecordedRequest[]
}

/** An action that no request follows within this time has caused none, ms. */
const CAUSES_WITHIN_MS = 5000
/** A page that loads this soon after a response was opened by a script, or is a frame, ms. */
const FOLLOWS_WITHIN_MS = 900
/** Browsers blur the clock of a page, so an action can seem later than its request, ms. */
const CLOCK_ERROR_MS = 2
const MAX_NAME = 60
/** The title of a page until its scripts have run. */
export const PLACEHOLDER: RegExp = /^(?:loading|please wait|加载中)(?:…|\.*)$/i

export function triggersOf(
  document: unknown,
  requests: readonly RecordedRequest[],
  hide: HideEntered,
): Map<RecordedRequest, Trigger> {
  return new Map(
    groupsOf(requests, actionsOf(document), pageTitles(document)).flatMap((group) => {
      const trigger = { name: nameOf(group, hide) }
      return group.requests.map((request) => [request, trigger] as const)
    }),
  )
}

function actionsOf(document: unknown): Action[] {
  return list(member(record(document)['log'], '_actions'))
    .map(record)
    .map(({ at, label, action }) => ({
      at: (number(at) ?? 0) - CLOCK_ERROR_MS,
      label: text(label) ?? '',
      isTyping: action === 'input',
    }))
    .toSorted((one, other) => one.at - other.at)
}

function groupsOf(
  requests: readonly RecordedRequest[],
  actions: readonly Action[],
  pages: ReadonlyMap<string, string>,
): Group[] {
  const groups: Group[] = []
  let since = -Infinity
  for (const request of requests) {
    const group = groups.at(-1)
    if (group === undefined || !isRedirected(request, group)) {
      const action = actionBefore(request, actions, since)
      since = request.at
      const keepsTyping = action?.isTyping && group?.action?.isTyping && action.label === group.label
      if (action !== undefined && keepsTyping !== true) groups.push({ label: action.label, action, requests: [] })
      else if (group === undefined || opensPage(request, group))
        groups.push({ label: pages.get(request.page ?? '') ?? '', requests: [] })
    }
    groups.at(-1)!.requests.push(request)
  }
  return groups
}

function actionBefore(request: RecordedRequest, actions: readonly Action[], since: number): Action | undefined {
  const action = actions.findLast(({ at }) => at <= request.at)
  const isRecent = action !== undefined && action.at > Math.max(since, request.at - CAUSES_WITHIN_MS)
  return isRecent && !isFromAddressBar(request) ? action : undefined
}

function isFromAddressBar({ isPage, headers }: RecordedRequest): boolean {
  return isPage && findHeader(headers, 'sec-fetch-site') === 'none'
}

/** Whether a request follows a redirect that no other request has followed yet. */
function isRedirected({ url: { href } }: RecordedRequest, { requests }: Group): boolean {
  const at = requests.findLastIndex(({ response, url }) => {
    const location = response.status < 300 ? undefined : headerOf(response, 'location')
    return location !== undefined && URL.parse(location.replace(/#.*/s, ''), url.href)?.href === href
  })
  return at >= 0 && !requests.slice(at + 1).some(({ url }) => url.href === href)
}

function opensPage(request: RecordedRequest, { requests }: Group): boolean {
  const page = requests.findLast((earlier) => earlier.page !== undefined)?.page
  if (request.page !== undefined && page !== undefined) return request.page !== page
  if (!request.isPage || /frame/.test(findHeader(request.headers, 'sec-fetch-dest') ?? '')) return false
  const { at, durationMs } = requests.at(-1)!
  return isFromAddressBar(request) || request.at > at + durationMs + FOLLOWS_WITHIN_MS
}

/** The label of what was clicked, or else the title of the page, or else its path. */
function nameOf({ label, requests }: Group, hide: HideEntered): string {
  const page = requests.find(({ isPage, response }) => isPage && response.status < 300)
  const { pathname } = (page ?? requests[0]!).url
  const usable = (written: string | null | undefined): string | undefined => {
    const name = hide(written ?? '')
      .replace(/\s+/g, ' ')
      .replace(/^ | ?[:：]? ?$/g, '')
    return /\p{L}/u.test(name) && !PLACEHOLDER.test(name) ? name : undefined
  }
  const name =
    usable(label) ??
    usable(page && extracted(page.response, 'css "title"')) ??
    urlPattern(hide(decoded(pathname) ?? pathname))
  return name.length > MAX_NAME ? `${name.slice(0, MAX_NAME - 1)}…` : name
}
