/** Scripts that use the constructs of JavaScript around calls that wait. */

export const IMPORTS = `import http from 'k6/http'; import { check, group, sleep } from 'k6'; const BASE = 'http://shop.test/'`

/** The scripts start on line 2. Most are the body of the default function. */
const BODIES = {
  'a request, a check and a pause': `
    const response = http.get(BASE); check(response, { ok: (r) => r.status === 200 }); sleep(1)`,
  'reading properties of a response': `
    console.log(http.get(BASE).status, http.get(BASE).json().items[1], http.get(BASE).json('token').length)`,
  'operators around a request': `
    let sum = 1; sum += http.get(BASE).number; sum -= -http.get(BASE).number === 4 ? 1 : 0
    console.log(sum, (http.get(BASE).number) ** 2, !http.get(BASE).error, typeof http.get(BASE), \`\${http.get(BASE).status}\`)`,
  'lines without semicolons': `
    const path = BASE
    http.get(path).json()
    const list = [1, 2]
    http.get(path + 2).json()
    let n = 1
    http.post(path, n)`,
  'conditions, loops and labels': `
    if (http.get(BASE).status === 200) http.get(BASE + 'then').json(); else http.get(BASE + 'else')
    outer: for (let i = 0; i < 3; i++) { do { if (http.get(BASE + i).status) continue outer } while (true) }
    for (const key in { a: 1, b: 2 }) http.get(BASE + key)
    for (const [key, value] of Object.entries({ q: 1 })) http.get(BASE + key + value)
    while (http.get(BASE).number % 3 !== 0);
    switch (http.get(BASE).status) { case 200: http.get(BASE + 'case').json(); break; default: http.get(BASE + 'no') }`,
  'errors that are thrown, caught and followed by finally': `
    try { http.get(BASE); throw new Error('broken') } catch (e) { http.get(BASE + e.message) } finally { http.get(BASE + 'end') }
    http.get(BASE)
    null.property`,
  'optional chains': `
    const api = { none: null, shop: { get: (path) => http.get(BASE + path) }, list: [1, 2] }
    api.none?.get(http.get(BASE + 'never'))
    console.log(api.shop?.get('a').status, api.none?.get('b').json().length, api.missing?.list.map((i) => http.get(BASE + i)))
    console.log(api?.list.map((i) => http.get(BASE + i).status).length, api.shop?.get?.('c')
      .json('token'))`,
  'destructuring with default values': `
    const [first = http.get(BASE).status] = []; const { status, body: text = http.get(BASE + 'no') } = http.get(BASE)
    console.log(first, status, text)`,
  'copies of responses': `
    const copy = {...http.get(BASE)}, { status, ...rest } = http.get(BASE), none = null
    for (const key in(0, http.get(BASE).json())) console.log(key, { ...none?.a, ...[1].map((i) => http.get(BASE + i).status) })
    console.log(copy.status, rest.url, Object.keys(Object.assign({}, ...[{ a: 1 }], { ...http }.b)))`,
  'the comma operator and nested calls': `
    console.log((http.get(BASE), http.get(BASE + http.get(BASE).number)).url)`,
  'groups within groups': `
    const status = group('outer', () => { sleep(1); return group('inner', function () { return http.get(BASE).status }) })
    group('empty', () => console.log(status))`,
  'checks that send requests': `
    const ok = check(http.get(BASE), { next: (r) => http.get(r.url + 'next').status === 200, last: (r) => r.status === 404 })
    console.log(ok)`,
  'callbacks of arrays': `
    const list = [3, 1, 2];
    list.forEach((i) => http.get(BASE + i))
    console.log(list.map((i) => http.get(BASE + i).number), list.filter((i) => http.get(BASE).number % 2).length)
    console.log(list.reduce((sum, i) => sum + http.get(BASE + i).number, 0), list.reduceRight((sum, i) => http.get(BASE + i + sum).number))
    console.log(list.some((i) => http.get(BASE).number % 2), list.every((i) => http.get(BASE).number % 2))
    console.log(list.find((i) => http.get(BASE + i).number % 2), list.findIndex((i) => http.get(BASE + i).number % 3 === 0))
    console.log(list.flatMap((i) => [i, http.get(BASE + i).number]), Array.from({ length: 2 }, (_, i) => http.get(BASE + i).status))
    ;(list, [4]).forEach((i) => { http.get(BASE + i) })`,
  'elements and results of callbacks in functions that cannot wait': `
    const users = [{ name: 'ada' }, { name: 'bo' }]; const names = ['ada', 'bo']
    users.forEach((user) => { http.post(BASE, JSON.stringify(user)) })
    names.forEach((name) => { http.get(BASE + ':name'.replace(':name', name)) })
    const ids = Array.from({ length: 2 }, () => http.post(BASE).number)
    console.log(JSON.stringify(users.map((user) => http.get(BASE + user.name).status)), 'id'.replaceAll('id', ids[0]))
    const step = { name: 'cart', run: () => http.get(BASE) }; step.run()
    for (const key in step) console.log(JSON.stringify(step[key]))`,
  'the keys of a table of functions as text in replace': `
    const actions = { cart: () => http.get(BASE + 'cart') }
    for (const [name, action] of Object.entries(actions)) console.log(action().status, '{name}'.replace('{name}', name))
    const first = (list) => list[0]
    console.log(first([() => http.get(BASE)])().status, 'x'.replaceAll('x', first(['y'])))`,
  'functions that are made from data': `
    const visits = http.get(BASE).json().items.map((id) => () => http.get(BASE + id))
    for (const visit of visits.toSpliced(0, 1)) console.log(visit().status)
    const api = Object.fromEntries(['get', 'post'].map((method) => [method, (path) => http[method](BASE + path)]))
    console.log(api.post('cart').status)`,
  proxies: `
    const api = new Proxy({}, { get: (_, name) => () => http.get(BASE + name) })
    const logged = new Proxy({ cart: () => http.post(BASE) }, { get: (target, name) => () => target[name]().status })
    console.log(api.orders().status, logged.cart())`,
  'methods whose keys are symbols': `
    const Send = Symbol.for('send'), Name = Symbol('name')
    const api = Object.freeze({ [Send]: (path) => http.get(BASE + path), [Name]: (text) => text + 1 })
    const call = (key) => api[key]('b').status
    console.log(api[Symbol.for('send')]('a'.replace(/a/, (text) => api[Name](text))).status, call(Send))`,
  'functions in global variables': `
    globalThis.visitShop = () => http.get(BASE)
    console.log(visitShop().status); delete globalThis.visitShop`,
  'a function as the initial value of reduce': `
    const wrapped = [1, 2].reduce((inner, i) => () => inner().status + i, () => http.get(BASE))
    console.log([1].reduce((visit) => visit().status, () => http.get(BASE)), typeof wrapped)`,
  'callbacks of Map and Set': `
    new Map([['a', 1], ['b', 2]]).forEach((value, key) => { http.get(BASE + key + value) })
    new Set([5]).forEach((value) => { http.get(BASE + value) })`,
  'functions as values': `
    function retry(action, times) { for (let i = 0; i < times; i++) { const r = action(i); if (r.number % 2) return r; sleep(0.1) } }
    const compose = (first, second) => (value) => second(first(value))
    console.log(retry((i) => http.get(BASE + i), 3)?.number, compose((x) => http.get(BASE + x), (r) => r.status)('c'))
    const get = http.get.bind(http); get(BASE + 'bound'); retry.bind(null, get); const named = ((name, f) => f(name)).bind(null, BASE); named((x) => http.get(x).status)
    const { post } = http; post(BASE, 'text'); for (const method of ['get', 'put']) http[method](BASE + method)
    ;(function () { http.get(BASE + 'iife') })()`,
  'functions in objects, arrays and Maps': `
    const actions = { home: () => http.get(BASE + 'home'), cart: function () { return http.post(BASE + 'cart', 'x') } }
    for (const name in actions) console.log(actions[name]().status)
    Object.values(actions).forEach((action) => action())
    for (const [name, action] of Object.entries(actions)) console.log(name, action().status)
    const steps = []; steps.push(actions.home, () => sleep(2)); for (const step of steps) step(); steps[0]().json()
    const byName = new Map([['home', actions.home]]); console.log(byName.get('home')().status)
    const all = { ...actions, more: actions.home }; console.log(all.cart().status, Object.assign({}, all).more().status)`,
  'call, apply, rest parameters and arguments': `
    function visit(...paths) { return paths.map((path) => http.get(BASE + path).status) }
    function forward() { return visit.apply(null, arguments) }
    function run(action, ...rest) { return action(...rest) }
    console.log(visit.call(null, 'a'), forward('b', 'c'), run(visit, 'd'), run(...[(x) => http.get(BASE + x).number, 'e']))`,
  'comparing without waiting in sort and replace': `
    const prices = new Map([['a', 2], ['b', 1]]), http2 = { get: (x) => http.get(BASE + x) }; http2.get('x')
    console.log(['a', 'b'].sort((a, b) => prices.get(a) - prices.get(b)), 'a-b'.replace(/[ab]/g, (c) => prices.get(c)))`,
  'a fluent client behind a proxy': `
    const at = (path) => new Proxy(() => {}, {
      get: (_, name) => (name === 'push' ? () => http.get(BASE + path) : at(path + '/' + String(name))),
      apply: (_, __, [id]) => at(path + '/' + id) })
    const login = () => { sleep(1); return at('in') }
    console.log(at('').orders(7).push().status, login().me.push().url, group('g', () => login().a.push().url))`,
  'requests in sort, replace and JSON': `
    console.log([3, 1, 2].sort((a, b) => http.get(BASE + a + b).status * (a - b)), 'a-b'.replace(/[ab]/g, (c) => http.get(BASE + c).number))
    console.log(JSON.parse('[1]', (key, value) => (sleep(1), value)), [].map.call('ab', (c) => http.get(BASE + c).number))`,
  'generators and iterators': `
    function* pages(n) { try { for (let i = 0; i < n; i++) yield http.get(BASE + i).number } finally { console.log('closed') } }
    const shop = { *all() { const got = yield* pages(2); yield sleep(got ?? 1) } }
    outer: for (const a of pages(4)) { for (const b of shop.all()) { console.log(a, b); if (b % 2) continue outer } if (a > 9) break }
    const [first, second] = pages(9); console.log(first, second, [...shop.all()], Array.from(pages(2)), pages(1).next())
    let left = 2; const own = { [Symbol.iterator]: () => own, next: () => ({ done: !left--, value: http.get(BASE).number }) }
    for (const value of own) console.log(value)`,
  'setters, and getters in descriptors': `
    const user = { set name(x) { this.id = http.post(BASE, x).number } }
    Object.defineProperty(user, 'token', { get() { return http.get(BASE).number } })
    console.log(user.name = 'ada', user.id, user.token)`,
  'superclasses that send requests': `
    class A { constructor(x) { this.a = http.get(BASE + x).number } }
    class B extends A { list = []; constructor() { super(http.get(BASE).number); this.b = this.a + 1 } }
    function C() { if (!(this instanceof C)) throw new TypeError('no new'); return Reflect.construct(A, ['c'], this.constructor) }
    function D() { return this.load() } D.prototype.load = function () { this.d = http.get(BASE).number }
    console.log(new B().b, new C(), new C() instanceof C, new D())`,
  'names that are declared twice, and results that finally replaces': `
    function visit(path, $f) { 'use strict'; var path; var next; function next() { return 1 } return http.get(BASE + path + next() + $f + arguments.length).url }
    function lost() { try { try { return sleep(1), 1 } finally { throw 2 } } catch {} }
    console.log(visit('a', 'b'), visit.length, lost(), ((/* => */) => ({ n: http.get(BASE).number }))())`,
  'promises and timers': `
    setTimeout(() => { http.get(BASE + 'timer'); http.get(BASE + 'again') }, 5); console.log('first')`,
}

