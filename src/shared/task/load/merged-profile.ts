import { cumulative, type LoadProfile } from './load.ts'

type Piece = LoadProfile['pieces'][number]

/**
 * When a load profile has more than MAX_PIECES pieces, the old ones are merged into one. The newest KEPT_PIECES stay.
 */
const MAX_PIECES = 128
const KEPT_PIECES = 64

/** The end of a piece, or the start of the profile. */
interface Border {
  /** Number of pieces before it. */
  index: number
  ms: number
  /** N at this instant, added up in the same order as in `cumulative`, so that both are identical to the last bit. */
  due: number
}

/**
 * Keeps a profile small by merging its old pieces into one with their mean rate. So a thousand changes of rate cost no
 * more than a few. After the merged part (`foldedMs`), all due times stay exactly the same; otherwise nodes could send
 * an iteration twice or not at all.
 * @param fromMs earlier pieces are kept, because they decide which iterations belong to the warm-up.
 * @param toMs later pieces are kept, because their due times may still be needed.
 */
export function withOldPiecesMerged(profile: LoadProfile, fromMs: number, toMs: number): LoadProfile {
  if (profile.pieces.length <= MAX_PIECES) return profile
  const borders = bordersOf(profile)
  const from = borders.find(({ ms }) => ms >= fromMs)
  const last = borders.findLast(({ index, ms }) => ms <= toMs && index <= profile.pieces.length - KEPT_PIECES)
  if (from === undefined || last === undefined) return profile
  for (let index = last.index; index > from.index + 2; index--) {
    const merged = mergedBetween(profile, from, borders[index]!)
    if (merged !== null) return merged
  }
  return profile
}

function bordersOf({ startRate, pieces }: LoadProfile): Border[] {
  let border: Border = { index: 0, ms: 0, due: 0 }
  let rate = startRate
  return [
    border,
    ...pieces.map(({ durationMs, target }) => {
      border = {
        index: border.index + 1,
        ms: border.ms + durationMs,
        due: border.due + ((rate + target) * durationMs) / 2000,
      }
      rate = target
      return border
    }),
  ]
}

/**
 * Merges the pieces between two borders. Null if no floating-point rate gives exactly this number of arrivals in this
 * time.
 */
function mergedBetween(profile: LoadProfile, from: Border, to: Border): LoadProfile | null {
  const { pieces } = profile
  const durationMs = to.ms - from.ms
  if (durationMs <= 0 || from.ms + durationMs !== to.ms) return null
  const mean = exactMean(from.due, to.due, durationMs)
  if (mean === null) return null
  const next: Piece = { durationMs: 0, target: pieces[to.index - 1]!.target }
  return from.index === 0
    ? {
        ...profile,
        startRate: mean,
        pieces: [{ durationMs, target: mean }, next, ...pieces.slice(to.index)],
        foldedMs: to.ms,
      }
    : {
        ...profile,
        pieces: [
          ...pieces.slice(0, from.index),
          { durationMs: 0, target: mean },
          { durationMs, target: mean },
          next,
          ...pieces.slice(to.index),
        ],
        foldedMs: to.ms,
      }
}

/** How many neighbouring floating-point numbers are tried on each side of the mean rate. */
const TRIED = 8

function exactMean(from: number, to: number, durationMs: number): number | null {
  const about = ((to - from) * 1000) / durationMs
  const step = about * Number.EPSILON
  for (let k = 0; k <= TRIED; k++)
    for (const mean of [about + k * step, about - k * step])
      if (mean >= 0 && from + ((mean + mean) * durationMs) / 2000 === to) return mean
  return null
}

/**
 * Returns the time (ms) up to which old pieces were merged in either profile. Before it, two profiles of the same run
 * may differ.
 */
export function sameUntilMs(a: LoadProfile, b: LoadProfile): number {
  return Math.max(a.foldedMs ?? 0, b.foldedMs ?? 0)
}

/**
 * Returns a faster `cumulative` for instants that are passed in ascending order. Each call continues from the one
 * before, so all calls together pass over the profile once.
 */
export function ascending(profile: LoadProfile): (ms: number) => number {
  let [index, startMs, due, rate] = [0, 0, 0, profile.startRate]
  return (ms) => {
    for (
      let piece = profile.pieces[index];
      piece !== undefined && ms >= startMs + piece.durationMs;
      piece = profile.pieces[++index]
    ) {
      due += ((rate + piece.target) * piece.durationMs) / 2000
      startMs += piece.durationMs
      rate = piece.target
    }
    const piece = profile.pieces[index]
    return piece === undefined ? due : due + cumulative({ startRate: rate, pieces: [piece] }, ms - startMs)
  }
}
