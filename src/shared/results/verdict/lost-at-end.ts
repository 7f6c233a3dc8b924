import { msg } from '../../messages/en/interruptions.ts'
import { sendingEndMs } from '../../task/load/run-rates.ts'
import type { RunFigures } from '../counting/figures/run-figures.ts'
import type { Cause, Warning } from '../ending.ts'
import { warning } from './decide-ending.ts'
import { namesOf } from './verdict.ts'

/** A load that is a number of iterations has no planned end, so its end is this last part of the run, ms. */
const END_MS = 2000
/** These verdicts say by themselves that results are missing. */
const NAMING_LOSS: readonly Cause[] = ['aborted', 'load-differs', 'endless-code']

/**
 * Warns of nodes that were given up at the end, without their final sample. Hardly any load counts as lost then, so the
 * verdict does not show it.
 */
export function lostAtEnd(run: RunFigures, nodes: readonly { id: string; name: string }[], cause: Cause): Warning[] {
  if (NAMING_LOSS.includes(cause)) return []
  const endMs = Math.min(sendingEndMs(run.load, run.stoppedAtMs), run.atMs - END_MS)
  const lost = nodes.filter(({ id }) => {
    const { ended = true, lostAtMs = null, seconds = 0 } = run.nodes().get(id) ?? {}
    return !ended && seconds > 0 && lostAtMs !== null && lostAtMs >= endMs
  })
  if (lost.length === 0) return []
  return [warning('interrupted', msg('interruption.lostAtEnd', { nodes: namesOf(lost.map(({ name }) => name)) }))]
}
