import { describe, expect, test } from 'vitest'
import { jsonQuery } from '../../../../src/main/content/json-query.ts'
import { importText } from '../../../../src/main/imports/import-text.ts'
import { lineToServer } from '../../../../src/main/task-files/sources/import-source.ts'
import type { ChainsInput, Imported } from '../../../../src/shared/contract/contract.ts'
import { translate } from '../../../../src/shared/locales/translate.ts'
import { enabledSpec } from '../../../../src/shared/task/scenarios/enabled-spec.ts'
import { blocksIn, stepsIn } from '../../../../src/shared/task/steps/flow.ts'
import type { SeenRequest } from '../../../support/answering-server.ts'
import {
  ACCOUNT,
  answers,
  describedShop,
  inPath,
  json,
  NUMBER,
  object,
  SHOP_PATHS,
  TEXT,
  type Reply,
} from '../../../support/described-shop.ts'
import { imported, skippedOf } from '../imported.ts'

function tried(text: string, chains: ChainsInput = { account: ACCOUNT }, signal?: AbortSignal): Promise<Imported> {
  return importText({ format: 'auto', text, chains }, undefined, {
    line: lineToServer({ beginTrial: () => {}, signal }),
  })
}

const untried = (paths: object, rest: object = {}, chains: ChainsInput = {}) =>
  imported({ openapi: '3.0.3', servers: [{ url: 'http://api.test' }], paths, ...rest }, { chains })

/** The enabled steps of each transaction. */
function transactionsOf({ spec }: Imported): Record<string, string[]> {
  const blocks = blocksIn(enabledSpec(spec).flow)
  return Object.fromEntries(
    blocks.flatMap((block) => ('transaction' in block ? [[block.transaction, stepsIn(block.do)]] : [])),
  )
}

const stepOf = ({ spec }: Imported, name: string) => spec.steps!.find((step) => step.name === name)!
const reasonOf = ({ skipped }: Imported, what: string) =>
  translate('en', skipped.find((one) => one.what === what)!.sentence)

const THING = object({ id: NUMBER, name: TEXT })
const things = (more: object = {}) => ({
  '/things': {
    get: answers({ type: 'array', items: THING }),
    post: { requestBody: json(THING), ...answers(THING, 201) },
  },
  '/things/{id}': { parameters: [inPath('id')], get: answers(THING), delete: {} },
  ...more,
})

/** A store of things with one record of somebody else. `special` answers first. */
async function thingServer(
  special: (request: SeenRequest, rows: Map<string, object>) => Reply | undefined = () => undefined,
) {
  const rows = new Map<string, object>([['1', { id: 1, name: 'Foreign' }]])
  let lastId = 1
  const shop = await describedShop((request) => {
    const [, kind, id] = request.path.split('/')
    const own = special(request, rows)
    if (own !== undefined || kind !== 'things') return own
    if (id === undefined && request.method === 'GET') return [200, [...rows.values()]]
    if (id === undefined)
      return [201, rows.set(String(++lastId), { ...JSON.parse(request.body), id: lastId }).get(String(lastId))]
    const row = rows.get(id)
    if (request.method === 'DELETE') rows.delete(id)
    return row === undefined ? [404] : [200, row]
  })
  return { ...shop, rows }
}

const CHAINS = {
  'read settings': ['GET /settings'],
  'read articles': ['GET /articles', 'GET /articles/{id}'],
  'read articles notes': ['GET /articles', 'GET /articles/{articleId}/notes', 'GET /articles/{articleId}/notes/{id}'],
  'write articles': ['POST /articles', 'GET /articles/{id} (new)', 'PATCH /articles/{id}', 'DELETE /articles/{id}'],
  'write articles notes': [
    'POST /articles',
    'POST /articles/{articleId}/notes',
    'GET /articles/{articleId}/notes/{id} (new)',
    'DELETE /articles/{articleId}/notes/{id}',
    'DELETE /articles/{id}',
  ],
}

