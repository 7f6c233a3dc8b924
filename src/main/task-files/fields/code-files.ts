import { readFile, stat } from 'node:fs/promises'
import { AppError, problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/code.ts'
import { objectFields } from '../../../shared/environments/task-urls.ts'
import { mapScripts, scriptsIn, unreadFileOf } from '../../../shared/task/code-parts.ts'
import { MAX_CODE_CHARACTERS } from '../../../shared/task/schema/parts/code-schema.ts'
import { resolveWritten } from '../../data/written-path.ts'
import { isReallyWithin } from '../../system/real-paths.ts'
import { unreadableFileReason } from '../sources/named-files.ts'
import { savedText, type RawTask } from '../sources/task-source.ts'

/** No encoding needs more bytes for a character. */
const MAX_BYTES = MAX_CODE_CHARACTERS * 4

/** Adds the text to each script that is written as `{ file }`, so that the nodes do not need the file. */
export async function readCodeFiles(raw: RawTask, folder: string, problems: Problem[]): Promise<void> {
  const texts = new Map<string, string>()
  for (const { code, path } of scriptsIn(raw)) {
    const file = unreadFileOf(code)
    if (file === undefined || texts.has(file)) continue
    const text = await textOf(resolveWritten(folder, file), file).catch((cause: unknown) => {
      const reason = unreadableFileReason(cause)
      if (cause instanceof AppError) problems.push(...cause.problems.map((one) => ({ ...one, path: one.path || path })))
      else problems.push(problem(path, msg('code.fileUnreadable', { file, reason }), msg('code.checkPath')))
      // The task is refused, but still parsed to find its other problems. This text may set any value.
      return 'set(name)'
    })
    texts.set(file, text)
  }
  if (texts.size === 0) return
  const withText = (code: unknown): unknown => {
    const file = unreadFileOf(code)
    return file === undefined ? code : { ...(code as object), text: texts.get(file) }
  }
  Object.assign(raw, mapScripts(raw, withText))
}

/**
 * Warns of scripts that have a `text` beside their `file`, if that file exists and differs. An export has both.
 * @param root no file outside of it is read.
 */
export async function unusedCodeFiles(task: object, folder: string, root?: string): Promise<Problem[]> {
  const notes: Problem[] = []
  for (const { code, path } of scriptsIn(task)) {
    const { file, text } = objectFields(code)
    if (typeof file !== 'string' || typeof text !== 'string') continue
    const absolute = resolveWritten(folder, file)
    if (root !== undefined && !isReallyWithin(absolute, root)) continue
    const present = await textOf(absolute, file).catch(() => text)
    if (present.trim() !== text.trim())
      notes.push(problem(path, msg('code.fileUnused', { file }), msg('code.fileOrText')))
  }
  return notes
}

async function textOf(path: string, file: string): Promise<string> {
  if ((await stat(path)).size <= MAX_BYTES) return savedText(await readFile(path), file)
  const problems = [problem(file, msg('code.tooLong'), msg('code.shorten'))]
  throw new AppError('bad-input', msg('code.tooLong'), { problems })
}
