import type { Problem } from '../../../shared/errors.ts'
import { needsDecision, type Skipped } from '../../../shared/imports/marks.ts'
import { asksForValue, hasReason } from '../../../shared/imports/reasons.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { importWarnings } from './left-out.ts'
import type { RunFlags } from './run-flags.ts'
import { environmentValue } from './windows.ts'

/**
 * Warns of the notes of an import that the task and its flags have not answered. Gaps and ids are reported before.
 * @param hasValue whether the user has given a name of `env` a value.
 */
export function openWarnings(
  skipped: readonly Skipped[],
  spec: TaskSpec,
  { duration }: Pick<RunFlags, 'duration'>,
  hasValue: (name: string) => boolean,
): Problem[] {
  const urls = workloadsIn(spec).flatMap((one) => (one.spec.steps ?? [one.spec]).map(({ request }) => request.url))
  const open = skipped.filter((note) => {
    const { sentence } = note
    const { name, server } = sentence.params
    if (needsDecision(note)) return false
    if (hasReason(sentence, 'endless')) return duration === undefined
    // Artillery would not have a value either, unless this machine has one.
    if (hasReason(sentence, 'processor-variable')) return isKeptBack(String(name), spec)
    if (asksForValue(sentence)) return !hasValue(String(name))
    return !hasReason(sentence, 'no-host', 'unknown-host') || urls.some((url) => url.startsWith(String(server)))
  })
  return importWarnings(open)
}

function isKeptBack(name: string, { env = {} }: TaskSpec): boolean {
  return !Object.hasOwn(env, name) && environmentValue(name) !== undefined
}