describe('without a trial', () => {
  test('a description becomes a login and a transaction for each resource, which passes its ids on', async () => {
    const result = await untried(SHOP_PATHS, {}, { account: ACCOUNT })
    expect(transactionsOf(result)).toEqual({ ...CHAINS, 'read reports': ['GET /reports'] })
    expect(result.spec).toMatchObject({
      auth: { type: 'bearer', token: '{{step.token}}' },
      relogin: { status: 401 },
      data: { users: { mode: 'user', secret: ['password'] } },
    })
    expect(stepOf(result, 'login')).toMatchObject({ once: 'user', extract: { token: '$.data.access_token' } })
    expect(stepOf(result, 'POST /articles')).toMatchObject({
      request: { body: '{"title":"{{draw.unique}}","slug":"{{draw.unique}}"}' },
      extract: { new_article: '$.data.id' },
    })
    expect(stepOf(result, 'DELETE /articles/{articleId}/notes/{id}')).toMatchObject({
      request: { url: 'http://api.test/articles/{{step.new_article}}/notes/{{step.new_note}}' },
      cleanup: true,
    })
  })

  test('the task changes only what it has created, and mostly reads', async () => {
    const result = await untried(SHOP_PATHS)
    expect(skippedOf(result)).toMatchObject({
      'DELETE /articles': 'not-own',
      'PATCH /settings': 'not-own',
      'GET /auth/logout': 'of-session',
    })
    const changes = result.spec.steps!.filter(({ request }) => /PATCH|DELETE/.test(request.method))
    expect(changes.filter(({ request }) => !/\{\{step\.new_\w+\}\}$/.test(request.url))).toEqual([])
    const [choice] = blocksIn(result.spec.flow).filter((block) => 'choose' in block)
    expect(choice!.choose.map(({ weight = 1 }) => weight)).toEqual([4, 1, 4, 1, 4, 4])
    expect(result.spec.env).toEqual({ LOGIN_NAME: '', LOGIN_PASSWORD: '' })
  })

  test.each([
    ['/login', undefined],
    ['/sessions', undefined],
    ['/auth/login/{username}', '/auth/login/ada'],
  ])('the login %s counts as sent, and only another one is left out', async (path, login) => {
    const post = { requestBody: json(object({ username: TEXT, password: TEXT })) }
    const paths = things({ [path]: { post }, '/directory/ldap/login': { post } })
    const result = await untried(paths, {}, { account: ACCOUNT, ...(login && { login }) })
    expect(skippedOf(result)).toEqual({ 'POST /directory/ldap/login': 'of-session' })
    expect(result.taken.find(({ key }) => key.endsWith('chains'))!.params).toMatchObject({ n: 5, all: 6 })
  })

  test('a creation whose answer is not described, an action and a made-up reference are disabled', async () => {
    const result = await untried({
      ...things({ '/things/{id}/start': { post: {} } }),
      '/tags': { post: { requestBody: json(THING) } },
      '/tags/{id}': { delete: {} },
      '/orders': { post: { requestBody: json(object({ shopId: NUMBER }, ['shopId'])), ...answers(THING) } },
      '/orders/{id}': { delete: {} },
    })
    expect(Object.keys(transactionsOf(result))).toEqual(['read things', 'write things'])
    expect(skippedOf(result)).toMatchObject({
      'POST /things/{id}/start': 'untried',
      'POST /tags': 'failed',
      'DELETE /tags/{id}': 'needs-failed',
      'POST /orders': 'failed',
    })
  })

  test('links name the creator and the place of its id, but a link to a customer creates none', async () => {
    const links = {
      cancel: { operationId: 'cancel', parameters: { ref: '$response.body#/booking/reference' } },
      customer: { operationRef: '#/paths/~1customers~1{id}/get', parameters: { id: '$response.body#/customer' } },
    }
    const made = json(object({ booking: object({ reference: TEXT }), customer: NUMBER }))
    const result = await untried({
      '/book': { post: { responses: { 200: { ...made, links } } } },
      '/bookings/{ref}': { delete: { operationId: 'cancel' } },
      '/customers/{id}': { get: {}, delete: {} },
    })
    expect(transactionsOf(result)).toEqual({ 'write book': ['POST /book', 'DELETE /bookings/{ref}'] })
    expect(stepOf(result, 'POST /book').extract).toEqual({ new_booking: '$.booking.reference' })
  })

  test('a record is found by its schema, by two parameters, and by a required reference', async () => {
    const repo = { $ref: '#/components/schemas/Repo' }
    const result = await untried(
      {
        ...things(),
        '/user/repos': {
          post: { requestBody: json(object({ name: TEXT, thing_id: NUMBER }, ['thing_id'])), ...answers(repo) },
        },
        '/repos/{owner}/{repo}': { get: answers(repo), delete: {} },
      },
      {
        components: {
          schemas: { Repo: object({ id: NUMBER, name: TEXT, owner: object({ id: NUMBER, login: TEXT }) }) },
        },
      },
    )
    expect(stepOf(result, 'POST /user/repos')).toMatchObject({
      request: { body: '{"name":"{{draw.unique}}","thing_id":{{json step.new_thing}}}' },
      extract: { new_repo_owner: '$.owner.login', new_repo: '$.name' },
    })
    expect(transactionsOf(result)['write user repos']!.slice(-2)).toEqual([
      'DELETE /repos/{owner}/{repo}',
      'DELETE /things/{id}',
    ])
  })

  test('the number of a record is not sent to another resource, where it could name a foreign one', async () => {
    const result = await untried(things({ '/billing/{thingId}': { delete: {}, get: {} } }))
    expect(skippedOf(result)['DELETE /billing/{thingId}']).toBe('not-own')
    expect(transactionsOf(result)['read things']).toContain('GET /billing/{thingId}')
  })

  test('values fit their schema and differ between records', async () => {
    const fields = {
      code: { ...TEXT, pattern: '^[A-Z]{3}$' },
      email: TEXT,
      key: { ...TEXT, format: 'uuid' },
      kind: { enum: ['a'] },
      id: NUMBER,
    }
    const post = { requestBody: json(object(fields, Object.keys(fields))), ...answers(THING) }
    expect(stepOf(await untried({ ...things(), '/things': { post } }), 'POST /things').request.body).toBe(
      '{"code":"{{string 3 A-Z}}","email":"{{draw.unique}}@example.com","key":"{{uuid}}","kind":"a","id":{{int 1000000000 2000000000}}}',
    )
  })

  test('a POST whose name only begins like a read is not sent to a listed record, and a payment is disabled', async () => {
    const payments = { '/payments': things()['/things'], '/payments/{id}': things()['/things/{id}'] }
    const result = await untried(
      things({
        '/things/{id}/check-out': { post: {} },
        '/things/read-all': { post: {} },
        '/things/count': { post: {} },
        ...payments,
      }),
    )
    const posts = Object.values(transactionsOf(result))
      .flat()
      .filter((name) => name.startsWith('POST'))
    expect(posts.toSorted()).toEqual(['POST /things', 'POST /things/count'])
  })

  test('a key never has its example, and no text of the description becomes a variable', async () => {
    const example = (value: string, more: object = {}) => ({ ...TEXT, example: value, ...more })
    const post = (fields: object) => ({ requestBody: json(object(fields, Object.keys(fields))), ...answers(THING) })
    const result = await untried({
      ...things({
        '/things': { post: post({ sku: example('ABC-1'), currency: example('EUR'), type: example('⟦env.A⟧') }) },
      }),
      '/parts': { post: post({ sku: example('ABC-1', { pattern: '^ABC-[0-9]$' }) }) },
      '/parts/{id}': { delete: {} },
      '/login': { post: post({ user: TEXT, password: TEXT, realm: example('{{env.B}}') }) },
    })
    expect(stepOf(result, 'POST /things').request.body).toBe(
      '{"sku":"{{draw.unique}}","currency":"EUR","type":"⟦env.A⟧"}',
    )
    expect(skippedOf(result)['POST /parts']).toBe('not-own')
    expect(Object.keys(result.spec.env!)).toEqual(['LOGIN_NAME', 'LOGIN_PASSWORD'])
  })

  test('thirty resources that each need the two before them are created in their order', async () => {
    const noun = (i: number) => `part${String.fromCharCode(97 + (i % 26), 97 + Math.floor(i / 26))}`
    const paths = Array.from({ length: 30 }, (_, i) => {
      const needs = [i - 1, i - 2].filter((one) => one >= 0).map((one) => `${noun(one)}Id`)
      const requestBody = json(
        object(Object.fromEntries([['name', TEXT], ...needs.map((name) => [name, NUMBER])]), needs),
      )
      return [
        [`/${noun(i)}s`, { post: { requestBody, ...answers(THING) } }],
        [`/${noun(i)}s/{id}`, { delete: {} }],
      ]
    })
    const steps = transactionsOf(await untried(Object.fromEntries(paths.flat())))[`write ${noun(29)}s`]!
    expect([steps.length, steps[0], steps.at(-1)]).toEqual([60, 'POST /partaas', 'DELETE /partaas/{id}'])
  })

  test('a reference gets the id of a record whose address has its slug, also within envelopes', async () => {
    const project = object({ id: NUMBER, slug: TEXT })
    const body = object({
      data: object({ type: { enum: ['task'] }, attributes: object({ title: TEXT, project: NUMBER }, ['project']) }, [
        'type',
      ]),
    })
    const result = await untried({
      ...things({ '/things': { post: { requestBody: json(body), ...answers(THING) } } }),
      '/projects': { post: { requestBody: json(project), ...answers(project) } },
      '/projects/{slug}': { delete: {} },
    })
    expect(stepOf(result, 'POST /projects').extract).toEqual({ new_project_id: '$.id', new_project: '$.slug' })
    expect(stepOf(result, 'POST /things').request.body).toContain(
      '"attributes":{"title":"{{draw.unique}}","project":{{json step.new_project_id}}}',
    )
  })

  test.each([
    ['thing', 'thingInfo', 'name'],
    ['name', 'metadata', 'name'],
    ['execution.thing_id', 'execution', 'thingId'],
  ])('a list gives {%s} from the part %s of its items, and skips those of the task', async (name, part, field) => {
    const item = object({ owner: object({ name: TEXT }), [part]: object({ [field]: TEXT }) })
    const result = await untried({
      '/things': { get: answers({ type: 'array', items: item }), post: {} },
      [`/things/{${name}}`]: { get: {} },
    })
    const path = stepOf(result, 'GET /things').extract!['thing']!.replace(' random or ""', '')
    const items = ['stampedeabc', 'shop'].map((id) => ({ owner: { name: 'ada' }, [part]: { [field]: id } }))
    expect(jsonQuery(path)(items)).toEqual([[1, part, field]])
  })

  test('a list does not give the id of another record within its items', async () => {
    const get = answers({ type: 'array', items: object({ owner: THING, thingOwner: THING }) })
    const result = await untried(things({ '/parts': { get }, '/parts/{id}': { get: {} }, '/things': { get } }))
    expect(Object.values(transactionsOf(result)).flat().toSorted()).toEqual(['GET /parts', 'GET /things'])
  })

  test('a creation without a unique text is disabled, because it may answer with a record that exists', async () => {
    const result = await untried(things({ '/things': { get: things()['/things'].get, post: answers(THING, 201) } }))
    expect(Object.keys(transactionsOf(result))).toEqual(['read things'])
  })

  test('a description without chains becomes single requests', async () => {
    const result = await untried({ '/convert': { post: {} }, '/rates': { get: {} } })
    expect([result.spec.stepOrder, result.isTried]).toEqual(['weighted', undefined])
  })

  test('the counts are those of the task, also if it has no room for all operations', async () => {
    const paths = Array.from({ length: 200 }, (_, i) =>
      Object.entries(things()).map(([path, item]) => [path.replace('things', `kind${i}`), item]),
    )
    const { spec, taken } = await untried(Object.fromEntries(paths.flat()))
    const operations = new Set(spec.steps!.map(({ name }) => name.replace(' (new)', '')))
    expect(taken.find(({ key }) => key.endsWith('chains'))!.params).toMatchObject({ n: operations.size, all: 800 })
    expect(operations.size).toBe(200)
    // One of 250 iterations is a certain write.
    expect(spec.load.duration).toBe('8m')
  })
})

