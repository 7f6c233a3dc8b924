import { targetAt } from '../charts/plan-line.ts'
import { msg } from '../messages/en/results.ts'
import type { Message } from '../messages/message.ts'
import { measuredMs } from '../results/run-length.ts'
import type { Summary } from '../results/summary.ts'
import { usedLimits } from '../task/steps/rate-limits.ts'
import type { TaskSpec } from '../task/task.ts'
import { isSameLoad } from './obstacles.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'

/** Finds loads that differ in their course, though their mean rates or their highest numbers of users are the same. */

/** A run, or one of its scenarios. */
interface Part {
  summary: Pick<Summary, 'points'> & { run: Pick<Summary['run'], 'plan' | 'durationMs' | 'measuredFromMs'> }
  spec: TaskSpec | null
}

/** Courses that are on average further apart than this share of their peak differ. A short ramp stays below it. */
const SAME_COURSE = 0.1
const SAMPLES = 200

/** Says how the course of the load differs. Null if it is the same, or unknown. The length of the runs does not matter. */
export function otherCourse(base: Part & { summary: Summary }, run: Part & { summary: Summary }): Message | null {
  if (changesOf(base.summary) !== changesOf(run.summary)) return msg('compare.changed')
  for (const { name } of base.summary.scenarios ?? []) {
    const [one, other] = [scenarioOf(base, name), scenarioOf(run, name)]
    const sentence = one && other && differenceOf(one, other)
    if (sentence) return msg('verdict.scenario', { name, sentence })
  }
  return differenceOf(base, run)
}

/** Null if the run has no scenario of this name. */
export function scenarioOf({ summary, spec }: Part & { summary: Summary }, name: string): Part | null {
  const own = summary.scenarios?.find((scenario) => scenario.name === name)
  const tasks = spec === null ? [] : workloadsIn(spec)
  return own === undefined
    ? null
    : {
        summary: { run: own.run, points: summary.points },
        spec: tasks.find((task) => task.name === name)?.spec ?? null,
      }
}

function changesOf({ events }: Summary): string {
  const changes = events.filter(({ kind }) => kind === 'rate-changed' || kind === 'users-changed')
  return changes.map(({ detail }) => String(detail['to'])).join()
}

function limitsText(spec: TaskSpec): string {
  return JSON.stringify(usedLimits(spec).map((name) => spec.rateLimits![name]))
}

export function differenceOf(base: Part, run: Part): Message | null {
  if (base.spec !== null && run.spec !== null && base.spec.pacing !== run.spec.pacing)
    return msg('compare.pacing', { one: base.spec.pacing ?? '–', other: run.spec.pacing ?? '–' })
  if (base.spec !== null && run.spec !== null && limitsText(base.spec) !== limitsText(run.spec))
    return msg('compare.rateLimits')
  // If one result lacks the exact end of its warm-up, both go by their points, so that the same periods are compared.
  const isExact = [base, run].every(({ summary }) => summary.run.measuredFromMs !== undefined)
  const [one, other] = [courseOf(base, isExact), courseOf(run, isExact)]
  if (one === null || other === null) return null
  const apart = one.levels.reduce((sum, level, i) => sum + Math.abs(level - other.levels[i]!), 0) / SAMPLES
  const isSame = isSameLoad(one.peak, other.peak) && apart <= SAME_COURSE * Math.max(one.peak, other.peak)
  return isSame ? null : msg('compare.stages')
}

/** The load at evenly spaced instants of the time that counts. A run that was stopped has had only a part of its plan. */
function courseOf({ summary }: Part, isExact: boolean): { levels: number[]; peak: number } | null {
  const { plan = [], durationMs } = summary.run
  const fromMs = durationMs - measuredMs(isExact ? summary : { ...summary, run: { durationMs } })
  const toMs = Math.min(durationMs, plan.at(-1)?.[0] ?? 0)
  if (!(toMs > fromMs)) return null
  const levelAt = (ms: number): number => targetAt(plan, ms) ?? 0
  const levels = Array.from({ length: SAMPLES }, (_, i) => levelAt(fromMs + ((i + 0.5) * (toMs - fromMs)) / SAMPLES))
  const corners = plan.filter(([ms]) => ms > fromMs && ms <= toMs).map(([, level]) => level)
  return { levels, peak: [...levels, ...corners].reduce((most, level) => Math.max(most, level)) }
}
