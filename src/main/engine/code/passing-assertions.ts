import { types } from 'node:util'
import { Assertion, util } from 'chai'
import { defineMethod, defineWord, expect, nextLink, type ChainableMethod, type Link } from './chai-chains.ts'
import { ScriptCall } from './script-call.ts'

/**
 * Lets common assertions pass without Chai, which writes the message of a failure even for one that passes. A rule here
 * can only make an assertion pass: Chai repeats one that fails, or whose values are unusual, and so gives its own message.
 */

type Flags = Link['__flags']
/** Whether the assertion holds, without regard to `not`. Undefined if only Chai knows. */
type Rule = (flags: Flags, given: unknown) => boolean | undefined
type Method = ChainableMethod['method']

const prototype = Assertion.prototype as unknown as Record<'assert' | 'property' | 'eql', Method> & {
  __methods: Record<string, ChainableMethod>
}

const isPrimitive = (value: unknown): boolean =>
  value === null || (typeof value !== 'object' && typeof value !== 'function')
const isList = (value: unknown): value is unknown[] => Array.isArray(value) && !(Symbol.toStringTag in value)
const hasLength = (value: unknown): value is string | unknown[] => typeof value === 'string' || isList(value)

function typeOf(value: unknown): string | undefined {
  if (isPrimitive(value)) return value === null ? 'null' : typeof value
  if (isList(value)) return 'array'
  return Object.getPrototypeOf(value) === Object.prototype &&
    Object.prototype.toString.call(value) === '[object Object]'
    ? 'object'
    : undefined
}

const TYPES = new Set<unknown>(['string', 'number', 'boolean', 'array', 'object', 'null', 'undefined'])

const deeplyEqual: Rule = ({ object, eql }, other) =>
  eql === util.eql && isPrimitive(object) && isPrimitive(other) ? Object.is(object, other) : undefined

function comparing(compare: (actual: number, limit: number) => boolean): Rule {
  return ({ object, doLength }, limit) => {
    const actual = !doLength ? object : hasLength(object) ? object.length : undefined
    return typeof actual === 'number' && typeof limit === 'number' ? compare(actual, limit) : undefined
  }
}

/** Words such as `to.be.true`. */
const PROPERTIES: Readonly<Record<string, Rule>> = {
  true: ({ object }) => object === true,
  false: ({ object }) => object === false,
  null: ({ object }) => object === null,
  undefined: ({ object }) => object === undefined,
  'exist exists': ({ object }) => object != null,
  empty: ({ object }) => (hasLength(object) ? object.length === 0 : undefined),
  ok: ({ object }) => (isPrimitive(object) ? Boolean(object) : undefined),
}

/** Words that take a value and a message. */
const METHODS: Readonly<Record<string, Rule>> = {
  'equal equals eq': (flags, other) => (flags['deep'] ? deeplyEqual(flags, other) : flags['object'] === other),
  'eql eqls': deeplyEqual,
  'above gt greaterThan': comparing((actual, limit) => actual > limit),
  'below lt lessThan': comparing((actual, limit) => actual < limit),
  'least gte greaterThanOrEqual': comparing((actual, limit) => actual >= limit),
  'most lte lessThanOrEqual': comparing((actual, limit) => actual <= limit),
  oneOf: ({ object, contains, deep }, list) =>
    isList(list) && !contains && !deep ? list.indexOf(object) >= 0 : undefined,
}

/** Like {@link METHODS}, but a chain can also go on after them. */
const CHAINABLE: Readonly<Record<string, Rule>> = {
  'a an': ({ object }, wanted) => {
    const type = TYPES.has(wanted) ? typeOf(object) : undefined
    return type === undefined ? undefined : type === wanted
  },
  'include includes contain contains': ({ object, deep }, part) => {
    if (typeof object === 'string') return typeof part === 'string' ? object.includes(part) : undefined
    return isList(object) && !deep && isPrimitive(part) ? object.indexOf(part) >= 0 : undefined
  },
  'length lengthOf': ({ object }, length) =>
    hasLength(object) && typeof length === 'number' ? object.length === length : undefined,
}

