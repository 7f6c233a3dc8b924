import { explanationOf } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { messageOfField, type Text } from '../../../shared/messages/message.ts'
import type { ActiveRunState, Participant } from './active-run-state.ts'

/** Words for why nodes have not executed a run. */

/** The events of the run have the reasons of all nodes. */
const MAX_REASONS = 5

/** The different problems that these nodes have reported. Each hint is given once. */
export function reportedProblems(participants: readonly Participant[]): Text[] {
  const problems = participants.flatMap(({ report }) => report?.problem ?? [])
  const distinct = [...new Map(problems.map((problem) => [problem.message, problem])).values()]
  return [...Map.groupBy(distinct, ({ hint }) => hint).values()].flatMap((alike) =>
    alike.map((problem) => (problem === alike.at(-1) ? explanationOf(problem) : messageOfField(problem, 'message'))),
  )
}

/** The messages with which a node reports that files do not fit on its disk. */
const NO_ROOM = /"files\.(?:noRoom|diskFull)"/

/** Names the nodes that have no room for the files of the run. Null if there is none. */
export function lackOfRoom(participants: readonly Participant[]): Text | null {
  const full = participants.flatMap(({ name, report }) =>
    report?.problem !== undefined && NO_ROOM.test(JSON.stringify(report.problem.messages ?? {}))
      ? [{ name, problem: report.problem }]
      : [],
  )
  if (full.length === 0) return null
  const reasons = full.map(({ name, problem }) =>
    msg('run.noRoomOn', { name, reason: messageOfField(problem, 'message') }),
  )
  const hint = messageOfField(full[0]!.problem, 'hint')
  return sentences([sentences(reasons), ...(hint === undefined ? [] : [hint]), msg('run.drainFull')])
}

/** Why these nodes are not ready. Without a master, they may not have been asked in time. */
export function notReady({ lostMasterBeforeStart }: ActiveRunState, names: Text): Text {
  return lostMasterBeforeStart === true ? msg('run.masterLostLock') : msg('node.namedNotReady', { names })
}

/** Joins at least one reason into a text. */
export function sentences(reasons: readonly Text[]): Text {
  const count = reasons.length - MAX_REASONS
  return [...reasons.slice(0, MAX_REASONS), ...(count > 0 ? [msg('run.moreReasons', { count })] : [])].reduce(
    (first, second) => msg('text.sentences', { first, second }),
  )
}
