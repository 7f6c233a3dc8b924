// The fine points of executed scripts. They write what they see into a variable, which the last request sends.
import type { Case, Cases } from '../programs.ts'
import { sameAsNewman, type Comparison } from './compare.ts'

const pairs = (values: object) => Object.entries(values).map(([key, value]) => ({ key, value }))
const scope = (name: string, values: object) =>
  JSON.stringify({ name, _postman_variable_scope: name, values: pairs(values) })
const events = (scripts: object) =>
  Object.entries(scripts).map(([listen, exec]) => ({ listen, script: { exec: [exec].flat() } }))
const get = (path: string, scripts = {}, request = {}) => ({
  name: path,
  event: events(scripts),
  request: { url: `{{base}}${path}`, ...request },
})
const post = (path: string, body: object, scripts = {}, request = {}) =>
  get(path, scripts, { method: 'POST', body, ...request })
const raw = (text: string, language = 'text') => ({ mode: 'raw', raw: text, options: { raw: { language } } })

/** Statements that record the value of each expression, or the kind of its error. */
const see = (...expressions: string[]): string =>
  expressions
    .map((expression) => {
      const value = `(() => { try { return JSON.stringify(${expression}) } catch (error) { return error.name } })()`
      const line = `(${JSON.stringify(`${expression} = `)} + ${value}).replace(/\\{(?=\\{)/g, '{ ')`
      return `pm.globals.set('seen', pm.globals.get('seen') + '\\n' + ${line});`
    })
    .join('\n')

const REPORT = { ...post('/seen', raw('{{seen}}')), id: 'report' }

function same(
  { variable = [], item, ...rest }: { variable?: object[]; item: object[]; [field: string]: unknown },
  comparison?: Comparison,
): Case {
  const collection = (base: string) => ({
    info: { name: 'shop' },
    variable: [...pairs({ base }), ...variable],
    item: [...item, REPORT],
    ...rest,
  })
  const files = { 'globals.json': scope('globals', { seen: '', g: 'globals', a: 'globals' }), ...comparison?.files }
  return sameAsNewman((base) => JSON.stringify(collection(base)), { ...comparison, files })
}

/** One request with a script, which must not keep the next one from being sent. */
const failing = (scripts: object, path = '/a'): Case =>
  same({ item: [get(path, scripts), get('/b', { test: 'void 0' })] }, { fails: true })
const passing = (scripts: object, path = '/a'): Case =>
  same({ item: [get(path, scripts), get('/b', { test: 'void 0' })] })

