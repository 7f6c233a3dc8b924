import { wholeOf } from '../../../shared/task/scenarios/scenario-parts.ts'
import { streamEntries, replyList, pairsOf, replyText, type StreamEntry } from './space.ts'

/** The samples of a run that one poll returns. */
interface Piece {
  runId: string
  entries: StreamEntry[]
  hasMore: boolean
}

/**
 * Shortens the pieces of a run's scenarios so that they end at the same instant. Otherwise a scenario with few or small
 * samples would get ahead, and the master would have to keep its seconds until the others have caught up.
 * @param reply alternates between a run id and that run's stream entries.
 * @param cut the ids of the runs that have more entries.
 */
export function samplePieces(reply: unknown, cut: unknown): Piece[] {
  const cutIds = new Set(replyList(cut).map(replyText))
  const streams = pairsOf(reply).map(([runId, entries]) => ({
    runId,
    parentId: wholeOf(runId)?.id ?? runId,
    all: streamEntries(entries),
  }))
  const cutStreams = streams.filter(({ runId }) => cutIds.has(runId))
  return streams.map(({ runId, parentId, all }) => {
    const until = Math.min(
      ...cutStreams.filter((other) => other.parentId === parentId).map((other) => acceptedAt(other.all.at(-1)!.id)),
    )
    const entries = all.filter(({ id }) => acceptedAt(id) <= until)
    return { runId, entries, hasMore: cutIds.has(runId) || entries.length < all.length }
  })
}

/** The id of a stream entry begins with the time at which Redis added it, ms. */
export function acceptedAt(id: string): number {
  return Number.parseInt(id, 10)
}
