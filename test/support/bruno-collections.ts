// Bruno collections that show its rules. `test/peers/bruno` runs them beside Bruno's own command.
import { readFileSync } from 'node:fs'
import { stringify } from 'yaml'

export interface BrunoCollection {
  files: (base: string) => Record<string, string>
  environment?: string
  iterations?: number
  fails?: boolean
}

export interface BrunoOutcome {
  sent: string[]
  /** Such as `pass res.status: eq 200`. */
  verdicts: string[]
}

/** What `bru run` has done with each collection. */
export function brunoOutcomes(): Record<string, BrunoOutcome> {
  return JSON.parse(readFileSync(new URL('bruno-outcomes.json', import.meta.url), 'utf8'))
}

/** A `.bru` file. Each block is a text, or its lines. */
export function bru(blocks: Record<string, string | string[]>): string {
  const indented = (content: string | string[]): string => [content].flat().join('\n').replace(/^/gm, '  ')
  return Object.entries(blocks)
    .map(([name, content]) => `${name} {\n${indented(content)}\n}\n`)
    .join('\n')
}

/** A request such as `post /login body: json, auth: inherit`. */
export function bruRequest(
  line: string,
  blocks: Record<string, string | string[]> = {},
): (name: string, seq: number) => string {
  const [, method, url, modes] = /^(\w+) (.*?)(?: ((?:body|auth): .*))?$/.exec(line)
  const head = [`url: ${url.startsWith('/') ? '{{base}}' : ''}${url}`, ...(modes?.split(', ') ?? [])]
  const withBody = head.some((one) => one.startsWith('body:')) ? head : [...head, 'body: none']
  return (name, seq) => bru({ meta: [`name: ${name}`, 'type: http', `seq: ${seq}`], [method]: withBody, ...blocks })
}

type Files = Record<string, string | ReturnType<typeof bruRequest>>