export const cases: Cases = {
  'order of scripts': same({
    event: events({ prerequest: see('1'), test: see('6') }),
    item: [
      {
        name: 'Outer',
        event: events({ prerequest: see('2'), test: see('7') }),
        item: [
          {
            name: 'Inner',
            event: [...events({ prerequest: see('3') }), ...events({ prerequest: see('4') })],
            item: [
              {
                ...get('/a', {
                  prerequest: see('5', 'pm.info.eventName'),
                  test: see(
                    'pm.info.requestName',
                    'pm.info.requestId',
                    'pm.execution.location',
                    'pm.execution.location.current',
                  ),
                }),
                id: 'r1',
              },
            ],
          },
        ],
      },
    ],
  }),
  'order of scopes': same(
    {
      variable: pairs({ a: 'collection', c: 'collection', nested: '{{a}}-{{g}}' }),
      item: [
        get('/{{a}}/{{nested}}', {
          test: [
            see(
              "pm.variables.get('a')",
              "pm.variables.get('nested')",
              "pm.variables.replaceIn('{{nested}}')",
              "pm.environment.replaceIn('{{a}}{{c}}')",
            ),
            "pm.variables.set('a', 'local')",
          ],
        }),
        get('/{{a}}', {
          test: [
            "pm.variables.unset('a'); pm.iterationData.unset('a')",
            see("pm.environment.has('c')", "pm.variables.has('c')", 'pm.environment.toObject()', 'pm.environment.name'),
          ],
        }),
        get('/{{a}}', { test: "pm.environment.unset('a'); pm.variables.set('kept', pm.info.iteration)" }),
        get('/{{a}}', { prerequest: see("pm.variables.get('kept')", 'pm.info.iteration', 'pm.info.iterationCount') }),
      ],
    },
    {
      iterations: 2,
      files: { 'environment.json': scope('environment', { a: 'environment' }), 'rows.csv': 'a\nrow1\nrow2\n' },
    },
  ),
  'types of variables': same(
    {
      variable: [
        ...pairs({ n: 5, on: false, none: null, list: [1, 2], object: { a: 1 }, empty: '' }),
        ...['string', 'number', 'boolean'].map((type) => ({ key: type, value: '1', type })),
      ],
      item: [
        post('/a', raw('{{n}} {{on}} {{none}} {{list}} {{object}} {{empty}} {{string}} {{number}} {{boolean}}'), {
          test: [
            see(
              ...['n', 'on', 'none', 'list', 'object', 'string', 'number', 'boolean'].map(
                (name) => `pm.variables.get('${name}')`,
              ),
            ),
            "for (const name of ['n', 'string', 'number', 'boolean']) pm.collectionVariables.set(name, 0)",
            "pm.collectionVariables.set('list', 'text'); pm.collectionVariables.set('object', { b: 2 })",
            "pm.environment.set('date', new Date(0)); pm.environment.set('missing', undefined); pm.environment.set('nan', NaN)",
            "pm.environment.set('hash', CryptoJS.MD5('a').toString()); pm.environment.set('array', [1, [2]])",
            "const changed = { a: 1 }; pm.environment.set('changed', changed)",
          ],
        }),
        post(
          '/b',
          raw('{{n}} {{string}} {{boolean}} {{list}} {{object}} {{date}} {{missing}} {{nan}} {{hash}} {{array}}'),
          {
            prerequest: see(
              ...['n', 'string', 'number', 'boolean', 'list', 'object', 'date', 'missing', 'nan', 'changed'].map(
                (name) => `pm.variables.get('${name}')`,
              ),
              "typeof pm.environment.get('date')",
              "pm.environment.has('missing')",
              'pm.iterationData.toObject()',
            ),
          },
        ),
      ],
    },
    { iterations: 2, files: { 'rows.csv': 'count,zip,price,word\n1,"01234",2.50,true\n-2,"5",007,\n' } },
  ),
  'rows of JSON': same(
    {
      item: [
        post('/{{n}}', raw('{{zip}} {{gift}} {{list}} {{none}}'), {
          prerequest: see('pm.iterationData.toObject()', 'data.n'),
        }),
      ],
    },
    {
      iterations: 2,
      files: {
        'rows.json':
          '[{"zip":"01","n":1,"gift":true,"list":[1],"none":null},{"zip":"5","n":2.5,"gift":false,"list":[],"none":"a"}]',
      },
    },
  ),
  'pm.request before and after': same({
    variable: pairs({ id: 'a b', token: 't' }),
    auth: { type: 'bearer', bearer: pairs({ token: '{{token}}' }) },
    event: events(
      Object.fromEntries(
        ['prerequest', 'test'].map((listen) => [
          listen,
          `if (pm.info.requestId !== 'report') {\n${see(
            ...[
              'method',
              'url.toString()',
              'url.getPath()',
              'url.getQueryString()',
              'url.path',
              'url.getHost()',
              "url.query.get('q')",
            ].map((part) => `pm.request.${part}`),
            ...[
              "headers.get('X-Id')",
              "headers.get('Authorization')",
              "headers.get('Content-Type')",
              'body?.mode',
              'body?.raw',
              'body?.toString()',
              'name',
            ].map((part) => `pm.request.${part}`),
          )}\n}`,
        ]),
      ),
    ),
    item: [
      post('/books/{{id}}?q=x y&r={{id}}', raw('{"id":"{{id}}"}', 'json'), {}, { header: pairs({ 'X-Id': '{{id}}' }) }),
      post('/form', { mode: 'urlencoded', urlencoded: pairs({ a: '{{id}}&' }) }),
      get('/plain'),
    ],
  }),
  'changes of pm.request': same({
    variable: pairs({ id: '7' }),
    item: [
      post(
        '/headers',
        raw('{}', 'json'),
        {
          prerequest: [
            "pm.request.headers.add({ key: 'Content-Type', value: 'a/b' })",
            "pm.request.headers.add('X-New: {{id}}')",
            "pm.request.headers.remove('X-Old')",
          ],
        },
        { header: pairs({ 'X-Old': '1' }) },
      ),
      get('/query?a=1&b=2', {
        prerequest: [
          "pm.request.url.query.remove('a')",
          "pm.request.url.query.add({ key: 'c', value: 'x&y {{id}}' })",
          "pm.request.url.path.push('more')",
        ],
      }),
      get('/url', {
        prerequest: "pm.request.url = pm.variables.get('base') + '/other?{{id}}'; pm.request.method = 'DELETE'",
      }),
      post('/raw', raw('{"a":1}', 'json'), {
        prerequest: 'pm.request.body.raw = JSON.stringify({ ...JSON.parse(pm.request.body.raw), b: "{{id}}" })',
      }),
      post('/mode', raw('{"a":1}', 'json'), {
        prerequest: "pm.request.body.update({ mode: 'urlencoded', urlencoded: [{ key: 'a', value: '1' }] })",
      }),
      post(
        '/form',
        { mode: 'urlencoded', urlencoded: pairs({ a: '1', b: '2' }) },
        { prerequest: "pm.request.body.urlencoded.add({ key: 'a', value: '{{id}}' })" },
      ),
      get('/pruned', { prerequest: "pm.request.body = { mode: 'raw', raw: 'x' }" }),
      get('/auth', { prerequest: "pm.request.auth = { type: 'bearer', bearer: [{ key: 'token', value: '{{id}}' }] }" }),
    ],
  }),
  encoding: same({
    variable: pairs({ odd: 'ü &/?=+%20"#x', text: 'a "b"\n\\ ü', name: 'Id', space: 'a b+c&d=é' }),
    item: [
      get('/p/{{odd}}', { prerequest: 'void 0' }),
      get('/q?a={{odd}}&b=1'),
      get(`/ä |^[x]/%zz?ö=" '<>{}|\\&flag&e=&={{space}}`),
      get(
        '/parts',
        {},
        {
          url: {
            host: ['{{base}}'],
            path: ['parts', ':id'],
            query: pairs({ 'a&b': 'c&d#{{space}}' }),
            variable: pairs({ id: '{{name}}' }),
          },
        },
      ),
      get('/header', {}, { header: pairs({ 'X-{{name}}': ' {{name}} ', 'X-Empty': '' }) }),
      post('/json', raw('{"a": "{{text}}"} // note', 'json')),
      post('/form', { mode: 'urlencoded', urlencoded: pairs({ '{{name}}': "{{space}}*!'()~", empty: '' }) }),
      post('/fields', { mode: 'urlencoded', urlencoded: pairs({ a: "{{space}}*!'()~" }) }),
      post('/multipart', { mode: 'formdata', formdata: pairs({ a: '{{text}}' }) }),
      post('/graphql', { mode: 'graphql', graphql: { query: '{ a(b: "{{text}}") }', variables: '{"a":"{{name}}"}' } }),
      get('/key', {}, { auth: { type: 'apikey', apikey: pairs({ key: 'k', value: '{{space}}', in: 'query' }) } }),
    ],
  }),
  setNextRequest: same(
    {
      item: [
        get('/name', { test: "pm.execution.setNextRequest('/b')" }),
        get('/skipped'),
        get('/b', { prerequest: "postman.setNextRequest('the id')", test: 'void 0' }),
        get('/skipped too'),
        {
          name: 'Folder',
          item: [
            {
              ...get('/id', { test: "pm.execution.setNextRequest('/skipped'); pm.execution.setNextRequest('twice')" }),
              id: 'the id',
            },
          ],
        },
        { ...get('/first'), name: 'twice' },
        { ...get('/last'), name: 'twice' },
        get('/end', {
          test: "[() => postman.setNextRequest(null), () => postman.setNextRequest('unknown'), () => postman.setNextRequest(), () => postman.setNextRequest('null'), () => {}][pm.info.iteration]()",
        }),
      ],
    },
    { iterations: 5 },
  ),
  skipRequest: same({
    item: [
      {
        name: 'Folder',
        event: events({ prerequest: [see('1'), 'pm.execution.skipRequest()', see('2')] }),
        item: [get('/a', { prerequest: see('3'), test: see('4') })],
      },
      get('/b', { prerequest: "pm.execution.setNextRequest('/d'); pm.execution.skipRequest()" }),
      get('/c'),
      get('/d', { prerequest: `setTimeout(() => pm.execution.skipRequest(), 1)` }),
    ],
  }),
  'an error before a request': same(
    {
      event: events({
        prerequest: `if (request.name === '/a') { pm.request.headers.add('X-A: 1'); pm.globals.set('g', 'set'); missing() }`,
      }),
      item: [get('/a', { prerequest: see('1'), test: see('2') }, { header: pairs({ 'X-G': '{{g}}' }) })],
    },
    { fails: true },
  ),
  'a syntax error': failing({ test: ')(' }),
  'an error in a timer': passing({ test: "setTimeout(() => { throw new Error('late') }, 1)" }),
  'an error in a callback': passing({
    test: "pm.sendRequest(pm.variables.get('base') + '/ping', (error, response) => response.json())",
  }),
  'a failed test after an error in a callback': failing({
    test: "setTimeout(() => missing(), 1); setTimeout(() => pm.test('a', () => pm.expect(1).to.eql(2)), 20)",
  }),
  // It ends newman, so no request follows.
  'an async test that fails': sameAsNewman(
    (base) =>
      JSON.stringify({
        variable: pairs({ base }),
        item: [get('/a', { test: "pm.test('a', async () => pm.expect(await Promise.resolve(1)).to.eql(2))" })],
      }),
    { fails: true },
  ),
  'a test with a callback that fails': failing({
    test: "pm.test('a', (done) => setTimeout(() => done(new Error('no')), 5))",
  }),
  'an old test that fails': failing({ test: "tests['a'] = [].length" }),
  'a request of a script without a response': failing({
    test: `pm.sendRequest('http://127.0.0.1:1/', (error) => { ${see('Boolean(error)')} })`,
  }),
  'async tests that pass': passing({
    test: [
      "pm.test('a', async () => pm.expect(await Promise.resolve(1)).to.eql(1))",
      "pm.test('b', (done) => pm.sendRequest(pm.variables.get('base') + '/ping', (error) => done(error)))",
      "pm.test.skip('c', () => pm.expect(1).to.eql(2))",
    ],
  }),
  'a status without a test': passing({ test: 'void 0' }, '/status/500'),
  sendRequest: passing({
    prerequest: [
      "const base = pm.variables.get('base')",
      "const login = { url: base + '/login', method: 'POST', header: { 'X-A': '{{g}}' }, body: { mode: 'raw', raw: '{{g}}' } }",
      "const form = { url: base + '/form', method: 'POST', body: { mode: 'formdata', formdata: [{ key: 'a', value: '1' }] } }",
      "const auth = { type: 'basic', basic: [{ key: 'username', value: 'u' }] }",
      "pm.sendRequest(login, (error, first) => pm.sendRequest(base + '/status/302', (error, second) => {",
      see('first.json()', 'first.code', 'first.status', "first.headers.get('content-type')", 'second.code'),
      'pm.sendRequest({ ...form, auth })',
      '}))',
    ],
  }),
  'a request without authentication': same({
    event: events({ prerequest: see('pm.request.auth?.type') }),
    item: [get('/a', {}, { auth: { type: 'noauth' } }), get('/b')],
  }),
  'objects in variables': same({
    item: [
      get('/a', { test: "pm.environment.set('ids', [1, 2]); pm.environment.set('hash', CryptoJS.MD5('a'))" }),
      get('/b', { test: "pm.environment.get('ids').shift()" }),
      get('/{{ids}}/{{hash}}'),
    ],
  }),
  'pm.response': passing(
    {
      test: see(
        ...[
          'code',
          'status',
          'reason()',
          'text()',
          'responseSize',
          'size().body',
          "headers.get('CONTENT-TYPE')",
          "headers.has('a')",
          'contentInfo().mimeType',
          'stream.length',
        ].map((part) => `pm.response.${part}`),
      ),
    },
    '/login',
  ),
  'pm.cookies': same(
    {
      item: [
        get('/first', { test: see("pm.cookies.get('s')") }),
        get('/login', {
          test: see(
            "pm.cookies.get('s')",
            "pm.cookies.has('s')",
            "pm.cookies.has('t')",
            'pm.cookies.toObject()',
            "postman.getResponseCookie('s').value",
          ),
        }),
        get('/set', { prerequest: "pm.cookies.jar().set(pm.variables.get('base'), 'own', '1', () => {})" }),
        get('/get', {
          test: `pm.cookies.jar().get(pm.variables.get('base'), 'own', (error, value) => { ${see('error', 'value')} })`,
        }),
        get(
          '/unset',
          { prerequest: "pm.cookies.jar().unset(pm.variables.get('base'), 'own', () => {})" },
          { header: pairs({ Cookie: 'h=1' }) },
        ),
      ],
    },
    { iterations: 2 },
  ),
  'old globals': same(
    {
      item: [
        post(
          '/login?a={{g}}',
          { mode: 'urlencoded', urlencoded: pairs({ a: '{{g}}' }) },
          {
            prerequest: see(
              'request.url',
              'request.data',
              'request.method',
              'request.name',
              'typeof responseBody',
              'typeof tests',
              'iteration',
            ),
            test: [
              "postman.setEnvironmentVariable('n', 5); postman.setEnvironmentVariable('zero', 0); postman.setGlobalVariable('o', { a: 1 })",
              "kept = 1; var local = 2; environment.direct = 'x';",
              see(
                'request.url',
                'request.data',
                'responseBody',
                'responseCode.code',
                'responseCode.name',
                "responseHeaders['content-type']",
                "postman.getResponseHeader('Content-Type')",
              ),
              see(
                "responseBody.has('token')",
                'typeof responseTime',
                'environment.n',
                'environment.e',
                "pm.environment.get('zero')",
                'globals.o',
                'xml2Json(\'<a b="1"><c>2</c></a>\')',
                "tv4.validate(1, { type: 'string' })",
              ),
            ],
          },
        ),
        get('/b', {
          prerequest: see('kept', 'typeof local', "pm.environment.get('direct')", 'environment', "atob('YQ==')"),
        }),
      ],
    },
    { files: { 'environment.json': scope('environment', { e: '1' }) } },
  ),
}
