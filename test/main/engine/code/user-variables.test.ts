import { describe, expect, test } from 'vitest'
import { serve } from '../../../support/answering-server.ts'
import { runCode } from '../../../support/code-run.ts'

const ORDER = '{"order":{"id":12345678901234567890, "count":1, "price":10.50}}'

async function run(steps: (url: string) => object[], fields: object = {}, iterations = 1) {
  const { url, seen } = await serve(ORDER, { 'set-cookie': ['deep=1; Path=/auth', 'top=2; Path=/'] })
  const result = await runCode({ steps: steps(url), ...fields }, { iterations })
  return { ...result, seen, failures: result.steps.map(({ failure }) => failure) }
}

describe('an extracted object', () => {
  const sent = async (after: string) => {
    const { seen } = await run((url) => [
      { request: { url }, extract: { order: '$.order' }, after },
      { request: { url: `${url}{{order.id}}/{{order.count}}/{{order.price}}`, body: '{{json order}}' } },
    ])
    return [seen[1].path, seen[1].body.replaceAll(' ', '')]
  }

  test.for([
    ["pm.variables.get('order')", 1],
    ["pm.variables.get('order').count = 2", 2],
    ["const order = pm.variables.get('order'); order.count = 2; pm.environment.set('order', order)", 2],
  ])('keeps the digits of its other numbers after %s', async ([after, count]) => {
    expect(await sent(after)).toEqual([
      `/12345678901234567890/${count}/10.50`,
      `{"id":12345678901234567890,"count":${count},"price":10.50}`,
    ])
  })
})

test.for([
  ['new Map()', 'Map'],
  ['({ key: Buffer.from([1]) })', 'Buffer'],
  ['[/a/]', 'RegExp'],
])('%s fails a step whose header waits for it', async ([value, type]) => {
  const before = `pm.variables.set('token', ${value})`
  const { seen, failures } = await run((url) => [{ request: { url }, before }], { headers: { a: '{{token}}' } })
  expect([seen, failures]).toEqual([[], [expect.stringMatching(`step.token.*${type}`)]])
})

test('a list of headers that code holds gets a new value', async () => {
  const before = `pm.variables.set('a', 1); const { headers } = pm.request
    pm.variables.set('a', 2); console.log(headers.get('a'))`
  expect((await run((url) => [{ request: { url, headers: { a: '{{a}}' } }, before }])).log).toEqual(['2'])
})

const paths = ({ seen }) => seen.map(({ path }) => path.slice(1))

describe('a long whole number', () => {
  const ID = '12345678901234567890'

  test.for([
    'pm.response.json().order',
    'JSON.parse(responseBody).order',
    'JSON.parse(JSON.stringify(pm.response.json())).order',
    'pm.response.json((_, value) => value).order',
    "pm.variables.get('found')",
    "(pm.shared.set('o', pm.response.json().order), pm.shared.get('o'))",
    "require('./read.js')(responseBody)",
  ])('keeps its digits in %s', async (order) => {
    const after = `const order = ${order}; pm.variables.set('order', order); pm.variables.set('id', order.id)
      pm.variables.set('text', \`\${order.id}\`)`
    const { seen, log } = await run(
      (url) => [
        { request: { url }, extract: { found: '$.order' }, after },
        { request: { url: `${url}{{id}}/{{order.id}}/{{text}}`, body: '[{{json id}},{{json text}},{{json order}}]' } },
      ],
      { code: { modules: { 'read.js': 'module.exports = (text) => JSON.parse(text).order' } } },
    )
    expect([seen[1].path, log]).toEqual([`/${ID}/${ID}/${ID}`, []])
    expect(seen[1].body).toContain(`[${ID},"${ID}",{"id":${ID},`)
  })

  test('is a number for assertions and schemas, and differs from its neighbour', async () => {
    const after = `const { id } = pm.response.json().order
      const schema = { properties: { order: { properties: { id: { type: 'integer' } } } } }
      pm.test('number', () => pm.expect(id).to.be.a('number').above(0).and.equal(pm.variables.get('id')))
      pm.test('schema', () => pm.response.to.have.jsonSchema(schema))
      pm.test('other', () => pm.expect(id).not.to.equal(JSON.parse('12345678901234567891')))`
    const { tests } = await run((url) => [{ request: { url }, extract: { id: '$.order.id' }, after }])
    expect(tests.slice(0, 3)).toEqual(['number', 'schema', 'other'].map((name) => [name, null]))
  })

  test('is rounded in a step from Postman, as in newman', async () => {
    const after = 'console.log(pm.response.json().order.id, JSON.parse(responseBody).order.id)'
    const { log } = await run((url) => [{ request: { url }, postman: {}, after }])
    expect(log).toEqual(['12345678901234567000 12345678901234567000'])
  })
})

