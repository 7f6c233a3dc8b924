import { bytes, count } from '../format.ts'
import { msg } from '../messages/en/results.ts'
import type { Message } from '../messages/message.ts'
import type { FileProgress, InitialUsers } from './run.ts'

/** Adds up the users of threads, nodes or scenarios. */
export function sumOfUsers(parts: readonly (InitialUsers | undefined)[]): InitialUsers {
  const sum = (field: keyof InitialUsers): number => parts.reduce((total, part) => total + (part?.[field] ?? 0), 0)
  return { created: sum('created'), wanted: sum('wanted') }
}

/** The transfer that has the most left to do, as a field of `pending`; none if all are complete. */
export function slowestTransfer(transfers: readonly (FileProgress | undefined)[]): { files?: FileProgress } {
  const left = (one: FileProgress | undefined): number => (one === undefined ? 0 : one.bytes - one.received)
  const files = transfers.reduce((slowest, one) => (left(one) > left(slowest) ? one : slowest), undefined)
  return files === undefined ? {} : { files }
}

/** What screens say about a run that has not begun. */
export function startingSentence({ users, files }: { users?: InitialUsers; files?: FileProgress }): Message {
  if (files !== undefined) return msg('verdict.sending-files', { sent: bytes(files.received), all: bytes(files.bytes) })
  return users === undefined || users.created >= users.wanted
    ? msg('verdict.starting')
    : msg('verdict.creating-users', { created: count(users.created), wanted: count(users.wanted) })
}
