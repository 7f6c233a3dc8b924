import type { RunEvent } from './summary.ts'

/**
 * The detail of the events that a full Redis causes: `storage-failed` while the results wait on the nodes, and `gap` or
 * `node-lost` if they are lost after all.
 */
export const REDIS_FULL = { cause: 'redis-full' } as const

export function isByFullRedis({ detail }: Pick<RunEvent, 'detail'>): boolean {
  return detail['cause'] === REDIS_FULL.cause
}

export function hasLostResultsToRedis(events: readonly RunEvent[]): boolean {
  return events.some((event) => event.kind !== 'storage-failed' && isByFullRedis(event))
}
