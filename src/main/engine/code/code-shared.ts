import type { SharedValue } from '../../../shared/task/values/shared-values.ts'
import { CodeSecrets, secretsOfNamed, secretsPassedOn } from '../iteration/state/code-secrets.ts'
import type { Flight } from '../iteration/state/flight.ts'
import type { Scrub } from '../request/scrubber.ts'
import { MAX_SHARED_MIB, type SharedStore } from '../shared-values/shared-store.ts'
import { parseForCode } from './exact-json.ts'
import { refusePromise } from './variable-scopes.ts'

/** Of one value. */
const MAX_SECRETS = 100
const MAX_SECRET_CHARACTERS = 4096
const MAX_ATTEMPTS = 10_000
const UNFORESEEN =
  'Users on other machines would miss this change of a shared value. Write pm.shared.set(…), or props.put(…) in JMeter, in the script itself: its scenario then stays on one machine'

export interface Sharing {
  store: SharedStore
  /** Removes the secrets of the task. `secretsOf` returns those of an iteration. */
  scrub: Scrub
  secretsOf: (flight: Flight) => readonly string[]
}

type Running = () => { flight: Flight }

/** `pm.shared` of one user: JSON values for all users of a run. Postman does not have it. */
export class CodeShared {
  readonly #sharing: Sharing
  readonly #running: Running

  constructor(sharing: Sharing, running: Running) {
    this.#sharing = sharing
    this.#running = running
  }

  /** Returns a copy. */
  get(name: unknown): unknown {
    return parsed(this.#read(String(name)))
  }

  has(name: unknown): boolean {
    return this.#read(String(name)) !== undefined
  }

  keys(): string[] {
    return this.#sharing.store.values.entries().map(([name]) => name)
  }

  set(name: unknown, value: unknown): void {
    this.#write(String(name), this.#stored(String(name), value))
  }

  unset(name: unknown): void {
    this.#write(String(name), null)
  }

  /** Loses no change of another thread: if there is one in between, `change` is called again. Returns the new value. */
  update(key: unknown, change: (present: unknown) => unknown): unknown {
    const name = String(key)
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const before = this.#read(name)
      const after = this.#stored(name, change(parsed(before)))
      if (this.#write(name, after, (present) => present?.json === before?.json)) return parsed(after)
    }
    throw new Error(`pm.shared.update: ${name} keeps changing; its function must not set it`)
  }

  #read(name: string): SharedValue | undefined {
    const value = this.#sharing.store.values.get(name)
    if (value === undefined) return undefined
    this.#learn(name, value)
    return value
  }

  #write(name: string, value: SharedValue | null, accepts?: (present: SharedValue | undefined) => boolean): boolean {
    const { store } = this.#sharing
    // Changes that the syntax shows keep their scenarios on one machine, see `kept-together.ts`.
    if (store.isFrozen && store.values.get(name)?.json !== value?.json) throw new Error(UNFORESEEN)
    if (value !== null) this.#learn(name, value)
    const outcome = store.values.set(name, value, accepts)
    if (outcome === 'full') throw new RangeError(`pm.shared is full: it holds at most ${MAX_SHARED_MIB} MiB`)
    return outcome === 'done'
  }

  #stored(name: string, value: unknown): SharedValue {
    const json = jsonOf(name, value)
    const { store, scrub, secretsOf } = this.#sharing
    const present = store.values.get(name)
    if (present?.json === json) return present
    const text = typeof value === 'string' ? value : json
    const found = [...secretsOfNamed(name, text), ...secretsPassedOn(text, secretsOf(this.#running().flight), scrub)]
    const secrets = [...new Set(found)].filter(({ length }) => length <= MAX_SECRET_CHARACTERS).slice(0, MAX_SECRETS)
    return secrets.length === 0 ? { json } : { json, secrets }
  }

  #learn(name: string, { json, secrets }: SharedValue): void {
    if (secrets !== undefined)
      (this.#running().flight.user.codeSecrets ??= new CodeSecrets()).set(`shared ${name}`, json, secrets)
  }
}

function parsed(value: SharedValue | undefined): unknown {
  return value && parseForCode(value.json)
}

/** Refuses what JSON would turn into `{}`, null or nothing. */
function jsonOf(name: string, value: unknown): string {
  return JSON.stringify(value, (_, part: unknown) => {
    refusePromise(part, `the shared value ${name}`)
    const isLost =
      typeof part === 'number' ? !Number.isFinite(part) : ['function', 'symbol', 'bigint'].includes(typeof part)
    if (isLost || value === undefined || part instanceof Map || part instanceof Set)
      throw new TypeError(`the shared value ${name} must be JSON: a text, number, boolean, null, list or plain object`)
    return part
  })
}
