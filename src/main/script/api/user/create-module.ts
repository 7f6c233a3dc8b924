import type { ModuleFactory, UserContext } from '../../user-context.ts'

/** The functions of a module; each gets the user who calls it as its first argument. */
type ModuleFunctions<U> = Readonly<Record<string, (user: U, ...args: never[]) => unknown>>

/**
 * Creates a module. Each function is bound to a user only when that user first needs it, which saves memory in a thread
 * with 10,000 users.
 */
export function createModule<U extends UserContext>(
  functions: ModuleFunctions<U>,
  values: Readonly<Record<string, unknown>> = {},
): ModuleFactory {
  class Module {
    readonly #user: UserContext

    constructor(user: UserContext) {
      this.#user = user
    }

    static bind(module: Module, call: ModuleFunctions<U>[string]): unknown {
      return Object.assign(call.bind(null, module.#user as U), call)
    }

    get default(): this {
      return this
    }
  }
  for (const [name, call] of Object.entries(functions)) {
    Object.defineProperty(Module.prototype, name, {
      enumerable: true,
      get(this: Module) {
        const bound = Module.bind(this, call)
        setOwn(this, name, bound)
        return bound
      },
      // A script may replace a function, for example to add headers to every request.
      set(this: Module, value: unknown) {
        setOwn(this, name, value)
      },
    })
  }
  Object.assign(Module.prototype, values)
  return (user) => new Module(user)
}

function setOwn(module: object, name: string, value: unknown): void {
  Object.defineProperty(module, name, { value, enumerable: true, writable: true, configurable: true })
}
