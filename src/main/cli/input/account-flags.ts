import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { AppError } from '../../../shared/errors.ts'
import { ACCOUNTS_FILE } from '../../../shared/imports/data-files.ts'
import { readSecretFile, unreadableFileReason } from '../../task-files/sources/named-files.ts'

/** The account with which a recording or an import logs in, and the file that its task reads it from. */

export interface AccountFlags {
  user?: string
  passwordEnv?: string
  passwordFile?: string
}

const PASSWORD_VARIABLE = 'STAMPEDE_RECORD_PASSWORD'

/** Throws AppError `bad-input`. */
export async function accountOfFlags({
  user,
  passwordEnv,
  passwordFile,
}: AccountFlags): Promise<{ name: string; password: string } | null> {
  if (user === undefined) return null
  if (passwordFile !== undefined) return { name: user, password: await readPassword(passwordFile) }
  const variable = passwordEnv ?? PASSWORD_VARIABLE
  const password = process.env[variable]
  if (password !== undefined) return { name: user, password }
  throw new AppError(
    'bad-input',
    `The password for ${user} is missing: the environment variable ${variable} is not set.`,
    { hint: 'Set it, or name another with --password-env, or a file with --password-file.' },
  )
}

async function readPassword(path: string): Promise<string> {
  return readSecretFile(path).catch((cause: unknown) => {
    if (cause instanceof AppError) throw cause
    throw new AppError('bad-input', `Cannot read ${path}: ${unreadableFileReason(cause)}.`, {
      hint: 'Check the path.',
      cause,
    })
  })
}

/** Writes `users.csv` and returns its name. If that file exists, uses `users-2.csv` and so on instead. */
export async function writeAccounts(content: string | null, folder: string): Promise<string | null> {
  if (content === null) return null
  for (let n = 1; ; n++) {
    const name = n === 1 ? ACCOUNTS_FILE : `users-${n}.csv`
    const isWritten = await writeFile(join(folder, name), content, { flag: 'wx', mode: 0o600 }).then(
      () => true,
      (error: NodeJS.ErrnoException) => {
        if (error.code === 'EEXIST') return false
        throw new AppError('bad-input', `Cannot write ${name}: ${unreadableFileReason(error)}.`, { cause: error })
      },
    )
    if (isWritten) return name
  }
}
