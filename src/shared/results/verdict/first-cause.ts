import { elapsed } from '../../format.ts'
import { msg } from '../../messages/en/interruptions.ts'
import { msg as resultMsg } from '../../messages/en/results.ts'
import type { Message } from '../../messages/message.ts'
import type { Cause, Warning } from '../ending.ts'
import { endsRun, type Interruption } from '../interruptions.ts'
import { warning, type Judged } from './decide-ending.ts'

/** Chooses the interruption that a verdict names, and has the words for it. */

/** The interruption that has ended the run, or has lowered its load on purpose. Such a run never passes. */
export function decisiveAmong(all: readonly Interruption[]): Interruption | undefined {
  return all.find(endsRun) ?? all.find(({ cause }) => cause === 'lowered-by-other')
}

/** The first interruption by which load was lost. Later ones may be its consequences, such as nodes that fall silent. */
export function firstLoss(all: readonly Interruption[]): Interruption | undefined {
  const lost = lostMachines(all)
  const losses = all.filter(
    (one) =>
      !endsRun(one) &&
      one.cause !== 'lowered-by-other' &&
      // The others could reach Redis, so it is this node that was missing.
      !(one.cause === 'cut-off' && lost.includes(one.machine)),
  )
  // The share of a node that is left out at the start usually goes to the others.
  return losses.find(({ atMs }) => atMs > 0) ?? losses[0]
}

/** Whether it only says that a node is gone, and not what has caused that. */
export function isDeparture({ cause }: Interruption): boolean {
  return cause === 'node-lost' || cause === 'node-left' || cause === 'no-node-left'
}

/** The names of the nodes that have dropped out of the run. */
export function lostMachines(all: readonly Interruption[]): string[] {
  const lost = all.filter(({ cause }) => cause === 'node-lost' || cause === 'node-failed')
  return [...new Set(lost.map(({ machine }) => machine))]
}

const CAUSE_OF: Partial<Record<Interruption['cause'], Cause>> = {
  'stopped-by-other': 'stopped-by-other',
  'endless-code': 'endless-code',
  'not-stored': 'not-stored',
  'lowered-by-other': 'load-differs',
}

/** The verdict of a run that an interruption has decided. */
export function interruptedBy(interruption: Interruption): Pick<Judged, 'cause' | 'verdict' | 'sentence'> {
  return {
    cause: CAUSE_OF[interruption.cause] ?? 'aborted',
    verdict: 'not-trustworthy',
    sentence: interruptionText(interruption),
  }
}

/** Keeps a failure in sight whose verdict an interruption has replaced. */
export function failedSoFar({ verdict, sentence }: Pick<Judged, 'verdict' | 'sentence'>): Warning[] {
  return verdict === 'failed' ? [warning('earlier-failure', sentence)] : []
}

export function interruptionText({ atMs, cause, machine, reason = '' }: Interruption): Message {
  const values = { at: elapsed(atMs), machine, reason }
  return sentences(msg(`interruption.${cause}`, values), msg(`interruption.${cause}.more`, values))
}

/** Inside this message, a release that does not know the others shows their English text instead of their key. */
function sentences(first: Message, second: Message): Message {
  return resultMsg('text.sentences', { first, second })
}

/** Says that `part` of the load is missing, and why. Null for a node that was only silent, or was never in the run. */
export function lossText(when: 'verdict' | 'live', loss: Interruption | undefined, part: string): Message | null {
  if (loss === undefined || loss.cause === 'node-lost' || (loss.cause === 'node-failed' && loss.atMs === 0)) return null
  if (loss.cause === 'redis-full') return resultMsg(`${when}.lost.full`, { part })
  return sentences(resultMsg(`${when}.lost.part`, { part }), interruptionText(loss))
}

/** Those that a result must show, even if its verdict names another one, or little load was lost. */
export function otherCauses(all: readonly Interruption[], named: Interruption | undefined): Interruption[] {
  const notable = all.filter(
    ({ cause }) => cause !== named?.cause && !['node-lost', 'node-left', 'node-failed', 'cut-off'].includes(cause),
  )
  return [...Map.groupBy(notable, ({ cause }) => cause).values()].map(([first]) => first!)
}
