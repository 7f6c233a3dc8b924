import { msg } from './messages/en/common.ts'
import { AppError } from './errors.ts'

/**
 * Named factories, similar to Go's `database/sql.Register` but without global state. It stores factories, not
 * instances, because a node that is elected again needs a new driver.
 */
export class Registry<Deps, T> {
  readonly #kind: string
  readonly #factories = new Map<string, (deps: Deps) => T>()

  /** @param kind what is registered, for messages, e.g. `master driver`. */
  constructor(kind: string) {
    this.#kind = kind
  }

  /** Throws `bad-input` for an empty name, `conflict` for one that is already registered. */
  register(name: string, factory: (deps: Deps) => T): this {
    if (name.trim() === '') throw new AppError('bad-input', msg('registry.nameMissing', { kind: this.#kind }))
    if (this.#factories.has(name)) throw new AppError('conflict', msg('registry.nameTaken', { kind: this.#kind, name }))
    this.#factories.set(name, factory)
    return this
  }

  /** Creates a new instance. Throws `not-found` with the list of known names. */
  create(name: string, deps: Deps): T {
    return this.#factory(name)(deps)
  }

  /** Returns the name if it is registered, to validate a setting early. Throws `not-found` otherwise. */
  known(name: string): string {
    this.#factory(name)
    return name
  }

  names(): string[] {
    return [...this.#factories.keys()].sort()
  }

  #factory(name: string): (deps: Deps) => T {
    const factory = this.#factories.get(name)
    if (factory !== undefined) return factory
    throw new AppError('not-found', msg('registry.unknown', { kind: this.#kind, name }), {
      hint: msg('hint.known', { known: this.names().join(', ') || 'none' }),
    })
  }
}
