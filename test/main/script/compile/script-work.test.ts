import { describe, expect, test } from 'vitest'
import { compileScript } from '../../../../src/main/script/compile/compile-script.ts'
import { sourceOf } from './run-both-ways.ts'

const IMPORTS = `import http from 'k6/http'
import { check, group, sleep } from 'k6'
import { SharedArray } from 'k6/data'
import { randomIntBetween, randomItem } from 'https://jslib.k6.io/k6-utils/1.4.0/index.js'`

const workOfFiles = (files) => compileScript('/script.js', sourceOf(files)).work
const workOf = (body, top = '', files = {}) =>
  workOfFiles({ '/script.js': `${IMPORTS}\n${top}\nexport default async function (data) {\n${body}\n}`, ...files })
/** The requests of an iteration and its seconds of pause, or null. */
function figuresOf(...script) {
  const work = workOf(...script).functions.default
  return work && [work.requests, work.pauseMs / 1000]
}

describe('the mean length of a pause', () => {
  test.each([
    ['sleep(1 + 2 * Math.random())', 2],
    ['sleep(randomIntBetween(1, 5))', 3],
    ['sleep(PAUSE / 1000)', 0.5, 'const PAUSE = 500'],
    ['sleep(config.think.most)', 4, 'const config = { think: { most: 4 } }'],
    ['think(); think(2, 4)', 5, 'function think(min = 1, max) { sleep(between(min, max || 3)) }'],
    ['sleep(Number(__ENV.PAUSE) || 3)', 3],
    ['sleep(__ENV.PAUSE ? parseInt(__ENV.PAUSE) : 3)', 3],
    ['sleep(data.isSlow ? 9 : 2)', 2],
    ['sleep(data.pause)', 0],
    ['sleep(-1); sleep()', 0],
    ['sleep(pause); pause = 0', 0, 'let pause = 5'],
    ['sleep(a)', 0, 'var a = b, b = a'],
  ])('%s is %d s', (body, seconds, top = '') => {
    const between = 'const between = (a, b) => { const range = b - a; return a + Math.random() * range }'
    expect(figuresOf(body, `${between}\n${top}`)).toEqual([0, seconds])
  })

  test('depends only on the variables that it reads', () => {
    const top = 'function visit(url, pause) { http.get(url); sleep(pause) }'
    expect(workOf(`visit(__ENV.HOST, __ENV['PAUSE'] ?? 1)`, top).variables).toEqual(['PAUSE'])
  })
})

