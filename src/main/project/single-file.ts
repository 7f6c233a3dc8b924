import { readFile } from 'node:fs/promises'
import { parse as parsePath, relative, resolve, sep } from 'node:path'
import { usedVariables } from '../../shared/environments/variables.ts'
import { parseWrittenTask } from '../../shared/environments/written-task.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/upkeep.ts'
import { decodeText } from '../../shared/text-encoding.ts'
import type { ParseResult, TaskSpec } from '../../shared/task/task.ts'
import { unreadableFileReason } from '../task-files/sources/named-files.ts'
import { Changes } from './changes.ts'
import { editedTask } from './edit-task.ts'
import { encodedLike } from './file-encoding.ts'
import { LinkedFiles } from './linked-files.ts'
import { openTaskFile, projectFileSource } from './read-file.ts'
import { NO_SECRETS } from './task-secrets.ts'
import { formatOf } from './write-task.ts'

/** A task file that a command edits. It needs no project folder, and none of its secrets or environments. */
export interface SingleFile {
  spec: TaskSpec
  /** Accepts the variables to which only a run gives values. */
  parse: (input: unknown) => ParseResult<TaskSpec>
  /** The content of the file for a changed task. Comments, layout and the paths of other files stay. */
  contentFor(edited: TaskSpec): Promise<Buffer>
}

/** Throws AppError `bad-input`. */
export async function openSingleFile(name: string): Promise<SingleFile> {
  const bytes = await readFile(name).catch((cause: unknown) => {
    throw new AppError('bad-input', msg('merge.unreadable', { name, reason: unreadableFileReason(cause) }), { cause })
  })
  // Whoever starts a command may name any file, so the task is confined to no folder.
  const { root } = parsePath(resolve(name))
  const path = `/${relative(root, resolve(name)).replaceAll(sep, '/')}`
  const source = await projectFileSource(root, path, decodeText(bytes, name))
  if (source.script !== null) throw new AppError('bad-input', msg('merge.script'))
  const secrets = usedVariables(source.written)
  const parse: SingleFile['parse'] = (input) => parseWrittenTask(input, [{ name: '', secrets }])
  const file = await openTaskFile({ root, variables: {}, parse }, source, NO_SECRETS)
  return {
    spec: file.spec,
    parse,
    contentFor: async (edited) => {
      const linked = await LinkedFiles.of(new Changes(root), path, file)
      const [before, after] = [file.spec, edited].map((spec) => linked.withPaths(spec) as unknown as TaskSpec)
      return encodedLike(bytes, editedTask(source.text, formatOf(path), before!, after!))
    },
  }
}
