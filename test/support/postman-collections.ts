// Postman collections that show its rules. `test/peers/postman` runs them beside newman.
import { readFileSync } from 'node:fs'
import type { Recorded } from '../peers/recording-server.ts'
import { describeWhole } from './whole-request.ts'

export interface PostmanCollection {
  document: (base: string) => string
  iterations?: number
  fails?: boolean
  /** `rows.csv` or `rows.json`. */
  files?: Record<string, string>
  /** What the only warning of a run says. */
  warns?: RegExp
}

/** What newman has sent for each collection. */
export function newmanOutcomes(): Record<string, string[]> {
  return JSON.parse(readFileSync(new URL('newman-outcomes.json', import.meta.url), 'utf8'))
}

/** In a query, `+` and `%20` are the same, and so are braces and their escapes. */
export function describedForNewman(
  request: Pick<Recorded, 'method' | 'url' | 'headers' | 'body'>,
  base: string,
): string {
  const url = request.url.replace(/\?.*/, (query) =>
    query.replaceAll('+', '%20').replace(/%7[BD]/g, decodeURIComponent),
  )
  return describeWhole({ ...request, url }, 'newman', base)
}

/** The same collection with a script that does nothing. */
export function withExecutedScripts(text: string): string {
  const { event = [], ...collection } = JSON.parse(text)
  return JSON.stringify({ ...collection, event: [...event, { listen: 'prerequest', script: { exec: ';' } }] })
}

const get = (path: string, test = '', request = {}, prerequest = '') => ({
  name: path,
  request: { url: `{{base}}${path}`, ...request },
  event: Object.entries({ test, prerequest }).map(([listen, exec]) => ({ listen, script: { exec } })),
})
const post = (path: string, body: object) => get(path, '', { method: 'POST', body })
const pairs = (values: object) => Object.entries(values).map(([key, value]) => ({ key, value }))
const json = (raw: string) => ({ mode: 'raw', raw, options: { raw: { language: 'json' } } })
const expects = (status: number) => `pm.test('status', () => pm.response.to.have.status(${status}))`
const LOGIN = get(
  '/login',
  "const { token, id } = pm.response.json(); pm.globals.set('token', token); pm.globals.set('id', id)",
)

const form = (values: object) => ({ mode: 'urlencoded', urlencoded: pairs(values) })
const AS_JSON = pairs({ 'Content-Type': 'application/json' })

function same(
  { variable = [], ...rest }: { variable?: object[]; item: object[] },
  more: Partial<PostmanCollection> = {},
): PostmanCollection {
  const document = (base: string) =>
    JSON.stringify({ info: { name: 'shop' }, variable: [...pairs({ base }), ...variable], ...rest })
  return { document, iterations: 3, ...more }
}

const once = (item: object[], more: Partial<PostmanCollection> = {}, variable: object[] = []) =>
  same({ item, variable }, { iterations: 1, ...more })

const withId = (path: string, variable: object[]) => ({
  name: path,
  request: { method: 'DELETE', url: { raw: `{{base}}/${path}`, host: ['{{base}}'], path: path.split('/'), variable } },
})

const OF_SUGAR = `[2, 3].each(n => { seen.push(n) }) # [1, 2, 3].each(n => { seen.push(n); return n < 2 })
  [1, 2, 3].each(n => { seen.push(n) }, 1, true) # [1, 2, 3].first() # [1, 2, 3].first(2) # [1, 2, 3].last() # [1, 2, 3].last(5)
  [1, 2, 3].from(1) # [1, 2, 3].to(1) # [[].isEmpty(), [null].isEmpty(), [0].isEmpty()] # rows.count() # rows.count({ k: 'a' })
  ['ab', 'c'].count(/a/) # rows.findAll(r => r.n > 1) # [[1, 1].all(1), [1, 2].any(2), rows.none({ n: 9 })] # rows.sum('n')
  [[].sum(), [1, 2].sum(), rows.average(r => r.n)] # rows.min('n') # rows.max('n') # [3, 1, 3].max(n => n, true) # [].min()
  ['a', 'bb'].max('length') # [1].clone() # [0, null, [NaN, 1], ''].compact() # [0, 1, ''].compact(true) # rows.unique('k')
  [{ a: 1 }, { a: 1 }, 1, '1'].unique() # [1, [2, [3]]].flatten() # [1, [2, [3]]].flatten(1) # [1, 2].add([3, 4], 1) # [1].insert(2)
  [1, 2].add(3, -1) # [1].include(2) # [1, 2, 3].exclude(1, 3) # [1, 2, 1].remove(1) # [1, 2].union([2, 3]) # [1, 2, 2].intersect([2])
  [1, 2, 1].subtract([2], 3) # 'abc'.each() # 'a1b2'.each(/\\d/, d => d + '!') # 'aA.'.each('a') # 'abc'.first() # 'abc'.last(2)
  'abc'.from(1) # 'abc'.to(-1) # 'ac'.add('b', 1) # 'a'.insert('b') # 'aba'.remove('a')
  'abc'.reverse() # ' a  b '.compact() # 'ab'.shift(1) # [' '.isBlank(), 'abc'.has('b')] # Object.keys([1])`.split(
  / # |\n */,
)

