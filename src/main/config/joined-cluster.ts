import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { writeJoinCode, type JoinCode } from '../../shared/cluster/join-code.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/store.ts'
import { joinCodePath } from './node-flags.ts'

/**
 * Stores the code of the cluster that this user has joined, in a file that only the user can read. The keychain is not
 * used, because the command line could not read it. Throws AppError `store-unavailable`.
 */
export function storeJoinCode(dataDir: string | undefined, code: JoinCode): void {
  const path = joinCodePath(dataDir)
  const [text, draft] = [writeJoinCode(code), `${path}.${randomUUID()}`]
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
    writeFileSync(draft, `${text}\n`, { mode: 0o600, flag: 'wx', flush: true })
    renameSync(draft, path)
  } catch (cause) {
    if (existsSync(draft)) rmSync(draft)
    throw new AppError('store-unavailable', msg('secret.fileFailed', { path }), {
      hint: msg('secret.checkFolder'),
      cause,
    })
  }
}

/** Returns whether a code was stored. Throws AppError `store-unavailable`. */
export function forgetJoinCode(dataDir: string | undefined): boolean {
  const path = joinCodePath(dataDir)
  if (!existsSync(path)) return false
  try {
    rmSync(path)
    return true
  } catch (cause) {
    throw new AppError('store-unavailable', msg('joinCode.notRemoved', { path }), {
      hint: msg('secret.checkFolder'),
      cause,
    })
  }
}
