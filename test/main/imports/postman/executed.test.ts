import { gzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { skippedOf } from '../imported.ts'
import { environment, events, importCollection, item, pairs, recordingServer, runImported } from './collections.ts'

const SHOP = 'http://shop.test'
const variable = pairs({ base: `${SHOP}/api` })
const executed = (document: object, options = {}) => importCollection({ variable, ...document }, options, true)
const log = (...values: string[]): string => `console.log(JSON.stringify([${values.join(', ')}]))`

it('scripts keep their text and their place', async () => {
  const folder = (script: string) => ({ name: 'Books', event: events({ test: script }), item: [item('/{{id}}')] })
  const { spec, skipped } = await executed({
    variable: [...variable, ...pairs({ id: '1' })],
    event: events({ prerequest: '// all\n\nfirst()' }),
    item: [{ ...item('/a b', { test: 'own()' }), id: 'r1' }, folder('one()'), folder('other()')],
  })
  expect(skipped).toEqual([])
  expect(spec.code).toEqual({
    before: '// all\n\nfirst()',
    groups: { Books: { after: 'one()' }, Books_2: { after: 'other()' } },
    variables: { collection: { base: '{{vars.base}}', id: '{{vars.id}}' } },
  })
  expect(spec.steps).toMatchObject([
    {
      request: { url: `${SHOP}/api/a{{' '}}b` },
      after: 'own()',
      postman: { name: '/a b', id: 'r1', base: { url: `${SHOP}/api`, text: '{{base}}' } },
      onFailure: 'fail-at-end',
    },
    { request: { url: `${SHOP}/api/{{pm id}}` }, groups: ['Books'] },
    { groups: ['Books_2'] },
  ])
})

describe('variables', () => {
  it('keep their scopes and types, and secrets stay out of vars', async () => {
    const { base } = await recordingServer()
    const library = `'${'x'.repeat(70_000)}'.length`
    const prerequest = [
      log(...['environment', 'collectionVariables', 'globals'].map((scope) => `pm.${scope}.get('a')`)),
      log(...['n', 'on', 'none', 'list', 'typed', 'api token', 'nested'].map((name) => `pm.variables.get('${name}')`)),
      "pm.collectionVariables.set('n', 'text'); pm.collectionVariables.set('typed', 5)",
      log("pm.variables.get('n')", "pm.variables.get('typed')", "eval(pm.variables.get('library'))"),
    ].join('\n')
    const values = {
      base,
      a: 'c',
      n: 5,
      on: false,
      none: null,
      list: [1],
      'api token': 's3cret',
      nested: '{{a}}',
      library,
    }
    const result = await executed(
      { variable: [...pairs(values), { key: 'typed', value: 1, type: 'string' }], item: [item('/', { prerequest })] },
      { environments: [environment({ a: 'e' }), environment({ a: 'g' }, 'globals')] },
    )
    expect(result.spec).toMatchObject({ vars: { a: 'e', a_collection: 'c', n: '5' }, env: { api_token: 's3cret' } })
    expect(JSON.stringify([result.spec.vars, result.spec.code])).not.toContain('s3cret')
    expect((await runImported(result)).log).toEqual([
      '["e","c","g"]',
      '[5,false,null,[1],"1","s3cret","{{a}}"]',
      '["text","5",70000]',
    ])
  })

  it.each([
    ['rows.csv', 'First Name,n,zip,on\nAnn B,5,"01",true', '["Ann B",5,"01","true"]'],
    ['rows.json', '[{"First_Name":"Ann B","n":5,"zip":"01","on":true}]', '["Ann B",5,"01",true]'],
  ])('of %s have the types that newman gives them', async (name, text, logged) => {
    const { base, sent } = await recordingServer()
    const prerequest = log(...['First Name', 'n', 'zip', 'on'].map((key) => `pm.iterationData.get('${key}')`))
    const dataFiles = [{ name, text }]
    const document = { variable: pairs({ base }), item: [item('/{{First Name}}/{{on}}', { prerequest })] }
    expect((await runImported(await executed(document, { dataFiles }), 1, dataFiles)).log).toEqual([logged])
    expect(sent).toEqual(['/Ann%20B/true'])
  })

  it.each([
    ["pm.collectionVariables.set('x', 1)", {}],
    ["const values = pm.environment; values.set('x', 1)", {}],
    ["for (const name of ['x']) pm.globals.set(name, 1)", {}],
    ['for (const name in pm.response.json()) pm.globals.set(name, 1)', { '{{x}}': 'perhaps-set' }],
    ["pm.environment.get('x'); new Map().set(key, 1)", { '{{x}}': 'as-written' }],
  ])('need a value unless a script may set them: %s', async (test, skipped) => {
    expect(skippedOf(await executed({ item: [item('/a', { test }), item('/{{x}}')] }))).toEqual(skipped)
  })
})

it('authentication is applied after the scripts, and not with an empty token', async () => {
  const { base, sent } = await recordingServer()
  const auth = (type: string, values: object) => ({ auth: { type, [type]: pairs(values) } })
  const result = await executed({
    variable: pairs({ base, token: '' }),
    ...auth('bearer', { token: '{{token}}' }),
    item: [
      item('/login', { test: "pm.environment.set('token', pm.response.json().token)" }),
      item('/basic', {}, auth('basic', { username: 'u', password: '{{token}}' })),
      item('/key?k=old', {}, auth('apikey', { key: 'k', value: '{{token}}', in: 'query' })),
    ],
  })
  await runImported(result, 2)
  const later = [`/basic | authorization: Basic ${btoa('u:t1')}`, '/key?k=t1']
  expect(sent).toEqual(['/login', ...later, '/login | authorization: Bearer t1', ...later])
})

it('an OAuth 2.0 client gets the initial values, and other requests do without it', async () => {
  const client = {
    grant_type: 'client_credentials',
    accessTokenUrl: '{{base}}/t',
    clientId: '{{id}}',
    clientSecret: '{{secret}}',
  }
  const { spec } = await executed({
    variable: [...variable, ...pairs({ id: 'a' })],
    item: [item('/a', {}, { auth: { type: 'oauth2', oauth2: pairs(client) } }), item('/b')],
  })
  expect(spec.auth).toMatchObject({
    tokenUrl: `${SHOP}/api/t`,
    clientId: '{{vars.id}}',
    clientSecret: '{{env.secret}}',
  })
  expect(spec.steps!.map(({ auth }) => auth)).toEqual([undefined, 'none'])
})

describe('the server', () => {
  const test =
    "pm.sendRequest(pm.variables.replaceIn('{{base}}/own')); pm.globals.set('next', `${pm.variables.get('base')}/2`)"
  const item2 = { name: 'next', request: '{{next}}?n=1' }

  it('can come from a script', async () => {
    const { base, sent } = await recordingServer()
    const prerequest = `pm.environment.set('base', '${base}')`
    const result = await importCollection({ item: [item('/1', { prerequest, test }), item2] })
    expect([result.skipped, result.spec.steps!.map(({ request }) => request.url)]).toEqual([
      [],
      [`${base}/1`, `${base}?n=1`],
    ])
    await runImported(result)
    expect(sent).toEqual(['/1', '/own', '/2?n=1'])
  })

  it.each([
    [pairs({ base: 'http://127.0.0.1:1/api' }), '/api'],
    [[], ''],
  ])('of --server gets all requests, also those of scripts: %j', async (variable, path) => {
    const { base, sent } = await recordingServer()
    await runImported(await importCollection({ variable, item: [item('/1', { test }), item2] }, { server: base }))
    expect(sent).toEqual([`${path}/1`, `${path}/own`, `${path}/2?n=1`])
  })
})

it('scripts get the content of a compressed response to their own request', async () => {
  const { base } = await recordingServer(() => ({ headers: { 'content-encoding': 'gzip' }, body: gzipSync('packed') }))
  const test = `pm.sendRequest('${base}', (_, response) => console.log(response.text()))`
  expect((await runImported(await executed({ variable: pairs({ base }), item: [item('/', { test })] }))).log).toEqual([
    'packed',
  ])
})

it('values go from one script to the next as JSON, and a row cannot be changed for later', async () => {
  const { base, sent } = await recordingServer()
  const first = "pm.globals.set('at', new Date(0)); pm.globals.set('no', undefined); pm.globals.set('ids', [1, 2])"
  const second = "pm.globals.get('ids').shift(); pm.iterationData.set('at', 'row')"
  const steps = [item('/a', { prerequest: first, test: second }), item('/{{at}}/{{no}}/{{ids}}')]
  await runImported(await executed({ variable: pairs({ base }), item: steps }))
  expect(sent[1]).toBe('/1970-01-01T00:00:00.000Z/null/1,2')
})

it('variables in GraphQL and in the names of a form are escaped', async () => {
  const { base, sent } = await recordingServer()
  const bodies = [
    { mode: 'graphql', graphql: { query: '{ a(b: {{v}}) }', variables: '{"c":{{v}}}' } },
    { mode: 'urlencoded', urlencoded: pairs({ '{{v}}': '{{v}} *' }) },
  ]
  const steps = bodies.map((body) => item('/', {}, { method: 'POST', body }))
  await runImported(await executed({ variable: pairs({ base, v: '"&"' }), item: steps }))
  expect(sent).toEqual(['/ | {"query":"{ a(b: \\"&\\") }","variables":{"c":"&"}}', '/ | %22%26%22=%22%26%22%20%2A'])
})

it('what scripts do not have here is named with its line', async () => {
  const test = [
    "// require('unused')",
    "const $ = require('cheerio'), moment = require('moment')",
    "pm.require('npm:lodash@4'); await pm.vault.get('a')",
    "pm.visualizer.set('')",
  ].join('\n')
  expect(skippedOf(await importCollection({ variable, item: [item('/a', { test })] }))).toEqual({
    "require('cheerio') (/a: test, line 2)": 'missing-api',
    "pm.require('npm:lodash@4') (/a: test, line 3)": 'missing-api',
    'pm.vault (/a: test, line 3)': 'missing-api',
  })
})

it('only the scripts of selected requests decide whether scripts are executed', async () => {
  const document = { variable, item: [item('/a', { test: 'unknown()' }), item('/b')] }
  expect((await importCollection(document, { select: ['/b'] })).spec.code).toBeUndefined()
  expect((await importCollection(document, { select: ['/a'] })).spec.steps).toMatchObject([{ after: 'unknown()' }])
})
