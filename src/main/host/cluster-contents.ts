import type { JoinCode } from '../../shared/cluster/join-code.ts'
import { isLive } from '../../shared/task/running/transition.ts'
import { withClusterOf } from './join-worker.ts'

/** What is affected if a cluster ends or gets a new code. */
export interface ClusterContents {
  /** Names of the connected nodes on other machines. */
  others: string[]
  running: number
  runs: number
}

const LISTED_NAMES = 30

/** Null if Redis cannot be used. @param ownName the name of this machine's worker. */
export function readContents(code: JoinCode, ownName: string): Promise<ClusterContents | null> {
  return withClusterOf(code, async ({ cluster, tasks }) => {
    // Whoever has a leaked code can choose a name with control characters.
    const names = (await cluster.nodes()).map(({ name }) => name.replace(/\p{C}/gu, '\ufffd')).toSorted()
    return {
      others: names.filter((_, index) => index !== names.indexOf(ownName)),
      running: (await tasks.tasks()).filter(({ status }) => isLive(status)).length,
      runs: (await tasks.runsEndingWith('')).length,
    }
  }).catch(() => null)
}

/** Names the other machines after `lead`, and says how many tests are aborted. */
export function affectedLines(contents: ClusterContents | null, lead: string): string[] {
  if (contents === null) return ['Redis does not answer, so the other machines are not known.']
  const { others, running } = contents
  const more = others.length > LISTED_NAMES ? ` and ${others.length - LISTED_NAMES} more` : ''
  return [
    others.length === 0
      ? 'No other machine is connected now.'
      : `${lead}: ${others.slice(0, LISTED_NAMES).join(', ')}${more}.`,
    ...(running === 0 ? [] : [running === 1 ? 'A running test is aborted.' : `${running} running tests are aborted.`]),
  ]
}
