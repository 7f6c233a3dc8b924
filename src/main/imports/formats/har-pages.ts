import { urlPattern } from '../../../shared/task/request/url-pattern.ts'
import { list, member, record, text } from '../common/foreign.ts'
import { consecutive, type Trigger } from '../common/transactions.ts'
import type { HarEntry } from './har-entries.ts'
import { roundsOf } from './har-overlaps.ts'

/** The titles of the pages of a recording, by id. Empty where the browser has written the URL instead, as Chrome does. */
export function pageTitles(document: unknown): Map<string, string> {
  return new Map(
    list(member(record(document)['log'], 'pages')).flatMap((page) => {
      const [id, title = ''] = [text(record(page)['id']), text(record(page)['title'])]
      return id === undefined ? [] : [[id, /^\w+:\/\//.test(title) ? '' : title.trim()] as const]
    }),
  )
}

/** The page of each entry, named by its title or its path. Empty for a single page, which is the whole iteration. */
export function pageTriggers(document: unknown, entries: readonly HarEntry[]): (Trigger | undefined)[] {
  const titles = pageTitles(document)
  const triggers = new Map<string | undefined, Trigger>()
  for (const { page, path } of entries)
    if (page !== undefined && !triggers.has(page)) triggers.set(page, { name: titles.get(page) || urlPattern(path) })
  return triggers.size < 2 ? [] : entries.map(({ page }) => triggers.get(page))
}

/**
 * The entries in groups that follow each other. Within a page, those that overlapped are one group, so that its
 * transaction takes as long as in the browser. Entries only move within their page, so `triggers` still fits them.
 */
export function pageRounds(entries: readonly HarEntry[], triggers: readonly (Trigger | undefined)[]): HarEntry[][] {
  const calls = entries.map((entry, i) => ({ entry, trigger: triggers[i] }))
  return consecutive(calls, ({ trigger }) => trigger)
    .flatMap((run) => (run[0]!.trigger === undefined ? run.map((call) => [call]) : roundsOf(run)))
    .map((round) => round.map(({ entry }) => entry))
}
