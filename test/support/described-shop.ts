import { serve, type SeenRequest } from './answering-server.ts'

/** A service with a login, articles and their notes, and an OpenAPI document that is as sloppy as real ones. */

type Row = Record<string, unknown> & { id: number }
export type Reply = [status: number, body?: unknown, headers?: Record<string, string>]

export const json = (schema: object) => ({ content: { 'application/json': { schema } } })
export const object = (properties: object, required: string[] = []) => ({ type: 'object', properties, required })
export const [TEXT, NUMBER] = [{ type: 'string' }, { type: 'integer' }]
export const answers = (schema: object, status = 200) => ({ responses: { [status]: json(schema) } })
export const inPath = (name: string, schema: object = NUMBER) => ({
  name,
  in: 'path',
  required: true,
  schema,
  example: 1,
})

const ARTICLE = object({
  id: { ...NUMBER, example: 1 },
  title: TEXT,
  slug: TEXT,
  body: TEXT,
  isDefault: { type: 'boolean' },
})
const NOTE = object({ id: NUMBER, text: TEXT }, ['text'])
const wrapped = (data: object) => object({ data })
const LOGIN = {
  '/auth/login': {
    post: {
      requestBody: json(object({ email: TEXT, password: TEXT })),
      ...answers(wrapped(object({ refresh_token: TEXT, access_token: TEXT }))),
    },
  },
}

export const SHOP_PATHS = {
  ...LOGIN,
  '/auth/logout': { get: {} },
  '/settings': { get: {}, patch: { requestBody: json(object({ title: TEXT })) } },
  '/reports': { get: {} },
  '/articles': {
    get: answers(wrapped({ type: 'array', items: ARTICLE })),
    post: { requestBody: json(ARTICLE), ...answers(wrapped(ARTICLE)) },
    delete: {},
  },
  '/articles/{id}': {
    parameters: [inPath('id')],
    get: answers(wrapped(ARTICLE)),
    patch: { requestBody: json(ARTICLE) },
    delete: {},
  },
  '/articles/{articleId}/notes': {
    parameters: [inPath('articleId')],
    get: answers(wrapped({ type: 'array', items: NOTE })),
    post: { requestBody: json(NOTE), ...answers(wrapped(NOTE), 201) },
  },
  '/articles/{articleId}/notes/{id}': { parameters: [inPath('articleId'), inPath('id')], get: {}, delete: {} },
}

export const ACCOUNT = { name: 'ada@example.com', password: '00770012' }
const TOKEN = 'a-token-of-the-login-1'

/** @param special answers before the shop does. */
export async function describedShop(
  special: (request: SeenRequest) => Reply | undefined | Promise<Reply | undefined> = () => undefined,
) {
  const articles: Row[] = [1, 2, 3].map((id) => ({ id, title: `Article ${id}`, slug: `article-${id}`, body: 'Text' }))
  const notes: Row[] = [{ id: 4, article: 1, text: 'A note' }]
  let lastId = 4
  const records = () => structuredClone({ articles, notes })

  function ofRows(rows: Row[], own: Row[], { method }: SeenRequest, id: string | undefined, fields: object): Reply {
    if (id === undefined && method === 'GET') return [200, { data: own }]
    if (id === undefined && method === 'POST') return [201, { data: rows[rows.push({ ...fields, id: ++lastId }) - 1] }]
    const row = own.find((one) => String(one.id) === id)
    if (row === undefined) return [404, { message: 'No such record' }]
    if (method === 'DELETE') rows.splice(rows.indexOf(row), 1)
    return [200, { data: Object.assign(row, fields) }]
  }

  function answer(request: SeenRequest): Reply {
    const { method, path, headers, body } = request
    const fields = body === '' ? {} : JSON.parse(body)
    const isKnown = headers.authorization === `Bearer ${TOKEN}`
    if (path === '/openapi.json')
      return [200, { openapi: '3.0.3', info: { title: 'Shop' }, paths: isKnown ? SHOP_PATHS : LOGIN }]
    if (path === '/auth/login')
      return fields.password === ACCOUNT.password
        ? [200, { data: { refresh_token: 'another-token-of-it-2', access_token: TOKEN } }]
        : [401, { errors: [{ message: `Wrong password ${fields.password}` }] }]
    if (!isKnown) return [401, { message: 'Log in first' }]
    if (path === '/settings') return [200, {}]
    const [, kind, id, child, childId] = path.split('/')
    if (kind !== 'articles') return [403, { message: 'Only in the enterprise plan' }]
    const own = notes.filter(({ article }) => String(article) === id)
    if (child !== undefined) return ofRows(notes, own, request, childId, { ...fields, article: Number(id) })
    if (method === 'POST' && fields.body === undefined) return [422, { message: 'The field "body" is required' }]
    if (method === 'POST' && articles.some(({ slug }) => slug === fields.slug)) return [409, { message: 'Taken' }]
    if (method === 'DELETE' && own.length > 0) return [409, { message: 'It has notes' }]
    return ofRows(articles, articles, request, id, fields)
  }

  const { url, seen } = await serve(async (request) => {
    const [status, body, headers] = (await special(request)) ?? answer(request)
    return [status, JSON.stringify(body), { 'content-type': 'application/json', ...headers }]
  })
  const document = (paths: object = SHOP_PATHS, rest: object = {}) =>
    JSON.stringify({ openapi: '3.0.3', info: { title: 'Shop' }, servers: [{ url }], paths, ...rest })
  return { url, seen, records, document }
}
