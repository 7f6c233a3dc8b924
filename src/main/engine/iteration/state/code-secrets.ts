import { cached } from '../../../../shared/cached.ts'
import { MASK, maskNamed, secretsInBody } from '../../../../shared/task/masking.ts'
import { secretsOfValues, secretStepValues, sentVariables, type Scrub } from '../../request/scrubber.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

/** A user can set any number of variables, but only the secrets of the latest ones are searched for. */
const MAX_NAMES = 32
/** The kind of the secrets that are sent as credentials. Only others of this kind displace them. */
export const SENT = 'sent'
/** Of a longer value, only the beginning is searched for. */
const MAX_CHARACTERS = 4096
const MAX_OF_JSON = 8
/** Between the fields of a value, which its reader may use one by one. */
const SEPARATORS = /[",&]/

/** Returns what a sink does when code sets a variable: it keeps a secret with its user, where the masking finds it. */
export function secretsKeeper(
  spec: Workload,
): (iteration: { user: { codeSecrets: CodeSecrets | null } }, name: string, value: string) => void {
  const [sent, secret] = [sentVariables(spec), secretStepValues(spec)]
  const isSecret = cached((name) => sent.has(name) || secret.has(name) || maskNamed(name, '') === MASK)
  return ({ user }, name, value) => {
    if (!isSecret(name)) return
    ;(user.codeSecrets ??= new CodeSecrets()).set(name, value, undefined, sent.has(name) ? SENT : '')
  }
}

/** Another user cannot tell what is secret in a text, so that travels with it. @param held the secrets of its giver. */
export function secretsPassedOn(text: string, held: readonly string[], scrub: Scrub): string[] {
  const secrets = [...new Set(held)].filter((secret) => secret !== '' && text.includes(secret))
  if (scrub(text) !== text) secrets.push(text, ...text.split(SEPARATORS).filter((part) => scrub(part) !== part))
  return secrets
}

/** What is secret in a value because of its name, or of the names of its fields. */
export function secretsOfNamed(name: string, text: string): string[] {
  const ofFields = /^[[{]/.test(text) ? secretsOfValues(secretsInBody(text)) : []
  if (maskNamed(name, '') !== MASK) return ofFields
  const items = text.startsWith('["') ? secretsOfValues(text.split(SEPARATORS)) : []
  return [...secretsIn(text.slice(0, MAX_CHARACTERS)), ...ofFields, ...items]
}

/** The secrets in a value, or how to find them. Most are never asked for. */
type Found = readonly string[] | (() => readonly string[])

interface Kept {
  value: string | null
  present: Found
  /** A response may still have the former value. */
  former: Found
  kind: string
  /** The number of its last change, among those of the user. */
  change: number
}

/** The secrets of one user: those that its code has put into variables, its tokens, and those in values from others. */
export class CodeSecrets {
  /** By the name of the variable. They are changed in place, because a user may get a new token in each iteration. */
  readonly #variables = new Map<string, Kept>()
  #changes = 0
  #all: string[] | null = null

  /**
   * @param value null if it is always a new one.
   * @param secrets those in the value, if not all of it is secret.
   * @param kind the most frequent one makes room for a new name, so many page tokens cannot displace that of the login.
   */
  set(name: string, value: string | null, secrets?: Found, kind = ''): void {
    const known = this.#variables.get(name)
    if (value !== null && known?.value === value) return
    const kept = known ?? this.#add(name)
    kept.value = value
    kept.former = kept.present
    kept.present = secrets ?? (() => secretsIn(value!.slice(0, MAX_CHARACTERS)))
    kept.kind = kind
    kept.change = ++this.#changes
    this.#all = null
  }

  #add(name: string): Kept {
    if (this.#variables.size >= MAX_NAMES) this.#makeRoom()
    return this.#variables.getOrInsert(name, { value: null, present: [], former: [], kind: '', change: 0 })
  }

  #makeRoom(): void {
    const oldestFirst = [...this.#variables].sort(([, a], [, b]) => a.change - b.change)
    const kinds = Map.groupBy(oldestFirst, ([, { kind }]) => kind)
    if ((kinds.get(SENT)?.length ?? 0) <= MAX_NAMES / 2) kinds.delete(SENT)
    const [oldest] = kinds.values().reduce((most, one) => (one.length > most.length ? one : most))
    this.#variables.delete(oldest![0])
  }

  /** The longest first, so that a secret that contains another one is masked whole. */
  get all(): readonly string[] {
    const read = (found: Found): readonly string[] => (typeof found === 'function' ? found() : found)
    return (this.#all ??= [...this.#variables.values()]
      .flatMap((one) => [...(one.present = read(one.present)), ...(one.former = read(one.former))])
      .sort((a, b) => b.length - a.length))
  }

  /** Masks them where they stand unchanged, which is cheap enough for every text. */
  maskIn(text: string): string {
    return this.all.reduce((rest, secret) => rest.replaceAll(secret, MASK), text)
  }
}

/** A variable can hold a whole header, or the whole answer to a login. */
function secretsIn(value: string): string[] {
  const nested = /^[[{]/.test(value) ? secretsInBody(value).slice(0, MAX_OF_JSON) : []
  return secretsOfValues([value.replace(/^(?:Bearer|Basic|Token) +/i, ''), ...nested])
}
