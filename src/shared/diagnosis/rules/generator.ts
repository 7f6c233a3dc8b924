import { msg } from '../../messages/en/findings.ts'
import type { Message } from '../../messages/message.ts'
import { roseTo, type Change, type Overload } from '../evidence/overload.ts'
import { median, shareOf, sum } from '../evidence/statistics.ts'
import { responsesIn } from '../evidence/symptoms.ts'
import { usualWaitMs, type Second } from '../evidence/timeline.ts'

/** Why the knee is the generator's and not the target's; null if it is the target's. */
export function generatorProblem(overload: Overload): Message | null {
  const { symptom, after } = overload.slowdown
  // An overloaded target also wears out the generator in the end, so only the start counts.
  const early = after.slice(0, Math.max(4, after.length / 2))
  if (symptom.kind === 'errors' || symptom.kind === 'silence') {
    const isOwn = sum(early.map(({ ownFaults }) => ownFaults)) > sum(early.map(({ failed }) => failed)) / 2
    return isOwn ? msg('finding.generator.sockets') : null
  }
  const addedMs = overload.time.early - overload.time.before
  const lag = overload.change(({ loopLagMs }) => loopLagMs)
  const isSaturated = shareOf(early, ({ saturated }) => saturated === true) >= 0.5
  const hasLagged = lag.early - lag.before > addedMs / 2 && lag.after - lag.before > overload.addedMs / 2
  const waited = waitedBeforeSending(overload)
  // A busy thread also notices responses late, so their service time rises with its backlog.
  const service = serviceTime(overload)
  const hasBacklog = waited || service.early - service.before - lag.early < addedMs / 2
  if (hasLagged || (isSaturated && (hasBacklog || addedMs < 20 + 5 * lag.early))) return msg('finding.generator.cpu')
  const isNotAccepting = overload.all('host.listen_drops', 'server.refused').some((drops) => roseTo(drops, 1))
  return waited && !isNotAccepting && slowConnectMs(overload) === null ? msg('finding.generator.waited') : null
}

/** The time to connect, if it explains most of the slowdown: requests have waited for the target before they were sent. */
export function slowConnectMs(overload: Overload): number | null {
  const { before, after } = overload.slowdown
  const ms = median(after.map(({ connectMs = 0 }) => connectMs))
  return ms - usualWaitMs(before) > overload.addedMs / 2 && waitedBeforeSending(overload) ? ms : null
}

/** The time from the actual send. */
function serviceTime(overload: Overload): Change {
  const { kind, step } = overload.slowdown.symptom
  return overload.change((second) =>
    kind === 'p50' && step === undefined ? second.serviceP50 : responsesIn(second, step)?.serviceP99,
  )
}

/** Whether the service time stayed about as it was. */
function waitedBeforeSending(overload: Overload): boolean {
  const service = serviceTime(overload)
  return service.after < 2 * service.before + 10 && service.after < overload.time.after - overload.addedMs / 2
}

/** The seconds at the end of a ramp in which iterations were dropped; empty if they are only a few. */
export function droppingSeconds(seconds: readonly Second[]): Second[] {
  const dropping = seconds.slice(seconds.findLastIndex(({ dropped, load }) => dropped <= 0.02 * load) + 1)
  return dropping.length >= 4 && dropping.length < seconds.length ? dropping : []
}