describe('a value from JSON has its type in code', () => {
  const logged = (name: string): string => `console.log(JSON.stringify(pm.variables.get('${name}')))`

  test.for([
    ['$.order.count', '1'],
    ['$.order.price', '10.5'],
    ['$.order.count all', '[1]'],
    ['$.order.count as string', '"1"'],
    ['$.missing or "0"', '0'],
    ['$.missing or "none"', '"none"'],
    ['cookie top', '"2"'],
    ['cookie top as json', '2'],
    ['cookie top decoded as json or "0"', '2'],
    ['body "(order)" as json', '"order"'],
    ['status', '200'],
  ])('%s is %s, there and in a body', async ([from, json]) => {
    const { log, seen } = await run((url) => [
      { request: { url }, extract: { a: from }, after: logged('a') },
      { request: { url, body: '[{{json a}}]' } },
    ])
    expect([log, JSON.stringify(JSON.parse(seen[1].body)[0])]).toEqual([[json], json])
  })

  test('also in a loop, and after the flow has passed it on', async () => {
    const flow = [
      'list',
      { forEach: 'step.all', as: 'one', do: [{ set: 'copy', value: '{{one}}' }, { code: logged('copy') }] },
    ]
    const { log } = await run((url) => [{ name: 'list', request: { url }, extract: { all: '$.order.* all' } }], {
      flow,
    })
    expect(log).toEqual(['12345678901234567890', '1', '10.5'])
  })

  test('also as a column, which templates send with its digits', async () => {
    const data = { rows: { jsonl: 'rows.jsonl', content: '{"n":10.50,"zip":"12345","tags":["a"]}\n' } }
    const before = ['n', 'zip', 'rows.tags'].map(logged).join(';')
    const result = await run((url) => [{ request: { url: `${url}{{step.n}}` }, before }], { data })
    expect([result.log, paths(result)]).toEqual([['10.5', '"12345"', '["a"]'], ['10.50']])
  })

  test('unless it is listed in asText', async () => {
    const steps = (url: string) => [{ request: { url }, extract: { a: '$.order.price' }, after: logged('a') }]
    expect((await run(steps, { code: { asText: ['a'] } })).log).toEqual(['"10.50"'])
  })
})

test('a value that was not found is missing for later steps', async () => {
  const { failures } = await run((url) => [
    { request: { url }, extract: { a: '$.missing' }, after: '1', onFailure: 'continue' },
    { request: { url: `${url}{{a}}` } },
  ])
  expect(failures[1]).toContain('step.a')
})

