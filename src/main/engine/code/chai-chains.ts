import { Assertion, config, util } from 'chai'

/**
 * Makes the chains of Chai cheap, and leaves its assertions and messages as they are. For each word of a chain, Chai
 * creates a proxy, and for words such as `a` and `include` also a prototype. V8 keeps a prototype and the tested value
 * until its next full collection, which holds up all users of the thread.
 */

interface Link {
  __flags: Record<string, unknown>
}

interface ChainableMethod {
  method: (this: Link, ...values: unknown[]) => unknown
  chainingBehavior: (this: Link) => void
}

/** They only make an assertion readable. */
const LANGUAGE_CHAINS = 'to be been is and has have with that which at of same but does still also'.split(' ')

const prototype = Assertion.prototype as unknown as { __methods: Record<string, ChainableMethod> }

/** Changes Chai for the whole thread. */
export function speedUpChains(): void {
  // The library outlives this module if that is loaded again.
  if (!config.useProxy) return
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
}

function defineWord(word: string, follow: (link: Link) => unknown): void {
  Object.defineProperty(prototype, word, {
    get(this: Link) {
      return follow(this)
    },
  })
}

function nextLink({ __flags }: Link): Link {
  const link = Object.create(prototype) as Link
  link.__flags = { ...__flags }
  return link
}

/** A word that can be called, as in `include('a')`, or continued, as in `include.keys('a')`. */
function chainable(word: string, behaviour: ChainableMethod): (link: Link) => unknown {
  function call(this: Link, ...values: unknown[]): unknown {
    if (!this.__flags['lockSsfi']) this.__flags['ssfi'] = call
    const result = behaviour.method.apply(this, values)
    return result === undefined ? nextLink(this) : result
  }
  util.addLengthGuard(call, word, true)
  const ofFunction = new Set<PropertyKey>(['call', 'apply', 'length', 'name', 'prototype'])
  return (link) => {
    behaviour.chainingBehavior.call(link)
    const next = nextLink(link)
    return new Proxy(call, {
      get: (_, key) => Reflect.get(ofFunction.has(key) ? call : next, key) as unknown,
      set: (_, key, value) => Reflect.set(next, key, value),
      has: (_, key) => ofFunction.has(key) || key in next,
      getPrototypeOf: () => prototype,
    })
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
