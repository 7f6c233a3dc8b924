import { expect, test } from 'vitest'
import type { Imported, ImportInput } from '../../../../../src/shared/contract/contract.ts'
import { imported, requestsOf, skippedOf } from '../../imported.ts'
import { importedFolder, requestFile } from '../given.ts'

// Order, query, bodies, several authorizations and scripts are as the Postman CLI 1.62 sends them.

const SHOP = 'repo/postman/collections/Shop'
const DEFINITION = '.resources/definition.yaml'

/** @param files by their paths in the collection, or in the repository if they begin with `/`. */
function shop(files: Record<string, string>, options: Partial<ImportInput> = {}): Promise<Imported> {
  const texts = Object.entries(files).map(([path, text]) => [
    path.startsWith('/') ? `repo${path}` : `${SHOP}/${path}${path.includes('.') ? '' : '.request.yaml'}`,
    path.endsWith(DEFINITION) ? `$kind: collection\n${text}` : text,
  ])
  return importedFolder(Object.fromEntries(texts), options)
}

async function only(text: string, files: Record<string, string> = {}) {
  const found = await shop({ one: text, ...files })
  return { ...found.spec.request, skipped: skippedOf(found) }
}

test('requests and folders are sent by their order, which is 0 if missing, and then by their names', async () => {
  const found = await shop({
    a10: requestFile('/'),
    a2: requestFile('/'),
    Z: requestFile('/'),
    first: requestFile('/', 'order: -1'),
    '0': requestFile('/', 'name: named/last'),
    late: requestFile('/', 'order: 1000'),
    [`f/${DEFINITION}`]: 'name: Folder\norder: 200',
    'f/r.request.yml': requestFile('/'),
    'f/.resources/r.resources/examples/x.request.yaml': requestFile('/example'),
  })
  expect(Object.keys(requestsOf(found))).toEqual(['first', 'Z', 'a10', 'a2', 'named/last', 'Folder / r', 'late'])
  expect(found).toMatchObject({ format: 'postman-yaml', spec: { name: 'Shop' }, skipped: [] })
})

test.each([
  ['/?a=1&b', '', '/?a=1&b'],
  ['/', 'queryParams: { a: 007, b: "x&y z" }', '/?a=007&b=x%26y%20z'],
  ['/?a=1&b=1&c=3', 'queryParams: [{ key: a, value: "2" }, { key: c, value: "3", disabled: true }]', '/?b=1&a=2'],
  ['/?c%20d=x#top', 'queryParams: { c d: y }', '/?c%20d=y'],
  ['/books/:id', 'pathVariables: { id: 12345678901234567890 }', '/books/12345678901234567890'],
])('the URL %s with %s', async (path, rest, sent) => {
  expect((await only(requestFile(path, rest))).url).toBe(`http://shop.test${sent}`)
})

test('bodies of each kind are sent, also with GET', async () => {
  const body = (written: string) => only(requestFile('/', `body: ${written}`), { '/data/a.txt': 'of the file' })
  expect(await body(`{ type: json, content: '{"a": 1/* c */}' }`)).toMatchObject({
    method: 'GET',
    body: '{"a": 1}',
    headers: { 'Content-Type': 'application/json' },
  })
  expect(await body('{ type: xml, content: <a/> }')).toMatchObject({ headers: { 'Content-Type': 'application/xml' } })
  expect(await body('{ type: urlencoded, content: { a: 1 2 } }')).toMatchObject({ form: { a: '1 2' } })
  expect(await body('{ type: file, content: { src: ./data/a.txt } }')).toMatchObject({ body: 'of the file' })
  const parts = '[{ key: f, type: file, src: [data/a.txt] }, { key: t, type: text, value: x }]'
  expect(await body(`{ type: formdata, content: ${parts} }`)).toMatchObject({
    multipart: [{ name: 'f', filename: 'a.txt' }, { name: 't' }],
    skipped: {},
  })
  expect((await body('{ type: json, content: "" }')).headers).toHaveProperty('Content-Type', 'application/json')
  expect((await body('{ type: formdata, content: [{ key: f, type: file, src: "" }] }')).skipped).toEqual({
    'one: f': 'no-file',
  })
  expect((await body('{ type: json, content: { a: 1 } }')).skipped).toEqual({ 'one: body (json)': 'unsupported' })
  expect((await body('{ mode: raw, raw: x }')).skipped).toHaveProperty(['one: body.raw'], 'unsupported')
})

test('a request has the authorization of its folder, the last of several, or the one that it names', async () => {
  const bearer = (id: string): string => `{ id: ${id}, name: n, type: bearer, credentials: { token: ${id} } }`
  const found = await shop({
    [DEFINITION]: `auth: [${bearer('one')}, ${bearer('two')}]`,
    a: requestFile('/'),
    b: requestFile('/', 'auth: { type: inherit }'),
    c: requestFile('/', 'auth: { type: noauth }'),
    d: requestFile('/', 'auth: { type: inherit, credentials: { id: gone } }'),
    [`f/${DEFINITION}`]: `auth: ${bearer('three')}`,
    'f/a': requestFile('/'),
    'f/b': requestFile('/', 'auth: { type: inherit, credentials: { id: one } }'),
  })
  const tokens = Object.values(requestsOf(found)).map(({ headers }) => {
    const [, name] = /\{\{env\.(\w+)\}\}/.exec(String(headers['Authorization'])) ?? []
    return name === undefined ? headers['Authorization'] : `Bearer ${found.spec.env?.[name]}`
  })
  expect(tokens).toEqual(['Bearer two', 'Bearer two', undefined, undefined, 'Bearer three', 'Bearer one'])
  expect(skippedOf(found)).toEqual({ 'd: auth': 'auth-gone' })
})