/** The words that Chai's assertions use themselves. Once a plugin has changed one, the rules no longer hold. */
let basics: Record<'assert' | 'property' | 'eql' | 'a' | 'an', Method> | undefined

function hasPlugin(): boolean {
  const { assert, property, eql, __methods: methods } = prototype
  return (
    basics === undefined ||
    // See `watchAssertions`.
    ((assert as { ofChai?: Method }).ofChai ?? assert) !== basics.assert ||
    property !== basics.property ||
    eql !== basics.eql ||
    methods['a']!.method !== basics.a ||
    methods['an']!.method !== basics.an
  )
}

const isUsualMessage = (message: unknown): boolean => message === undefined || typeof message === 'string'

function passes(flags: Flags, holds: boolean | undefined, message?: unknown): boolean {
  return holds === !flags['negate'] && isUsualMessage(message) && isUsualMessage(flags['message']) && !hasPlugin()
}

function passed(link: Link, message?: unknown, word?: string, given?: unknown): Link {
  if (message) link.__flags['message'] = message
  // For the watch of the status.
  link.assert(!link.__flags['negate'], word, word, given)
  return nextLink(link)
}

function withRule(rule: Rule, word: string, ofChai: Method): Method {
  return function (this: Link, ...values: unknown[]): unknown {
    const flags = this.__flags
    if (!passes(flags, rule(flags, values[0]), values[1])) return ofChai.apply(this, values)
    return passed(this, values[1], word, values[0])
  }
}

function withRangeRule(ofChai: Method): Method {
  return function (this: Link, ...values: unknown[]): unknown {
    const { object, doLength } = this.__flags
    const [from, to, message] = values
    const isUsual = typeof object === 'number' && typeof from === 'number' && typeof to === 'number' && !doLength
    const isComparable = isUsual && !Number.isNaN(object + from + to)
    if (!passes(this.__flags, isComparable ? object >= from && object <= to : undefined, message))
      return ofChai.apply(this, values)
    return passed(this, message, 'to be within ')
  }
}

/** Chai would also sort and print the keys. */
function withKeysRule(ofChai: Method): Method {
  return function (this: Link, ...values: unknown[]): unknown {
    const wanted = values.length === 1 && isList(values[0]) ? values[0] : values
    return passes(this.__flags, hasKeys(this.__flags, wanted)) ? passed(this) : ofChai.apply(this, values)
  }
}

function hasKeys({ object, any, contains, deep }: Flags, wanted: unknown[]): boolean | undefined {
  if (typeOf(object) !== 'object' || any || deep || wanted.length === 0) return undefined
  if (wanted.findIndex((key) => typeof key !== 'string') >= 0) return undefined
  const keys: unknown[] = Object.keys(object as object)
  if (!wanted.every((key) => keys.includes(key))) return false
  if (contains) return true
  return keys.every((key) => wanted.includes(key)) && Object.getOwnPropertySymbols(object).length === 0
    ? true
    : undefined
}

/** The chain goes on with the value of the property. */
function withPropertyRule(ofChai: Method): Method {
  return function (this: Link, ...values: unknown[]): unknown {
    const flags = this.__flags
    const { object, nested, own, deep } = flags
    const name = values[0]
    if (typeof object !== 'object' || object === null || typeof name !== 'string' || nested || own || deep)
      return ofChai.apply(this, values)
    const holds = values.length === 1 ? name in object : hasValue(object, name, values[1])
    if (!passes(flags, holds, values[2])) return ofChai.apply(this, values)
    const value = (object as Record<string, unknown>)[name]
    const next = passed(this, values[2])
    flags['object'] = next.__flags['object'] = value
    return next
  }
}

/** Left to Chai are a getter, which must be called only once, and a proxy, which may not give the value it describes. */
function hasValue(object: object, name: string, wanted: unknown): boolean | undefined {
  if (types.isProxy(object)) return undefined
  const field = Object.getOwnPropertyDescriptor(object, name)
  return field !== undefined && 'value' in field ? field.value === wanted : undefined
}

