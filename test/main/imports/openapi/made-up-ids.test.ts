import { expect, it } from 'vitest'
import { importText } from '../../../../src/main/imports/import-text.ts'
import { withoutImportRecord } from '../../../../src/main/task-files/fields/imported-task.ts'
import { NO_FLAGS } from '../../../../src/main/task-files/sources/run-flags.ts'
import type { Problem } from '../../../../src/shared/errors.ts'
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
    '/beds/9',
  ])
  expect(result.spec.vars).toEqual({ users_id: '1', orders_id: '1' })
  expect(result.spec.imported?.leftOut?.map(({ what }) => what)).toEqual([
    'DELETE /users/{id} (users_id)',
    'DELETE /orders (orders_id)',
  ])
  expect((await read({ select: ['GET *'] })).spec.imported).toBeUndefined()
})

it('the app leaves these requests unselected, unless they are chosen or the only ones', async () => {
  const result = await read({ isCautious: true })
  expect(result.requests).toHaveLength(5)
  expect(result.chosen).toEqual(['GET /users/{id}', 'POST /orders', 'DELETE /beds/{id}'])
  expect(skippedOf(result)).toEqual({
    'DELETE /users/{id}': 'made-up-unselected',
    'DELETE /orders': 'made-up-unselected',
  })
  expect((await read({ isCautious: true, select: result.requests })).chosen).toEqual(result.requests)
  expect((await read({ isCautious: true }, { '/users/{id}': { delete: {} } })).chosen).toEqual(['DELETE /users/{id}'])
})

const integer = { type: 'integer' }
const TRANSFER = {
  type: 'object',
  properties: {
    accountId: integer,
    knownId: { ...integer, example: 5 },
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
  expect(result.spec.imported?.leftOut?.map(({ what }) => what)).toEqual(
    ['accountId', 'to_id', 'tag_ids'].map((name) => `POST /t (${name})`),
  )
  expect((await read({ isCautious: true }, paths)).chosen).toEqual(['GET /t'])
})

it('a list of ids in the query is a variable only if the request changes data', async () => {
  const ids = parameters('query', { name: 'ids', schema: { type: 'array', items: integer } })
  const result = await read({}, { '/items': { parameters: ids, get: {}, delete: {} } })
  expect(Object.values(requestsOf(result)).map(({ url }) => url.split('?')[1])).toEqual([
    'ids=1',
    'ids={{vars.items_ids}}',
  ])
})

it('a body with more ids than a text can have variables is still imported', async () => {
  const schema = { type: 'object', properties: { ids: { type: 'array', minItems: 300, items: integer } } }
  const { spec } = await read({}, { '/t': { post: posting('application/json', schema) } })
  expect(JSON.parse(spec.request.body!.replaceAll('{{vars.t_ids}}', '1'))).toEqual({ ids: Array(300).fill(1) })
})

it('a run names an id in a body until it is set', async () => {
  const { spec } = await read({}, { '/t': { post: posting('application/json') } })
  const warnings: Problem[] = []
  await withoutImportRecord(spec, { ...NO_FLAGS, var: ['to_id=7', 'tag_ids=7'] }, warnings)
  expect(warnings.map(({ path }) => path)).toEqual(['POST /t (accountId)'])
})
