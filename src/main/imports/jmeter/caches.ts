import { sumOfFlow } from '../../../shared/task/workload/flow.ts'
import type { FlowPart, StepSpec } from '../../../shared/task/task.ts'
import type { ImportNotes } from '../common/notes.ts'
import type { Sampler } from './sampler.ts'

/** Static files. Servers rarely answer "304 Not Modified" for anything else. */
const STATIC = /\.(?:js|mjs|css|png|jpe?g|gif|svg|ico|woff2?)(?:\?|$)/i

/**
 * Reports cache managers that would affect the plan's own requests, because only the caching of embedded files is
 * imported. A cache has no effect if each virtual user requests a page only once before the cache is cleared.
 * @param isOnce whether each user executes only one iteration.
 */
export function noteCaches(
  samplers: readonly Sampler[],
  steps: readonly StepSpec[],
  flow: readonly FlowPart[],
  isOnce: boolean,
  notes: ImportNotes,
): void {
  const pages = new Map(
    steps.filter(({ request }) => request.method === 'GET').map(({ name, request }) => [name, request.url]),
  )
  for (const { name, scope } of samplers) {
    const cache = scope.find(({ type }) => type === 'CacheManager')
    const page = pages.get(name)
    // Taurus always adds a cache, which is meant for embedded files, so it is not reported.
    if (cache === undefined || cache.properties.flag('isDefault') || page === undefined) continue
    // Without `useExpires`, JMeter sends each request, and only asks whether the file has changed.
    const savesRequests = cache.properties.flag('useExpires')
    if (!savesRequests && !STATIC.test(page)) continue
    const isKept = !isOnce && !cache.properties.flag('clearEachIteration')
    if (isKept || sumOfFlow(flow, 'max', (step) => (pages.get(step) === page ? 1 : 0)) > 1)
      notes.skip(cache.place, 'cache')
  }
}
