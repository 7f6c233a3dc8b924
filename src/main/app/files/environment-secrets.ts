import { hash, randomUUID } from 'node:crypto'
import type { Environment } from '../../../shared/environments/environment.ts'
import { isSame } from '../../../shared/plain-input.ts'
import type { SecretName, SecretStore } from '../../api/parts.ts'
import { pairFiles } from '../../project/folder-record.ts'

/** The value of a secret. Its id is random, so a screen can refer to the value without learning anything of it. */
export interface KeptValue {
  id: string
  value: string
}

/** By the name of the secret. */
export type KeptValues = ReadonlyMap<string, KeptValue>

/** An environment as it was last seen. By this, it and its secrets are recognized when the file has renamed them. */
interface Seen {
  name: string
  /** Hash of everything but the name. */
  content: string
  target: string
  secrets: string[]
  ids: Record<string, string>
}

/** A value is sent to the servers of its environment, so an environment with another target is never the same one. */
const SAME_ENVIRONMENT: readonly ((seen: Seen) => string)[] = [({ content }) => content, ({ target }) => target]

export function newValue(value: string): KeptValue {
  return { id: randomUUID(), value }
}

/** The stored values of the secrets of all environments of one project, or of this machine. */
export class EnvironmentSecrets {
  readonly #store: SecretStore
  readonly #scopes: readonly (string | null)[]
  /** The environments whose values `read` has found under other names. */
  readonly #renamed = new Set<string>()

  /** @param scopes the folder, so that no project gets the secrets of another. All but the first are from before a move. */
  constructor(store: SecretStore, scopes: readonly (string | null)[]) {
    this.#store = store
    this.#scopes = scopes
  }

  /** The values by the name of their environment. They follow what was renamed since the last `write`. */
  async read(environments: readonly Environment[]): Promise<Map<string, KeptValues>> {
    const [before, now] = [await this.#seen(), environments.map((one) => seenOf(one))]
    const missingIn = (others: Seen[]) => (one: Seen) => !others.some(({ name }) => name === one.name)
    const pairs = pairFiles(before.filter(missingIn(now)), now.filter(missingIn(before)), SAME_ENVIRONMENT)
    const found = new Map<string, KeptValues>()
    for (const one of now) {
      const former =
        before.find(({ name }) => name === one.name) ?? pairs.keys().find((gone) => pairs.get(gone) === one)
      if (one.secrets.length === 0 && Object.keys(former?.ids ?? {}).length === 0) continue
      const stored = {
        ...(former && former.name !== one.name && (await this.#values(former.name))),
        ...(await this.#values(one.name)),
      }
      const ids = new Map(Object.entries(former?.ids ?? {}))
      const values = new Map(
        Object.entries(stored).map(([name, value]) => [name, { id: ids.get(name) ?? randomUUID(), value }]),
      )
      found.set(one.name, values)
      if (former === undefined) continue
      if (followRenamedSecret(values, former.secrets, one.secrets) || former.name !== one.name)
        this.#renamed.add(one.name)
    }
    return found
  }

  /**
   * Notes the environments as seen, and moves the values of what was renamed. The values of an environment that has left the file stay, because another branch may have
   * it, unless they have moved to another name.
   */
  async write(environments: readonly Environment[], values: ReadonlyMap<string, KeptValues>): Promise<void> {
    const [before, now] = [await this.#seen(), environments.map((one) => seenOf(one, values.get(one.name)))]
    const ids = new Set(now.flatMap((one) => Object.values(one.ids)))
    const seen = ids.size === 0 ? [] : now
    if (isSame(before, seen)) return
    for (const [name, own] of values) if (this.#renamed.has(name)) await this.set(name, own)
    for (const one of before)
      if (!now.some(({ name }) => name === one.name) && Object.values(one.ids).some((id) => ids.has(id)))
        await this.set(one.name, new Map())
    await this.#put([], seen.length === 0 ? null : JSON.stringify(seen))
  }

  /** Replaces the values of one environment. */
  set(name: string, values: KeptValues): Promise<void> {
    const plain = Object.fromEntries(values.entries().map(([secret, { value }]) => [secret, value]))
    return this.#put([name], values.size === 0 ? null : JSON.stringify(plain))
  }

  async #values(name: string): Promise<Record<string, string>> {
    const values: Record<string, string> = {}
    for (const key of this.#keysOf([name]).toReversed())
      Object.assign(values, JSON.parse((await this.#store.get(key)) ?? '{}'))
    return values
  }

  async #seen(): Promise<Seen[]> {
    for (const key of this.#keysOf([])) {
      const text = await this.#store.get(key)
      if (text !== null) return JSON.parse(text) as Seen[]
    }
    return []
  }

  async #put(place: string[], text: string | null): Promise<void> {
    for (const [i, key] of this.#keysOf(place).entries()) {
      const value = i === 0 ? text : null
      if (value !== (await this.#store.get(key))) await this.#store.set(key, value)
    }
  }

  #keysOf(place: string[]): SecretName[] {
    return this.#scopes.map((scope): SecretName => `environment:${JSON.stringify([scope, ...place])}`)
  }
}

function seenOf({ name, ...fields }: Environment, values: KeptValues = new Map()): Seen {
  return {
    name,
    content: hash('sha256', JSON.stringify(fields), 'base64url'),
    target: fields.target ?? '',
    secrets: fields.secrets ?? [],
    ids: Object.fromEntries(values.entries().map(([secret, { id }]) => [secret, id])),
  }
}

/** Moves the value of a secret whose name is the only change of the list, unless its new name has one. Returns whether it did. */
function followRenamedSecret(values: Map<string, KeptValue>, before: string[], now: string[]): boolean {
  const changed = now.flatMap((name, i) => (name === before[i] ? [] : [[before[i]!, name] as const]))
  if (before.length !== now.length || changed.length !== 1) return false
  const [from, to] = changed[0]!
  const value = values.get(from)
  if (value === undefined || values.has(to) || now.includes(from)) return false
  values.set(to, value)
  return values.delete(from)
}
