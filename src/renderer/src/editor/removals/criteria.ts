import { toRaw } from 'vue'
import { formatCheck, parseCheck } from '../../../../shared/task/expressions/check.ts'
import { withNames } from '../../../../shared/task/monitors/monitor-names.ts'
import { partNamedBy } from '../../../../shared/task/thresholds/group-duration.ts'
import { checkText, type CheckRow } from '../checks/check-form.ts'
import { metricParts, splitMetric, thresholdRow, thresholdText, type ThresholdRow } from '../checks/threshold-form.ts'
import type { MonitorForm } from '../monitors/monitor-form.ts'
import type { ScenariosForm } from '../scenarios/scenario-form.ts'
import { subjectNames } from '../steps/step-order.ts'

/** What a run is judged by: the thresholds, checks and monitors of a form. */

export interface Criterion {
  kind: 'threshold' | 'check' | 'monitor'
  /** As in a task file. Of a monitor only the name, because the rest can be secret. */
  text: string
  /** Missing for the task itself. */
  scenario?: string
  /** Missing for a check of all steps. */
  step?: string
}

export interface JudgedForm extends ScenariosForm {
  script: object | null
  monitors: MonitorForm[]
  /** What edits have removed without being aimed at it. It is part of the form, so that drafts and Undo keep it. */
  removed?: Criterion[]
}

/** A list of the form, as it is at the moment. */
export interface CriteriaList {
  rows: object
  criteria: Criterion[]
}

/** Only the lists that the task has: the form keeps some that do not apply to a script, or to a single request. */
export function criteriaOf(form: JudgedForm): CriteriaList[] {
  const ofWorkloads = [form, ...form.scenarios].flatMap((workload, i) => {
    const place = i === 0 ? {} : { scenario: form.scenarios[i - 1]!.name }
    const ofThresholds = workload.thresholds.map((row): Criterion => ({
      kind: 'threshold',
      text: thresholdText(row),
      ...place,
    }))
    const thresholds = { rows: toRaw(workload.thresholds), criteria: ofThresholds }
    if (form.script !== null) return [thresholds]
    const steps = workload.stepwise && (i > 0 || form.scenarios.length === 0) ? workload.steps : []
    const ofSteps = steps.map(({ checks, name }) => checkList(checks, { ...place, step: name }))
    return [thresholds, checkList(workload.checks, place), ...ofSteps]
  })
  const names = withNames(form.monitors.map(({ url, name }) => ({ url, name: name.trim() || undefined })))
  const criteria = names.map(({ name }): Criterion => ({ kind: 'monitor', text: name }))
  return [...ofWorkloads, { rows: toRaw(form.monitors), criteria }]
}

function checkList(rows: CheckRow[], place: Pick<Criterion, 'scenario' | 'step'>): CriteriaList {
  const criteria = rows.map(checkText).map((text): Criterion => ({ kind: 'check', text, ...place }))
  return { rows: toRaw(rows), criteria }
}

/** What stays the same if it moves, gets another limit, or is written in its canonical form. */
export function criterionKey({ kind, text }: Criterion): string {
  if (kind === 'monitor') return `monitor ${text}`
  // A step gets a number if it moves to where its name is taken.
  if (kind === 'threshold') return thresholdText({ ...thresholdRow(text), value: '' }).replace(/ \d+(?="?: )|"/g, '')
  const parsed = parseCheck(text)
  return `check ${parsed.ok ? formatCheck(parsed.check) : text}`
}

/** What stays the same if a threshold passes from a transaction to its steps. */
export function limitWithoutName(criterion: Criterion): string {
  if (criterion.kind !== 'threshold') return criterionKey(criterion)
  const row = thresholdRow(criterion.text)
  const { step, name } = splitMetric(row.metric)
  return `${step === '' ? 'all' : 'part'} ${thresholdText({ ...row, metric: name })}`
}

/** The items of a list that have no partner in another. Each is the partner of at most one. */
export function withoutPartners(
  items: readonly Criterion[],
  others: readonly Criterion[],
  keyOf: (one: Criterion) => string,
): Criterion[] {
  const partners = Map.groupBy(others, keyOf)
  return items.filter((one) => partners.get(keyOf(one))?.pop() === undefined)
}

/** Something that can have thresholds of its own. */
export interface Subject {
  name: string
  /** That of its thresholds. Missing for the task itself. */
  scenario?: string
}

export function subjectsOf(form: JudgedForm): Subject[] {
  const namesOf = (workload: ScenariosForm | ScenariosForm['scenarios'][number]): string[] =>
    workload.stepwise && form.script === null ? subjectNames(workload).filter((name) => name !== '') : []
  if (form.scenarios.length === 0) return namesOf(form).map((name) => ({ name }))
  return form.scenarios.flatMap((one) => [
    { name: one.name },
    ...namesOf(one).map((name) => ({ name, scenario: one.name })),
  ])
}

/** The step, transaction or scenario that a threshold is about; empty if it is about all. */
export function subjectName({ metric }: ThresholdRow): string {
  const name = partNamedBy(metricParts(metric).name) ?? ''
  return /^(?:each transaction|iteration_duration)$/.test(name) ? '' : name.replace(/ \((?:files|code)\)$/, '')
}
