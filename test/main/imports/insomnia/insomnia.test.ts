import { stringify } from 'yaml'
import { describe, expect, it } from 'vitest'
import { importText } from '../../../../src/main/imports/import-text.ts'
import type { Imported, ImportInput } from '../../../../src/shared/contract/contract.ts'
import { requestsOf, skippedOf } from '../imported.ts'
import { readerOf } from '../jmeter/plan-text.ts'

const SHOP = 'http://shop.test:8080'

interface Resource {
  _id: string
  [field: string]: unknown
}

/** A version 4 export of one workspace. Requests and folders without a parent are placed directly in the workspace. */
function exported(resources: Resource[], data: object = {}, environments: Record<string, object> = {}): string {
  const others = Object.entries(environments).map(([name, values], i) => ({
    _type: 'environment',
    _id: `env_${name}`,
    parentId: 'env',
    name,
    data: values,
    metaSortKey: i,
  }))
  return JSON.stringify({
    _type: 'export',
    __export_format: 4,
    resources: [
      ...resources.map((one) => ({ _type: 'request', parentId: 'wrk', name: one._id, method: 'GET', ...one })),
      { _type: 'workspace', _id: 'wrk', name: 'Shop' },
      { _type: 'environment', _id: 'env', parentId: 'wrk', name: 'Base', data: { url: SHOP, ...data } },
      ...others,
    ],
  })
}

function imported(text: string, options: Partial<ImportInput> = {}, files?: Record<string, string>): Promise<Imported> {
  return importText({ format: 'auto', text, ...options }, files && readerOf(files))
}

/** Imports requests whose URL is that of the shop unless they have another. */
function requests(...all: Omit<Resource, '_id'>[]): Promise<Imported> {
  return imported(exported(all.map((one, i) => ({ _id: `r${i}`, url: '{{ _.url }}/', ...one }))))
}

it('redirects are followed, unless a request switches that off', async () => {
  const { spec } = await requests(
    { settingFollowRedirects: 'global' },
    { settingFollowRedirects: 'off' },
    { settings: { followRedirects: 'off' } },
  )
  expect(spec.transport.follow).toBe(true)
  expect(spec.steps!.map(({ follow }) => follow)).toEqual([undefined, false, false])
})

it('a body is sent as it is written if the request switches its templates off', async () => {
  const body = { mimeType: 'application/json', text: '{"text": "Dear {{ name }}, {{{html}}} {% if a %}"}' }
  const result = await requests(
    { method: 'POST', body, settingDisableRenderRequestBody: true },
    { method: 'POST', body, settings: { renderRequestBody: false } },
  )
  const sent = `{"text": "Dear {{'{{'}} name }}, {{'{{'}}{html}}} {% if a %}"}`
  expect(Object.values(requestsOf(result)).map((request) => request.body)).toEqual([sent, sent])
  expect(skippedOf(result)).toEqual({})
})

it('a list in an environment is inserted with commas', async () => {
  const { spec } = await imported(exported([{ _id: 'r', url: '{{ _.url }}/?ids={{ _.ids }}' }], { ids: [1, 2, 'x'] }))
  expect(spec.vars).toMatchObject({ ids: '1,2,x' })
})

