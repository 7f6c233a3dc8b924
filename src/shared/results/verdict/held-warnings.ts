import { count } from '../../format.ts'
import { msg } from '../../messages/en/results.ts'
import { messageOfField, texts, type Message } from '../../messages/message.ts'
import { protocolOf } from '../../task/protocol.ts'
import { hasHold, IN_BACKGROUND, UNTIL_END } from '../../task/steps/hold.ts'
import { isLoss, isUnfinished } from '../counting/totals/error-causes.ts'
import type { Evidence } from '../counting/figures/evidence.ts'
import type { Remark } from '../ending.ts'
import type { ErrorGroup, Summary } from '../summary.ts'
import type { Workload } from '../../task/workload.ts'

/** What the result says about connections that users hold, or should hold. Each scenario has its own. */

interface Ended {
  spec: Workload
  results: Pick<Summary, 'stream' | 'errors' | 'steps' | 'run' | 'requests'>
  evidence: Pick<Evidence, 'responses' | 'heldInWarmup'>
}

const ENDLESS: Remark = texts({ text: msg('remark.endless') })

export function lostConnections({ results: { stream, errors } }: Ended): Message | null {
  const { lost = 0, opened = 0, fromWarmup = 0 } = stream?.held ?? {}
  if (lost === 0) return null
  const figures = { n: count(lost), all: count(Math.max(lost, opened + fromWarmup)) }
  // The groups are ordered by their count.
  const commonest = errors.find(isLoss)
  return commonest === undefined
    ? msg('warning.connections-lost', figures)
    : msg('warning.connections-lost.reason', { ...figures, message: messageOfField(commonest, 'message') })
}

/** The figures leave out the warm-up, so nothing else shows that its losses have lowered the measured load. */
export function missingConnections({ spec, evidence, results: { stream, run } }: Ended): Message | null {
  if (!hasHold(spec)) return null
  const { opened = 0, mostOpen = 0 } = stream?.held ?? {}
  const { lost: lostEarlier = 0, mostOpen: mostEarlier = 0 } = evidence.heldInWarmup ?? {}
  // Users who hold for some time connect again in each iteration, and need not all be connected at once.
  const stay = spec.steps?.some(({ request: { hold } }) => hold === UNTIL_END || hold === IN_BACKGROUND) === true
  const expected = stay ? Math.max(1, mostEarlier, run.users ?? 0) : 1
  if (lostEarlier > 0 && mostOpen < expected)
    return msg(`warning.lost-in-warmup${mostOpen === 0 ? '.all' : ''}`, {
      n: count(lostEarlier),
      open: count(mostOpen),
    })
  return mostOpen + opened === 0 && evidence.responses > 0 ? msg('warning.none-open') : null
}

export function movedUsers({ results: { requests } }: Ended): Message | null {
  if (requests.movedUsers === undefined) return null
  return msg('warning.users-moved', { n: count(requests.movedUsers) })
}

/** A WebSocket without `hold` may be there only for sending. */
export function silentHolds({ spec, results: { stream, steps } }: Ended): Message | null {
  const holding = new Set(spec.steps?.flatMap(({ name, request }) => (request.hold === undefined ? [] : name)))
  if (!hasHold(spec) || stream?.held === undefined) return null
  const advice = (only?: string): '' | '.watched' => {
    const meant = spec.steps?.filter(({ name }) => (only === undefined ? holding.has(name) : name === only)) ?? [spec]
    return meant.every(({ request }) => request.maxSilence !== undefined) ? '.watched' : ''
  }
  if (stream.chunks === 0)
    return stream.held.opened + stream.held.mostOpen > 0 ? msg(`warning.no-messages${advice()}`) : null
  const silent = steps.find(
    ({ name, stream: own }) => holding.has(name) && own?.chunks === 0 && (own.held?.mostOpen ?? 0) > 0,
  )
  return silent === undefined ? null : msg(`warning.no-messages.step${advice(silent.name)}`, { name: silent.name })
}

/** A response that begins but hardly ever ends is probably a stream that was not declared as one. */
export function endlessResponses({ spec, results: { errors, steps } }: Omit<Ended, 'evidence'>): Remark[] {
  if (spec.script !== undefined) return []
  const isEndless = (group: ErrorGroup): boolean => {
    if (!isUnfinished(group)) return false
    const name = group.messages?.['message']?.params['step']
    const { request } = spec.steps?.find((step) => step.name === name) ?? spec
    const { requests = 0 } = steps.find((step) => name === undefined || step.name === name) ?? {}
    return request.stream === undefined && protocolOf(request.url) === 'http' && 2 * group.count > requests
  }
  return errors.some(isEndless) ? [ENDLESS] : []
}

export function isEndlessNote({ text }: Remark): boolean {
  return text === ENDLESS.text
}
