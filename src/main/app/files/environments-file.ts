import { lstat, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { stringify, YAMLError } from 'yaml'
import { documentOf, parseEnvironments } from '../../../shared/environments/environment-schema.ts'
import { ENVIRONMENTS_FILE as file, type Environment } from '../../../shared/environments/environment.ts'
import { AppError, errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/project.ts'
import { editedText } from '../../project/edit-text.ts'
import { requireFolder, writeAtomically } from '../../project/folder-files.ts'
import { decodeText, isEncodingProblem } from '../../../shared/text-encoding.ts'
import { encodedLike } from '../../project/file-encoding.ts'
import { TASK_LIMITS } from '../../../shared/input-limits.ts'
import { valueOfYaml } from '../../../shared/task-text/yaml-document.ts'

/** Environments as they were read, and the way to store changes to them. */
export interface EnvironmentSource {
  environments: Environment[]
  /** Throws AppError `conflict` if they were changed since. */
  write: (changed: readonly Environment[]) => Promise<void>
}

const MAX_BYTES = 4_000_000

/** Reads the environments of a project. Throws AppError `bad-input` for a broken file, so that it is never written. */
export async function readEnvironmentsFile(folder: string): Promise<EnvironmentSource> {
  requireFolder(folder)
  const path = join(folder, file)
  const { bytes, text, document } = await readYaml(path)
  const environments = document === null ? [] : parseEnvironments(document, file)
  const textOf = (changed: readonly Environment[]): string =>
    document === null
      ? `${text.replace(/[^\n]$/, '$&\n')}${stringify(documentOf(changed))}`
      : editedText(text, 'yaml', documentOf(environments), documentOf(changed))
  const write: EnvironmentSource['write'] = async (changed) => {
    const content = encodedLike(bytes, textOf(changed))
    if ((await readYaml(path)).text !== text) throw new AppError('conflict', msg('environment.changedMeanwhile'))
    writeAtomically(folder, file, content)
  }
  return { environments, write }
}

async function readYaml(path: string): Promise<{ bytes: Buffer | null; text: string; document: unknown }> {
  try {
    const found = await lstat(path)
    // A link could lead out of the project.
    if (!found.isFile() || found.size > MAX_BYTES) throw new AppError('bad-input', msg('environment.notFile'))
    const bytes = await readFile(path)
    const text = decodeText(bytes, file)
    // Values stay as they are written: `007` and `1.10` are not numbers here.
    return {
      bytes,
      text,
      document: valueOfYaml(text, TASK_LIMITS, { schema: 'failsafe', customTags: ['null'], merge: true }),
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return { bytes: null, text: '', document: null }
    if (error instanceof AppError && isEncodingProblem(error)) throw error
    const reason =
      error instanceof YAMLError
        ? msg('environment.notYaml', { line: error.linePos?.[0].line ?? 1 })
        : errorReason(error)
    throw new AppError('bad-input', msg('environment.fileBroken', { file, reason }))
  }
}
