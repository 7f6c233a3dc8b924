import { assert, Assertion, AssertionError, util } from 'chai'
import { RunAborted, type ModuleFactory, type UserContext } from '../user-context.ts'

/**
 * `k6chaijs`: Chai's assertions, each of which also counts as a check. The name of the check says what was expected. It
 * leaves out the actual values, so that all users count the same checks.
 */
export function createChai(version: string): ModuleFactory {
  return (user) => {
    const config = { ...DEFAULTS, aggregateChecks: version !== '4.3.4.0' }
    const owner = new Owner(user, config)
    const expect = (value: unknown, message?: string) => new Assertion(value, message, owner as never, true)
    const describe = (name: string, callback: () => unknown) => describeFor(user, name, callback)
    const chai = { expect, assert: assertOf(owner), config, AssertionError, ...forPlugins(owner, expect) }
    const use = (plugin: (library: object, helpers: object) => void): object => {
      plugin(chai, chai.util)
      return chai
    }
    return { expect, describe, default: Object.assign(chai, { use }) }
  }
}

/** What scripts can change in `chai.config`. */
const DEFAULTS = {
  /** Maximum length of a value in a message. */
  truncateVariableThreshold: 100,
  /** Longest name of a check. */
  truncateMsgThreshold: 300,
  /** Leaves the values out of the names of checks. */
  aggregateChecks: true,
  logFailures: false,
  exitOnError: false,
}

/**
 * The user that created an assertion, needed because all users share the classes of Chai. It is stored in the flag
 * `ssfi`, because Chai copies that flag to the assertions that it creates itself.
 */
class Owner {
  readonly user: UserContext
  readonly config: typeof DEFAULTS
  /** The assertions that the script has added for this user, by their names. */
  readonly added = new Map<string, AddedAssertion>()

  constructor(user: UserContext, config: typeof DEFAULTS) {
    this.user = user
    this.config = config
  }
}

/** Set during a call of `chai.assert`, which creates its assertions itself. */
let asserting: Owner | null = null

function assertOf(owner: Owner): object {
  const apply = (call: () => unknown, self: unknown, args: unknown[]): unknown => {
    const outer = asserting
    asserting = owner
    try {
      return Reflect.apply(call, self, args)
    } finally {
      asserting = outer
    }
  }
  const get = (all: object, name: PropertyKey): unknown => {
    const found: unknown = Reflect.get(all, name)
    return typeof found === 'function' ? new Proxy(found as () => unknown, { apply }) : found
  }
  return new Proxy(assert, { apply, get })
}

type AddedAssertion = (this: object, ...args: unknown[]) => unknown

/**
 * The API with which plugins such as k6chaijs-contracts add assertions. Each user loads its own copy of a plugin, but
 * all share Chai's class. So an added method calls the copy of the user that created the assertion.
 */
function forPlugins(owner: Owner, expect: (value: unknown, message?: string) => object) {
  const adder = (kind: 'addMethod' | 'addProperty') => (name: string, added: AddedAssertion) => {
    owner.added.set(name, added)
    util[kind](Assertion.prototype, name, function (this: object, ...args: unknown[]) {
      const creator: unknown = util.flag(this, 'ssfi')
      return ((creator instanceof Owner && creator.added.get(name)) || added).apply(this, args)
    })
  }
  const [addMethod, addProperty] = [adder('addMethod'), adder('addProperty')]
  // Plugins call it with `new`, which an arrow function does not allow.
  function OwnAssertion(value: unknown, message?: string): object {
    return expect(value, message)
  }
  return {
    Assertion: Object.assign(OwnAssertion, { prototype: Assertion.prototype, addMethod, addProperty }),
    util: {
      ...util,
      addMethod: (_prototype: object, name: string, added: AddedAssertion) => addMethod(name, added),
      addProperty: (_prototype: object, name: string, added: AddedAssertion) => addProperty(name, added),
    },
  }
}

/** Every assertion of Chai ends up calling `assert`, so that is where they are intercepted. */
const shared = Assertion.prototype as { assert: (this: object, ...args: Chai.AssertionArgs) => void }
const assertOfChai = shared.assert

