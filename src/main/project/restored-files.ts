import { join, posix } from 'node:path'
import type { RestorePlan } from '../../shared/contract/project.ts'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { ofEach } from '../../shared/records.ts'
import { mapScripts } from '../../shared/task/code-parts.ts'
import { masksOfCode, unmaskedCode } from '../../shared/task/secrets/mask-code.ts'
import { secretLiterals } from '../../shared/task/secrets/code-secrets.ts'
import { hasScript } from '../../shared/task/steps/steps.ts'
import type { DataSpec, TaskSpec } from '../../shared/task/task.ts'
import { isReallyWithin } from '../system/real-paths.ts'
import type { Changes } from './changes.ts'
import { isFree, isPrivate, numberedPath, readInside } from './folder-files.ts'
import { canReplace, LinkedFiles, stemOf } from './linked-files.ts'
import { pathFrom, type OpenedFile } from './read-file.ts'
import { replacedFiles } from './write-script.ts'

/**
 * A save writes edited code, rows and bodies to their files. The task of an earlier run must not do that: the files have
 * newer work, and other tasks may use them. So its code and rows get files of their own before the editor takes it.
 */

interface Restoring {
  changes: Changes
  /** Of the task file. */
  path: string
  file: OpenedFile | null
  linked: LinkedFiles
  added: Set<string>
  left: Set<string>
}

/**
 * @param file null if the task was deleted.
 * @param shown the task of the run, which may have masks that only the user can fill.
 * @param filled the same task, with the secrets that `file` has.
 */
export async function planRestore(
  changes: Changes,
  file: OpenedFile | null,
  shown: TaskSpec,
  filled: TaskSpec,
): Promise<RestorePlan> {
  if (hasScript(filled)) {
    // A script imports its files by name, so it is their present content that gets new files.
    const { root } = changes
    const replaced = file?.script == null ? [] : replacedFiles(root, file, filled).filter((one) => one !== file.path)
    for (const path of replaced) {
      const content = readInside(root, path)
      if (content !== null) changes.add(changes.freePath(path), content, isPrivate(root, path))
    }
    return { spec: shown, added: [], left: [], replaced }
  }
  const own = file?.script === null ? file : null
  const path = own?.path ?? 'task.yaml'
  const linked = await LinkedFiles.of(changes, path, own)
  const [added, left] = [new Set<string>(), new Set(linked.filesLeftBy(filled))]
  const restoring = { changes, path, file: own, linked, added, left }
  const spec = withOwnRows(restoring, withOwnCode(restoring, shown), filled)
  return { spec, added: [...added], left: [...left], replaced: [] }
}

function withOwnCode({ changes, path, file, linked, added, left }: Restoring, shown: TaskSpec): TaskSpec {
  const { root } = changes
  return mapScripts(shown, (code) => {
    const { file: name, text } = objectFields(code)
    if (typeof name !== 'string' || typeof text !== 'string') return code
    const [wanted, present] = [pathFrom(root, path, name), linked.textOf(name)]
    const script = unmaskedCode(unmaskedCode({ code: text }, { code: present }), file?.spec ?? {})
    if (script.code === present) return code
    if (!isReallyWithin(join(root, wanted), root) || masksOfCode(script).length > 0) {
      if (present !== undefined) left.add(wanted)
      return text
    }
    const isSecret = secretLiterals(script.code).length > 0 || (present !== undefined && isPrivate(root, wanted))
    const copy = changes.add(wanted, Buffer.from(script.code), isSecret)
    added.add(copy)
    return { file: posix.relative(posix.dirname(path), copy), text }
  })
}

/** Only names the files. The save writes them, when the rows have all their secrets. */
function withOwnRows({ changes, path, file, added }: Restoring, shown: TaskSpec, filled: TaskSpec): TaskSpec {
  if (shown.data === undefined) return shown
  const known = file?.spec.data ?? {}
  const paths = new Map<string, string>()
  const renamed = (data: DataSpec, name: string): DataSpec => {
    const [{ content }, former] = [filled.data![name]!, known[name]]
    if (content === undefined || Object.values(known).some((one) => one.content === content)) return data
    const written = objectFields(objectFields(file?.written['data'])[name])
    if (former !== undefined && 'content' in written && canReplace(former, data)) return data
    const format = data.jsonl === undefined ? 'csv' : 'jsonl'
    const at = (one: string): DataSpec => ({ ...data, [format]: posix.basename(one) })
    const isOwn = (one: string): boolean =>
      isFree(changes.root, one) && !added.has(one) && (former === undefined || !canReplace(former, at(one)))
    const own = paths.getOrInsertComputed(content, () =>
      numberedPath(posix.join(posix.dirname(path), `${stemOf(data)}.${format}`), isOwn),
    )
    added.add(own)
    return at(own)
  }
  return { ...shown, data: ofEach(shown.data, renamed) }
}
