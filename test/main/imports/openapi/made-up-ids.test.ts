import { expect, it } from 'vitest'
import { importText } from '../../../../src/main/imports/import-text.ts'
import { blockedRequests } from '../../../../src/shared/imports/open-ids.ts'
import { requestsOf, skippedOf } from '../imported.ts'

const parameters = (place: string, fields: object = {}) => [
  { name: 'id', in: place, required: true, schema: { type: 'integer' }, ...fields },
]
const PATHS = {
  '/users/{id}': { parameters: parameters('path'), get: {}, delete: {} },
  '/orders': { post: {}, delete: { parameters: parameters('query') } },
  '/beds/{id}': { delete: { parameters: parameters('path', { example: 9 }) } },
}

function read(options: object = {}, paths: object = PATHS): ReturnType<typeof importText> {
  const text = JSON.stringify({ openapi: '3.0.0', servers: [{ url: 'http://api.test' }], paths })
  return importText({ format: 'auto', text, ...options })
}

it('each resource gets a variable for its id, and the task remembers the requests that change it', async () => {
  const result = await read()
  expect(Object.values(requestsOf(result)).map(({ url }) => url.replace('http://api.test', ''))).toEqual([
    '/users/{{vars.users_id}}',
    '/users/{{vars.users_id}}',
    '/orders',
    '/orders?id={{vars.orders_id}}',
    '/beds/{{vars.beds_id}}',
  ])
  expect(result.spec.vars).toEqual({ users_id: '1', orders_id: '1', beds_id: '9' })
  expect(heldOf(result)).toEqual(['DELETE /users/{id}', 'DELETE /orders', 'DELETE /beds/{id}'])
  expect((await read({ select: ['GET *'] })).spec.imported).toBeUndefined()
})

const heldOf = ({ spec }: Awaited<ReturnType<typeof read>>, confirmed: string[] = []) =>
  blockedRequests(spec, confirmed).map(({ step }) => step)

it('a value that the document fixes is no made-up id', async () => {
  const inPath = (schema: object) => ({ delete: { parameters: [{ name: 'kind', in: 'path', schema }] } })
  const result = await read({}, { '/a/{kind}': inPath({ enum: ['all'] }), '/b/{kind}': inPath({ default: 'me' }) })
  expect(Object.values(requestsOf(result)).map(({ url }) => url)).toEqual([
    'http://api.test/a/all',
    'http://api.test/b/me',
  ])
})

it.each([
  ['application/json', { to: [{ userId: 7 }], n: 7 }, '{"to":[{"userId":{{vars.userId}}}],"n":7}'],
  ['application/json', '{ "userId": "u 7", "n": 7 }', '{ "userId": "{{vars.userId}}", "n": 7 }'],
  ['application/xml', '<a userId="7"><n>7</n></a>', '<a userId="{{vars.userId}}"><n>7</n></a>'],
  ['application/x-www-form-urlencoded', 'n=7&userId=7', 'n=7&userId={{vars.userId}}'],
])('an id in the example of a body is made up too: %s %j', async (type, example, body) => {
  const result = await read({}, { '/t': { post: { requestBody: { content: { [type]: { example } } } }, get: {} } })
  expect([requestsOf(result)['POST /t']?.body, heldOf(result)]).toEqual([body, ['POST /t']])
})

const integer = { type: 'integer' }
const TRANSFER = {
  type: 'object',
  properties: {
    accountId: integer,
    knownId: { ...integer, enum: [5] },
    paid: integer,
    to: { type: 'object', properties: { id: { type: 'string' } } },
    tag_ids: { type: 'array', items: integer },
  },
}
const posting = (type: string, schema: object = TRANSFER) => ({ requestBody: { content: { [type]: { schema } } } })
const [ACCOUNT, TO, TAG] = ['accountId', 'to_id', 'tag_ids'].map((name) => `{{vars.${name}}}`)

it.each([
  [
    posting('application/json'),
    { body: `{"accountId":${ACCOUNT},"knownId":5,"paid":1,"to":{"id":"${TO}"},"tag_ids":[${TAG}]}` },
  ],
  [
    posting('application/x-www-form-urlencoded'),
    { form: { accountId: ACCOUNT, knownId: '5', paid: '1', to: `{"id":"${TO}"}`, tag_ids: TAG } },
  ],
  [
    posting('multipart/form-data'),
    { multipart: [ACCOUNT, '5', '1', `{"id":"${TO}"}`, TAG].map((value) => ({ value })) },
  ],
  [posting('application/xml'), { body: expect.stringContaining(`<accountId>${ACCOUNT}</accountId>`) as string }],
  [
    { parameters: parameters('query', { name: 'f', schema: TRANSFER }) },
    { url: `http://api.test/t?accountId=${ACCOUNT}&knownId=5&paid=1&to=%7B%22id%22%3A%22${TO}%22%7D&tag_ids=${TAG}` },
  ],
])('the ids within a body or a query are variables, and are named too (%#)', async (post, expected) => {
  const paths = { '/t': { post, get: {} } }
  const result = await read({}, paths)
  expect(Object.values(requestsOf(result))[1]).toMatchObject(expected)
  expect(heldOf(result, ['to_id', 'tag_ids'])).toEqual(['POST /t'])
  expect(heldOf(result, Object.keys(result.spec.vars!))).toEqual([])
})

it('a list of ids in the query is a variable only if the request changes data', async () => {
  const ids = parameters('query', { name: 'ids', schema: { type: 'array', items: integer } })
  const result = await read({}, { '/items': { parameters: ids, get: {}, delete: {} } })
  expect(Object.values(requestsOf(result)).map(({ url }) => url.split('?')[1])).toEqual([
    'ids=1',
    'ids={{vars.items_ids}}',
  ])
})

it('a body with more ids than a text can have variables is imported with a gap', async () => {
  const schema = { type: 'object', properties: { ids: { type: 'array', minItems: 300, items: integer } } }
  const result = await read({}, { '/t': { post: posting('application/json', schema) } })
  const { spec } = result
  expect(skippedOf(result)['POST /t']).toBe('fixed-ids')
  expect(JSON.parse(spec.request.body!.replaceAll('{{vars.t_ids}}', '1'))).toEqual({ ids: Array(300).fill(1) })
})

it('an id in a header or a cookie of a write is made up too, unless it names the call', async () => {
  const named = (place: string, name: string) => parameters(place, { name })
  const ofAccount = [...named('header', 'X-Account-Id'), ...named('cookie', 'cart_id')]
  const result = await read(
    {},
    {
      '/account': { parameters: ofAccount, get: {}, delete: {} },
      '/notes': { post: { parameters: named('header', 'X-Request-Id') } },
    },
  )
  expect(Object.values(requestsOf(result)).map(({ headers }) => headers)).toEqual([
    { 'X-Account-Id': '1', Cookie: 'cart_id=1' },
    { 'X-Account-Id': '{{vars.X_Account_Id}}', Cookie: 'cart_id={{vars.cart_id}}' },
    { 'X-Request-Id': '1' },
  ])
  expect(heldOf(result)).toEqual(['DELETE /account'])
})