/** Requests get their numbers in the order in which they are written. */
export function bruFiles(files: Files, config: object = {}, variables: string[] = []): BrunoCollection['files'] {
  return (base) => ({
    'bruno.json': JSON.stringify({ version: '1', name: 'Shop', type: 'collection', ...config }),
    'environments/local.bru': bru({ vars: [`base: ${base}`, ...variables] }),
    ...Object.fromEntries(
      Object.entries(files).map(([path, file], i) =>
        typeof file === 'string' ? [path, file] : [`${path}.bru`, file(path.replace(/.*\//, ''), i + 1)],
      ),
    ),
  })
}

const get = bruRequest
const trace = (name: string): string => `bru.setVar('trace', (bru.getVar('trace') ?? '') + '${name} ')`
const traced = (name: string) => ({
  'script:pre-request': trace(`${name}-before`),
  'script:post-response': trace(`${name}-after`),
  tests: trace(`${name}-tests`),
})
const ORDERED: Files = {
  'collection.bru': bru({ headers: ['X-Level: collection', 'X-All: 1', '~X-Off: 1'], ...traced('c') }),
  'z/folder.bru': bru({ meta: ['name: z', 'seq: 1'], headers: 'X-Level: folder', ...traced('f') }),
  'z/b': get('get /z/b', traced('r')),
  'z/a': get('get /z/a', { headers: ['x-all: 2', 'X-Trace: {{trace}}'] }),
  'z/inner/a': get('get /z/inner/a', { 'script:pre-request': "bru.deleteVar('trace')" }),
  'b/a': get('get /b/a'),
  'A/a': get('get /A/a'),
  'm/folder.bru': bru({ meta: ['name: m', 'seq: 3'] }),
  'm/a': get('get /m/a'),
  top: get('get /status/404'),
}

const ASSERTIONS = `res.status: eq 200
res.status: 200
res.status: neq 200
res.status: eq "200"
res.body.price: gt 9
res.body.price: gte 9.5
res.body.price: lt 9
res.body.price: lte {{limit}}
res.body.id: in 1, 7
res.body.id: in [1,2]
res.body.id: notIn 1,2
res.body.id: between 1, 7
res.body.name: contains Dune
res.body.name: notContains "une"
res.body.items: length 2
res.body.name: matches ^D.+"$
res.body.name: matches /^d/
res.body.none: matches d
res.body.none: notMatches d
res.body.name: startsWith Du
res.body.name: endsWith x
res.body.tags: isEmpty
res.body.items: isNotEmpty
res.body.note: isNull
res.body.none: isUndefined
res.body.none: isDefined
res.body.paid: isTruthy
res.body.id: isTruthy
res.body.paid: isFalsy
res.body: isJson
res.body.name: isJson
res.body.id: isNumber
res.body.id: isString
res.body.paid: isBoolean
res.body.tags: isArray
res.body.paid: eq true
res.body.note: eq null
res.body.a.b: eq 1
res.headers['x-id']: eq 42
res.headers['x-id']: eq '42'
res('..amount')[1]: eq 30
res('items[0].sku'): eq a
res.body.name: eq \${res.body.name}
res.body.id: eq {{id}}
limit: eq "10"
~res.status: eq 500`

const yaml = (name: string, seq: number, http: object, runtime?: object, others?: object): string =>
  stringify({ info: { name, type: 'http', seq }, http, runtime, ...others })

export const BRUNO_COLLECTIONS: Record<string, BrunoCollection> = {
  order: { files: bruFiles(ORDERED), environment: 'local' },
  sequential: {
    files: bruFiles(ORDERED, { scripts: { flow: 'sequential' }, presets: { defaultEnvironment: 'local' } }),
  },
  variables: {
    environment: 'local',
    iterations: 2,
    files: bruFiles(
      {
        '.env': 'KEY=from-file\nUNUSED=1\n',
        'collection.bru': bru({ 'vars:pre-request': ['a: c', 'b: c', 'c: c', 'd: c', 'e: c'] }),
        'f/folder.bru': bru({ 'vars:pre-request': ['c: f', 'd: f', 'e: f', 'api: {{base}}/v1'] }),
        'f/scopes': get('get {{api}}/{{a}}{{b}}{{c}}{{d}}{{e}}?key={{KEY}}&n={{count}}', {
          'vars:pre-request': ['d: r', 'e: r', '~a: off'],
          'script:pre-request': `bru.setVar('e', 'v')
bru.setEnvVar('count', Number(bru.getEnvVar('count')) + 1)
req.setHeader('X-Seen', [bru.getVar('a'), bru.getEnvVar('KEY'), bru.getCollectionVar('b'), bru.getFolderVar('d'),
  bru.getRequestVar('d'), bru.getProcessEnv('KEY'), bru.hasVar('b'), bru.getEnvName(), bru.getCollectionName(),
  bru.interpolate('{{c}}'), bru.runner.iterationIndex, req.getName(), req.getPath(), typeof pm].join())`,
        }),
        login: get('post /login', {
          'vars:post-response': ['token: res.body.token', 'user: res.body.user', '~off: res.body.token'],
          'script:post-response': `bru.setVar('when', new Date(0)); bru.setVar('list', [1, { a: 'x' }]); bru.setVar('none', null)
bru.setCollectionVar('z', 'C'); bru.setGlobalEnvVar('g', 'G'); bru.setVar('gone', 1); bru.setVar('gone', undefined)`,
        }),
        use: get('post /use/{{user.id}}/{{z}}{{g}} body: text', {
          'body:text': '{{token}} {{user}} {{when}} {{list}} {{list[1].a}} {{none}} {{gone}} {{process.env.KEY}} {{c}}',
          tests: `test('dynamic', () => {
  const [a, b, date, id] = bru.interpolate('{{$guid}} {{$randomUUID}} {{$randomDatePast}} {{$randomNanoId}}').split(' ')
  expect(a).to.have.length(36).and.not.equal(b)
  expect(date).to.match(/^\\d{4}-.*Z$/)
  expect(id).to.have.length(21)
})`,
        }),
      },
      {},
      ['b: e', 'c: e', 'd: e', 'e: e', 'count: 0', 'KEY: {{process.env.KEY}}'],
    ),
  },
  rows: {
    environment: 'local',
    iterations: 2,
    files: bruFiles({
      'rows.csv': 'zip,name\n007,Ann\n12,Bo\n',
      row: get('get /{{zip}}/{{name}}', {
        'script:pre-request':
          "bru.setVar('name', 'x'); req.setHeader('X-Type', typeof bru.runner.iterationData.get('zip'))",
      }),
    }),
  },
  urls: {
    environment: 'local',
    files: bruFiles(
      {
        plain: get('get /a b/ä?q={{text}}&r=a+b%20c&s&t=[1]|{x}#end'),
        encoded: get('get /a b/ä/%41:b@c?q={{text}}&r=a+b%20c&s&t=x=y#end', { settings: 'encodeUrl: true' }),
        params: get("get //books/:id/Shelf(':key')/?x=:id", {
          'params:query': ['x: :id', 'ignored: 1', '~off: 1'],
          'params:path': ['id: {{text}}', 'key: k'],
        }),
        scripted: get('get /old/:id', {
          'params:path': 'id: 5',
          'script:pre-request': "req.setUrl(bru.getEnvVar('base') + '/new/:id?'); req.setMethod('put')",
        }),
        followed: get('post /moved', {
          tests: "test('url', () => expect(res.getUrl()).to.equal('http://127.0.0.1/there'))",
        }),
        stays: get('get /moved', { settings: 'followRedirects: false', assert: 'res.status: eq 302' }),
        'stays-too': get('get /moved', {
          'script:pre-request': 'req.setMaxRedirects(0)',
          assert: 'res.status: eq 302',
        }),
        omitted: get('get /omitted', { 'script:pre-request': "req.deleteHeader('accept')" }),
      },
      {},
      ["text: x/y 'z'"],
    ),
  },
  bodies: {
    environment: 'local',
    files: bruFiles(
      {
        'files/a.txt': 'text {{v}}',
        json: get('post /json body: json', {
          'body:json': '{\n  // a comment\n  "v": "{{v}}", /* more */\n  "url": "http://a//b"\n}',
          'body:text': 'not chosen',
        }),
        broken: get('post /broken body: json', { 'body:json': '{ v: {{v}} }' }),
        empty: get('post /empty body: json'),
        'with-get': get('get /get body: json', { 'body:json': '[1]' }),
        xml: get('put /xml body: xml', { headers: 'Content-Type: text/xml', 'body:xml': '<a>{{v}}</a>' }),
        sparql: get('post /sparql body: sparql', { 'body:sparql': 'ASK {}' }),
        form: get('post /form body: formUrlEncoded', {
          'body:form-urlencoded': ['a: {{v}} !*~', 'a: 2', '~b: 1', '"c d":'],
        }),
        multipart: get('post /multipart body: multipartForm', {
          'body:multipart-form': [
            'a: {{v}}',
            'j: {"a":1} @contentType(application/json)',
            'f: @file(files/a.txt)',
            '~b: 1',
          ],
        }),
        file: get('post /file body: file', { 'body:file': 'file: @file(files/a.txt) @contentType(text/csv)' }),
        graphql: get('post /graphql body: graphql', {
          'body:graphql': 'query ($v: String) {\n  book(v: $v, w: "{{v}}")\n}',
          'body:graphql:vars': '{ "v": "{{v}}" }',
        }),
        changed: get('post /changed body: json', {
          'body:json': '{ "a": 1 }',
          'script:pre-request': "const body = req.getBody(); body.b = '{{v}}'; req.setBody(body); req.body.lost = 1",
          tests: "test('sent', () => expect(req.getBody().b).to.equal('1&2'))",
        }),
        added: get('post /added', { 'script:pre-request': 'req.setBody({ a: 1 })' }),
        'new-form': get('post /new-form body: formUrlEncoded', {
          'script:pre-request': "req.setBody({ a: 'x y', list: [1, 2] })",
        }),
      },
      {},
      ['v: 1&2'],
    ),
  },
  auth: {
    environment: 'local',
    files: bruFiles(
      {
        'collection.bru': bru({ auth: 'mode: bearer', 'auth:bearer': 'token: {{word}}' }),
        'a/folder.bru': bru({ auth: 'mode: basic', 'auth:basic': ['username: ann', 'password: {{word}}'] }),
        'a/b/folder.bru': bru({ auth: 'mode: none' }),
        'a/b/nested': get('get /nested auth: inherit'),
        inherited: get('get /inherited auth: inherit', { headers: 'Authorization: replaced' }),
        scripted: get('get /scripted auth: inherit', {
          'script:pre-request': "req.setHeader('Authorization', req.getHeader('Authorization') + req.getAuthMode())",
        }),
        none: get('get /none auth: none', { 'auth:bearer': 'token: unused' }),
        unsaid: get('get /unsaid'),
        key: get('get /key auth: apikey', { 'auth:apikey': ['key: X-Key', 'value: {{word}}', 'placement: header'] }),
        ...Object.fromEntries(
          ['first', 'second'].map((name) => [
            name,
            get(`get /${name} auth: oauth2`, {
              'auth:oauth2': `grant_type: client_credentials\naccess_token_url: {{base}}/token\nclient_id: c\nclient_secret: {{word}}
scope: read write\ncredentials_placement: basic_auth_header\ntoken_header_prefix: Bearer`,
              'auth:oauth2:additional_params:access_token_req:body': 'audience: shop',
            }),
          ]),
        ),
        password: get('get /password?a=1 auth: oauth2', {
          'auth:oauth2': `grant_type: password\naccess_token_url: {{base}}/token\nusername: ann\npassword: {{word}}\nclient_id: c
credentials_id: ann\ntoken_placement: url\ntoken_query_key: t`,
        }),
        variable: get('get /variable/{{$oauth2.ann.id_token}}'),
      },
      {},
      ['word: open'],
    ),
  },
  assertions: {
    environment: 'local',
    fails: true,
    files: bruFiles({ order: get('get /order', { 'vars:post-response': 'id: res.body.id', assert: ASSERTIONS }) }, {}, [
      'limit: 10',
    ]),
  },
  scripts: {
    environment: 'local',
    files: bruFiles({
      'lib/sign.js':
        "const { key } = require('./key')\nmodule.exports = (text) => require('crypto-js').HmacSHA256(text, key()).toString()",
      'lib/key.js': 'exports.key = () => bru.getEnvName()',
      'collection.bru': bru({
        'script:pre-request': `shared = 'global'
if (req.getName() !== 'login' && !bru.getVar('token')) {
  const { status, data } = await bru.runRequest('auth/login')
  req.setHeader('X-Login', status + data.token)
}`,
      }),
      'a/signed': get('post /signed body: text', {
        'body:text': 'abc',
        'script:pre-request': `req.setHeader('X-Sign', require('./lib/sign')(req.getBody() + shared))
req.setHeader('X-Day', moment.utc(0).format('YYYY') + btoa('a') + require('uuid').v4().length + require('nanoid').nanoid().length)
await bru.sleep(5)
test('before', () => assert.equal(bru.cookies.get('s'), '1'))`,
      }),
      'auth/login': get('post /login', { 'vars:post-response': 'token: res.body.token', assert: 'res.status: eq 200' }),
      sends: get('get /sends', {
        'script:pre-request': `const url = bru.getEnvVar('base')
const axios = require('axios')
const { data } = await axios.post(url + '/a', { a: 1 }, { params: { q: 'x y', l: [1] }, headers: { 'X-A': 1 } })
await axios.post(url + '/b', 'a=1')
await bru.sendRequest({ url: url + '/status/403' }, (error) => req.setHeader('X-Error', error.status))
bru.sendRequest({ method: 'PUT', url: url + '/late', data: { id: data.id } }).then((one) => req.setHeader('X-Late', one.status))`,
      }),
      job: get('get /job', { 'script:post-response': "if (res.body.busy) bru.setNextRequest('job')" }),
      skipped: get('get /skipped', {
        'script:pre-request': 'bru.runner.skipRequest()',
        tests: "test('never', () => {})",
      }),
      page: get('get /page', {
        'script:post-response': "bru.setNextRequest('unknown')",
        tests: `test('text', () => expect(res.getBody()).to.include('abc'))
test('header', () => expect(res.getHeader('Content-Type')).to.equal('text/html'))
test('waits', async () => { await bru.sleep(5); expect(res.getStatusText()).to.equal('OK') })`,
      }),
      schema: get('get /order', {
        tests: `const schema = { type: 'object', required: ['id'], properties: { id: { type: 'integer' } } }
test('schema', () => expect(res.body).to.have.jsonSchema(schema))
test('body', () => expect(res.body).to.have.jsonBody('items[1].sku', 'b'))
test('json', () => expect(res.body).to.be.json)
test('ajv', () => expect(new (require('ajv'))().validate(schema, {})).to.be.false)
test('filter', () => expect(res('items[?].sku', (one) => one.amount > 20)).to.eql(['b']))
bru.runner.setNextRequest(null)`,
      }),
      never: get('get /never'),
    }),
  },
  errors: {
    environment: 'local',
    fails: true,
    files: bruFiles({
      'collection.bru': bru({ 'script:post-response': "bru.setVar('ran', req.getName())" }),
      before: get('get /before', {
        'script:pre-request': "bru.setVar('ran', 'no')\nmissing()",
        tests: "test('never', () => {})",
      }),
      after: get('get /after', {
        'script:post-response': 'res.body.a.b',
        assert: 'res.status: eq 200',
        tests: "test('still', () => {})\ntest('fails', () => expect(1).to.equal(2))\nthrow new Error('x')",
      }),
      last: get('get /last/{{ran}}'),
    }),
  },
  yaml: {
    environment: 'stage',
    files: (base) => ({
      'opencollection.yml': stringify({
        opencollection: '1.0.0',
        info: { name: 'Shop' },
        request: {
          headers: [{ name: 'X-All', value: 1 }],
          auth: { type: 'bearer', token: '{{token}}' },
          variables: [{ name: 'size', value: { type: 'number', data: '5' } }],
          scripts: [{ type: 'before-request', code: "req.setHeader('X-Size', bru.getCollectionVar('size') + 1)" }],
        },
        bundled: false,
      }),
      'environments/base.yml': stringify({
        name: 'base',
        variables: [
          { name: 'base', value: base },
          { name: 'v', value: 'base' },
        ],
      }),
      'environments/stage.yml': stringify({ name: 'stage', extends: 'base', variables: [{ name: 'v', value: 'a b' }] }),
      'users/folder.yml': stringify({ info: { name: 'Users', type: 'folder', seq: 1 }, request: { auth: 'inherit' } }),
      'users/login.yml': yaml(
        'login',
        1,
        {
          method: 'POST',
          url: '{{base}}/login',
          body: {
            type: 'form-urlencoded',
            data: [
              { name: 'v', value: '{{v}}' },
              { name: 'w', value: 1, disabled: true },
            ],
          },
        },
        {
          actions: [
            {
              type: 'set-variable',
              phase: 'after-response',
              selector: { expression: 'res.body.token', method: 'jsonq' },
              variable: { name: 'token', scope: 'runtime' },
            },
          ],
          assertions: [
            { expression: 'res.status', operator: 'eq', value: '200' },
            { expression: 'res.body', operator: 'isJson' },
          ],
        },
      ),
      'users/a.yml': yaml(
        'one',
        2,
        {
          method: 'PUT',
          url: '{{base}}/users/:id?q={{v}}+',
          params: [{ name: 'id', value: '{{own}}', type: 'path' }],
          auth: 'inherit',
          body: { type: 'json', data: '{ "size": {{size}} }' },
        },
        {
          variables: [{ name: 'own', value: 9 }],
          scripts: [{ type: 'tests', code: "test('id', () => {\n  expect(res.body.id).to.equal(7)\n})" }],
        },
        { settings: { encodeUrl: true, timeout: 0, followRedirects: true, maxRedirects: 5 }, docs: 'Changes a user.' },
      ),
      'search.yml': stringify({
        info: { name: 'search', type: 'graphql', seq: 1 },
        graphql: {
          url: '{{base}}/graphql',
          body: { query: '{ a }' },
          auth: { type: 'apikey', key: 'X-Key', value: 'k', placement: 'header' },
        },
      }),
    }),
  },
}
