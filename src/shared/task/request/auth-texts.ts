import type { AuthSpec, ChallengeAuthSpec, TaskSpec } from '../task.ts'

/** A task with the authentication of one of its scenarios or steps. @param own undefined: that of the task applies. */
export function withOwnAuth<T extends TaskSpec>(task: T, own: AuthSpec | 'none' | undefined): T {
  if (own === undefined) return task
  const { auth: _, ...anonymous } = task
  return own === 'none' ? (anonymous as T) : { ...task, auth: own }
}

export function isChallengeAuth(auth: AuthSpec | 'none' | undefined): auth is ChallengeAuthSpec {
  return typeof auth === 'object' && (auth.type === 'digest' || auth.type === 'ntlm')
}

/** The text fields of an auth, each with its path in the task. */
export function authTexts(auth: AuthSpec | 'none' | undefined): { path: string; text: string }[] {
  return Object.entries(typeof auth === 'object' ? auth : {})
    .filter(([name]) => name !== 'type' && name !== 'in' && name !== 'credentialsIn')
    .map(([name, value]: [string, string]) => ({ path: `auth.${name}`, text: value }))
}