describe('vars and env', () => {
  const fields = { vars: { a: 'var' }, env: { b: 'env' } }
  const sent = (after: string, more = {}) =>
    run((url) => [{ request: { url: `${url}{{vars.a}}/{{env.b}}` }, after, ...more }], fields, 2)

  test.for([
    ['variables', 'new/new'],
    ['environment', 'new/new'],
    ['collectionVariables', 'new/env'],
    ['globals', 'var/env'],
  ])('have the value that code finds after it has set them in pm.%s', async ([scope, path]) => {
    const result = await sent(`for (const name of ['a', 'b']) pm.${scope}.set(name, 'new')
      console.log(pm.variables.replaceIn('{{a}}/{{b}}'))`)
    expect([paths(result), result.log]).toEqual([
      ['var/env', path],
      [path, path],
    ])
  })

  test('do not take an extracted value of their name', async () => {
    const result = await sent("if (false) pm.variables.set('a', 1)", { extract: { a: '$.order.count' } })
    expect(paths(result)).toEqual(['var/env', 'var/env'])
  })

  test('fail the step once code has removed them', async () => {
    const { failures } = await sent("pm.environment.unset('b')")
    expect(failures).toEqual([null, 'code has removed env.b, which the step needs'])
  })

  test('change in auth, hashes, JSON, checks and conditions too', async () => {
    const { seen, failures } = await run(
      (url) => [
        {
          name: 'one',
          request: { url, headers: { hash: '{{base64 vars.a}}' }, body: '{{json vars.a}}' },
          checks: ['$.order.count == {{vars.a}}'],
        },
      ],
      {
        ...fields,
        auth: { type: 'bearer', token: '{{vars.a}}' },
        flow: [{ code: "pm.variables.set('a', '1')" }, { if: 'vars.a == 1', do: ['one'] }],
      },
    )
    expect([seen, failures]).toMatchObject([
      [{ headers: { hash: 'MQ==', authorization: 'Bearer 1' }, body: '"1"' }],
      [null],
    ])
  })
})

describe('a value that code sets under the name of a column', () => {
  const rows = { csv: 'ids.csv', content: 'id\n1\n2\n3\n' }
  const steps = (scope: string) => (url: string) => [
    { request: { url: `${url}{{id}}` }, after: `pm.${scope}.set('id', 'set' + pm.variables.get('id'))` },
    { request: { url: `${url}{{id}}/{{rows.id}}` } },
  ]

  test.for(['variables', 'environment', 'collectionVariables', 'globals'])(
    'lasts for its row, in pm.%s',
    async (scope) => {
      expect(paths(await run(steps(scope), { data: { rows } }, 2))).toEqual(['1', 'set1/1', '2', 'set2/2'])
    },
  )

  test('lasts if the user keeps its row, or if its login has set it', async () => {
    const kept = await run(steps('variables'), { data: { rows: { ...rows, mode: 'user' } } }, 2)
    expect(paths(kept).slice(0, 3)).toEqual(['1', 'set1/1', 'set1'])
    const login = (url: string) => [
      { once: 'user', request: { url }, after: "pm.variables.set('id', 'own')" },
      { request: { url: `${url}{{id}}/{{rows.id}}` } },
    ]
    expect(paths(await run(login, { data: { rows: { ...rows, mode: 'sequential' } } }, 2))).toEqual([
      '',
      'own/1',
      'own/2',
    ])
  })

  test.for(["pm.iterationData.set('id', 9)", "pm.variables.set('rows.id', 9)"])('%s fails the step', async (before) => {
    const { seen, failures } = await run((url) => [{ request: { url: `${url}{{rows.id}}` }, before }], {
      data: { rows },
    })
    expect([seen, failures]).toEqual([[], [expect.stringContaining('cannot change the row')]])
  })
})

describe('auth that waits for code', () => {
  const auth = { type: 'bearer', token: '{{token}}' }
  const NEVER = 'no code has set token, which auth or a header for all steps needs'
  const set = (field: string): string => `pm.environment.set('token', pm.response.json().order.${field})`

  test('fails the step that should have set the value', async () => {
    const steps = (url: string) => [{ once: 'user', request: { url }, after: set('typo') }, { request: { url } }]
    expect((await run(steps, { auth }, 2)).failures).toEqual([NEVER, NEVER])
  })

  test('fails the last step if the code for all steps could have', async () => {
    const steps = (url: string) => [{ request: { url } }, { request: { url } }]
    expect((await run(steps, { auth, code: { after: set('typo') } }, 2)).failures).toEqual([null, NEVER, null, NEVER])
  })

  test('sends nothing if the script before the request should have', async () => {
    const before = "if (pm.variables.has('login')) pm.variables.set('token', 1)"
    expect(await run((url) => [{ request: { url }, before }], { auth })).toMatchObject({ seen: [], failures: [NEVER] })
  })

  test('is left out again after code has removed the value', async () => {
    const steps = (url: string) => [
      { request: { url }, after: `if (pm.info.iteration === 0) ${set('count')}` },
      { request: { url }, after: "pm.environment.unset('token')" },
    ]
    const { seen, failures } = await run(steps, { auth }, 2)
    expect(seen.map(({ headers }) => headers.authorization)).toEqual([undefined, 'Bearer 1', undefined, undefined])
    expect(failures).toEqual(Array(4).fill(null))
  })
})

