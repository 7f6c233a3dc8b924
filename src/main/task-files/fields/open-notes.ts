import type { Problem } from '../../../shared/errors.ts'
import { needsDecision, skippedIn } from '../../../shared/imports/marks.ts'
import { asksForValue, hasReason } from '../../../shared/imports/reasons.ts'
import type { ImportRecord } from '../../../shared/task/import-record.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { importWarnings } from '../sources/left-out.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { environmentValue } from '../sources/windows.ts'

/**
 * Warns of the notes of an import that the task and its flags have not answered. Gaps and ids are reported before.
 * @param spec `written`, with the defaults of the import.
 */
export function openWarnings(
  imported: ImportRecord,
  written: TaskSpec,
  spec: TaskSpec,
  flags: RunFlags | undefined,
): Problem[] {
  const urls = workloadsIn(spec).flatMap((one) => (one.spec.steps ?? [one.spec]).map(({ request }) => request.url))
  const open = skippedIn(imported).filter((note) => {
    const { sentence } = note
    const { name, server } = sentence.params
    if (needsDecision(note)) return false
    if (hasReason(sentence, 'endless')) return flags?.duration === undefined
    // Artillery would not have a value either, unless this machine has one.
    if (hasReason(sentence, 'processor-variable')) return isKeptBack(String(name), spec)
    if (asksForValue(sentence)) return !written.env?.[String(name)]
    return !hasReason(sentence, 'no-host', 'unknown-host') || urls.some((url) => url.startsWith(String(server)))
  })
  return importWarnings(open)
}

function isKeptBack(name: string, { env = {} }: TaskSpec): boolean {
  return !Object.hasOwn(env, name) && environmentValue(name) !== undefined
}
