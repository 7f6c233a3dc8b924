import { JavaError, Unsupported } from '../../../java/runtime/errors.ts'
import { fromStored, toStored } from '../../../java/runtime/stored.ts'
import type { CodeUser } from '../code-user.ts'

interface Held {
  value: object
  /** The JSON of the property when it last agreed with the value. */
  agreed: string
}

/**
 * JMeter's properties, on top of `pm.shared`. In JMeter, threads share the very objects. Here a script gets a copy, and its
 * changes are written back when it ends. If another user has changed the property meanwhile, the step fails.
 */
export class SharedProperties {
  /** Scripts can keep an object for later ones, with `vars.putObject`. */
  mayBeKept = false
  readonly #user: CodeUser
  readonly #given: ReadonlyMap<string, string>
  readonly #held = new Map<string, Held>()

  constructor(user: CodeUser, given: ReadonlyMap<string, string>) {
    this.#given = given
    this.#user = user
  }

  get(name: string): unknown {
    const stored = this.#stored(name)
    if (typeof stored !== 'object' || stored === null) return stored
    const held = this.#held.get(name)
    if (held?.agreed === JSON.stringify(stored)) return held.value
    if (held !== undefined) this.#writeBack(name, held)
    return this.#hold(name, fromStored(stored), stored)
  }

  /** Null if the value is no string. */
  text(name: string): string | null {
    const stored = this.#stored(name)
    if (Array.isArray(stored) && stored[0] === 'GString')
      throw new Unsupported(`the property ${name} as a text: JMeter ignores a GString there, so put it with toString()`)
    return typeof stored === 'string' ? stored : null
  }

  /** Returns the value before. */
  put(name: string, value: unknown, stored = toStored(value)): unknown {
    if (value == null) throw new JavaError('NullPointerException', `The property ${name} cannot be null`)
    const before = this.#replace(name, stored)
    this.#hold(name, value, stored)
    return before
  }

  remove(name: string): unknown {
    // Null hides the initial value.
    return this.#replace(name, this.#initial(name) === null ? undefined : null)
  }

  /** Called when a script has ended. */
  writeBack(): void {
    if (this.#held.size === 0) return
    const all = [...this.#held]
    if (!this.mayBeKept) this.#held.clear()
    for (const [name, held] of all) this.#writeBack(name, held)
  }

  #writeBack(name: string, held: Held): void {
    const stored = toStored(held.value)
    const json = JSON.stringify(stored)
    if (json === held.agreed) return
    this.#user.pm.shared.update(name, (before: unknown) => {
      if (JSON.stringify(before) === held.agreed) return stored
      this.#held.delete(name)
      throw new Unsupported(`changes of two users at once to the object in the property ${name}`)
    })
    held.agreed = json
  }

  #replace(name: string, stored: unknown): unknown {
    const { shared } = this.#user.pm
    const before = shared.get(name)
    this.#held.delete(name)
    if (stored === undefined) shared.unset(name)
    else shared.set(name, stored)
    return before === undefined ? this.#initial(name) : fromStored(before)
  }

  #hold(name: string, value: unknown, stored: unknown): unknown {
    if (typeof value === 'object' && value !== null) this.#held.set(name, { value, agreed: JSON.stringify(stored) })
    return value
  }

  #stored(name: string): unknown {
    const stored: unknown = this.#user.pm.shared.get(name)
    return stored === undefined ? this.#initial(name) : stored
  }

  #initial(name: string): string | null {
    const value = this.#user.pm.variables.get(`props.${name}`) as string | number | undefined
    return this.#given.get(name) ?? (value == null ? null : String(value))
  }
}
