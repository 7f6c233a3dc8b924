import { scriptText } from '../k6/workloads.ts'
import type { BareIteration } from '../peers/bare-node.ts'
import { ARTICLES } from '../targets/shop-files.ts'

/** Postman collections with scripts, and the same work in k6, with its own HMAC and checks, which are written in Go. */
export interface CodeWork {
  title: string
  collection: object
  script: (options: object) => string
  /** For the bare Node program, if it knows this work. */
  bare?: BareIteration
}

const SECRET = 'only-for-this-benchmark'
const BODY = '{"previous":"{{token}}","lines":[{"sku":"tea-1","count":2},{"sku":"cup-4","count":1}]}'
const LOG = 'console.log(answer)'

const SIGN = `const time = Date.now().toString()
const body = pm.variables.replaceIn(pm.request.body.raw)
const text = [pm.request.method, pm.request.url.getPath(), time, body].join('\\n')
const signature = CryptoJS.HmacSHA256(text, pm.variables.get('secret')).toString(CryptoJS.enc.Base64)
pm.request.headers.upsert({ key: 'X-Time', value: time })
pm.request.headers.upsert({ key: 'X-Signature', value: signature })`

/** One request, which is signed and tested. @param before further code before the request, only in the collection */
export function signed(url: string, logs: boolean, before = ''): CodeWork {
  const log = logs ? LOG : ''
  const order = item('Order', post('/login', BODY), {
    prerequest: `${SIGN}\n${before}`,
    test: `const answer = pm.response.json()
${log}
pm.test('ok', () => pm.response.to.have.status(200))
pm.test('has a token', () => pm.expect(answer).to.have.property('token').that.is.a('string'))
pm.test('is Ada', () => pm.expect(answer.user.name).to.eql('Ada'))
pm.collectionVariables.set('token', answer.token)`,
  })
  const code = `const time = Date.now().toString()
  const body = ${JSON.stringify(BODY)}.replace('{{token}}', token)
  const signature = hmac('sha256', '${SECRET}', ['POST', '/login', time, body].join('\\n'), 'base64')
  const headers = { 'Content-Type': 'application/json', 'X-Time': time, 'X-Signature': signature }
  const response = http.post('${url}/login', body, { headers })
  const answer = response.json()
  ${log}
  check(response, {
    ok: ({ status }) => status === 200,
    'has a token': () => typeof answer.token === 'string',
    'is Ada': () => answer.user.name === 'Ada',
  })
  token = answer.token`
  return {
    title: titleOf('a signed request', logs),
    collection: collectionOf({ base: url, secret: SECRET, token: 'none' }, [order]),
    script: (options) => scriptText(code, options, `import { hmac } from 'k6/crypto'\nlet token = 'none'`),
    bare: { kind: 'signed', url },
  }
}

/** A login, a list and an order, written as most public collections are: many assertions, variables and a bearer token. */
export function shop(url: string, logs: boolean): CodeWork {
  const log = logs ? LOG : ''
  return {
    title: titleOf('a visit with many assertions', logs),
    collection: collectionOf({ base: url, user: 'ada', token: '', article: '', order: '', time: '' }, shopItems(log)),
    script: (options) => scriptText(shopCode(url, log), options),
  }
}

function shopItems(log: string): object[] {
  const auth = { type: 'bearer', bearer: [{ key: 'token', value: '{{token}}' }] }
  const read = `const answer = pm.response.json()\n${log}`
  const isOk = `pm.test('ok', function () { pm.response.to.have.status(200) })`
  const login = `${isOk}
${read}
pm.test('has a token', function () { pm.expect(answer.token).to.be.a('string').and.not.empty })
pm.collectionVariables.set('token', answer.token)`
  const list = `${isOk}
pm.test('is JSON', function () { pm.expect(pm.response.headers.get('Content-Type')).to.include('json') })
pm.test('is in time', function () { pm.expect(pm.response.responseTime).to.be.below(60000) })
${read}
pm.test('has articles', function () {
  pm.expect(answer.items).to.be.an('array').with.lengthOf(${ARTICLES.page})
  answer.items.forEach(function (article) {
    pm.expect(article).to.have.property('id')
    pm.expect(article.price).to.be.above(0)
  })
})
pm.collectionVariables.set('article', answer.items[Math.floor(Math.random() * answer.items.length)].id)`
  const order = `pm.test('is accepted', function () { pm.expect(pm.response.code).to.be.oneOf([200, 201]) })
pm.test('has an id', function () { pm.response.to.have.header('X-Request-Id') })
${read}
pm.test('is new', function () {
  pm.expect(answer.state).to.eql('new')
  pm.expect(answer.count).to.equal(2)
})
pm.collectionVariables.set('order', answer.id)`
  return [
    item('Log in', post('/login', '{"user":"{{user}}"}'), { test: login }),
    item('List', { method: 'GET', url: '{{base}}/articles?page=1&user={{user}}', auth }, { test: list }),
    item(
      'Order',
      { ...post('/order/{{article}}', '{"key":"{{$guid}}","at":"{{time}}","count":2}'), auth },
      { prerequest: `pm.collectionVariables.set('time', new Date().toISOString())`, test: order },
    ),
  ]
}

function shopCode(url: string, log: string): string {
  const read = `answer = response.json()\n  ${log}`
  return `const json = { 'Content-Type': 'application/json' }
  let answer
  let response = http.post('${url}/login', '{"user":"ada"}', { headers: json })
  ${read}
  check(response, {
    ok: (r) => r.status === 200,
    'has a token': () => typeof answer.token === 'string' && answer.token !== '',
  })
  const Authorization = 'Bearer ' + answer.token
  response = http.get('${url}/articles?page=1&user=ada', { headers: { Authorization } })
  ${read}
  check(response, {
    ok: (r) => r.status === 200,
    'is JSON': (r) => r.headers['Content-Type'].includes('json'),
    'is in time': (r) => r.timings.duration < 60000,
    'has articles': () => answer.items.length === ${ARTICLES.page} && answer.items.every((one) => 'id' in one && one.price > 0),
  })
  const { id } = answer.items[Math.floor(Math.random() * answer.items.length)]
  const body = '{"key":"' + crypto.randomUUID() + '","at":"' + new Date().toISOString() + '","count":2}'
  const headers = { 'Content-Type': 'application/json', Authorization }
  response = http.post('${url}/order/' + id, body, { headers, tags: { name: 'order' } })
  ${read}
  check(response, {
    'is accepted': (r) => [200, 201].includes(r.status),
    'has an id': (r) => 'X-Request-Id' in r.headers,
    'is new': () => answer.state === 'new' && answer.count === 2,
  })`
}

function titleOf(title: string, logs: boolean): string {
  return logs ? `${title}, each response logged` : title
}

function collectionOf(variables: Record<string, string>, items: object[]): object {
  return {
    info: { name: 'Benchmark', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' },
    variable: Object.entries(variables).map(([key, value]) => ({ key, value })),
    item: items,
  }
}

function item(name: string, request: object, scripts: { prerequest?: string; test: string }): object {
  return { name, request, event: Object.entries(scripts).map(([listen, exec]) => ({ listen, script: { exec } })) }
}

function post(path: string, raw: string): object {
  const header = [{ key: 'Content-Type', value: 'application/json' }]
  return { method: 'POST', url: `{{base}}${path}`, header, body: { mode: 'raw', raw } }
}
