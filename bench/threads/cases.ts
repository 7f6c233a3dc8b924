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
/** About 10 ms in native code. The cost of a loop in JavaScript changes by half when V8 compiles it again. */
const powerOf = (status: string): string => `Number(BigInt(${status}) ** 180000n % 1000n)`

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
    step: { after: `pm.test('power', () => pm.expect(${powerOf('pm.response.code')}).to.be.a('number'))` },
    test: `Number.isFinite(${powerOf('response.status')})`,
  },
}

export const IDLE: Work = {
  title: 'users who mostly pause, 100 requests per second, as if on eight cores',
  path: '/',
  step: { after: TEST_OF_STATUS },
  test: 'response.status === 200',
}
