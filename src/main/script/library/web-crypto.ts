import type { ModuleFactory, UserContext } from '../user-context.ts'

/** The global `crypto`: the Web Crypto API. An iteration does not end until its calls of this API have finished. */
export function createWebCrypto(user: UserContext): object {
  return {
    subtle: new Subtle(user),
    getRandomValues: <T extends NodeJS.ArrayBufferView<ArrayBuffer>>(into: T) => crypto.getRandomValues(into),
    randomUUID: () => crypto.randomUUID(),
    CryptoKey,
  }
}

/** `k6/experimental/webcrypto`. */
export const createWebCryptoModule: ModuleFactory = (user) => {
  const own = createWebCrypto(user)
  return { ...own, crypto: own, default: { crypto: own } }
}

/** The functions of `crypto.subtle` for one user. */
class Subtle {
  readonly #user: UserContext

  constructor(user: UserContext) {
    this.#user = user
  }

  static userOf(subtle: Subtle): UserContext {
    return subtle.#user
  }
}

const FUNCTIONS =
  'digest encrypt decrypt sign verify generateKey importKey exportKey deriveBits deriveKey wrapKey unwrapKey'.split(' ')

for (const name of FUNCTIONS) {
  Object.defineProperty(Subtle.prototype, name, {
    value(this: Subtle, ...args: unknown[]) {
      const call = Reflect.get(crypto.subtle, name) as (...args: unknown[]) => Promise<unknown>
      return Subtle.userOf(this).waitFor(call.apply(crypto.subtle, args))
    },
  })
}
