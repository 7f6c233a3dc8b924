import { createServer } from 'node:http'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { Samples } from '../../../../src/main/imports/openapi/samples.ts'
import { corpus, imported, requestsOf, skippedOf, takenOf } from '../imported.ts'

const BASE = 'https://eu.animals.example/v2'

function api(paths: object, rest: object = {}): object {
  return { openapi: '3.0.0', info: { title: 'T', version: '1' }, servers: [{ url: 'http://api.test' }], paths, ...rest }
}

async function urlOf(parameter: object, path = '/a'): Promise<string> {
  const { spec } = await imported(api({ [path]: { get: { parameters: [{ required: true, ...parameter }] } } }))
  return spec.request.url.replace('http://api.test', '')
}

describe('an OpenAPI document', () => {
  it('of version 3.0 becomes one request per operation, one of which is chosen at random per iteration', async () => {
    const result = await imported(corpus('petstore-3.0.yaml'))
    expect(result.spec).toMatchObject({
      name: 'Animals',
      stepOrder: 'weighted',
      auth: {
        type: 'oauth2',
        tokenUrl: 'https://auth.animals.example/token',
        clientId: '{{env.ANIMALS_AUTH_CLIENT_ID}}',
        scope: 'read:animals',
      },
    })
    const requests = requestsOf(result)
    expect(Object.keys(requests)).toEqual([
      'GET /animals',
      'POST /animals',
      'GET /animals/{animalId}',
      'PATCH /animals/{animalId}',
      'PUT /animals/{animalId}/photo',
      'POST /animals/{animalId}/photo',
    ])
    expect(requests['GET /animals']).toEqual({
      method: 'GET',
      url: `${BASE}/animals?limit=20&tags=cat&tags=big%20dog&ids=1,2&filter[age]=3&where=%7B%22a%22%3A1%7D`,
      headers: { Accept: 'application/json', 'X-Trace': 'abc' },
    })
    expect(requests['POST /animals']).toEqual({
      method: 'POST',
      url: `${BASE}/animals`,
      headers: { 'X-Trace': 'abc', 'Content-Type': 'application/json' },
      body: `{"name":"{{'{{'}}Rex}}","food":{"kind":"meat","grams":10},"photoUrls":["string"]}`,
    })
    expect(requests['GET /animals/{animalId}']?.url).toBe(`${BASE}/animals/{{vars.animalId}}`)
    expect(result.spec.vars).toMatchObject({ animalId: '42' })
    expect(requests['PATCH /animals/{animalId}']).toMatchObject({
      url: `${BASE}/animals/{{vars.animalId_2}}`,
      headers: {},
      form: { name: 'Rex & co', status: 'free' },
    })
    expect(requests['POST /animals/{animalId}/photo']).toMatchObject({
      headers: {},
      multipart: [{ name: 'title', value: 'portrait' }],
    })
    expect(skippedOf(result)).toEqual({
      'DELETE /animals/{animalId}': 'deprecated',
      '{{env.ANIMALS_AUTH_CLIENT_ID}}': 'no-property',
      '{{env.ANIMALS_AUTH_CLIENT_SECRET}}': 'no-property',
      'GET /animals ?debug': 'optional',
      'vars.animalId_2': 'made-up-id',
      'vars.animalId_3': 'made-up-id',
      'PUT /animals/{animalId}/photo: image/png': 'placeholder-file',
      'POST /animals/{animalId}/photo: photo': 'optional',
      'POST /animals: onAdopted': 'webhook',
    })
    expect(takenOf(result)).toMatchObject({ requests: { n: 6 }, changing: { n: 4 }, made: { n: 8 } })
    expect(result.servers).toEqual([BASE, 'http://127.0.0.1:9090/v2'])
  })

  it('of version 3.1 is imported with path items, null types and circular references', async () => {
    const result = await imported(corpus('events-3.1.json'))
    const requests = requestsOf(result)
    expect(requests['QUERY /events']?.body).toBe('{"type":"concert"}')
    expect(requests['GET /events/{when}/{missing}']).toMatchObject({
      url: 'http://127.0.0.1:8080/api/events/{{vars.when}}/{{vars.missing}}',
      headers: { Accept: 'text/csv', Cookie: 'session=s1', 'X-Key': '{{env.KEY}}' },
    })
    expect(result.spec.vars).toEqual({ when: expect.stringMatching(/^\d{4}-\d\d-\d\d$/), missing: '1' })
    expect(JSON.parse(requests['POST /tree']?.body ?? '')).toMatchObject({ name: 'root', constructor: 'kept' })
    expect(skippedOf(result)).toEqual({
      './other.yaml#/paths/x': 'external-ref',
      'http://127.0.0.1:1/parameters.yaml#/Page': 'external-ref',
      '#/components/parameters/Gone': 'dangling-ref',
      '{{env.KEY}}': 'no-property',
      '/api': 'no-host',
      'webhooks.eventMade': 'webhook',
    })
  })

  it('never loads external references', async () => {
    let connections = 0
    const server = createServer()
      .on('connection', () => (connections += 1))
      .listen(0, '127.0.0.1')
    await once(server, 'listening')
    const outside = `http://127.0.0.1:${(server.address() as AddressInfo).port}/x.yaml`
    const references = [
      outside,
      `${outside}#/a`,
      'file:///etc/hostname',
      '/etc/hostname',
      './package.json',
      '../../../package.json#/name',
    ].map(($ref) => ({ $ref }))
    const result = await imported(
      api(
        {
          '/a': {
            get: { parameters: references, responses: {} },
            post: { requestBody: references[0] },
            put: {
              requestBody: {
                content: { 'application/json': { schema: { properties: { a: references[2], b: references[4] } } } },
              },
            },
          },
          '/b': references[1],
        },
        { components: { schemas: { X: references[0] } } },
      ),
    )
    expect(JSON.stringify(result.spec)).not.toContain('stampede"')
    expect(Object.values(skippedOf(result))).toContain('external-ref')
    expect(connections).toBe(0)
    server.close()
  })

  it.each<[string, object, string, string?]>([
    ['an exploded list in the query', { name: 'a', in: 'query', example: [1, 2] }, '/a?a=1&a=2'],
    [
      'a comma-separated list in the query',
      { name: 'a', in: 'query', explode: false, example: ['x y', 2] },
      '/a?a=x%20y,2',
    ],
    ['a space-delimited list', { name: 'a', in: 'query', style: 'spaceDelimited', example: [1, 2] }, '/a?a=1%202'],
    ['a pipe-delimited list', { name: 'a', in: 'query', style: 'pipeDelimited', example: [1, 2] }, '/a?a=1|2'],
    ['an exploded object in the query', { name: 'a', in: 'query', example: { b: 1, c: 'd' } }, '/a?b=1&c=d'],
    [
      'a comma-separated object in the query',
      { name: 'a', in: 'query', explode: false, example: { b: 1, c: 'd' } },
      '/a?a=b,1,c,d',
    ],
    ['a deep object', { name: 'a', in: 'query', style: 'deepObject', explode: true, example: { b: 1 } }, '/a?a[b]=1'],
    ['a number without an example', { name: 'a', in: 'query', schema: { type: 'integer' } }, '/a?a=1'],
    ['a number with a minimum', { name: 'a', in: 'query', schema: { type: 'integer', minimum: 7 } }, '/a?a=7'],
    ['a parameter without a schema', { name: 'a', in: 'query' }, '/a?a=1'],
    ['a list in the path', { name: 'id', in: 'path', example: [1, 2] }, '/x/{{raw vars.x_id}}', '/x/{id}'],
    ['a label in the path', { name: 'id', in: 'path', style: 'label', example: 'a/b' }, '/x/.{{vars.x_id}}', '/x/{id}'],
    [
      'a matrix parameter in the path',
      { name: 'id', in: 'path', style: 'matrix', example: 5 },
      '/x/;id={{vars.x_id}}',
      '/x/{id}',
    ],
    [
      'double braces, which are no variable here',
      { name: 'a', in: 'query', example: '{{uuid}}' },
      '/a?a=%7B%7Buuid%7D%7D',
    ],
  ])('encodes %s', async (_, parameter, url, path) => {
    expect(await urlOf(parameter, path)).toBe(url)
  })

  it('gets an XML body if the operation accepts only XML', async () => {
    const schema = {
      type: 'object',
      xml: { name: 'order' },
      properties: { id: { type: 'integer', example: 5 }, name: { type: 'string', example: 'a & b' } },
    }
    const { spec } = await imported(
      api({ '/a': { post: { requestBody: { content: { 'application/xml': { schema } } } } } }),
    )
    expect(spec.request).toMatchObject({
      headers: { 'Content-Type': 'application/xml' },
      body: expect.stringMatching(/<order>[\s\S]*<id>\{\{vars.a_id\}\}<\/id>[\s\S]*a &amp; b[\s\S]*<\/order>/),
    })
  })

  it.each<[string, object, object, object]>([
    [
      'basic authentication',
      { type: 'http', scheme: 'Basic' },
      { auth: { type: 'basic', username: '{{env.MY_AUTH_USERNAME}}', password: '{{env.MY_AUTH_PASSWORD}}' } },
      {},
    ],
    [
      'a bearer token',
      { type: 'http', scheme: 'bearer' },
      { auth: { type: 'bearer', token: '{{env.MY_AUTH_TOKEN}}' } },
      {},
    ],
    [
      'an API key in the query',
      { type: 'apiKey', in: 'query', name: 'k' },
      { auth: { type: 'api-key', name: 'k', in: 'query', value: '{{env.MY_AUTH}}' } },
      {},
    ],
    ['an API key in a cookie', { type: 'apiKey', in: 'cookie', name: 'k' }, {}, { Cookie: 'k={{env.MY_AUTH}}' }],
    [
      'an OAuth 2 authorization code',
      { type: 'oauth2', flows: { authorizationCode: { tokenUrl: 'https://x/t' } } },
      { auth: { type: 'bearer', token: '{{env.MY_AUTH_TOKEN}}' } },
      {},
    ],
    [
      'OpenID Connect',
      { type: 'openIdConnect', openIdConnectUrl: 'https://x' },
      { auth: { type: 'bearer', token: '{{env.MY_AUTH_TOKEN}}' } },
      {},
    ],
  ])('uses environment variables for %s', async (_, scheme, around, headers) => {
    const { spec } = await imported(
      api({ '/a': { get: {} } }, { security: [{ myAuth: [] }], components: { securitySchemes: { myAuth: scheme } } }),
    )
    expect(spec).toMatchObject({ ...around, request: { headers } })
  })

  it.each([
    [{ name: '\ud800', in: 'cookie', schema: { example: '\udfff' } }, '/a'],
    [{ name: '\ud800', in: 'query', schema: { example: '\udfff' } }, '/a'],
    [{ name: '\ud800', in: 'path', style: 'matrix', schema: { example: '\udfff' } }, '/{\ud800}'],
  ])('with an incomplete surrogate pair in %j is imported', async (parameter, path) => {
    const { spec } = await imported(api({ [path]: { get: { parameters: [{ required: true, ...parameter }] } } }))
    const url = spec.request.url.replace('{{vars._}}', () => encodeURIComponent(spec.vars!['_']!))
    expect(`${url} ${JSON.stringify(spec.request.headers)}`).toContain('%EF%BF%BD=%EF%BF%BD')
  })

  it('reports security schemes that are not supported', async () => {
    const result = await imported(
      api(
        { '/a': { get: {} } },
        { security: [{ tls: [] }], components: { securitySchemes: { tls: { type: 'mutualTLS' } } } },
      ),
    )
    expect(skippedOf(result)).toEqual({ tls: 'auth-kind' })
  })

  it.each(['default: 01234', 'enum: [01234]'])('keeps the leading zero of a string with %s', async (value) => {
    const parameter = `{ name: zip, in: query, required: true, schema: { type: string, ${value} } }`
    const { spec } = await imported(`openapi: 3.0.0\npaths:\n  /a:\n    get:\n      parameters: [${parameter}]`)
    expect(spec.request.url).toContain('zip=01234')
  })

  it('prefers the server with the given name to one that only mentions it', async () => {
    const servers = [
      { url: 'https://live.test', description: 'Production (use staging for tests)' },
      { url: 'https://other.test', description: 'Staging' },
    ]
    const { spec } = await imported({ openapi: '3.0.0', servers, paths: { '/a': { get: {} } } }, { server: 'staging' })
    expect(spec.request.url).toBe('https://other.test/a')
  })

  it('can be sent to one of its servers or to another one', async () => {
    const text = corpus('petstore-3.0.yaml')
    const first = async (server: string): Promise<string> =>
      (await imported(text, { server, select: ['listAnimals'] })).spec.request.url.replace(/\?.*/, '')
    expect(await first('staging')).toBe('http://127.0.0.1:9090/v2/animals')
    expect(await first('https://other.example/base/')).toBe('https://other.example/base/animals')
    await expect(imported(text, { server: 'mars' })).rejects.toMatchObject({
      code: 'bad-input',
      hint: expect.stringContaining('http://127.0.0.1:9090/v2'),
    })
  })

  it('of Swagger 2.0 is imported with host, body, form parameters and security', async () => {
    const result = await imported({
      swagger: '2.0',
      info: { title: 'Pets', version: '1' },
      host: 'pets.test',
      basePath: '/v1',
      schemes: ['https', 'http'],
      consumes: ['application/json'],
      securityDefinitions: { key: { type: 'apiKey', in: 'header', name: 'X-Key' } },
      security: [{ key: [] }],
      parameters: { limit: { name: 'limit', in: 'query', type: 'integer', required: true, default: 20 } },
      definitions: { Pet: { type: 'object', properties: { name: { type: 'string', example: 'Rex' } } } },
      paths: {
        '/pets': {
          get: {
            parameters: [
              { $ref: '#/parameters/limit' },
              {
                name: 'tags',
                in: 'query',
                type: 'array',
                items: { type: 'string' },
                collectionFormat: 'multi',
                required: true,
                default: ['a', 'b'],
              },
            ],
          },
          post: { parameters: [{ name: 'pet', in: 'body', schema: { $ref: '#/definitions/Pet' } }] },
        },
        '/login': {
          post: {
            consumes: ['application/x-www-form-urlencoded'],
            parameters: [{ name: 'user', in: 'formData', type: 'string', required: true, default: 'ada' }],
          },
        },
        '/pets/{id}/photo': {
          post: {
            consumes: ['multipart/form-data'],
            parameters: [
              { name: 'id', in: 'path', type: 'integer', required: true, default: 7 },
              { name: 'file', in: 'formData', type: 'file' },
              { name: 'note', in: 'formData', type: 'string', default: 'hi' },
            ],
          },
        },
      },
    })
    expect(result).toMatchObject({
      format: 'openapi',
      servers: ['https://pets.test/v1', 'http://pets.test/v1'],
      spec: { name: 'Pets', auth: { type: 'api-key', name: 'X-Key' } },
    })
    expect(takenOf(result)['swagger']).toEqual({ version: '2.0' })
    const requests = requestsOf(result)
    expect(requests['GET /pets']?.url).toBe('https://pets.test/v1/pets?limit=20&tags=a&tags=b')
    expect(requests['POST /pets']).toMatchObject({
      headers: { 'Content-Type': 'application/json' },
      body: '{"name":"Rex"}',
    })
    expect(requests['POST /login']).toMatchObject({ form: { user: 'ada' } })
    expect(requests['POST /pets/{id}/photo']).toMatchObject({
      url: 'https://pets.test/v1/pets/{{vars.pets_id}}/photo',
      multipart: [{ name: 'note', value: 'hi' }],
    })
    expect(skippedOf(result)).toMatchObject({ 'POST /pets/{id}/photo: file': 'optional' })
  })

  it('skips an operation in another file, but follows references in the document', async () => {
    const result = await imported(
      api(
        { '/a': { get: { $ref: '#/x-operations/a' }, post: { $ref: 'paths/a.yaml' } } },
        { 'x-operations': { a: { parameters: [{ name: 'q', in: 'query', example: 1 }] } } },
      ),
    )
    expect(Object.values(requestsOf(result)).map(({ method, url }) => `${method} ${url}`)).toEqual([
      'GET http://api.test/a?q=1',
    ])
    expect(skippedOf(result)).toEqual({ 'paths/a.yaml': 'external-ref' })
  })

  it('accepts the location of a parameter in any letter case, and reports an unknown location', async () => {
    const result = await imported(
      api({
        '/a': {
          get: {
            parameters: [
              { name: 'q', in: 'Query', example: 1 },
              { name: 'x', in: 'somewhere', example: 1 },
            ],
          },
        },
      }),
    )
    expect(result.spec.request.url).toBe('http://api.test/a?q=1')
    expect(skippedOf(result)).toEqual({ 'GET /a x': 'parameter-place' })
  })

  it('is reduced to the selected operations, even deprecated ones', async () => {
    const result = await imported(corpus('petstore-3.0.yaml'), { select: ['DELETE /animals/*', 'listAnimals'] })
    expect(Object.keys(requestsOf(result))).toEqual(['GET /animals', 'DELETE /animals/{animalId}'])
    expect(skippedOf(result)).toMatchObject({ 'POST /animals': 'not-selected' })
  })

  it.each<[string, object, string, string]>([
    ['Swagger 1.2', { swagger: '1.2', paths: {} }, 'Swagger 1.2', 'Swagger 2.0'],
    ['an unknown version', { openapi: '4.0.0', paths: {} }, 'OpenAPI 4.0.0', '3.0 or 3.1'],
    ['no operations', api({}), 'no request', 'another file'],
  ])('is refused with a hint for %s', async (_, document, message, hint) => {
    await expect(imported(document)).rejects.toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining(message),
      hint: expect.stringContaining(hint),
    })
  })

  it('with schemas that all refer to each other gets a body of limited size', async () => {
    const names = Array.from({ length: 30 }, (_, i) => `S${i}`)
    const schemas = Object.fromEntries(
      names.map((name) => [
        name,
        {
          type: 'object',
          properties: Object.fromEntries(
            names.map((other) => [other.toLowerCase(), { $ref: `#/components/schemas/${other}` }]),
          ),
        },
      ]),
    )
    const result = await imported(
      api(
        {
          '/a': {
            post: {
              requestBody: {
                required: true,
                content: { 'application/json': { schema: { $ref: '#/components/schemas/S0' } } },
              },
            },
          },
        },
        { components: { schemas } },
      ),
    )
    expect(JSON.parse(result.spec.request.body!)).toMatchObject({ s1: { s2: {} } })
    expect(result.spec.request.body!.length).toBeLessThan(20_000)
  })

  it.each([
    ['/a#list', '/a?q=1'],
    ['/a?full=true', '/a?full=true&q=1'],
    ['/a?q={q}', '/a?q=1'],
  ])('with the path %s keeps the parameters of the query', async (path, url) => {
    expect(await urlOf({ name: 'q', in: 'query', example: 1 }, path)).toBe(url)
  })

  it('keeps examples as they are written', async () => {
    const yaml = `openapi: 3.0.0
paths:
  /{id}:
    post:
      parameters: [{ name: id, in: path, schema: { type: integer, example: 1234567890123456789 } }]
      requestBody:
        content:
          application/json:
            schema:
              properties:
                id: { type: integer, example: 9007199254740993 }
                zip: { type: string, example: 00123 }
                price: { example: 1.50 }
                month: { type: integer, example: 08 }
                user: { example: { id: 9007199254740993 } }`
    expect((await imported(yaml)).spec).toMatchObject({
      vars: { id: '1234567890123456789', id_2: '9007199254740993', user_id: '9007199254740993' },
      request: { body: '{"id":{{vars.id_2}},"zip":"00123","price":1.5,"month":8,"user":{"id":{{vars.user_id}}}}' },
    })
    const json = JSON.stringify(api({ '/a': { get: { parameters: [{ name: 'id', in: 'query', example: 0 }] } } }))
    const { spec } = await imported(json.replace('"example":0', '"example":9007199254740993'))
    expect(spec.request.url).toBe('http://api.test/a?id=9007199254740993')
  })

  it('asks for one token with the scopes of all operations', async () => {
    const shop = { type: 'oauth2', flows: { clientCredentials: { tokenUrl: 'https://login.test/token' } } }
    const operations = { get: { security: [{ shop: ['read'] }] }, post: { security: [{ shop: ['write', 'read'] }] } }
    const { spec } = await imported(api({ '/a': operations }, { components: { securitySchemes: { shop } } }))
    expect(spec.auth).toMatchObject({ type: 'oauth2', scope: 'read write' })
  })

  it('sends all keys that an operation needs, each of them once', async () => {
    const securitySchemes = {
      id: { type: 'apiKey', in: 'header', name: 'X-Id' },
      key: { type: 'apiKey', in: 'query', name: 'key' },
      user: { type: 'http', scheme: 'bearer' },
    }
    const parameters = [
      { name: 'key', in: 'query', required: true },
      { name: 'Authorization', in: 'header', required: true },
    ]
    const security = [{ id: [], key: [], user: [] }]
    const { spec } = await imported(
      api({ '/a': { get: { parameters } } }, { security, components: { securitySchemes } }),
    )
    expect(spec.auth).toEqual({ type: 'bearer', token: '{{env.USER_TOKEN}}' })
    expect(spec.request).toEqual({
      method: 'GET',
      url: 'http://api.test/a?key={{env.KEY}}',
      headers: { 'X-Id': '{{env.ID}}' },
    })
  })

  it('makes variables of required headers that hold a secret', async () => {
    const parameters = ['Authorization', 'x-api-key', 'X-Shop'].map((name) => ({
      name,
      in: 'header',
      required: true,
      schema: { type: 'string' },
    }))
    const result = await imported(api({ '/a': { get: { parameters } } }))
    expect(result.spec.request.headers).toEqual({
      Authorization: '{{env.AUTHORIZATION}}',
      'x-api-key': '{{env.X_API_KEY}}',
      'X-Shop': 'string',
    })
    expect(skippedOf(result)).toEqual({ '{{env.AUTHORIZATION}}': 'made-up', '{{env.X_API_KEY}}': 'made-up' })
  })

  it('reports that a server without a path replaces the base path', async () => {
    const document = api({ '/a': { get: {} } }, { servers: [{ url: '/v2' }] })
    const result = await imported(document, { server: 'http://staging.test' })
    expect(result.spec.request.url).toBe('http://staging.test/a')
    expect(result.skipped).toMatchObject([{ what: '/v2', sentence: { params: { server: 'http://staging.test/v2' } } }])
    expect((await imported(document, { server: 'http://staging.test/v2' })).skipped).toEqual([])
  })
})

it('builds and counts only the operations that the task has room for', async () => {
  const made = vi.spyOn(Samples.prototype, 'of')
  onTestFinished(() => made.mockRestore())
  const post = { requestBody: { content: { 'application/json': { schema: { type: 'boolean' } } } } }
  const paths = Array.from({ length: 300 }, (_, i) => [`/a${i}`, { get: {}, post }] as const)
  const invalid = { get: { servers: [{ url: 'http://api.test:99999' }] } }
  const result = await imported(api({ '/invalid': invalid, ...Object.fromEntries(paths) }))
  const { spec, taken, chosen } = result
  expect(spec.steps).toHaveLength(500)
  expect(chosen).toEqual(spec.steps!.map(({ name }) => name))
  expect(made).toHaveBeenCalledTimes(250)
  expect(taken.map(({ params }) => params['n'])).toEqual([500, 250, 250])
  expect(skippedOf(result)).toMatchObject({ 'GET /invalid': 'refused', 'GET /a250': 'too-many' })
})