describe('an Insomnia export of version 4', () => {
  it('becomes its requests in the order of their sort keys, with folders and variables', async () => {
    const text = exported(
      [
        { _id: 'last', url: '{{ url }}/last', metaSortKey: 3 },
        { _id: 'fld', _type: 'request_group', name: 'Orders', metaSortKey: 2, environment: { region: 'us' } },
        { _id: 'list', parentId: 'fld', url: '{{ _.url }}/{{ _.region }}/{{ _.api.version }}', method: 'get' },
        { _id: 'first', url: "{{ _['url'] }}/{{_.region}}", metaSortKey: 1 },
        { _id: 'chat', _type: 'websocket_request', url: 'ws://shop.test' },
        { _id: 'rpc', _type: 'grpc_request', url: 'shop.test' },
        { _id: 'draft', url: '' },
      ],
      { region: 'eu', api: { version: 'v2' } },
    )
    const result = await imported(text)
    expect(result).toMatchObject({ format: 'insomnia', spec: { name: 'Shop' } })
    expect(Object.entries(requestsOf(result)).map(([name, { method, url }]) => [name, method, url])).toEqual([
      ['first', 'GET', `${SHOP}/{{vars.region}}`],
      ['Orders / list', 'GET', `${SHOP}/{{vars.region_2}}/{{vars.api_version}}`],
      ['last', 'GET', `${SHOP}/last`],
    ])
    expect(result.spec.vars).toEqual({ region: 'eu', region_2: 'us', api_version: 'v2' })
    expect(skippedOf(result)).toEqual({ chat: 'websocket', rpc: 'not-http', draft: 'no-url' })
  })

  it('sends parameters, headers and bodies as Insomnia does', async () => {
    const pair = (name: string, value: string, more = {}): object => ({ name, value, ...more })
    const result = await requests(
      {
        url: '{{ _.url }}/orders/:id?a=1',
        parameters: [pair('q', 'tea & milk'), pair('off', '1', { disabled: true })],
        pathParameters: [pair('id', '7')],
        headers: [pair('X-A', '1'), pair('X-Off', '1', { disabled: true })],
        body: { mimeType: 'application/json', text: '{"a":"{% uuid \'v4\' %}"}' },
      },
      { method: 'POST', body: { mimeType: 'application/x-www-form-urlencoded', params: [pair('a', 'b c')] } },
      { method: 'POST', body: { mimeType: 'application/graphql', text: '{"query":"{ me { id } }"}' } },
      {
        method: 'POST',
        body: {
          mimeType: 'multipart/form-data',
          params: [pair('note', 'hi'), { name: 'pic', type: 'file', fileName: '/home/me/cat.jpg' }],
        },
      },
    )
    expect(Object.values(requestsOf(result))).toMatchObject([
      {
        url: `${SHOP}/orders/7?a=1&q=tea%20%26%20milk`,
        headers: { 'X-A': '1', 'Content-Type': 'application/json' },
        body: '{"a":"{{uuid}}"}',
      },
      { form: { a: 'b c' } },
      { headers: { 'Content-Type': 'application/json' }, body: '{"query":"{ me { id } }"}' },
      { multipart: [{ name: 'note', value: 'hi' }] },
    ])
    expect(result.spec.steps![0]!.request.headers).not.toHaveProperty('X-Off')
    expect(skippedOf(result)).toMatchObject({ 'r3: cat.jpg': 'file-part' })
  })

  it('reads files beside it', async () => {
    const body = { mimeType: 'application/octet-stream', fileName: 'C:\\data\\order.txt' }
    const text = exported([{ _id: 'a', url: SHOP, method: 'PUT', body }])
    const result = await imported(text, {}, { 'order.txt': 'tea' })
    expect(result).toMatchObject({ skipped: [], spec: { request: { body: 'tea' } } })
  })

  it('authenticates as the request or its nearest folder says', async () => {
    const fields = { url: SHOP, parentId: 'fld' }
    const result = await imported(
      exported(
        [
          { _id: 'fld', _type: 'request_group', authentication: { type: 'bearer', token: '{{ _.key }}' } },
          { _id: 'inherited', ...fields },
          { _id: 'off', ...fields, authentication: { type: 'basic', username: 'x', disabled: true } },
          { _id: 'none', ...fields, authentication: { type: 'none' } },
          { _id: 'prefix', ...fields, authentication: { type: 'bearer', token: 'abc', prefix: 'Token' } },
          { _id: 'basic', ...fields, authentication: { type: 'basic', username: 'ada', password: 'pw' } },
          { _id: 'hawk', ...fields, authentication: { type: 'hawk', id: 'ada' } },
        ],
        { key: 'k1' },
      ),
    )
    const sent = Object.entries(requestsOf(result)).map(([name, { headers }]) => [name, headers['Authorization']])
    expect(Object.fromEntries(sent)).toEqual({
      'fld / inherited': 'Bearer {{vars.key}}',
      'fld / off': 'Bearer {{vars.key}}',
      'fld / none': undefined,
      'fld / prefix': 'Token abc',
      'fld / basic': `Basic ${btoa('ada:pw')}`,
      'fld / hawk': undefined,
    })
    expect(skippedOf(result)).toEqual({ 'fld / hawk: hawk': 'auth-kind' })
  })
})

