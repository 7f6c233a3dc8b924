import { Assertion, config, expect as expectOfChai, util } from 'chai'

/**
 * Makes the chains of Chai cheap, and leaves its assertions and messages as they are. For each word of a chain, Chai
 * creates a proxy, and for words such as `a` and `include` also a prototype. V8 keeps a prototype and the tested value
 * until its next full collection, which holds up all users of the thread.
 */

/** What each word of a chain returns: an `Assertion`. */
export interface Link {
  __flags: Record<string, unknown>
  assert(holds: boolean, message?: string, negated?: string, expected?: unknown): void
}

export interface ChainableMethod {
  method: (this: Link, ...values: unknown[]) => unknown
  chainingBehavior: (this: Link) => void
}

/** They only make an assertion readable. */
const LANGUAGE_CHAINS = 'to be been is and has have with that which at of same but does still also'.split(' ')

const prototype = Assertion.prototype as unknown as { __methods: Record<string, ChainableMethod> }

/** Makes an `Assertion`. Chai's constructor is many times slower, because it defines its field by reflection. */
const NewLink = function (this: Link, flags: Link['__flags']): void {
  this.__flags = flags
} as unknown as new (flags: Link['__flags']) => Link
NewLink.prototype = prototype

/** Chai's `expect`. */
export const expect = Object.assign(function expect(object: unknown, message?: string): unknown {
  if (config.useProxy) return expectOfChai(object, message)
  const eql = config.deepEqual ?? util.eql
  return new NewLink({ ssfi: Assertion, lockSsfi: undefined, object, message, eql })
}, expectOfChai) as typeof expectOfChai
// A plugin may add to Chai's function.
Object.setPrototypeOf(expect, expectOfChai)

/** Changes Chai for the whole thread. Returns false if that was done before. */
export function speedUpChains(): boolean {
  // The library outlives this module if that is loaded again.
  if (!config.useProxy) return false
  for (const word of LANGUAGE_CHAINS) defineWord(word, nextLink)
  for (const [word, behaviour] of Object.entries(prototype.__methods)) defineWord(word, chainable(word, behaviour))
  // Otherwise each new link would look for a setter in the proxy below.
  Object.defineProperty(prototype, '__flags', { writable: true })
  // Only unknown words get this far, so one proxy can take the place of all others.
  Object.setPrototypeOf(prototype, new Proxy({}, { get: readUnknown }))
  // A method has a single proxy, which refuses `equal.true`. The methods of later plugins get theirs too.
  for (const name of ['addMethod', 'overwriteMethod'] as const) {
    const define = Assertion[name].bind(Assertion)
    Assertion[name] = (word, method) => withProxies(() => define(word, method))
  }
  config.useProxy = false
  return true
}

export function defineWord(word: string, follow: (link: Link) => unknown): void {
  Object.defineProperty(prototype, word, {
    get(this: Link) {
      return follow(this)
    },
  })
}

export function nextLink({ __flags }: Link): Link {
  return new NewLink({ ...__flags })
}

/** Replaces a method. Like Chai's own, it refuses `equal.true` and `equal.length`. */
export function defineMethod(word: string, method: ChainableMethod['method']): void {
  util.addLengthGuard(method, word, false)
  const guarded = withProxies(() => util.proxify(method, word))
  Reflect.set(prototype, word, guarded)
}

/** A word that can be called, as in `include('a')`, or continued, as in `include.keys('a')`. */
function chainable(word: string, behaviour: ChainableMethod): (link: Link) => unknown {
  function call(this: Link, ...values: unknown[]): unknown {
    if (!this.__flags['lockSsfi']) this.__flags['ssfi'] = call
    const result = behaviour.method.apply(this, values)
    return result === undefined ? nextLink(this) : result
  }
  util.addLengthGuard(call, word, true)
  return (link) => {
    behaviour.chainingBehavior.call(link)
    return new Proxy(call, new ContinuedWord(nextLink(link)))
  }
}

const OF_FUNCTION = new Set<PropertyKey>(['call', 'apply', 'length', 'name', 'prototype'])

/** Lets the function of a word stand for the next link. */
class ContinuedWord implements ProxyHandler<object> {
  readonly #next: Link

  constructor(next: Link) {
    this.#next = next
  }

  get(call: object, key: string | symbol): unknown {
    return Reflect.get(OF_FUNCTION.has(key) ? call : this.#next, key)
  }

  set(_: object, key: string | symbol, value: unknown): boolean {
    return Reflect.set(this.#next, key, value)
  }

  has(_: object, key: string | symbol): boolean {
    return OF_FUNCTION.has(key) || key in this.#next
  }

  getPrototypeOf(): object {
    return prototype
  }
}

/** A misspelt word must not pass as a test. Chai's own proxy throws the error, with its suggestion. */
function readUnknown(plain: object, key: string | symbol, link: object): unknown {
  const isAllowed = typeof key === 'symbol' || key in plain || config.proxyExcludedKeys.includes(key)
  // Plugins look up their words in the prototype.
  if (isAllowed || link === prototype) return Reflect.get(plain, key, link)
  return Reflect.get(
    withProxies(() => util.proxify(link, '')),
    key,
  )
}

function withProxies<T>(create: () => T): T {
  config.useProxy = true
  try {
    return create()
  } finally {
    config.useProxy = false
  }
}
