import { expect, it } from 'vitest'
import { importText } from '../../../../src/main/imports/import-text.ts'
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
