import { AppError, errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import type { Text } from '../../../shared/messages/message.ts'

/** Primary result codes of SQLite, https://www.sqlite.org/rescode.html */
const [BUSY, READONLY, IOERR, CORRUPT, FULL, CANTOPEN, NOTADB] = [5, 8, 10, 11, 13, 14, 26]

/** A stored text that is not as it was written. SQLite notices only damage to its own structures. */
export class DamagedRecord extends Error {
  readonly errcode: number = CORRUPT
}

const CAUSES: Record<number, { reason: Text; hint: Text }> = {
  [BUSY]: { reason: msg('store.locked'), hint: msg('store.closeOtherProgram') },
  [READONLY]: { reason: msg('store.readOnly'), hint: msg('store.makeWritable') },
  [IOERR]: { reason: msg('store.ioFailed'), hint: msg('store.checkDisk') },
  [CORRUPT]: { reason: msg('store.isDamaged'), hint: msg('store.startAgain') },
  [FULL]: { reason: msg('store.diskFull'), hint: msg('store.freeSpace') },
  [CANTOPEN]: { reason: msg('store.cannotOpen'), hint: msg('store.makeWritable') },
  [NOTADB]: { reason: msg('store.notDatabase'), hint: msg('store.startAgain') },
}

function resultCode(error: unknown): number {
  const code = (error as { errcode?: unknown }).errcode
  return typeof code === 'number' ? code & 0xff : 0
}

/** Whether the error comes from SQLite, a closed connection or the file system, and is no mistake in our code. */
export function isOfStore(error: unknown): boolean {
  return error instanceof Error && ('errcode' in error || 'code' in error)
}

/** Whether another connection holds a lock that a statement needs. */
export function isLockError(error: unknown): boolean {
  return resultCode(error) === BUSY
}

export function isDamage(error: unknown): boolean {
  return [CORRUPT, NOTADB].includes(resultCode(error))
}

/** Whether the disk or the permissions have refused a write. */
export function isRefusedWrite(error: unknown): boolean {
  return [READONLY, IOERR, FULL, CANTOPEN].includes(resultCode(error))
}

/** The error that a write to a full disk would give. */
export function fullDisk(path: string): AppError {
  return asAppError({ errcode: FULL }, path)
}

export function readOnlyFile(path: string): AppError {
  return asAppError({ errcode: READONLY }, path)
}

export function asAppError(error: unknown, path: string): AppError {
  if (error instanceof AppError) return error
  const { reason, hint } = CAUSES[resultCode(error)] ?? { reason: errorReason(error), hint: msg('store.checkDisk') }
  return new AppError('store-unavailable', msg('store.unavailable', { path, reason }), { hint, cause: error })
}