test('the scripts of a folder apply to the requests of their protocol', async () => {
  const script = (type: string, code: string): string => `  - { type: "${type}", code: "${code}" }\n`
  const { spec } = await shop({
    [DEFINITION]: `scripts:\n${script('http:beforeRequest', 'forHttp()')}${script('graphql:beforeQuery', 'forQuery()')}`,
    a: requestFile('/', `scripts:\n${script('afterResponse', 'after()')}`),
    b: `$kind: graphql-request\nurl: http://shop.test/\nquery: '{ a }'\nvariables: '{"n": 1}'`,
  })
  expect(spec.steps).toMatchObject([
    { before: 'forHttp()', after: 'after()' },
    { before: 'forQuery()', request: { method: 'POST', body: '{"query":"{ a }","variables":{"n": 1}}' } },
  ])
})

test('all that is not sent or not understood is named', async () => {
  const found = await shop({
    [DEFINITION]:
      'auth: [{ id: a, type: noauth, rules: [{ host: x }] }]\nscripts: [{ type: beforeRequest, code: a() }]',
    a: requestFile('/', 'retries: 3\nsettings: { maxRedirects: 2 }\nheaders: [{ key: k, value: v, disabled: true }]'),
    b: requestFile('/', 'scripts: [{ type: afterResponse, code: "" }, { type: afterResponse, code: b() }]'),
    broken: requestFile('/', 'headers:\n  token: {{secret}}-1'),
    unquoted: '$kind: http-request\nurl: {{base}}',
    empty: '$kind: http-request\nurl: ""',
    grpc: '$kind: grpc-request\nurl: shop.test:50051',
    kindless: 'url: http://shop.test/',
    off: requestFile('/', 'disabled: true'),
    [`f/${DEFINITION}`]: 'variables: { a: b }',
    'f/a': requestFile('/'),
  })
  expect(skippedOf(found)).toEqual({
    'collection: auth.1.rules': 'unsupported',
    'collection: beforeRequest': 'not-in-postman',
    'a: retries': 'unsupported',
    'a: protocolProfileBehavior.maxRedirects': 'unsupported',
    'b: afterResponse 2': 'not-in-postman',
    'broken.request.yaml': 'unreadable',
    'unquoted.request.yaml': 'unreadable',
    empty: 'no-url',
    grpc: 'not-http',
    kindless: 'unreadable',
    off: 'disabled',
    'f: variables': 'not-in-postman',
  })
  expect(JSON.stringify(found.skipped)).not.toContain('secret')
  await expect(shop({ [DEFINITION]: 'a: [', a: requestFile('/') })).rejects.toThrow(DEFINITION)
})

test('variables come from the environment, the collection and the globals, and the last of a name applies', async () => {
  const values = `values:
  - { key: a, value: first }
  - { key: a, value: last }
  - { key: b, value: off, disabled: true }
  - { key: pin, value: '1234', secret: true }`
  const { spec, environment } = await shop({
    [DEFINITION]: 'variables: { base: "http://shop.test", a: own, b: own }',
    one: requestFile('/{{a}}/{{b}}/{{c}}/{{pin}}', '', '{{base}}'),
    '/postman/environments/file.environment.yaml': `name: Local (new)\n${values}`,
    '/postman/globals/workspace.globals.yaml': 'values: [{ key: b, value: global }, { key: c, value: global }]',
  })
  expect(environment).toBe('Local (new)')
  expect(spec.vars).toEqual({ a: 'last', b: 'own', c: 'global' })
  expect(Object.values(spec.env ?? {})).toEqual(['1234'])
})

test('a secret of the collection is no plain variable', async () => {
  const found = await shop({
    [DEFINITION]: 'variables: [{ key: a, value: x, secret: true }]',
    one: requestFile('/{{a}}'),
  })
  expect([found.spec.vars, Object.values(found.spec.env ?? {}), found.skipped]).toEqual([undefined, ['x'], []])
})

test('a definition without its kind does not apply', async () => {
  const found = await shop({
    [`/postman/collections/Shop/a/.resources/definition.yml`]: 'order: 5',
    'a/r': requestFile('/'),
    'b/r': requestFile('/'),
  })
  expect(Object.keys(requestsOf(found))).toEqual(['a / r', 'b / r'])
  expect(skippedOf(found)).toEqual({ 'a/.resources/definition.yml': 'unreadable' })
})

test('a collection elsewhere has the environments of the workspace that registers it', async () => {
  const found = await importedFolder({
    'repo/.postman/resources.yaml':
      'localResources:\n  collections: [../tests/E2E/]\n  environments: [../tests/ci.environment.yaml]',
    [`repo/tests/E2E/${DEFINITION}`]: '$kind: collection',
    'repo/tests/E2E/a.request.yaml': requestFile('/'),
    'repo/tests/ci.environment.yaml': 'name: CI',
    'repo/postman/environments/dev.environment.yaml': 'name: Dev',
  })
  expect(found.namedEnvironments).toEqual(['Dev', 'CI'])
})

test('a request or a folder without its collection says so', async () => {
  expect(Object.values(skippedOf(await imported(requestFile('/'))))).toEqual(['no-collection'])
  const folder = { [`f/${DEFINITION}`]: '$kind: collection\norder: 1', 'f/a.request.yaml': requestFile('/') }
  expect(skippedOf(await importedFolder(folder))).toEqual({ f: 'no-collection' })
})
