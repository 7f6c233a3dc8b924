import type { Imported, ImportInput } from '../../../shared/contract/contract.ts'
import { fileNamed, startsOf, withDataFiles, type FileBeside } from '../../../shared/imports/data-files.ts'
import { hasReason } from '../../../shared/imports/reasons.ts'
import type { Pasted } from '../stores/tasks.ts'

/** Adds data files to an import, and removes the import notes that report these files as missing. */
export function withFiles(parsed: Pasted, beside: readonly FileBeside[]): Pasted {
  const isThere = ({ what, sentence }: Imported['skipped'][number]): boolean =>
    hasReason(sentence, 'choose-data', 'data-file') && fileNamed(what, beside) !== undefined
  const skipped = parsed.skipped.filter((one) => !isThere(one))
  return { ...parsed, spec: withDataFiles(parsed.spec, beside), skipped, beside }
}

/** Returns the beginning of each data file, as the `dataFiles` field of an import. */
export function withStartsOf(beside: readonly FileBeside[]): Pick<ImportInput, 'dataFiles'> {
  return beside.length === 0 ? {} : { dataFiles: startsOf(beside) }
}
