import { describe, expect, test } from 'vitest'
import { createUser, load } from './user.ts'

const K6_CHAI = 'https://jslib.k6.io/k6chaijs/4.3.4.3/index.js'

async function chai(specifier = K6_CHAI) {
  const { user, events } = createUser({
    modules: { 'k6/execution': { test: { abort: (reason) => events.push(`abort: ${reason}`) } } },
  })
  return { ...(await load(specifier, user)), events }
}

test('plugin assertions count as checks of the virtual user that registered them', async () => {
  const users = [await chai(), await chai()]
  for (const [number, { default: library }] of users.entries())
    library.use(({ Assertion }, util) => {
      util.addMethod(Assertion.prototype, 'testedBy', function () {
        this.assert(true, `is tested by ${number}`)
      })
      Assertion.addProperty('evenNumber', function () {
        new Assertion(util.flag(this, 'object') % 2, 'rest').to.equal(0)
      })
    })
  void users[0].expect(2).to.be.testedBy().and.evenNumber
  expect(() => users[1].expect(3).to.be.testedBy().and.evenNumber).toThrow('expected 1 to equal')
  expect(users.map(({ events }) => events)).toEqual([
    ['passed: is tested by 0', 'passed: expected rest to equal +0'],
    ['passed: is tested by 1', 'failed: expected rest to equal +0'],
  ])
})

describe('expect of k6chaijs', () => {
  /** The names of checks are those of k6 1.2.3 with the original library. */
  test.each([
    [(is) => is({ a: 1 }).to.not.have.property('b'), ["expected ${this} to not have property 'b'"]],
    [(is) => is(200, 'status').to.equal(200), ['expected status to equal 200']],
    [(is) => is({ a: 1 }).to.deep.equal({ a: 1 }), ['expected ${this} to deeply equal { a: 1 }']],
    [
      (is) => is([1, 2]).to.be.an('array').that.includes(2),
      ['expected ${this} to be an array', 'expected ${this} to include 2'],
    ],
    [(is) => is(true).to.be.true, ['expected ${this} to be true']],
    [(is) => is(5).to.be.above(3), ['expected ${this} to be above 3']],
    [
      (is) => is('foo').to.have.lengthOf(3),
      ["expected ${this} to have property 'length'", 'expected ${this} to have a length of 3 got ${actual}'],
    ],
    [
      (is) => is([1, 2]).to.have.members([2, 1]),
      [
        'expected ${this} to be an array',
        'expected ${this} to be an array',
        'expected ${this} to have the same members as [ 2, 1 ]',
      ],
    ],
    [(is) => is({ json: () => 1 }).to.have.validJsonBody(), ['has valid json body']],
  ])('counts %s', async (assertion, names) => {
    const { expect: is, events } = await chai()
    assertion(is)
    expect(events).toEqual(names.map((name) => `passed: ${name}`))
  })

  test('throws if the expectation is wrong, with the values and the place in the script', async () => {
    const { expect: is, events } = await chai()
    const failure = catchError(() => is({ a: 1 }, 'reply').to.have.property('a', 2))
    expect(failure).toMatchObject({
      name: 'AssertionError',
      message: "expected { a: 1 } to have property 'a' of 2, got 1",
    })
    expect(failure.stack).toContain('chai.test.ts')
    expect(events).toEqual([
      "passed: expected reply to have property 'a'",
      "failed: expected reply to have property 'a' of 2, got ${actual}",
    ])
    expect(catchError(() => is('x').to.be.above(1)).stack).toContain('chai.test.ts')
  })

  test('follows the configuration', async () => {
    const { default: main, expect: is, events } = await chai()
    Object.assign(main.config, { aggregateChecks: false, truncateVariableThreshold: 3 })
    Object.assign(main.config, { logFailures: true, exitOnError: true })
    expect(() => is('abcdef', 'name').to.equal('a')).toThrow()
    expect(events).toEqual(["failed: name: expected 'ab... to equal 'a'", 'warn: nam...', 'abort: nam...'])
  })

  test('writes values into the names of checks for scripts of version 4.3.4.0', async () => {
    const { expect: is, events } = await chai('https://jslib.k6.io/k6chaijs/4.3.4.0/index.js')
    is(200, 'status').to.equal(200)
    expect(events).toEqual(['passed: status: expected 200 to equal 200'])
  })

  test('anonymize() hides the value in the name of the check', async () => {
    const { default: main, expect: is, events } = await chai()
    main.config.aggregateChecks = false
    const secret = is('secret')
    secret.anonymize()
    secret.to.be.a('string')
    expect(events).toEqual(['passed: expected <anonymized> to be a string'])
  })

  test('counts the checks of each user separately', async () => {
    const [first, second] = [await chai(), await chai()]
    const pending = first.expect([1])
    second.expect(2).to.equal(2)
    pending.to.have.lengthOf(1)
    expect(first.events).toHaveLength(2)
    expect(second.events).toHaveLength(1)
  })
})

describe('describe of k6chaijs', () => {
  test('is a group, and returns whether it ended without an error', async () => {
    const { describe: part, expect: is, events } = await chai()
    expect(part('login', () => is(1).to.equal(1))).toBe(true)
    expect(part('cart', () => is(1).to.equal(2))).toBe(false)
    expect(events).toEqual([
      'group: login',
      'passed: expected ${this} to equal 1',
      'end: login',
      'group: cart',
      'failed: expected ${this} to equal 2',
      'end: cart',
    ])
  })

  test('counts other errors as failed checks, also of functions that wait', async () => {
    const { describe: part, events } = await chai()
    const result = part('order', async () => {
      await Promise.resolve()
      throw new Error('no stock')
    })
    expect(await result).toBe(false)
    expect(events).toEqual([
      'group: order',
      'error: order: Error: no stock',
      'failed: Exception raised "Error: no stock"',
      'end: order',
    ])
  })
})

function catchError(run) {
  try {
    run()
  } catch (error) {
    return error
  }
  return null
}

test('chai.assert counts checks for its own user', async () => {
  const [first, second] = [await chai(), await chai()]
  first.default.assert.strictEqual(1, 1, 'id')
  expect(() => second.default.assert(false, 'has stock')).toThrow('has stock')
  expect([first.events, second.events]).toEqual([['passed: expected id to equal 1'], ['failed: has stock']])
})
