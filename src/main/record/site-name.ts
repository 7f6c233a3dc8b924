import type { HideEntered } from './traffic/entered-texts.ts'
import type { RecordedRequest } from './traffic/recorded-request.ts'
import { extracted } from './values/sources.ts'
import { PLACEHOLDER } from './triggers.ts'

const MAX_NAME = 60

/**
 * What a site calls itself: the part that most titles of its pages share, such as `Shop` in `Cart - Shop`. Undefined if no
 * page has a title.
 */
export function siteName(requests: readonly RecordedRequest[], hide: HideEntered): string | undefined {
  const titles = requests.flatMap(({ isPage, response }) =>
    isPage && response.status < 300 ? (extracted(response, 'css "title"') ?? []) : [],
  )
  const parts = titles
    .flatMap((title) => title.split(/\s+[-–—|·•:»]+\s+|[|｜]/).toReversed())
    .map((part) => part.replace(/\s+/g, ' ').trim())
    .filter((part) => /\p{L}/u.test(part) && !PLACEHOLDER.test(part) && part.length <= MAX_NAME && hide(part) === part)
  return [...Map.groupBy(parts, (part) => part)].toSorted(([, one], [, other]) => other.length - one.length)[0]?.[0]
}