describe('requests and pauses', () => {
  const GET = `http.get('/')`

  test.each([
    ['in groups', `group('a', () => { ${GET}; sleep(1) }); group('b', function () { ${GET}; sleep(2) })`, [2, 3]],
    ['in a batch', `http.batch([['GET', '/a'], ['GET', '/b'], ['GET', '/c']]); sleep(1)`, [3, 1]],
    ['with a computed method', `http[data.method]('/'); sleep(1)`, [1, 1]],
    ['in a counted loop', `for (let i = 0; i < 40; i++) ${GET}; sleep(1)`, [40, 1]],
    ['for the items of a list', `['/a', '/b'].forEach((path) => { http.get(path); sleep(1) })`, [2, 2]],
    ['for the items of a response', `for (const id of ${GET}.json()) ${GET}; sleep(1)`, [11, 1]],
    ['while polling', `while (${GET}.status !== 200) sleep(0.5)`, [10, 5]],
    ['under a condition', `if (data.a) { ${GET}; sleep(9) } data.b && sleep(9); sleep(1)`, [1, 1]],
    ['in both branches', `if (data.a) { ${GET}; sleep(9) } else { ${GET}; sleep(2) }`, [2, 2]],
    ['after a guard', `if (!check(${GET}, { ok: (r) => r.status === 200 })) return; sleep(1)`, [1, 1]],
    ['after a shorter way', `if (data.a) { ${GET}; return } sleep(9)`, [1, 0]],
    ['after an error', `try { ${GET} } catch { sleep(9) }`, [1, 0]],
    ['in a timer', `setTimeout(() => { ${GET}; sleep(9) }, 1)`, [1, 0]],
    ['in one of several visits', `[() => sleep(1), () => { ${GET}; sleep(2) }][data.i]()`, [1, 1]],
    ['in a random visit', `randomItem([() => ${GET}, () => { ${GET}; sleep(2) }])()`, [2, 0]],
    ['in a function that is not called', `const unused = () => ${GET}; sleep(1)`, [0, 1]],
  ])('%s', (_, body, figures) => {
    expect(figuresOf(body)).toEqual(figures)
  })

  test('in a callback of an own function', () => {
    const top = 'function repeat(times, step) { for (let i = 0; i < times; i++) step() }'
    expect(figuresOf(`repeat(3, () => { ${GET}; sleep(1) })`, top)).toEqual([3, 3])
  })

  test('in methods and other modules', () => {
    const shop = `${IMPORTS}
      export const PAUSE = 2
      export class Shop {
        constructor(session) { this.session = session; ${GET} }
        get(path) { return this.session.get(path) }
        order() { this.session.post('/orders'); sleep(PAUSE) }
      }
      export default { browse() { ${GET}; sleep(1) } }`
    const top = `import pages, { Shop } from './all.js'; import * as all from './all.js'`
    const files = { '/shop.js': shop, '/all.js': `export * from './shop.js'; export { default } from './shop.js'` }
    expect(figuresOf('pages.browse(); new Shop().order(); sleep(all.PAUSE)', top, files)).toEqual([3, 5])
    expect(figuresOf(`new Shop().get('/')`, top, files)).not.toBeNull()
  })

  test('are known for each exported function', () => {
    const { functions } = workOf(GET, `export const idle = () => sleep(1); export const options = {}`)
    expect(functions).toMatchObject({ default: { requests: 1, pauseMs: 0 }, idle: { requests: 0, pauseMs: 1000 } })
    expect(functions).not.toHaveProperty('options')
  })
})

describe('computing', () => {
  const msOf = (body) => workOf(body).functions.default.computeMs

  test('counts for pages and long loops', () => {
    expect(msOf(`http.get('/').json().items.map((item) => item.id)`)).toBeLessThan(0.1)
    expect(msOf(`http.get('/').html().find('a')`)).toBeCloseTo(5, 1)
    expect(msOf('let sum = 0; for (let i = 0; i < 1e6; i++) sum += i')).toBeGreaterThan(20)
  })

  test.each([
    ['a loop without a known end', 'while (Date.now() < data.end);'],
    ['a loop that sends without a pause', `for (let i = 0; i < data.n; i++) http.get('/')`],
    ['recursion', 'walk()', 'function walk() { walk(); walk() }'],
    ['WebSockets', `ws.connect('/', {}, () => {})`, `import ws from 'k6/ws'`],
    ['a stream of gRPC', `new grpc.Stream(data.client, 'a/b')`, `import grpc from 'k6/net/grpc'`],
    ['Web Crypto', `await crypto.subtle.deriveBits(data.how, data.key, 256)`],
    ['a timer that repeats', 'setInterval(() => {}, 1)'],
  ])('has no bound with %s', (_, body, top) => {
    expect(figuresOf(`${body}\nsleep(1)`, top)).toBeNull()
  })

  test('is not known in a bundle', () => {
    expect(workOf('sleep(1)', `import './lib.js'`, { '/lib.js': 'module.exports = {}' })).toBeUndefined()
  })

  test('of the init code leaves out shared arrays', () => {
    const rows = `() => { const rows = []; for (let i = 0; i < 1e6; i++) rows.push(open('a')); return rows }`
    const shared = workOf('', `const rows = new SharedArray('rows', ${rows})`)
    expect([shared.opensFiles, shared.initMs < 1]).toEqual([false, true])
    const own = workOf('', `const rows = (${rows})()`)
    expect([own.opensFiles, own.initMs < 1]).toEqual([true, false])
  })
})

test('reading ends early in a script whose calls multiply', () => {
  const calls = Array.from({ length: 25 }, (_, i) => `export function f${i}() { f${i + 1}(); f${i + 1}() }`)
  expect(workOf('f0()', `${calls.join('\n')}\nfunction f25() {}`).functions.default).toBeNull()
})