/** What is a number in JSON passes as one, also if its digits need a `BigInt`. */
function withLongNumbers(ofChai: Method): Method {
  return function (this: Link, wanted: unknown, ...others: unknown[]): unknown {
    const isLong = wanted === 'number' && typeof this.__flags['object'] === 'bigint' && ScriptCall.latest?.keepsTypes
    return ofChai.call(this, isLong === true ? 'bigint' : wanted, ...others)
  }
}

function byWord(rules: Readonly<Record<string, Rule>>): (readonly [word: string, Rule, first: string])[] {
  return Object.entries(rules).flatMap(([words, rule]) =>
    words.split(' ').map((word, _, [first]) => [word, rule, first!] as const),
  )
}

type Class = abstract new (...values: never[]) => object

/** Stands in for the assertions with which each word of Postman's plugin first examines its subject. */
function preconditionsOf(Response: Class): new (subject: unknown) => object {
  return class {
    readonly to = this
    readonly be = this
    readonly have = this
    readonly #subject: unknown

    constructor(subject: unknown) {
      this.#subject = subject
      if (hasPlugin()) return expect(subject) as never
    }

    get postmanResponse(): unknown {
      return this.#subject instanceof Response || (Reflect.get(expect(this.#subject), 'postmanResponse') as unknown)
    }

    get postmanRequestOrResponse(): unknown {
      return (
        this.#subject instanceof Response || (Reflect.get(expect(this.#subject), 'postmanRequestOrResponse') as unknown)
      )
    }

    property(name: string): void {
      if (!(this.#subject instanceof Response && name in this.#subject)) expect(this.#subject).property(name)
    }

    a(type: string): void {
      if (typeof this.#subject !== type) expect(this.#subject).a(type)
    }

    an(type: string): void {
      expect(this.#subject).an(type)
    }
  }
}

/** For Postman's plugin. Its words also get the cheap links of `chai-chains.ts`. */
export function withCheapAssertions(plugin: Chai.ChaiPlugin, Response: Class): Chai.ChaiPlugin {
  const linked = (method: Method): Method =>
    function (...values) {
      return method.apply(this, values) ?? nextLink(this)
    }
  const ForPlugin = Object.assign(preconditionsOf(Response), {
    addProperty: (word: string, method: Method) => Assertion.addProperty(word, linked(method) as never),
    addMethod: (word: string, method: Method) => Assertion.addMethod(word, linked(method) as never),
    addChainableMethod: Assertion.addChainableMethod.bind(Assertion),
  })
  return (chai, utils) => plugin({ ...chai, Assertion: ForPlugin as never }, utils)
}

/** The words that only set flags. */
const FLAGS: Readonly<Record<string, Flags>> = {
  not: { negate: true },
  deep: { deep: true },
  all: { all: true, any: false },
}

/** Changes Chai for the whole thread. To be called once, after Postman's plugin and `speedUpChains`. */
export function passWithoutChai(): void {
  for (const [word, flags] of Object.entries(FLAGS))
    defineWord(word, (link) => {
      Object.assign(link.__flags, flags)
      return nextLink(link)
    })
  for (const [word, rule] of byWord(PROPERTIES)) {
    const { get } = Object.getOwnPropertyDescriptor(prototype, word) as { get: Method }
    defineWord(word, (link) => (passes(link.__flags, rule(link.__flags, undefined)) ? passed(link) : get.call(link)))
  }
  for (const [word, rule, first] of byWord(METHODS))
    defineMethod(word, withRule(rule, first, Reflect.get(prototype, word) as Method))
  const others = { property: withPropertyRule, within: withRangeRule, keys: withKeysRule, key: withKeysRule }
  for (const [word, withOwnRule] of Object.entries(others))
    defineMethod(word, withOwnRule(Reflect.get(prototype, word) as Method))
  const { assert, property, eql, __methods: methods } = prototype
  for (const [word, rule, first] of byWord(CHAINABLE))
    methods[word]!.method = withRule(rule, first, methods[word]!.method)
  for (const word of ['a', 'an']) methods[word]!.method = withLongNumbers(methods[word]!.method)
  basics = { assert, property, eql, a: methods['a']!.method, an: methods['an']!.method }
}
