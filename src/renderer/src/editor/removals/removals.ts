import { computed, shallowRef, watch } from 'vue'
import { partNamedBy } from '../../../../shared/task/thresholds/group-duration.ts'
import { checkRow } from '../checks/check-form.ts'
import { metricParts, renameInThresholds, thresholdRow } from '../checks/threshold-form.ts'
import type { WorkloadForm } from '../scenarios/scenario-form.ts'
import {
  criteriaOf,
  criterionKey,
  limitWithoutName,
  subjectName,
  subjectsOf,
  withoutPartners,
  type CriteriaList,
  type Criterion,
  type JudgedForm,
  type Subject,
} from './criteria.ts'

/**
 * Notices when any edit removes a threshold, a check or a monitor, by comparing the form before and after it. They stay
 * in `form.removed` until they are back, or the user agrees to go on without them.
 * @param changes its value changes with every edit. This watcher must be the first, so that Undo sees one edit.
 */
export function watchRemovals(form: JudgedForm, changes: () => unknown) {
  const stateNow = (): { lists: CriteriaList[]; subjects: Subject[] } => ({
    lists: criteriaOf(form),
    subjects: subjectsOf(form),
  })
  let before = stateNow()
  /** What has last got thresholds back because its name has returned. */
  const returned = shallowRef<string[]>([])

  /** @param isByHand the user has written the result, and so knows what it lacks. */
  function notice(isByHand = false): void {
    const after = stateNow()
    const { lost, gained } = differences(before.lists, after.lists)
    const missing = [...withoutPartners(form.removed ?? [], gained, criterionKey), ...(isByHand ? [] : lost)]
    const hasChanged = missing.length !== (form.removed?.length ?? 0) || lost.some((one) => missing.includes(one))
    if (hasChanged) form.removed = missing
    const names = newSubjects(before.subjects, after.subjects).filter((subject) => {
      const own = missing.filter(
        ({ kind, text }) => kind === 'threshold' && subjectName(thresholdRow(text)) === subject.name,
      )
      for (const one of own) applyThreshold(form, one, subject)
      return own.length > 0
    })
    if (names.length > 0) returned.value = names.map(({ name }) => name)
    before = names.length > 0 ? stateNow() : after
  }

  watch(changes, () => notice())
  return {
    returned,
    notice,
    /** To be called after an edit that has itself set `form.removed`, such as Undo. */
    skip: (): void => void (before = stateNow()),
    undecided: computed(() => undecidedIn(form)),
  }
}

/** While there are any, the task must be neither saved nor run. */
export function undecidedIn(form: JudgedForm): Criterion[] {
  return (form.removed ?? []).filter((one) => needsDecision(form, one))
}

function differences(before: CriteriaList[], after: CriteriaList[]): { lost: Criterion[]; gained: Criterion[] } {
  const [old, now] = [before, after].map((lists) => lists.flatMap(({ criteria }) => criteria)) as [
    Criterion[],
    Criterion[],
  ]
  const exact = ({ kind, text, scenario, step }: Criterion): string => JSON.stringify([kind, text, scenario, step])
  const [gone, come] = [withoutPartners(old, now, exact), withoutPartners(now, old, exact)]
  // The fields and buttons of a row change its list in place. Commands replace the list, or remove its owner.
  const kept = new Set(after.map(({ rows }) => rows))
  const byHand = new Set(before.filter(({ rows }) => kept.has(rows)).flatMap(({ criteria }) => criteria))
  const [lost, gained] = [withoutPartners(gone, come, criterionKey), withoutPartners(come, gone, criterionKey)]
  return {
    lost: withoutPartners(lost, gained, limitWithoutName).filter((one) => !byHand.has(one)),
    gained: withoutPartners(gained, lost, limitWithoutName),
  }
}

/** Those whose name there is once more than before. A scenario that is renamed has no new steps. */
function newSubjects(before: readonly Subject[], after: readonly Subject[]): Subject[] {
  const [old, now] = [before, after].map((all) => Map.groupBy(all, ({ name }) => name))
  return [...now!].flatMap(([name, same]) => {
    const known = old!.get(name) ?? []
    if (same.length <= known.length) return []
    return same.find(({ scenario }) => !known.some((other) => other.scenario === scenario)) ?? []
  })
}

/** A check that went with its request judges nothing any more. Without any other, a run could pass that should fail. */
function needsDecision(form: JudgedForm, removed: Criterion): boolean {
  return removed.kind !== 'check' || wayBack(form, removed) !== null
}

/** The edit that puts it back where it was. Null if that place is gone, and for a monitor. */
export function wayBack(form: JudgedForm, removed: Criterion): (() => void) | null {
  const { kind, text, step } = removed
  const workload = workloadNamed(form, removed.scenario)
  if (kind === 'monitor' || workload === undefined) return null
  if (kind === 'threshold') {
    const name = subjectName(thresholdRow(text))
    const subjects = subjectsOf(form).filter((one) => one.name === name)
    const subject = subjects.find(({ scenario }) => scenario === removed.scenario) ?? subjects[0]
    if (name !== '' && form.script === null) return subject ? () => applyThreshold(form, removed, subject) : null
    return () => putBack(form, removed, workload.thresholds, thresholdRow(text))
  }
  const owners = workload === form && form.scenarios.length > 0 ? form.scenarios : [workload]
  const holder = step === undefined ? workload : owners.flatMap(({ steps }) => steps).find(({ name }) => name === step)
  if (holder === undefined || form.script !== null) return null
  return () => putBack(form, removed, holder.checks, checkRow(text))
}

/** Gives a removed threshold to a step, a transaction or a scenario. */
export function applyThreshold(form: JudgedForm, removed: Criterion, { name, scenario }: Subject): void {
  const row = thresholdRow(removed.text)
  if (subjectName(row) !== name) renameInThresholds([row], partNamedBy(metricParts(row.metric).name)!, name)
  putBack(form, removed, workloadNamed(form, scenario)!.thresholds, row)
}

function workloadNamed(form: JudgedForm, scenario: string | undefined): WorkloadForm | undefined {
  return scenario === undefined ? form : form.scenarios.find(({ name }) => name === scenario)
}

function putBack<Row>(form: JudgedForm, removed: Criterion, rows: Row[], row: Row): void {
  rows.push(row)
  form.removed = withoutPartners(form.removed ?? [], [removed], (one) => JSON.stringify(one))
}
