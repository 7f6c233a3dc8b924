import { describe, expect, it } from 'vitest'
import type { ImportInput } from '../../../../src/shared/contract/contract.ts'
import { imported, skippedOf } from '../imported.ts'
import { EXTRACTING, EXTRACTING_IF, TESTING } from './translated-scripts.ts'

const INFO = { name: 'C', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' }

function event(listen: string, script: string): object {
  return { listen, script: { exec: script.split('\n') } }
}

/** A collection whose first request has a script, and whose second one uses the variable `x`. */
async function afterTest(script: string, use = 'http://shop.test/next/{{x}}') {
  const result = await imported({
    info: INFO,
    item: [
      { name: 'first', event: [event('test', script)], request: { method: 'POST', url: 'http://shop.test/first' } },
      { name: 'second', request: { method: 'GET', url: use, header: [{ key: 'X-Value', value: '{{x}}' }] } },
    ],
  })
  const [first, second] = result.spec.steps!
  return { result, first: first!, second: second! }
}

async function beforeRequest(script: string, use = '{{x}}', options: Partial<ImportInput> = {}) {
  const request = { method: 'POST', url: 'http://shop.test/', header: [{ key: 'X-Value', value: use }] }
  const result = await imported(
    { info: INFO, item: [{ name: 'only', event: [event('prerequest', script)], request }] },
    options,
  )
  return { result, value: result.spec.request.headers['X-Value'] }
}

describe('a value that a test script stores', () => {
  it.each(EXTRACTING)('is extracted and used: %s', async (script, expression) => {
    const { result, first, second } = await afterTest(script)
    expect(skippedOf(result)).toEqual({})
    expect(first.extract).toEqual({ x: expression })
    expect(second.request).toMatchObject({
      url: 'http://shop.test/next/{{raw step.x}}',
      headers: { 'X-Value': '{{step.x}}' },
    })
  })

  it.each(EXTRACTING_IF)('is extracted when the response is as usual: %s', async (script) => {
    const { result, first } = await afterTest(script)
    expect(skippedOf(result)).toEqual({})
    expect(first.extract).toEqual({ x: expect.stringMatching(/^\$\.id (?:as string|joined)$/) as string })
  })

  it.each([
    ["if (pm.response.code === 201) pm.environment.set('x', pm.response.json().id)", ['status == 201']],
    ["if (pm.response.code === 201) pm.environment.set('unused', pm.response.json().id)", undefined],
    ["pm.environment.set('unused', pm.response.json().user.id)", ['$.user is set']],
    ['console.log(pm.response.json())', ['$ exists']],
    ["pm.environment.set('x', pm.response.json().user.id)", undefined],
  ])('fails its step where the script would throw or not set it: %s', async (script, checks) => {
    expect((await afterTest(script)).first.checks).toEqual(checks)
  })

  it('can be part of a text', async () => {
    const { first, second } = await afterTest("pm.environment.set('x', `Bearer ${pm.response.json().token}`)")
    expect(first.extract).toEqual({ x: '$.token as string' })
    expect(second.request.headers['X-Value']).toBe('Bearer {{step.x}}')
  })

  it('is not extracted if no later request uses it', async () => {
    const { first } = await afterTest("pm.environment.set('other', pm.response.json().id)")
    expect(first.extract).toBeUndefined()
  })

  it('is the authorization of the requests after it', async () => {
    const login = {
      name: 'login',
      event: [event('test', "pm.environment.set('token', pm.response.json().token)")],
      request: { url: 'http://shop.test/login', auth: { type: 'noauth' } },
    }
    const { spec, skipped } = await imported({
      info: INFO,
      auth: { type: 'bearer', bearer: [{ key: 'token', value: '{{token}}' }] },
      item: [login, { name: 'orders', request: 'http://shop.test/orders' }],
    })
    expect(spec.auth).toBeUndefined()
    expect(spec.steps!.map(({ request }) => request.headers['Authorization'])).toEqual([
      undefined,
      'Bearer {{step.token}}',
    ])
    expect(skipped).toEqual([])
  })

  it('comes from the environment if its request is not selected', async () => {
    const item = [
      {
        name: 'login',
        event: [event('test', "pm.environment.set('x', pm.response.json().x)")],
        request: 'http://shop.test/login',
      },
      { name: 'orders', request: 'http://shop.test/orders/{{x}}' },
    ]
    const { spec } = await imported({ info: INFO, item }, { select: ['orders'] })
    expect(spec.request.url).toBe('http://shop.test/orders/{{raw env.x}}')
  })
})

describe('a test of a script', () => {
  it.each(TESTING)('becomes checks: %s', async (script, checks) => {
    const { result, first } = await afterTest(script, 'http://shop.test/')
    expect(skippedOf(result)).toMatchObject({ '{{x}}': 'as-written' })
    expect(Object.keys(skippedOf(result))).toHaveLength(1)
    expect(first.checks).toEqual(checks)
  })

  it('of the collection or a folder applies to each of its requests', async () => {
    const { spec } = await imported({
      info: INFO,
      event: [event('test', "pm.test('t', () => pm.response.to.have.status(200))")],
      item: [
        { name: 'a', request: 'http://shop.test/a' },
        {
          name: 'F',
          event: [event('test', 'pm.response.to.be.json')],
          item: [{ name: 'b', request: 'http://shop.test/b' }],
        },
      ],
    })
    expect(spec.steps!.map(({ checks }) => checks)).toEqual([['status == 200'], ['status == 200', '$ exists']])
  })

  it('applies to the task if there is only one request', async () => {
    const { spec } = await imported({
      info: INFO,
      item: [{ name: 'a', event: [event('test', 'pm.response.to.have.status(404)')], request: 'http://shop.test/a' }],
    })
    expect(spec.checks).toEqual(['status == 404'])
  })
})

describe('a variable that a pre-request script sets', () => {
  it.each([
    ["pm.environment.set('x', 'eu')", '{{vars.x}}'],
    ["pm.environment.set('x', Date.now())", '{{now}}'],
    ["pm.environment.set('x', new Date().toISOString())", '{{now iso}}'],
    ["pm.environment.set('x', Math.floor(Date.now() / 1000))", '{{now s}}'],
    ["pm.environment.set('x', new Date().toISOString().split('T')[0])", '{{date yyyy-MM-dd}}'],
    [
      "const moment = require('moment')\npm.environment.set('x', moment().add(2, 'days').format('YYYY-MM-DD'))",
      '{{date +2d yyyy-MM-dd}}',
    ],
    ["pm.environment.set('x', Math.floor(Math.random() * 100) + 1)", '{{int 1 100}}'],
    ["pm.environment.set('x', _.random(5, 9))", '{{int 5 9}}'],
    ["pm.environment.set('x', Math.random().toString(36).substring(2, 10))", '{{string 8 a-z0-9}}'],
    ["const uuid = require('uuid')\npm.environment.set('x', uuid.v4())", '{{uuid}}'],
    ["pm.environment.set('x', pm.variables.replaceIn('{{$guid}}'))", '{{uuid}}'],
    ["const stamp = Date.now()\npm.variables.set('x', `user${stamp}@shop.test`)", 'user{{now}}@shop.test'],
  ])('has the same kind of value: %s', async (script, value) => {
    const found = await beforeRequest(script)
    expect(skippedOf(found.result)).toEqual({})
    expect(found.value).toBe(value)
  })

  it.each([
    ["pm.environment.set('x', (255).toString(16))", 'ff'],
    ["pm.environment.set('x', [1, 'a'])", '1,a'],
    ["pm.environment.set('x', pm.environment.get('list')[1] + 1)", '3'],
    ["pm.environment.set('x', '{{list}} {{none}}')", '1,2 null'],
  ])('is written as Postman does: %s', async (script, x) => {
    const values = [
      { key: 'list', value: [1, 2] },
      { key: 'none', value: null },
    ]
    const environments = [JSON.stringify({ name: 'e', values, _postman_variable_scope: 'environment' })]
    expect((await beforeRequest(script, '{{x}}', { environments })).result.spec.vars).toEqual({ x })
  })

  it('has one value in all places that use it', async () => {
    const { result, value } = await beforeRequest("pm.environment.set('x', _.random(1, 9))", '{{x}}-{{x}}')
    expect(value).toBe('{{draw.x}}-{{draw.x}}')
    expect(result.spec.draw).toEqual({ x: '{{int 1 9}}' })
  })

  it.each([
    ['_.random(1, 9)', '{{int 1 9}}'],
    ['Math.random().toString(36).slice(2, 6)', '{{string 4 a-z0-9}}'],
    ["pm.variables.replaceIn('{{$guid}}')", '{{uuid}}'],
    ['Date.now()', '{{now}}'],
  ])('shares the result of one call of %s with other variables, but not that of a second call', async (call, drawn) => {
    const script = `const v = ${call}; pm.globals.set('x', v); pm.globals.set('y', 'a' + v); pm.globals.set('z', ${call})`
    const { result, value } = await beforeRequest(script, '{{x}} {{y}} {{z}}')
    expect(value).toBe(`{{draw.x_2}} a{{draw.x_2}} ${drawn}`)
    expect([result.spec.draw, skippedOf(result)]).toEqual([{ x_2: drawn }, {}])
  })

  it('keeps its value if the script only sets a missing one', async () => {
    const script = "if (!pm.environment.get('x')) pm.environment.set('x', 'default')"
    const environment = { name: 'e', values: [{ key: 'x', value: 'given' }], _postman_variable_scope: 'environment' }
    const given = await beforeRequest(script, '{{x}}', { environments: [JSON.stringify(environment)] })
    expect([given.result.spec.vars, given.result.spec.code]).toEqual([{ x: 'given' }, undefined])
  })

  it('can be a header of the request', async () => {
    const { result } = await beforeRequest(
      "pm.request.headers.upsert({ key: 'X-Id', value: pm.variables.replaceIn('{{$guid}}') })",
      'v',
    )
    expect(result.spec.request.headers).toMatchObject({ 'X-Id': '{{uuid}}', 'X-Value': 'v' })
  })
})

describe('one statement that is not understood exactly', () => {
  it.each([
    "pm.environment.set('x', CryptoJS.MD5('a').toString())",
    "pm.sendRequest('http://shop.test/token')",
    "pm.environment.set('x', pm.response.json().filter((one) => one.ok)[0].id)",
    "const { role, id } = pm.response.json()\nif (role === 'a') pm.environment.set('x', id)",
    'for (const one of pm.response.json()) pm.expect(one.id).to.exist',
    "if (pm.response.json().more) postman.setNextRequest('first')",
    'pm.expect(pm.response.json().id).to.eql(pm.response.json().other)',
    'if (pm.response.code === 200) pm.expect(pm.response.json().id).to.exist',
    'try { pm.response.to.have.status(200) } catch (error) {}',
    "pm.environment.set('x', )(",
    "pm.environment.set('x', pm.response.json().page + 1)",
    "pm.environment.set('x', pm.response.json().a + pm.response.json().b)",
    "pm.environment.set('x', pm.response.json().token || pm.response.json().data.token)",
    "pm.environment.set('x', pm.response.json().count || 5)",
    "pm.environment.set('x', pm.response.text().trim())",
    "pm.environment.set('x', Math.floor(pm.response.json().price))",
    "pm.environment.set('x', require('moment')().add(1, 'months').format('YYYY-MM-DD'))",
    "const day = require('moment')(); day.add(1, 'd'); pm.environment.set('x', day.format('DD'))",
    "pm.environment.set('x', Date.now() / 1000)",
    "pm.environment.set('x', 'at ' + new Date())",
    "pm.globals.set('x', Date.now().toString(36))",
    "const n = _.random(1, 9); pm.globals.set('y', n); pm.globals.set('x', n + 1)",
    "if (!pm.environment.get('x')) pm.environment.set('x', 'for later iterations')",
    "pm.environment.set('x', '{{$randomJobTitle}}')",
    "pm.expect(pm.response.code).to.eql('200')",
    "pm.test('t', (done) => {})",
    "pm.expect(pm.response.json().id).to.eql(pm.variables.get('x'))",
    'setTimeout(() => {}, 100)',
    "eval(pm.globals.get('library'))",
    'unknown()',
    'console.log(unknown)',
    'function remove() { pm.sendRequest("http://shop.test") }\nconsole.log(remove())',
    'let n = 0\nfor (const one of [1, 2]) n += one',
  ])('makes all scripts code, as they are: %s', async (statement) => {
    const script = `pm.response.to.have.header('etag');\n${statement}`
    const { first, second } = await afterTest(script)
    expect(first).toMatchObject({ after: script, postman: { name: 'first' } })
    expect([first.checks, first.extract, second.request.headers['X-Value']]).toEqual([undefined, undefined, '{{pm x}}'])
  })

  it.each([
    "console.log('got', pm.response.code, `in ${pm.response.responseTime} ms`, pm.info.requestName)",
    'console.info(JSON.stringify(pm.response.json(), null, 2), { url: pm.request.url.toString() })',
    "if (pm.response.code !== 200) console.error('failed: ' + pm.response.text().substring(0, 99))",
    'pm.test(`${pm.info.requestName} works`, () => {})',
    'delete pm.variables.token',
    'function unused() { pm.sendRequest("http://shop.test") }',
  ])('is not one without an effect: %s', async (script) => {
    expect((await afterTest(script)).result.spec.code).toBeUndefined()
  })
})

it.each(['found', 'found && found[1]', 'found?.[1]', 'found !== null && found.length > 1'])(
  'a token of a page is extracted under the condition %s',
  async (condition) => {
    const { first, result } = await afterTest(
      `const found = pm.response.text().match(/content=(.+)/)\nif (${condition}) pm.environment.set('x', found[1])`,
    )
    expect(first.extract).toEqual({ x: 'body "content=(.+)"' })
    expect(result.skipped).toEqual([])
  },
)
