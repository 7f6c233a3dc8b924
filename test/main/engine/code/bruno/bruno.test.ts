import { expect, test } from 'vitest'
import { record } from '../../../../peers/recording-server.ts'
import {
  BRUNO_COLLECTIONS,
  bru,
  bruFiles,
  bruRequest,
  brunoOutcomes,
  type BrunoCollection,
} from '../../../../support/bruno-collections.ts'
import { importBruno } from '../../../../support/bruno-import.ts'
import { brunoSite } from '../../../../support/bruno-site.ts'
import { runCode } from '../../../../support/code-run.ts'
import { describeWhole } from '../../../../support/whole-request.ts'

async function visit({ files, environment, iterations = 1 }: BrunoCollection, users = 1) {
  let site = ''
  const { requests, result } = await record(async (base) => {
    const { spec, skipped: notes } = await importBruno(files((site = base)), environment && { environment })
    const { load: _, imported: __, ...task } = spec
    return { notes, ...(await runCode({ ...task, cookies: 'user' }, { users, iterations })) }
  }, brunoSite())
  return { ...result, sent: requests.map((request) => describeWhole(request, 'bru', site)) }
}

// The data file of `rows` needs the command line.
test.each(Object.keys(BRUNO_COLLECTIONS).filter((name) => name !== 'rows'))('%s: as with bru run', async (name) => {
  const { sent, tests, notes } = await visit(BRUNO_COLLECTIONS[name])
  const verdicts = tests.flatMap(([test, problem]) =>
    test === 'status < 400' ? [] : `${problem === null ? 'pass' : 'fail'} ${test}`,
  )
  expect({ sent, verdicts: verdicts.toSorted() }).toEqual(brunoOutcomes()[name])
  expect(notes.map(({ what }) => what)).toEqual(name === 'bodies' ? ['broken'] : [])
})

test('an exception names the line of its file, in both formats', async () => {
  const { steps } = await visit(BRUNO_COLLECTIONS.errors)
  expect(steps.map(({ failure }) => failure)).toEqual([
    expect.stringMatching(/^before\.bru:14: ReferenceError: missing is not defined/),
    expect.stringMatching(/^after\.bru:13: TypeError/),
    null,
  ])
  const request = (base: string): string =>
    `info:\n  name: a\n  type: http\nhttp:\n  url: ${base}\nruntime:\n  scripts:\n    - type: after-response\n      code: 1\n    - type: tests\n      code: |-\n        let a\n        a.b`
  const yaml = await visit({
    files: (base) => ({ 'opencollection.yml': 'opencollection: 1.0.0', 'a.yml': request(base) }),
  })
  expect(yaml.steps[0].failure).toMatch(/^a\.yml:13: TypeError/)
})

test('users keep their variables and undeclared names apart while they wait', async () => {
  const files = bruFiles({
    login: bruRequest('post /login', {
      'script:post-response': "mine = res.body.token\nawait bru.sleep(5)\nbru.setEnvVar('token', mine)",
    }),
    use: bruRequest('get /use/{{token}}'),
  })
  const { sent } = await visit({ files }, 3)
  expect(sent.filter((one) => one.startsWith('GET')).toSorted()).toEqual(
    [1, 2, 3].map((n) => `GET /use/t${n} | cookie: s=${n}`),
  )
})

test('an error status is no error if an assertion expects it', async () => {
  const files = bruFiles({
    expected: bruRequest('get /status/404', { assert: 'res.status: eq 404' }),
    other: bruRequest('get /status/500', { assert: 'res.body.id: eq 7' }),
  })
  expect((await visit({ files })).steps.map(({ failure }) => failure)).toEqual([null, expect.stringContaining('500')])
})

test('a server that gives no token fails the step, and an API key in the query is sent as in the app', async () => {
  const files = bruFiles(
    {
      token: bruRequest('get /a auth: oauth2', {
        'auth:oauth2': 'grant_type: client_credentials\naccess_token_url: {{base}}/status/401\nclient_id: c',
      }),
      key: bruRequest('get /b?a=1 auth: apikey', { 'auth:apikey': 'key: k\nvalue: {{v}}\nplacement: queryparams' }),
    },
    {},
    ['v: 1&2'],
  )
  const { steps, sent } = await visit({ files })
  expect(steps[0].failure).toMatch(/OAuth 2\.0 token.*401/)
  expect(sent.at(-1)).toBe('GET /b?a=1&k=1%262')
})

test('scripts change the cookies of their user', async () => {
  const files = bruFiles({
    login: bruRequest('post /login', { tests: "await bru.cookies.jar().setCookie('{{base}}', 'own', 'yes')" }),
    both: bruRequest('get /both', { tests: "await bru.cookies.delete('s')" }),
    one: bruRequest('get /one'),
  })
  expect((await visit({ files })).sent.slice(1)).toEqual([
    'GET /both | cookie: s=1; own=yes',
    'GET /one | cookie: own=yes',
  ])
})

test('stored cookies replace those of the same name in a header, and an empty header', async () => {
  const files = bruFiles({
    login: bruRequest('post /login'),
    own: bruRequest('get /own', { headers: 'Cookie: s=old; a=1' }),
    empty: bruRequest('get /empty', { 'script:pre-request': "req.setHeader('Cookie', '')" }),
  })
  expect((await visit({ files })).sent.slice(1)).toEqual(['GET /own | cookie: a=1; s=1', 'GET /empty | cookie: s=1'])
})

test('an assertion that Bruno passes only because its expression throws fails, and says so', async () => {
  const { tests, log } = await visit({
    files: bruFiles({ a: bruRequest('get /a', { assert: 'res.body.a.b: isDefined' }) }),
  })
  expect(tests[0][1]).toMatch(/reading 'b'.*bru run passes this/)
  expect(log).toEqual([expect.stringMatching(/^warn: res.body.a.b: isDefined: .*bru run passes/)])
})

test('a request that calls itself ends with an error', async () => {
  const files = bruFiles({
    'collection.bru': bru({ 'script:pre-request': "await bru.runRequest('a')" }),
    a: bruRequest('get /a'),
  })
  expect((await visit({ files })).steps[0].failure).toMatch(/calls itself without end/)
})
