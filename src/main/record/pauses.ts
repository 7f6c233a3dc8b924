import type { Step } from './recorded-step.ts'

/** Fields with the version of a document that several users can change. */
const VERSION = /^(?:_?rev(?:ision)?|_?version|lock_?version|e_?tag|if-match)$/i

/**
 * Returns the pause after each request, in ms. Pauses between reading a versioned document and saving it are moved to
 * before the read. Otherwise other users would change the document meanwhile, and most saves would be refused.
 */
export function pausesOf(steps: readonly Step[]): number[] {
  const pauses = steps.map(({ request: { at, durationMs } }, i) => {
    const next = steps[i + 1]?.request
    return next === undefined ? 0 : Math.max(0, next.at - at - durationMs)
  })
  for (const [save, step] of steps.entries()) {
    const read = versionReadIn(step, steps)
    if (read < 1) continue
    pauses[read - 1]! += pauses.slice(read, save).reduce((sum, pause) => sum + pause, 0)
    pauses.fill(0, read, save)
  }
  return pauses
}

/** The index of the step that read the version which this step sends; -1 if it sends none. */
function versionReadIn({ request, values }: Step, steps: readonly Step[]): number {
  const version = values.find(({ place, from }) => from !== undefined && VERSION.test(place.name))
  return request.method === 'GET' || version === undefined ? -1 : steps.indexOf(version.from!.step)
}
