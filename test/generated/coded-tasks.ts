import { diceOf, type Dice } from './dice.ts'

/** Generates tasks in which code meets logins, data files, extractions and all kinds of bodies. */

export interface CodedStep {
  name: string
  once?: 'user'
  request: object
  extract?: Record<string, string>
  onFailure: string
  /** Lines. */
  before: string[]
  after: string[]
}

export interface CodedTask {
  shared: string[]
  steps: CodedStep[]
  fields: object
}

const JSON_TYPE = { 'content-type': 'application/json' }
const GBK_TYPE = { 'content-type': 'application/x-www-form-urlencoded; charset=GBK' }
const header = (name: string, value: string): string => `pm.request.headers.upsert({ key: '${name}', value: ${value} })`

const REQUESTS = [
  {},
  { method: 'POST', body: 'green tea {{products.title}}' },
  { method: 'POST', headers: JSON_TYPE, body: '{ "id": {{products.id}},  "price": 10.50 }' },
  { method: 'POST', form: { note: 'a b*~', city: 'Köln', title: '{{products.title}}' } },
  { method: 'POST', headers: GBK_TYPE, form: { city: '北京' } },
  { method: 'PUT', multipart: [{ name: 'item', value: 'green tea' }] },
]

const BEFORE = [
  header('x-title', "pm.iterationData.get('title') + pm.variables.get('title')"),
  header('x-count', 'String((globalThis.count = (globalThis.count ?? 0) + 1))'),
  header('x-known', 'typeof unknown'),
  header('x-sign', "require('crypto').hash('md5', String(pm.request.body ?? ''))"),
  header('x-id', "JSON.stringify(pm.variables.get('id'))"),
  "pm.variables.get('cart').items.push(pm.info.iteration)",
]

const AFTER = [
  "pm.test('is ok', () => pm.response.to.have.status(200))",
  "pm.test('is known', () => pm.expect(pm.response.code).to.be.oneOf([200, 404]))",
  "pm.test('is true', () => pm.response.code === 200)",
  "pm.test('has an id', () => pm.expect(pm.response.json()).to.have.property('id'))",
  "pm.test('is fast', () => pm.expect(pm.response.responseTime).to.be.below(1e6))",
  "pm.environment.set('id', pm.response.json().id)",
  "pm.variables.get('cart').last = pm.response.json().id",
]

const MISSPELT = "if (pm.info.iteration === 1) pm.variables.set('auth', 'Bearer ' + tokn)"

export function generateCodedTask(seed: number, origin: string): CodedTask {
  const dice = diceOf(`coded ${seed}`)
  const { chance, pick } = dice
  const rows = (head: string, row: (n: number) => string): string =>
    [head, ...Array.from({ length: 20 }, (_, i) => row(i + 1))].join('\n')
  const data = {
    accounts: { csv: 'accounts.csv', content: rows('name,pin', (n) => `user${n},${n}`) },
    products: { csv: 'products.csv', content: rows('id,title', (n) => `${n},item${n}`) },
  }
  const steps = ['a', 'b', 'c'].slice(pick([0, 1])).map((name) => repeatedStep(name, origin, dice))
  return {
    shared: ["pm.environment.set('cart', { items: [] })"],
    steps: [...(chance(0.8) ? [loginStep(origin, dice)] : []), ...steps],
    fields: { data, vars: { shop: 'north' }, load: { users: 2, iterationsPerUser: 3 }, transport: { timeout: '5m' } },
  }
}

function loginStep(origin: string, { chance, pick }: Dice): CodedStep {
  const reader = pick(['template', 'code', 'code', 'nobody'])
  return {
    name: 'login',
    once: 'user',
    request: { url: `${origin}/login${reader === 'template' ? '?name={{accounts.name}}' : ''}` },
    onFailure: 'continue',
    before: reader === 'code' ? [header('x-login', "pm.iterationData.get('name')")] : [],
    after: AFTER.filter(() => chance(0.2)),
  }
}

function repeatedStep(name: string, origin: string, { chance, pick }: Dice): CodedStep {
  const query = `product={{products.id}}&shop={{vars.shop}}&name={{accounts.name}}${chance(0.5) ? '&cart={{step.cart}}' : ''}`
  return {
    name,
    request: { url: `${origin}/${name}?${query}`, ...pick(REQUESTS) },
    ...(chance(0.3) && { extract: { id: '$.id' } }),
    onFailure: pick(['stop', 'fail-at-end']),
    before: BEFORE.filter(() => chance(0.3)),
    after: [...AFTER.filter(() => chance(0.25)), ...(chance(0.2) ? [MISSPELT] : [])],
  }
}

export function writtenTask({ shared, steps, fields }: CodedTask): object {
  const script = (lines: string[]): string | undefined => (lines.length === 0 ? undefined : lines.join(';\n'))
  return {
    ...fields,
    code: script(shared),
    steps: steps.map((step) => ({ ...step, before: script(step.before), after: script(step.after) })),
  }
}
