// Collections whose scripts are translated. newman runs a collection as one user.
import assert from 'node:assert/strict'
import { runIn, STAMPEDE, writeFiles, type Case, type Cases } from '../programs.ts'
import { record } from '../recording-server.ts'
import { assertSameLoad } from '../same-load.ts'
import { describeFully, shop } from '../shop.ts'
import { runNewman } from './newman.ts'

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

function same(collection: object, { data = {}, fails = false } = {}): Case {
  return async (folder) => {
    writeFiles(folder, { 'c.json': JSON.stringify({ info: { name: 'shop' }, ...collection }), ...data })
    const args = (base: string, env: string, rows: string) => [
      'c.json',
      '-n',
      '3',
      env,
      `base=${base}`,
      ...Object.keys(data).flatMap((name) => [rows, name]),
    ]
    const theirs = await record((base) => runNewman(folder, args(base, '--env-var', '-d')), shop())
    const ours = await record(
      (base) => runIn(folder, [...STAMPEDE, ...args(base, '--env', '--csv'), '-c', '1', '-l', 'failures<1']),
      shop(),
    )
    assert.deepEqual([ours.result.code, theirs.result.code], fails ? [99, 1] : [0, 0], ours.result.output)
    assert.doesNotMatch(ours.result.output, /^warning:/m)
    // newman needs time for each script, but has no pauses.
    return assertSameLoad(ours.requests, theirs.requests, { describe: describeFully, toleranceMs: 5000 })
  }
}

export const cases: Cases = {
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
      data: {
        'rows.json':
          '[{"zip":"01234","n":1,"gift":true},{"zip":"5","n":2.5,"gift":true},{"zip":"6","n":0,"gift":false}]',
      },
    },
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
}
