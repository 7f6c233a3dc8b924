import type { MessageData, Translatable } from '../messages/message.ts'
import { defined } from '../records.ts'
import type { GapPlace, ImportRecord, LeftOut } from '../task/import-record.ts'
import type { TaskSpec } from '../task/task.ts'
import { gapOfReason, hasReason, isReason, kindOfReason, REASON_PREFIX, reasonOf } from './reasons.ts'
import { scenarioNamed, scenarioNames } from '../task/parts.ts'

/** Keeps what an import has left out as marks in its task, and finds the gaps among them. */

/** Something that an import has left out. `what` is the name of a gap, which no other gap of the import has. */
export interface Skipped extends GapPlace, Pick<LeftOut, 'what' | 'gap'>, Translatable {
  sentence: MessageData
}

/** Files that are tests themselves. Of a recording, a command or a description, only the gaps need a reminder. */
const TESTS: readonly ImportRecord['from'][] = [
  'postman',
  'insomnia',
  'jmeter',
  'artillery',
  'taurus',
  'postman-yaml',
  'bruno',
  'http',
]

/** Whether a note says that a request changes the record whose id is its `name` in `vars`. */
export function isOfMadeUpId({ sentence }: Skipped): boolean {
  return hasReason(sentence, 'made-up-id')
}

/** Whether a note holds requests back until the user has dealt with it. */
export function needsDecision(note: Skipped): boolean {
  return note.gap !== undefined || isOfMadeUpId(note)
}

/** The notes that each run of the saved task repeats. */
export function remembered(from: ImportRecord['from'], skipped: readonly Skipped[]): Skipped[] {
  const isTest = TESTS.includes(from)
  return skipped.filter((one) => needsDecision(one) || (isTest && kindOfReason(reasonOf(one.sentence)) !== 'note'))
}

/** Replaces what the task remembers of the notes of its import. */
export function withLeftOut<Spec extends { imported?: ImportRecord }>(spec: Spec, skipped: readonly Skipped[]): Spec {
  if (spec.imported === undefined) return spec
  const marks = remembered(spec.imported.from, skipped).map(({ what, sentence, gap, scenario, steps }) => {
    const values = Object.keys(sentence.params).length > 0 ? sentence.params : undefined
    return defined<LeftOut>({ what, why: reasonOf(sentence), values, gap, scenario, steps })
  })
  return { ...spec, imported: withMarks(spec.imported, marks) }
}

export function withMarks({ leftOut: _, ...record }: ImportRecord, leftOut: LeftOut[]): ImportRecord {
  return leftOut.length === 0 ? record : { ...record, leftOut }
}

/** Release 0.5.0 did not write `gap`, so the reason decides too. */
export function skippedOf({ why, values = {}, gap = gapOfReason(why), ...mark }: LeftOut): Skipped {
  const sentence = isReason(why)
    ? { key: REASON_PREFIX + why, params: values }
    : { key: `${REASON_PREFIX}outdated`, params: {} }
  return { ...mark, sentence, ...(gap && { gap }) }
}

export function skippedIn({ leftOut = [] }: Partial<ImportRecord> = {}): Skipped[] {
  return leftOut.filter(({ why, gap }) => gap !== undefined || kindOfReason(why) !== 'note').map(skippedOf)
}

/** The task without the marks of the gaps that have these names. */
export function withoutGaps<Spec extends { imported?: ImportRecord }>(spec: Spec, names: readonly string[]): Spec {
  if (spec.imported?.leftOut === undefined) return spec
  const dropped = new Set(names)
  const kept = spec.imported.leftOut.filter((one) => !dropped.has(one.what) || skippedOf(one).gap === undefined)
  return { ...spec, imported: withMarks(spec.imported, kept) }
}

/**
 * The gaps that refuse a run. One whose steps or scenario the task no longer has still does, since they may be renamed.
 * @param enabled the task without its disabled parts.
 * @param chosen the only scenario that runs.
 */
export function openGaps(written: Partial<TaskSpec>, enabled: Partial<TaskSpec>, chosen?: string): Skipped[] {
  const running = scenarioNames(enabled).filter((name) => name === (chosen ?? name))
  const [all, sent] = [stepsOf(written, scenarioNames(written)), stepsOf(enabled, running)]
  const isIdle = ({ scenario, steps }: GapPlace): boolean =>
    (scenario !== undefined && scenarioNames(written).includes(scenario) && !running.includes(scenario)) ||
    (steps !== undefined && steps.length > 0 && steps.every((name) => all.has(name) && !sent.has(name)))
  return skippedIn(written.imported).filter((one) => one.gap !== undefined && !isIdle(one))
}

/** An import numbers the steps that share a name, so each also counts under its name without a number. */
function stepsOf(task: Partial<TaskSpec>, scenarios: readonly string[]): Set<string> {
  const steps = [task, ...scenarios.map((name) => scenarioNamed(task, name)!)].flatMap((one) => one.steps ?? [])
  return new Set(steps.flatMap(({ name }) => [name, name.replace(/ \d+$/, '')]))
}