describe('template tags of Insomnia', () => {
  const filter = (path: string): string => `b64::${btoa(path)}::46b`

  it('take values from responses, whose requests are sent first', async () => {
    const text = exported(
      [
        { _id: 'list', url: `{{ _.url }}/{% response 'body', 'login', '${filter('$.user["id"]')}', 'never', 60 %}` },
        { _id: 'next', url: '{{ _.url }}/next', headers: [{ name: 'Authorization', value: 'Bearer {{ _.token }}' }] },
        { _id: 'login', name: 'Log in', method: 'POST', url: '{{ _.url }}/login' },
      ],
      { token: `{% response 'body', 'login', '${filter('$.data.token')}', 'no-history', 60 %}` },
    )
    const { spec, skipped } = await imported(text)
    expect(skipped).toEqual([])
    expect(spec.steps).toMatchObject([
      { name: 'Log in', extract: { Log_in_id: '$.user.id', Log_in_token: '$.data.token' } },
      { name: 'list', request: { url: `${SHOP}/{{raw step.Log_in_id}}` } },
      { name: 'next', request: { headers: { Authorization: 'Bearer {{step.Log_in_token}}' } } },
    ])
  })

  it('become random values, times and variables', async () => {
    const tags = {
      uuid: "{% uuid 'v4' %}",
      iso: "{% now 'iso-8601', '' %}",
      s: "{% now 'unix' %}",
      name: "{% faker 'randomBoolean' %}",
      code: "{% base64 'encode', 'normal', _.key ~ ':pw' %}",
      hash: "{% hash 'md5', 'hex', 'a' %}",
      who: "{% prompt 'User', '', 'ada', '', false, true %}",
      plugin: "{% mine 'x' %}",
    }
    const text = exported([{ _id: 'a', url: SHOP, method: 'POST', body: { text: JSON.stringify(tags) } }], { key: 'k' })
    const result = await imported(text)
    expect(JSON.parse(result.spec.request.body!.replace(/\{\{pick [^}]*\}\}/, 'picked'))).toEqual({
      uuid: '{{uuid}}',
      iso: '{{now iso}}',
      s: '{{now s}}',
      name: 'picked',
      code: btoa('k:pw'),
      hash: '0cc175b9c0f1b6a831c399e269772661',
      who: '{{vars.User}}',
      plugin: "{% mine 'x' %}",
    })
    expect(result.spec.vars).toEqual({ User: 'ada' })
    expect(skippedOf(result)).toEqual({ "{% mine 'x' %}": 'dynamic' })
  })
})

describe('environments of Insomnia', () => {
  const text = exported(
    [{ _id: 'a', url: '{{ _.host }}/{{ _.region }}' }],
    { region: 'base' },
    { Local: { host: 'http://local.test', region: 'here' }, Staging: { host: 'https://staging.test' } },
  )

  it('are chosen by their name or given as files', async () => {
    expect((await imported(text, { environment: 'staging' })).spec.request.url).toBe(
      'https://staging.test/{{vars.region}}',
    )
    const file = stringify({
      type: 'environment.insomnia.rest/5.0',
      environments: { data: { host: 'http://file.test' } },
    })
    for (const environment of [file, '{"host":"http://file.test"}'])
      expect((await imported(text, { environments: [environment] })).spec.request.url).toMatch(/^http:\/\/file\.test\//)
    await expect(imported(text, { environment: 'prod' })).rejects.toMatchObject({
      message: expect.stringContaining('prod'),
      hint: 'Available: Local, Staging.',
    })
  })

  it('give no value, and so no server, if none is chosen', async () => {
    expect(skippedOf(await imported(text))).toEqual({
      '{{host}}/{{region}}': 'unknown-host',
      'Local, Staging': 'environment-open',
    })
  })
})

it('an Insomnia export of version 5 has nested folders, scripts and tests', async () => {
  const text = stringify({
    type: 'spec.insomnia.rest/5.0',
    name: 'Shop',
    collection: [
      {
        name: 'Orders',
        headers: [{ name: 'X-All', value: '1' }],
        children: [
          { name: 'Get', url: '{{ _.url }}/orders/{{ _.id }}', method: 'GET', meta: { id: 'req_1', sortKey: 1 } },
          {
            name: 'Create',
            url: '{{ _.url }}/orders',
            method: 'POST',
            meta: { id: 'req_2', sortKey: 2 },
            scripts: { afterResponse: 'insomnia.environment.set("id", insomnia.response.json().id);' },
          },
        ],
      },
    ],
    testSuites: [
      {
        tests: [
          {
            name: 'created',
            requestId: 'req_2',
            code: 'const response1 = await insomnia.send();\nexpect(response1.status).to.equal(201);',
          },
        ],
      },
    ],
    environments: {
      data: { url: SHOP, id: '1' },
      subEnvironments: [{ name: 'Only', data: { url: 'http://only.test' } }],
    },
  })
  const { spec, skipped } = await imported(text)
  expect(skipped).toEqual([])
  expect(spec.steps).toMatchObject([
    { name: 'Orders / Create', after: expect.stringContaining('json().id') },
    { name: 'Orders / Get', request: { url: 'http://only.test/orders/{{pm id}}', headers: { 'X-All': '1' } } },
  ])
})
