import { count } from '../format.ts'
import { msg } from '../messages/en/results.ts'
import type { Message } from '../messages/message.ts'
import type { InitialUsers } from './run.ts'

/** Adds up the users of threads, nodes or scenarios. */
export function sumOfUsers(parts: readonly (InitialUsers | undefined)[]): InitialUsers {
  const sum = (field: keyof InitialUsers): number => parts.reduce((total, part) => total + (part?.[field] ?? 0), 0)
  return { created: sum('created'), wanted: sum('wanted') }
}

/** What screens say about a run that has not begun. */
export function startingSentence(users: InitialUsers | undefined): Message {
  return users === undefined || users.created >= users.wanted
    ? msg('verdict.starting')
    : msg('verdict.creating-users', { created: count(users.created), wanted: count(users.wanted) })
}
