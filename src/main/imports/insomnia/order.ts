import type { InsomniaItem } from './tree.ts'

/** A request as an item of a Postman collection. */
export interface CollectionItem {
  item: InsomniaItem
  folders: readonly InsomniaItem[]
  request: object
  /** Scripts before the request, and after its response. */
  before: readonly string[]
  after: readonly string[]
}

const SET = /\bset\(\s*(["'`])(.+?)\1/g

/**
 * Moves a request, such as a login, before the requests that use its response. The order in Insomnia is arbitrary,
 * because the user sends requests by hand.
 */
export function inOrder(items: readonly CollectionItem[]): CollectionItem[] {
  const sources = new Map<string, CollectionItem>()
  for (const item of items)
    for (const [, , name] of item.after.join('\n').matchAll(SET)) if (!sources.has(name!)) sources.set(name!, item)
  const ordered = new Set<CollectionItem>()
  const open = new Set<CollectionItem>()
  const add = (item: CollectionItem): void => {
    if (open.has(item)) return
    open.add(item)
    for (const [, name] of JSON.stringify(item.request).matchAll(/\{\{([^{}]+)\}\}/g)) {
      const source = sources.get(name!)
      if (source !== undefined) add(source)
    }
    ordered.add(item)
  }
  for (const item of items) add(item)
  return [...ordered]
}