const SCRIPTS = {
  'an async default function': `
    const both = async (path) => { const first = http.get(BASE + path); return first.status + (await http.asyncRequest('GET', BASE)).status }
    export default async function () {
      console.log(await both('a')); const [response] = await Promise.all([http.asyncRequest('GET', BASE + 'p')]); console.log(response.status)
      const made = await new Promise((resolve) => { resolve(http.get(BASE + 'in-promise').status) }); console.log(made)
      await new Promise((resolve) => { http.get(BASE); throw new Error('rejected') }).catch((e) => console.log(e.message))
    }`,
  'an async function that is called without await': `
    let token
    async function login() { token = http.post(BASE, 'user').json('token') }
    export default function () { login(); http.get(BASE + token) }`,
  'async functions without await that run one after the other': `
    const both = async (path) => { const a = http.get(BASE + path + 1); const b = http.get(BASE + path + 2); return a.status + b.status }
    export default async function () {
      console.log(await Promise.all([both('a'), both('b')])); ['c', 'd'].forEach(async (path) => { both(path); http.get(BASE + 'end') })
      sleep(1)
    }`,
  'async functions that a compiler has turned into generators': `
    const run = (body) => new Promise((resolve, reject) => {
      const steps = body(), step = (key) => (given) => { const { done, value } = steps[key](given); done ? resolve(value) : Promise.resolve(value).then(step('next'), step('throw')).catch(reject) }
      step('next')() })
    const login = () => run(function* () { const a = http.get(BASE + 'a').number; yield new Promise(setImmediate); return a + http.get(BASE + 'b').number })
    export default () => run(function* () { const promise = login(); console.log(promise instanceof Promise); console.log(yield promise) })`,
  'async generators, and promises as results': `
    async function* pages() { yield http.get(BASE).number; yield; await 1; return sleep(1) }
    function start() { sleep(1); return http.asyncRequest('GET', BASE) }
    export default async function () {
      all: for await (const page of pages()) if (page) console.log(http.get(BASE + page).url); else continue all
      console.log(await start().then((r) => http.get(BASE + r.number).url))
    }`,
  'classes with methods, getters and static functions': `
    class Api {
      #base = BASE; static made; static { Api.made = Number('0') } client = http
      static create() { Api.made++; return new Api() }
      get(path) { return this.client.get(this.#base + path) }
      get token() { return this.get('token').json('token') }
      async later() { return this.get('later').status }
      ['computed'](path) { return this.get(path).status }
      static ping() { return http.get(BASE + 'ping').status }
    }
    class Shop extends Api { buy(id) { return super.get('buy/' + id).status } }
    export default async function () {
      const shop = new Shop(); console.log(shop.buy(1), shop.token, Api.create().get('z').status, Api.ping(), Api.made)
      console.log(await shop.later(), shop.computed('c'), shop instanceof Api, { api: shop }.api.token)
    }`,
  'constructors that send requests': `
    class User { constructor(name) { this.name = name; if (!name) return; this.token = http.post(BASE, name).json('token') } }
    class Admin extends User {}
    class Named { constructor(name) { this.name = name } }
    class Guest extends Named { constructor() { super('guest'); this.id = http.get(BASE).number } }
    function Cart(owner) { this.owner = owner; this.id = http.get(BASE + 'cart').number }
    Cart.prototype.add = function (item) { http.put(BASE + this.id, item); return this }
    export default function () {
      const user = new User('ann'); console.log(user.token, user.name, user instanceof User, new User() instanceof User)
      const admin = new Admin('eve'); console.log(admin.token, admin instanceof Admin, new Guest().name, new Guest().id)
      console.log(new Cart('ann').add('book').add('pen').owner)
    }`,
  'setup, teardown and state between iterations': `
    let token = null; let count = 0
    export function setup() { return { key: http.post(BASE + 'login').json('token') } }
    export default function ({ key }) { token ??= http.post(BASE + 'auth').json('token'); http.get(BASE + key + token + count++ + __ITER + __VU) }
    export function teardown(data) { http.del(BASE + data.key) }`,
  'requests outside of functions': `
    const first = http.get(BASE).number; const { token } = { token: http.get(BASE).json('token') }
    export default () => console.log(first, token)`,
  'a library object with the methods of k6': `
    import { Httpx } from 'https://jslib.k6.io/httpx/0.1.0/index.js'
    const session = new Httpx({ baseURL: BASE })
    export default function () { console.log(session.get('http://a').status, session.post('http://b', '1').number) }`,
  'methods of a response': `
    export default function () { const page = http.get(BASE); console.log(page.submitForm({}).status) }`,
  'names that k6 defines, too': `
    const open = 1, console2 = console, module = 'm'; let exports = [open]
    export default function () { const require = (x) => http.get(BASE + x); console2.log(open, module, exports, require('x').status) }`,
}

/** Titles and whole scripts. */
export const CONSTRUCTS = [
  ...Object.entries(BODIES).map(([title, body]) => [title, `export default function () {${body}\n}`]),
  ...Object.entries(SCRIPTS),
].map(([title, text]) => [title, `${IMPORTS}\n${text}`])