describe('code for all steps that comes before that of a step', () => {
  const SET = "pm.variables.set('order', pm.info.iteration + 1)"
  const header = (value: string): string => `pm.request.headers.upsert({ key: 'sign', value: ${value} })`
  const outcome = (before: string, ofStep = SET) =>
    run(
      (url) => [
        {
          request: { url: `${url}{{order}}`, headers: { order: '{{order}}' }, body: 'order={{order}}' },
          before: ofStep,
        },
      ],
      { code: { shared: "pm.variables.set('order', 0); const digest = ({ body }) => btoa(body.raw)", before } },
    )

  test.for([
    ['pm.request.body.update(btoa(pm.request.body.raw))', 'replaced the body'],
    [header('btoa(pm.request.body.raw)'), 'read the body'],
    [header('digest(pm.request)'), 'read the'],
    [header('pm.request.url.getPath()'), 'read the URL'],
    [header("pm.request.headers.get('Order')"), 'read the headers'],
    ["pm.request.url.query.add({ key: 'sign', value: btoa(pm.request.url) })", 'read the URL'],
  ])('fails the step after %s', async ([before, failure]) => {
    const { seen, failures } = await outcome(before)
    expect([seen, failures]).toEqual([[], [expect.stringContaining(`task (before) has ${failure}`)]])
  })

  test('fails the step if that replaces the body which it has signed, unless it signs again', async () => {
    const [sign, replace] = [header('btoa(pm.request.body.raw)'), "pm.request.body.update('other')"]
    expect((await outcome(sign, replace)).failures).toEqual([expect.stringContaining('has read the body')])
    for (const change of [replace, SET]) {
      const [{ headers, body }] = (await outcome(sign, `${change}; ${sign}`)).seen
      expect(headers.sign).toBe(btoa(body))
    }
  })

  test.for([
    header('1'),
    'pm.request.body.raw',
    `console.log(pm.request.url.toString(), pm.request.body.raw); ${header('1')}`,
    "pm.request.url.query.add({ key: 'key', value: 1 })",
    `if (!pm.request.headers.get('sign')) ${header('1')}`,
  ])('may be %s', async (before) => {
    expect((await outcome(before)).seen).toMatchObject([{ path: expect.stringMatching('^/1'), body: 'order=1' }])
  })

  test('may change the body that the step changes further', async () => {
    const append = (text: string): string => `pm.request.body.raw += '${text}'`
    expect((await outcome(append('a'), append('b'))).seen).toMatchObject([{ body: 'order=0ab' }])
  })
})

test.for([
  ["pm.request.body.raw = 'b'", /changed the body, whose hash is in sign/],
  ["pm.request.body.update({ mode: 'express', count: 1 })", /mode express gets undefined/],
  ["pm.request.body.raw = pm.variables.get('missing')", /the body gets undefined/],
])('%s sends nothing', async ([before, failure]) => {
  const { seen, failures } = await run((url) => [
    { request: { url, body: 'a', headers: { sign: '{{md5 body}}' } }, before },
  ])
  expect([seen, failures]).toEqual([[], [expect.stringMatching(failure)]])
})

test.for([
  ['clear()', undefined],
  ['clear(pm.request.url)', undefined],
  ["clear('http://other.test')", 'deep=1; top=2'],
  ["set(pm.request.url, 'top=à; Path=/')", 'deep=1; top=Ã\xa0'],
])('jar().%s leaves the cookies %s', async ([call, cookie]) => {
  const { seen } = await run((url) => [
    { request: { url }, after: `pm.cookies.jar().${call}` },
    { request: { url: `${url}auth` } },
  ])
  expect(seen[1].headers.cookie).toBe(cookie)
})
