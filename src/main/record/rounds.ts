import { consecutive, type Trigger } from '../imports/common/transactions.ts'
import { MAX_PAUSE_MS, type HarEntry } from '../imports/formats/har-entries.ts'
import { beganDuring, gapsBetween, roundsOf } from '../imports/formats/har-overlaps.ts'
import type { RecordedRequest } from './traffic/recorded-request.ts'
import type { Step } from './traffic/recorded-step.ts'
import { withPausesBeforeReads } from './shared-documents.ts'

/** The timing of the steps of a recording: what is sent at once, and how long the user pauses. */

type Triggers = ReadonlyMap<RecordedRequest, Trigger>

/** The steps in groups that follow each other. The steps of a group are sent at once, and have the same trigger. */
export function stepRounds(steps: readonly Step[], triggers: Triggers): Step[][] {
  const calls = steps.map((step) => ({
    step,
    entry: awaited(step.request, triggers),
    saves: step.values.some(
      ({ origin, place }) => place.where !== 'header' && /^(?:typed|random|password)$/.test(origin),
    ),
    needs: (earlier: { entry: HarEntry; step?: Step }) =>
      step.values.some(({ from }) => from !== undefined && from.step === earlier.step),
  }))
  return consecutive(calls, ({ step }) => triggers.get(step.request))
    .flatMap(roundsOf)
    .map((round) => round.map(({ step }) => step))
}

/** The shortest pause at the end of a visit, ms. */
const MIN_LAST_PAUSE_MS = 1000

/**
 * The pause after each step, ms. That of a round is at its last step. The visit ends with the user's mean pause between
 * two clicks, because a virtual user would otherwise begin the next visit at once.
 */
export function stepPauses(rounds: readonly (readonly Step[])[], triggers: Triggers): number[] {
  const gaps = gapsBetween(rounds.map((round) => round.map(({ request }) => awaited(request, triggers))))
  const clicks = rounds.map(([first]) => triggers.get(first!.request))
  const between = gaps.slice(0, -1).filter((_, i) => clicks[i] !== clicks[i + 1])
  const mean = between.reduce((sum, gap) => sum + Math.min(gap, MAX_PAUSE_MS) / between.length, 0)
  return withPausesBeforeReads(rounds, gaps).flatMap((pause, i) => [
    ...rounds[i]!.slice(1).map(() => 0),
    i + 1 < rounds.length ? pause : Math.max(mean, MIN_LAST_PAUSE_MS),
  ])
}

/** The entry with the time for which the user has waited. */
function awaited(request: RecordedRequest, triggers: Triggers): HarEntry {
  return isLongPoll(request, triggers) ? { ...request.entry, durationMs: 0 } : request.entry
}

/** The shortest wait that can be a long poll, ms. */
const MIN_POLL_MS = 1000
/** A request that the page renews after this long is a long poll, even if the user has done nothing meanwhile, ms. */
const SURE_POLL_MS = 10_000

/** Whether a request waited for news in the background: it took long, the page renewed it, and the user went on. */
function isLongPoll(request: RecordedRequest, triggers: Triggers): boolean {
  const { isRenewed, durationMs, at, entry } = request
  if (!isRenewed || durationMs < MIN_POLL_MS) return false
  const own = triggers.get(request)
  return (
    durationMs >= SURE_POLL_MS ||
    [...triggers].some(([other, trigger]) => trigger !== own && other.at > at && beganDuring(other.entry, entry))
  )
}

/** Whether a step is a long poll that has waited in the replay too. Its time would count as that of a click. */
export function onlyWaits({ request, extract, liveMs = 0 }: Step, triggers: Triggers): boolean {
  return request.method === 'GET' && extract.size === 0 && liveMs >= MIN_POLL_MS && isLongPoll(request, triggers)
}