describe('a trial', () => {
  test('repairs a body from the reason of the server, disables what fails, and leaves the records as they were', async () => {
    const shop = await describedShop()
    const before = shop.records()
    const result = await tried(shop.document())
    expect(transactionsOf(result)).toEqual(CHAINS)
    expect(stepOf(result, 'POST /articles').request.body).toContain('"body"')
    expect(reasonOf(result, 'GET /reports')).toBe('Disabled: 403 Only in the enterprise plan')
    expect(shop.records()).toEqual(before)
    const writes = shop.seen.filter(({ method }) => /PATCH|DELETE/.test(method))
    expect(writes.filter(({ path }) => !/^\/articles\/(?:[5-9]|\d\d)\b/.test(path))).toEqual([])
  })

  test('names a login that fails, without the password', async () => {
    const { document } = await describedShop()
    await expect(tried(document(), { account: { ...ACCOUNT, password: 'hunter22' } })).rejects.toThrow(
      'The login of ada@example.com has failed: 401 Wrong password •••',
    )
  })

  test.each<[string, Reply, (request: SeenRequest) => boolean, object]>([
    [
      'a key',
      [200, { key: 'k'.repeat(20) }],
      ({ headers }) => headers.authorization === `Token ${'k'.repeat(20)}`,
      { value: 'Token {{step.token}}' },
    ],
    [
      'a header',
      [204, undefined, { 'x-auth-token': 'abcd' }],
      ({ headers }) => headers.authorization === 'Bearer abcd',
      { type: 'bearer' },
    ],
    ['a cookie', [200, {}, { 'set-cookie': 'sid=1; Path=/' }], ({ headers }) => headers.cookie === 'sid=1', {}],
    [
      'nothing, so that each request has the password',
      [404],
      ({ headers }) => /^Basic/.test(headers.authorization ?? ''),
      { type: 'basic' },
    ],
  ])('finds a login that answers with %s', async (_, login, isKnown, auth) => {
    const { document } = await thingServer((request) =>
      request.path === '/session' ? login : isKnown(request) ? undefined : [401],
    )
    const result = await tried(document(things()), { account: ACCOUNT, login: '/session' })
    expect(result.spec.auth ?? {}).toMatchObject(auth)
    expect(Object.keys(transactionsOf(result))).toEqual(['read things', 'write things'])
  })

  test('takes the id that leads to the new record, and deletes no other', async () => {
    const { document, rows } = await thingServer(({ method, body }, all) => {
      if (method !== 'POST') return undefined
      const number = 100 + all.size
      all.set(String(number), { ...JSON.parse(body), id: 1, number })
      return [201, all.get(String(number))]
    })
    expect(stepOf(await tried(document(things()), {}), 'POST /things').extract).toEqual({ new_thing: '$.number' })
    expect([...rows.keys()]).toEqual(['1'])
  })

  test.each([201, 202])('does not delete the record that has the id of a job, with status %i', async (status) => {
    const { document, rows } = await thingServer(({ method }) => (method === 'POST' ? [status, { id: 1 }] : undefined))
    expect(reasonOf(await tried(document(things()), {}), 'POST /things')).toMatch(/no id that leads to the new record/)
    expect(rows.size).toBe(1)
  })

  test.each<[Reply, string | undefined]>([
    [[303, undefined, { location: '/things/7' }], undefined],
    [[500], 'left-behind'],
  ])('deletes or names the record of a creation that answers %j', async ([status, body, headers], note) => {
    const { document, rows } = await thingServer((request, all) => {
      if (request.method !== 'POST') return undefined
      const id = String(6 + all.size)
      all.set(id, { ...JSON.parse(request.body), id })
      return [status, body, headers && { location: `/things/${id}` }]
    })
    const left = Object.values(skippedOf(await tried(document(things()), {}))).find((one) => one === 'left-behind')
    expect([left, rows.size]).toEqual([note, note === undefined ? 1 : 2])
  })

  test('disables a child that neither its deletion nor that of its parent removes', async () => {
    const { document } = await thingServer(({ method, path }) =>
      path.includes('/parts') ? (method === 'DELETE' ? [403] : [200, { id: 5 }]) : undefined,
    )
    const result = await tried(
      document(things({ '/things/{id}/parts': { post: {} }, '/things/{id}/parts/{part}': { get: {}, delete: {} } })),
      {},
    )
    expect(skippedOf(result)).toMatchObject({
      'POST /things/{id}/parts': 'failed',
      '5 (POST /things/{id}/parts)': 'left-behind',
    })
  })

  test('does not take the parent in a list for the record of a creation that has failed', async () => {
    const { document } = await thingServer(({ method, path }, all) =>
      path === '/parts' ? (method === 'POST' ? [500] : [200, [...all.values()]]) : undefined,
    )
    const post = { requestBody: json(object({ name: TEXT, thingId: NUMBER }, ['thingId'])) }
    const result = await tried(document(things({ '/parts': { get: {}, post }, '/parts/{id}': { delete: {} } })), {})
    expect(skippedOf(result)).toEqual({ 'POST /parts': 'failed', 'DELETE /parts/{id}': 'needs-failed' })
  })

  test('sends the password to another server only if the user names it', async () => {
    const [shop, other] = [await thingServer(), await describedShop()]
    const components = {
      securitySchemes: { a: { type: 'oauth2', flows: { password: { tokenUrl: `${other.url}token` } } } },
    }
    await expect(tried(shop.document(things(), { components }))).rejects.toThrow(/login on another server/)
    expect(other.seen).toEqual([])
  })

  test.each([
    [200, /same record each time \(1\)/, 1],
    [201, /second user would get the same/, 0],
  ])('deletes a record that two creations return only if the first has made it (%i)', async (status, reason, left) => {
    let posts = 0
    const { document, rows } = await thingServer(({ method }, all) =>
      method === 'POST' ? [posts++ === 0 ? status : 200, all.get('1')] : undefined,
    )
    const paths = things({ '/things': { get: {}, post: answers(THING) } })
    expect(reasonOf(await tried(document(paths), {}), 'POST /things')).toMatch(reason)
    expect(rows.size).toBe(left)
  })

  test.each<[Reply, RegExp]>([
    [[403, { message: 'Not yours' }], /cannot be deleted: 403 Not yours/],
    [[204], /still shows it/],
  ])('disables a creation whose deletion answers %j, and names what it has left', async (reply, reason) => {
    const { document, rows } = await thingServer(({ method }) => (method === 'DELETE' ? reply : undefined))
    const result = await tried(document(things()), {})
    expect(reasonOf(result, 'POST /things')).toMatch(reason)
    const left = [...rows.values()]
      .slice(1)
      .map((row) => [`${(row as { name: string }).name} (POST /things)`, 'left-behind'])
    expect(left).toHaveLength(2)
    expect(skippedOf(result)).toMatchObject(Object.fromEntries(left))
  })

  test('disables an action that leaves a record elsewhere, and one that ends its record', async () => {
    const { document } = await thingServer(({ path }, all) => {
      if (path.endsWith('/split')) all.set(`half${all.size}`, { id: 1 })
      if (path.endsWith('/close')) all.delete(path.split('/')[2]!)
      return /split|close|start/.test(path) ? [200] : undefined
    })
    const actions = Object.fromEntries(
      ['close', 'split', 'start', 'fork'].map((name) => [`/things/{id}/${name}`, { post: {} }]),
    )
    const result = await tried(document(things(actions)), {})
    expect(transactionsOf(result)['write things']).toEqual([
      'POST /things',
      'GET /things/{id} (new)',
      'POST /things/{id}/start',
      'DELETE /things/{id}',
    ])
    expect(skippedOf(result)).toMatchObject({
      'POST /things/{id}/close': 'ends-record',
      'POST /things/{id}/fork': 'elsewhere',
      'GET /things (+2)': 'list-grown',
    })
  })

  test('adds the deletion that must follow one that only archives', async () => {
    const [live, archived] = [new Set<string>(), new Set<string>()]
    const { document } = await describedShop(({ method, path }) => {
      const [, kind, name = ''] = path.split('/')
      if (method === 'PUT') return live.add(name) && [201]
      return (kind === 'flags' ? live.delete(name) && archived.add(name) : archived.delete(name)) ? [200] : [404]
    })
    const flags = { '/flags/{name}': { put: {}, delete: {} }, '/archive/{name}': { delete: {} } }
    expect(transactionsOf(await tried(document(flags), {}))['write flags']).toEqual([
      'PUT /flags/{name}',
      'DELETE /flags/{name}',
      'DELETE /archive/{name}',
    ])
    expect([...live, ...archived]).toEqual([])
  })

  test.each([3, 5, 8, 11, 14])('deletes its records if it is stopped at write %i', async (last) => {
    const stop = new AbortController()
    let writes = 0
    const shop = await describedShop(({ method }) => void (method !== 'GET' && ++writes === last && stop.abort()))
    const before = shop.records()
    await expect(tried(shop.document(), undefined, stop.signal)).rejects.toThrow(/aborted/)
    expect(shop.records()).toEqual(before)
  })

  test('is not needed for a description without chains that only the engine can download', async () => {
    const described = (paths: object): string => JSON.stringify({ openapi: '3.0.0', paths })
    const send = async () => ({ status: 200, headers: [], body: described({ '/a': { get: {} } }) })
    const around = { location: 'https://api.test/openapi.json', line: { send } }
    const { spec } = await importText(
      { format: 'auto', text: described({}), chains: { insecure: true } },
      undefined,
      around,
    )
    expect(spec.request.url).toBe('https://api.test/a')
  })

  test.each([
    [{ account: ACCOUNT }, 'https://api.test/openapi.json', /has no requests.*--login/],
    [{}, 'https://api.test/openapi.json', /has no requests.*--user/],
    [{ account: ACCOUNT }, undefined, /no request(?!.*--)/],
  ])('says that a description is empty, and that a server may want a login (%#)', async (chains, location, reason) => {
    const text = JSON.stringify({ openapi: '3.0.3', servers: [{ url: 'https://api.test' }], paths: {} })
    const line = { send: async () => ({ status: 200, headers: [], body: text }), beginTrial: () => {} }
    const error = await importText({ format: 'auto', text, chains }, undefined, { location, line }).catch((one) => one)
    expect(`${error.message} ${error.hint ?? ''}`).toMatch(reason)
  })

  test('ends if the server refuses connections', async () => {
    const send = async () => ({ error: 'no way in', kind: 'refused' as const })
    const text = JSON.stringify({ openapi: '3.0.3', servers: [{ url: 'http://api.test' }], paths: things() })
    const around = { line: { send, beginTrial: () => {} } }
    await expect(importText({ format: 'auto', text, chains: {} }, undefined, around)).rejects.toThrow(
      /^The server cannot be reached at .*: no way in/,
    )
  })

  test('is refused before anything is sent if the server is unknown, or not that of the description', async () => {
    const shop = await describedShop()
    await expect(tried(shop.document(SHOP_PATHS, { servers: [] }))).rejects.toThrow(/does not name its server/)
    const around = { location: 'http://staging.test/openapi.json', line: lineToServer({ beginTrial: () => {} }) }
    await expect(importText({ format: 'auto', text: shop.document(), chains: {} }, undefined, around)).rejects.toThrow(
      /is from http:\/\/staging.test/,
    )
    expect(shop.seen).toEqual([])
  })
})
