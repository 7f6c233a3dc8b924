import { MAX_SCENARIOS } from '../../../shared/task/schema/parts/scenario-schema.ts'
import type { LoadSpec } from '../../../shared/task/task.ts'
import { uniqueName } from '../common/names.ts'
import type { PlanNotes } from './document/plan-notes.ts'
import { written as taskOf } from '../common/repair.ts'
import type { PlanCode } from './scripts/plan-code.ts'
import { canBeLifecycle } from './scripts/lifecycle-code.ts'
import { phaseOf } from './scripts/thread-code.ts'
import { canPause, isRequest } from './document/element-kinds.ts'
import type { ReadGroup } from './group.ts'
import { inSeconds, isIdleGroup } from './load/load.ts'
import type { PlanElement } from './document/plan.ts'
import type { PlanValues } from './variables/values.ts'

/** Decides which thread groups become scenarios, and when these begin. The others become the setup and the teardown. */

/**
 * Separates the main thread groups from those that run once before or after them. A plan fragment without a thread
 * group counts as one group.
 */
export function groupsOf(
  {
    plan,
    top,
    values,
    notes,
  }: { plan: PlanElement; top: readonly PlanElement[]; values: PlanValues; notes: PlanNotes },
  stagesOf: (enabled: readonly PlanElement[]) => PlanElement[],
): { groups: PlanElement[]; once: PlanElement[] } {
  // JMeter also executes thread groups beside the test plan.
  const beside = top.includes(plan) ? top.filter((element) => element !== plan) : []
  const groups = [...plan.children, ...beside].filter(({ type }) => /ThreadGroup$/.test(type))
  // If all groups are disabled, all are imported: the plan was probably saved while they were tried one by one.
  const areAllOff = groups.every(({ isEnabled }) => !isEnabled)
  if (areAllOff && groups.length > 0) notes.skip(plan.name, 'all-disabled')
  const idle = groups.filter((group) => group.isEnabled && isIdleGroup(group, values))
  for (const { name } of idle) notes.skip(name, 'no-users')
  const enabled = groups.filter((group) => (group.isEnabled || areAllOff) && !idle.includes(group))
  const once = stagesOf(enabled)
  const main = enabled.filter((group) => !once.includes(group))
  for (const { name } of main.slice(MAX_SCENARIOS)) notes.skip(name, 'too-many-groups', { most: MAX_SCENARIOS })
  if (main.length > 0) return { groups: main.slice(0, MAX_SCENARIOS), once }
  return { groups: groups.length > 0 ? once.slice(0, MAX_SCENARIOS) : [plan], once: [] }
}

/**
 * A setUp or tearDown group that needs users or a flow is a scenario. An ordinary group becomes a part of the setup if it
 * sets properties for the others: before they begin, with scripts alone, or as their login.
 */
export function codedLifecycle(
  enabled: readonly PlanElement[],
  inside: (group: PlanElement) => PlanElement[],
  isSerial: boolean,
  { parts: { values, survey } }: PlanCode,
): PlanElement[] {
  const sends = (group: PlanElement): boolean => inside(group).some(isRequest)
  const prepares = (group: PlanElement): boolean => {
    const { named, isOpen } = survey.names(inside(group), 'propertyWrites')
    const waits =
      values.loadNumber(group.properties.text('ThreadGroup.delay')) > 0 ||
      inside(group).some((one) => canPause(one) || /\bsleep\b/.test(one.properties.allText()))
    const read = survey.names(enabled.filter((other) => other !== group).flatMap(inside), 'propertyReads').named
    return (isOpen || named.size > 0) && (isSerial || (!waits && (!sends(group) || !named.isDisjointFrom(read))))
  }
  const ordered = enabled.toSorted((one, other) => phaseOf(one) - phaseOf(other))
  const follows = (one: PlanElement, other: PlanElement): boolean =>
    isSerial ? ordered.indexOf(one) > ordered.indexOf(other) : phaseOf(one) > phaseOf(other)
  const last = ordered.findLast((group) => phaseOf(group) === 1 && sends(group)) ?? ordered.find(sends)
  const scenarios = ordered.filter(
    (group) =>
      group === last || !canBeLifecycle(group, inside(group), values) || (phaseOf(group) === 1 && !prepares(group)),
  )
  return ordered.filter((group) =>
    scenarios.every((one) => one !== group && !(phaseOf(group) === 2 ? follows(one, group) : follows(group, one))),
  )
}

/** @param isSerial the thread groups run one after the other. */
export function scenariosOf(read: readonly ReadGroup[], isSerial: boolean, values: PlanValues): Record<string, object> {
  const phases = new Map<string, number>()
  const scenarios: [string, object][] = []
  for (const { group, task, delay } of read.toSorted((a, b) => phaseOf(a.group) - phaseOf(b.group))) {
    const earlier = [...phases].filter(([, phase]) => isSerial || phase < phaseOf(group))
    const last = isSerial ? earlier.slice(-1) : earlier.filter(([, phase]) => phase === earlier.at(-1)![1])
    const load: LoadSpec = {
      ...task.load!,
      ...(last.length > 0 && { after: last.map(([name]) => name) }),
      ...(delay > 0 && { startAfter: inSeconds(delay) }),
    }
    const name = uniqueName(values.fixed(group.name) ?? group.name, [...phases.keys()], 'group')
    phases.set(name, phaseOf(group))
    scenarios.push([name, { ...taskOf(task), load }])
  }
  return Object.fromEntries(scenarios)
}