export const POSTMAN_COLLECTIONS: Record<string, PostmanCollection> = {
  'login and cookies': same({
    item: [
      LOGIN,
      {
        name: 'account',
        auth: { type: 'bearer', bearer: pairs({ token: '{{token}}' }) },
        item: [get('/users/{{id}}'), get('/public', '', { auth: { type: 'noauth' } })],
      },
      get('/basic', '', { auth: { type: 'basic', basic: pairs({ username: 'ada', password: '{{token}}' }) } }),
      get('/status/302'),
    ],
  }),
  bodies: same({
    variable: pairs({ city: 'Köln & Ulm', quoted: 'a \\"b\\"' }),
    item: [
      post('/json?q={{city}}', json('{"city": "{{city}}", "text": "{{quoted}}"}')),
      post('/form', { mode: 'urlencoded', urlencoded: pairs({ a: 'ü&=', b: '' }) }),
      post('/graphql', { mode: 'graphql', graphql: { query: '{ me }', variables: '{"a":1}' } }),
      { ...post('/plain', json('{}')), protocolProfileBehavior: { disabledSystemHeaders: { 'content-type': true } } },
      get('/pruned', '', { body: json('{}') }, "pm.request.headers.add({ key: 'X-A', value: 'b' })"),
    ],
  }),
  'rows of JSON': same(
    { item: [post('/orders/{{zip}}', json('{"zip":"{{zip}}","n":{{n}},"gift":{{gift}}}')), get('/done')] },
    {
      files: {
        'rows.json':
          '[{"zip":"01234","n":1,"gift":true},{"zip":"5","n":2.5,"gift":true},{"zip":"6","n":0,"gift":false}]',
      },
    },
  ),
  'values that break a body': once(
    [
      post('/json', json('{"note":"{{note}}","size":"{{size}}"}')),
      post('/xml', { mode: 'raw', raw: '<a>{{note}} {{size}}</a>', options: { raw: { language: 'xml' } } }),
      post('/graphql', {
        mode: 'graphql',
        graphql: { query: '{ a(b: {{note}}, c: {{path}}) }', variables: '{"size":"{{size}}"}' },
      }),
    ],
    { files: { 'rows.csv': 'note,path\n"say ""hi""",a\\b\n' } },
    pairs({ size: '5" & more' }),
  ),
  'token of a page': same({
    item: [
      get(
        '/page',
        `const m = pm.response.text().match(/(content)="(\\w+)"/); if (m && m[2]) pm.globals.set('csrf', m[2])`,
      ),
      get('/save?csrf={{csrf}}'),
    ],
  }),
  'optional values': same({
    variable: pairs({ next: 'first' }),
    item: [
      get('/page/1', "const { next } = pm.response.json(); if (next) pm.collectionVariables.set('next', next)"),
      get('/page/2', "pm.globals.set('token', pm.response.json().token)"),
      get('/items', "if (pm.response.json().token) pm.globals.set('token', pm.response.json().token)"),
      get('/{{next}}/{{token}}'),
    ],
  }),
  'a failed test': same({ item: [get('/status/500', expects(200)), get('/after')] }, { fails: true }),
  'an expected status': same({ item: [get('/status/500', expects(500)), get('/after')] }),
  'path variables without a value': once([
    withId('gardeners/:id', pairs({ id: '' })),
    withId('beds/:bed/:plant.json/:unknown', pairs({ bed: '7', plant: '' })),
  ]),
  'added headers': once([
    get('/plain'),
    get('/own', '', { header: pairs({ Accept: 'text/html', 'Cache-Control': 'max-age=5', 'User-Agent': 'mine' }) }),
    { ...get('/off'), protocolProfileBehavior: { disabledSystemHeaders: { accept: true, 'accept-encoding': true } } },
    { ...get('/cached'), protocolProfileBehavior: { disabledSystemHeaders: { 'cache-control': true } } },
    get('/browser', '', { header: pairs({ 'Sec-Fetch-Site': 'same-origin', DNT: '1', Connection: 'keep-alive' }) }),
  ]),
  'type of a form': once([
    get('/old', '', { method: 'POST', header: AS_JSON, body: form({ a: '1' }) }),
    get('/empty', '', { method: 'POST', header: AS_JSON, body: form({}) }),
    get('/charset', '', {
      method: 'POST',
      header: pairs({ 'Content-Type': 'application/x-www-form-urlencoded; charset=utf-8' }),
      body: form({ a: '1' }),
    }),
    {
      ...get('/kept', '', { method: 'POST', header: AS_JSON, body: form({ a: '1' }) }),
      protocolProfileBehavior: { disabledSystemHeaders: { 'content-type': true } },
    },
  ]),
  'type of a form by scripts': once([
    get(
      '/set',
      '',
      { method: 'POST', body: form({ a: '1' }) },
      "pm.request.headers.upsert({ key: 'Content-Type', value: 'text/plain' })",
    ),
  ]),
  'requests of scripts': once([
    get(
      '/first',
      `pm.sendRequest({ url: pm.variables.get('base') + '/sent', method: 'POST', header: ${JSON.stringify(AS_JSON)}, body: ${JSON.stringify(form({ a: '1' }))} }, () => {})`,
    ),
  ]),
  'logins with empty parts': once(
    [
      { type: 'basic', basic: pairs({ username: '', password: 'key-123' }) },
      { type: 'basic', basic: [] },
      { type: 'bearer', bearer: pairs({ token: '' }) },
      { type: 'apikey', apikey: pairs({ key: 'X-Key', value: '' }) },
    ].map((auth, i) => get(`/${i}`, '', { auth })),
  ),
  'methods of lists and texts': once([
    get(
      '/seen',
      '',
      { method: 'POST', body: { mode: 'raw', raw: '{{seen}}' } },
      `const seen = [], rows = [{ k: 'a', n: 2 }, { k: 'b', n: 1 }, { k: 'a', n: 3 }];
      ${OF_SUGAR.map((one) => `try { seen.push(JSON.stringify(${one})) } catch (error) { seen.push(error.name) }`).join('\n')}
      pm.variables.set('seen', seen.join(' '))`,
    ),
  ]),
  placeholders: once(
    [post('/templates/{{kind}}?of={{plant}}', json('{"text":"Dear {{1}}, your {{plant}} has come. {{greeting}}"}'))],
    {},
    pairs({ greeting: 'Bye, {{First Name}}' }),
  ),
  'tokens and keys without a value': once(
    [
      get('/bearer', '', { auth: { type: 'bearer', bearer: pairs({ token: '{{card}}' }) } }),
      get('/key', '', { auth: { type: 'apikey', apikey: pairs({ key: 'X-Key', value: '{{gate}}' }) } }),
      get('/header', '', { header: pairs({ 'X-Hook': '{{hookSecret}}' }) }),
    ],
    { warns: /\{\{hookSecret\}\}.*This secret has no value/ },
  ),
  'a placeholder that a script asks for': once([
    get('/{{plant}}/{{has}}', '', {}, "pm.variables.set('has', String(pm.variables.get('plant')))"),
  ]),
  'what Postman does not send either': once(
    [
      {
        ...get(
          '/login',
          "const j = pm.response.json(); if (j.token) pm.collectionVariables.set('api_token', j.token)",
          { header: [{ key: 'X-Debug', value: '1', disabled: true }] },
        ),
        response: [{ name: 'ok', code: 200, body: '{}' }],
      },
      get('/plants', "pm.collectionVariables.unset('api_token')", {
        header: pairs({ 'X-Token': '{{api_token}}', Authorization: 'old' }),
        auth: { type: 'bearer', bearer: pairs({ token: 'new' }) },
      }),
    ],
    {},
    pairs({ api_token: '' }),
  ),
  'numbers in quotes': once([get('/customers/{{zip}}/{{n}}')], {
    files: { 'rows.csv': 'zip,n,unused\n"01067",5,007\n' },
  }),
}
