import { formatDuration } from '../../duration.ts'
import { count, PERIOD_SECONDS, rateNumber } from '../../format.ts'
import { msg } from '../../messages/en/flow.ts'
import type { Message } from '../../messages/message.ts'
import { enabledSpec } from './enabled-spec.ts'
import { workloadsIn } from './scenarios.ts'
import type { TaskSpec } from '../task.ts'
import { mayStay } from '../steps/hold.ts'
import { usedLimits } from '../steps/rate-limits.ts'
import { isSingleRequest } from '../steps/steps.ts'
import { lastPauseMs, visitLength } from '../workload/visit-length.ts'
import { durationInMs, isClosed, mostWrittenUsers, rateStages } from '../load/load.ts'

/** With fewer visits per user, the start and the end of a run distort its rate. */
const FEW_VISITS = 3

/** The load of a task or scenario at its peak. */
interface Amount {
  text: Message
  /** Null if only a run can tell. */
  perSecond: number | null
  /** What the figures leave out. */
  notes: (Message | false)[]
}

/** Says what a load amounts to: "20 users, a visit takes about 45 s, about 1,600 visits per hour". */
export function loadAmount(task: TaskSpec): { lines: Message[]; notes: Message[] } {
  const parts = workloadsIn(enabledSpec(task))
  const amounts = parts.map((part) => ({ ...part, ...(isClosed(part.spec.load) ? ofUsers : ofRate)(part.spec) }))
  const lines: Message[] = amounts.map(({ name, spec: { load }, text }) => {
    const amount = load.stages === undefined ? text : msg('amount.peak', { amount: text })
    return name === '' ? amount : msg('text.placed', { place: name, problem: amount })
  })
  // Peaks at different times must not be added.
  const canAdd = amounts.every(
    ({ perSecond, spec: { load } }) => perSecond !== null && !load.stages && !load.startAfter && !load.after,
  )
  if (amounts.length > 1 && canAdd)
    lines.push(msg('amount.together', { visits: aboutPerHour(amounts.reduce((sum, one) => sum + one.perSecond!, 0)) }))
  const notes = amounts.flatMap((one) => one.notes).filter((note) => note !== false)
  return { lines, notes: [...new Map(notes.map((note) => [note.key, note])).values()] }
}

function ofUsers(spec: TaskSpec): Amount {
  const peak = mostWrittenUsers(spec.load)
  const [users, visit] = [usersText(peak), visitLength(spec)]
  if (mayStay(spec)) return { text: msg('amount.usersStay', { users }), perSecond: null, notes: [] }
  if (usedLimits(spec).length > 0) return { text: msg('amount.limited', { users }), perSecond: null, notes: [] }
  if (visit === null || visit.ms === 0)
    return { text: msg(visit === null ? 'amount.script' : 'amount.noPauses', { users }), perSecond: null, notes: [] }
  const { duration, ramp, stages } = spec.load
  const perSecond = (peak * 1000) / visit.ms
  const figures = { users, time: aboutTime(visit.ms), visits: aboutPerHour(perSecond) }
  return {
    text: msg(visit.isPaced ? 'amount.paced' : 'amount.users', figures),
    perSecond,
    notes: [
      !visit.isPaced && spec.pacing !== undefined && msg('amount.pacingTooShort'),
      !visit.isPaced && msg('amount.responses'),
      duration !== undefined && durationInMs(duration) < FEW_VISITS * visit.ms && msg('amount.shortRun'),
      visit.isPaced &&
        !spec.pacing!.includes('-') &&
        peak > 1 &&
        (ramp ?? stages) === undefined &&
        msg('amount.inStep'),
      visit.isGuess && msg('amount.guess'),
    ],
  }
}

function ofRate(spec: TaskSpec): Amount {
  const { rate, userPool = Infinity } = spec.load
  const perSecond = rate ?? Math.max(...rateStages(spec.load).map(({ target }) => target))
  const [visits, visit] = [rateNumber(perSecond, 'h'), visitLength(spec)]
  if (mayStay(spec)) return { text: msg('amount.visitsStay', { visits }), perSecond, notes: [] }
  const ms = visit === null ? 0 : visit.pausesMs - lastPauseMs(spec)
  if (visit === null || ms < 1 || usedLimits(spec).length > 0)
    return { text: msg(isSingleRequest(spec) ? 'amount.requests' : 'amount.visits', { visits }), perSecond, notes: [] }
  const busy = (perSecond * ms) / 1000
  const figures = { visits, time: aboutTime(ms), users: usersText(Math.ceil(busy)) }
  return {
    text:
      busy > userPool ? msg('amount.smallPool', { ...figures, pool: count(userPool) }) : msg('amount.rate', figures),
    perSecond: busy > userPool ? null : perSecond,
    notes: [msg('amount.responses'), visit.isGuess && msg('amount.guess')],
  }
}

export function usersText(users: number): Message {
  return users === 1 ? msg('amount.oneUser') : msg('amount.manyUsers', { count: count(users) })
}

/** `0.5 s`, `45 s`, `2m30s`. */
export function aboutTime(ms: number): string {
  return ms < 100_000 ? `${Number((ms / 1000).toPrecision(2))} s` : formatDuration(Math.round(ms / 1000) * 1000)
}

function aboutPerHour(perSecond: number): string {
  return rateNumber(Number((perSecond * PERIOD_SECONDS.h).toPrecision(3)))
}
