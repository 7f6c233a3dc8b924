import { AppError, changingResult, problem, type Problem } from '../../../shared/errors.ts'
import { blockedRequests, idsOf, type BlockedRequest } from '../../../shared/imports/open-ids.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import type { Purpose } from '../../../shared/task/running/prepared-task.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { mapScenariosOrTask } from '../../../shared/task/parts.ts'

const MAX_NAMED = 8

/**
 * Disables the requests that would change a record with a made-up id. Throws AppError `bad-input` if the task makes no
 * sense without them: if they are all of its requests, or parts of a sequence.
 * @param task without its disabled parts.
 */
export function withBlockedWrites(
  task: TaskSpec,
  { flags, purpose }: { flags: RunFlags | undefined; purpose: Purpose | undefined },
  warnings: Problem[],
): TaskSpec {
  const confirmed = (flags?.var ?? []).map((pair) => pair.split('=')[0]!)
  const held = blockedRequests(task, confirmed).filter(({ scenario }) =>
    ['', flags?.scenario ?? scenario].includes(scenario),
  )
  if (held.length === 0) return task
  const names = idsOf(held).map(({ name }) => name)
  const more = names.length > MAX_NAMED ? `, +${names.length - MAX_NAMED}` : ''
  const ids = names.slice(0, MAX_NAMED).join(', ') + more
  const hint = msg('madeUp.give', { name: names[0]! })
  const byScenario = Map.groupBy(held, ({ scenario }) => scenario)
  const canRun = workloadsIn(task).every(({ name, spec }) => canDoWithout(spec, byScenario.get(name) ?? []))
  if (!canRun && purpose !== 'explain') throw new AppError('bad-input', msg('madeUp.refused', { ids }), { hint })
  const text = held.length === 1 ? msg('madeUp.heldOne', { ids }) : msg('madeUp.held', { n: held.length, ids })
  warnings.unshift(changingResult(problem('', canRun ? text : msg('madeUp.refuses', { ids }), hint)))
  if (!canRun) return task
  const without = <Part extends Pick<TaskSpec, 'steps'>>(part: Part, scenario: string): Part => {
    const off = new Set(byScenario.get(scenario)?.map(({ step }) => step))
    return off.size === 0
      ? part
      : { ...part, steps: part.steps?.map((one) => (off.has(one.name) ? { ...one, disabled: true } : one)) }
  }
  return mapScenariosOrTask(task, without)
}

/** Only requests that are chosen at random do not depend on each other. */
function canDoWithout({ steps = [], stepOrder }: TaskSpec, held: readonly BlockedRequest[]): boolean {
  const chosen = steps.filter(({ once }) => once === undefined).map(({ name }) => name)
  const areChosen = held.every(({ step }) => step !== undefined && chosen.includes(step))
  return held.length === 0 || (stepOrder === 'weighted' && areChosen && held.length < chosen.length)
}
