import { TEST_OF_STATUS } from '../k6/crowd-files.ts'
import type { CaseName } from '../options.ts'
import { ARTICLES } from '../targets/shop-files.ts'

/** One request and the work on its response, whose cost the text of the task does not show. */
export interface Work {
  title: string
  path: string
  /** Added to the step of the task. */
  step: object
  /** The same in a k6 script: an expression that is true for a good `response`. */
  test: string
}

const LAST = ARTICLES.catalogue - 1
/**
 * About 10 ms in V8. Each round depends on the one before, so no compiler can leave any out. The inner function is called so
 * often that it is fully optimized at once. One long loop would change its speed after some hundred calls.
 */
const ROOTS = `function (text) {
  const rounds = (root) => {
    for (let i = 0; i < 1000; i++) root = Math.sqrt(root + i)
    return root
  }
  let root = text.length
  for (let i = 0; i < 2000; i++) root = rounds(root)
  return root
}`

export const BUSY: Record<Exclude<CaseName<'threads'>, 'idle'>, Work> = {
  loop: {
    title: 'a test of each of 1,000 articles',
    path: '/catalogue',
    step: {
      after: `pm.test('prices', () => pm.response.json().items.forEach((one) => pm.expect(one.price).to.be.above(0)))`,
    },
    test: 'response.json().items.every((one) => one.price > 0)',
  },
  check: {
    title: 'a check of the last of 1,000 articles',
    path: '/catalogue',
    step: { checks: [`$.items[${LAST}].id == ${LAST}`] },
    test: `response.json('items.${LAST}.id') === ${LAST}`,
  },
  heavy: {
    title: 'code that calculates for about 10 ms',
    path: '/',
    step: { after: `pm.test('root', () => pm.expect((${ROOTS})(pm.response.text())).to.be.a('number'))` },
    test: `Number.isFinite((${ROOTS})(response.body))`,
  },
}

export const IDLE: Work = {
  title: 'users who mostly pause, 100 requests per second, as if on eight cores',
  path: '/',
  step: { after: TEST_OF_STATUS },
  test: 'response.status === 200',
}
