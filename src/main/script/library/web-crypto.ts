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

/** What the standard allows for each half of a key pair, by algorithm. */
const USAGES: [algorithm: RegExp, ofPrivate: string[], ofPublic: string[]][] = [
  [/^(?:ECDSA|RSA-PSS|RSASSA)/i, ['sign'], ['verify']],
  [/^RSA-OAEP/i, ['decrypt', 'unwrapKey'], ['encrypt', 'wrapKey']],
  [/^ECDH/i, ['deriveKey', 'deriveBits'], []],
]

/** Unlike the standard, k6 accepts any usages for a half of a key pair, and ignores those that a JWK lists. */
async function importKey(
  format: string,
  data: { d?: string },
  algorithm: string | { name: string },
  isExtractable: boolean,
  usages: string[],
): Promise<object> {
  const name = typeof algorithm === 'string' ? algorithm : algorithm.name
  const isPrivate = format === 'pkcs8' || (format === 'jwk' && data.d !== undefined)
  const allowed = USAGES.find(([pattern]) => pattern.test(name))?.[isPrivate ? 1 : 2] ?? usages
  const key = await crypto.subtle.importKey(
    format as never,
    (format === 'jwk' ? { ...data, key_ops: undefined, use: undefined, ext: undefined } : data) as never,
    algorithm,
    isExtractable,
    usages.filter((usage) => allowed.includes(usage)) as never,
  )
  return Object.defineProperty(key, 'usages', { value: [...usages] })
}

const FUNCTIONS =
  'digest encrypt decrypt sign verify generateKey importKey exportKey deriveBits deriveKey wrapKey unwrapKey'.split(' ')

for (const name of FUNCTIONS) {
  Object.defineProperty(Subtle.prototype, name, {
    value(this: Subtle, ...args: unknown[]) {
      const call = (name === 'importKey' ? importKey : Reflect.get(crypto.subtle, name)) as (
        ...args: unknown[]
      ) => Promise<unknown>
      return Subtle.userOf(this).waitFor(call.apply(crypto.subtle, args))
    },
  })
}