shared.assert = function (...args) {
  const owner: unknown = asserting ?? util.flag(this, 'ssfi')
  if (owner instanceof Owner) assertFor(owner, this, args)
  else assertOfChai.apply(this, args)
}

function assertFor({ user, config }: Owner, assertion: object, args: Chai.AssertionArgs): void {
  const passed = util.test(assertion, args)
  const expected: unknown = args[3]
  const actual: unknown = util.getActual(assertion, args)
  const label = util.flag(assertion, 'message') as string | undefined
  const display = (value: unknown) => shorten(displayOf(value), config.truncateVariableThreshold)
  const template = templateOf(assertion, args).replaceAll('#{exp}', () => display(expected))
  const fill = (subject: string, value: string) =>
    template.replaceAll('#{this}', () => subject).replaceAll('#{act}', () => value)

  const withValues = () => {
    const text = fill(display(util.flag(assertion, 'object')), display(actual))
    return config.aggregateChecks || !label ? text : `${label}: ${text}`
  }
  const name = config.aggregateChecks
    ? shorten(fill(label || '${this}', '${actual}'), config.truncateVariableThreshold)
    : shorten(withValues(), config.truncateMsgThreshold)
  // Do not count a passed "to be numeric" assertion, because the version of Chai that k6 uses does not make it.
  if (!passed || !template.endsWith('to be numeric')) void user.use('k6').check(null, { [name]: passed })
  if (passed) return
  const reason = shorten(withValues(), config.truncateVariableThreshold)
  if (config.logFailures) user.host.log('warn', reason)
  if (config.exitOnError) user.use('k6/execution').test.abort(reason)
  throw new AssertionError(reason, { actual, expected }, assertFor)
}

/** Returns what the assertion expects, with `#{this}`, `#{exp}` and `#{act}` for values. */
function templateOf(assertion: object, [, positive, negative]: Chai.AssertionArgs): string {
  const text = (util.flag(assertion, 'negate') ? negative : positive) as string | (() => string) | undefined
  // Remove "but", because Chai words its messages for failures: "to have property 'a' of 1, but got 2".
  const template = ((typeof text === 'function' ? text() : text) ?? '')
    .replace('but ', '')
    // As in the version of Chai that k6 scripts use.
    .replace('to be an iterable', 'to be an array')
  const anonymize = util.flag(assertion, 'anonymize') as ((text: string) => string) | undefined
  return anonymize === undefined ? template : anonymize(template)
}

/** The cast is needed because Chai's types do not declare the string that `objDisplay` returns. */
const displayOf = (value: unknown) => util.objDisplay(value as object) as unknown as string

function shorten(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length)}...` : text
}

/** Hides the value in messages, e.g. a password. */
util.addMethod(
  Assertion.prototype,
  'anonymize',
  function (this: object, change = (text: string) => text.replaceAll('#{this}', '<anonymized>')) {
    util.flag(this, 'anonymize', change)
  },
)

/** Asserts that the body of a response is valid JSON. */
util.addMethod(Assertion.prototype, 'validJsonBody', function (this: Chai.AssertionStatic) {
  const response = util.flag(this, 'object') as { json(): unknown }
  let isValid = true
  try {
    response.json()
  } catch {
    isValid = false
  }
  this.assert(isValid, 'has valid json body', 'does not have a valid json body', null, null)
})

/** Returns whether the function ended without an error. Errors count as failed checks. */
function describeFor(user: UserContext, name: string, callback: () => unknown): boolean | Promise<boolean> {
  let isOk = true
  const fail = (error: unknown) => {
    if (error instanceof RunAborted) throw error
    isOk = false
    if (error instanceof AssertionError) return
    user.host.log('error', `${name}: ${String(error)}`)
    void user.use('k6').check(null, { [`Exception raised "${String(error)}"`]: false })
  }
  const result = user.use('k6').group(name, () => {
    try {
      const running = callback()
      return running instanceof Promise ? running.catch(fail) : undefined
    } catch (error) {
      return fail(error)
    }
  })
  return result instanceof Promise ? result.then(() => isOk) : isOk
}
