import { describe, expect, test } from 'vitest'
import { requestFileOf } from '../../../../../src/main/imports/collection-kinds.ts'
import { importText } from '../../../../../src/main/imports/import-text.ts'
import type { Imported, ImportInput } from '../../../../../src/shared/contract/contract.ts'
import { skippedOf } from '../../imported.ts'
import { recordingServer, runImported, type Answer } from '../../postman/collections.ts'

type Files = Record<string, string | Uint8Array>

const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g

/** Makes the task execute code, without telling the tool of the file. */
const LAST = '\n###\nGET /last-{{$timestamp 1 y}}'

function read(text: string, others: Files = {}, options: Partial<ImportInput> = {}): Promise<Imported> {
  const files = Object.entries({ 'main.http': text, ...others }).map(([path, content]) => ({
    path: `shop/${path}`,
    base64: Buffer.from(content).toString('base64'),
  }))
  const input = { format: 'auto', text: '', files, collection: 'shop/main.http', ...options } as const
  return importText(input)
}

function answer(url: string): Answer {
  if (url === '/xml') return { body: '<order id="9"><sku>a</sku></order>' }
  const body = '{"id":7,"zip":"8","token":"t1","user":{"name":"Ada"},"items":[{"id":1,"n":0},{"id":2,"n":4}]}'
  return { status: url === '/missing' ? 404 : 200, headers: { 'content-type': 'application/json', etag: 'e1' }, body }
}

async function run(text: string, { files = {} as Files, executes = false, iterations = 1 } = {}) {
  const { base, sent } = await recordingServer(answer)
  const result = await read(`@host = ${base}\n${text}${executes ? LAST : ''}`, files)
  const { steps, ...rest } = await runImported(result, iterations)
  const failures = steps.flatMap(({ failure }) => failure ?? [])
  return {
    ...rest,
    sent: sent.filter((one) => !one.startsWith('/last-')),
    failures,
    isPlain: result.spec.code === undefined,
    skipped: skippedOf(result),
  }
}

describe.each([false, true])('a file without scripts (executed: %s)', (executes) => {
  const sends = async (text: string, files: Files = {}, needsCode = executes): Promise<string[]> => {
    const { sent, failures, isPlain, skipped } = await run(text, { files, executes })
    expect({ failures, isPlain, skipped }).toEqual({ failures: [], isPlain: !needsCode, skipped: {} })
    return sent
  }

  test('sends no question mark without a query', async () => {
    expect(await sends('GET {{host}}/a?')).toEqual(await sends('GET {{host}}/a'))
  })

  test('has comments, continued URLs, and examples of responses', async () => {
    const text = `/*\nGET /no\n*/\nget {{host}}/a/:id HTTP/1.1\n  /b\n  ?c=1\n&d=2\n// X-Off: 1\nX-On : 1\n\nHTTP/1.1 200 OK\n\n{}
### Second\nPOST /e\n\n\n one\n# no\n\ntwo\n\n>> out.json\n`
    expect(await sends(text)).toEqual(['/a/:id/b?c=1&d=2 | x-on: 1', '/e |  one\n\ntwo'])
  })

  test('takes values from named requests, which are sent first', async () => {
    const text = `@token = {{login.response.body.$.token}}
POST /use/{{login.response.body.$.items[?(@.n > 0)].id}}/{{xml.response.body.//order/@id}}
Authorization: Bearer {{token}}\nX-Tag: {{login.response.headers.ETag}}\n\n{{login.response.body.user}}
###\n# @name login\nGET /login\n###\n// @name = xml\nGET /xml`
    expect(await sends(text)).toEqual([
      '/login',
      '/xml',
      '/use/2/9 | authorization: Bearer t1 | x-tag: e1 | {"name":"Ada"}',
    ])
  })

  test('computes a variable for each request, but in httpyac once', async () => {
    const text = '@id = {{$guid}}\n###\nGET /{{id}}/{{id}}/{{$guid}}\n###\nGET /{{id}}\n'
    const pattern = async (more: string): Promise<number[]> => {
      const ids = (await sends(text + more, {}, executes || more !== '')).join().match(UUID)!
      return ids.map((id) => ids.indexOf(id))
    }
    expect([await pattern(''), await pattern('?? status == 200')]).toEqual([
      [0, 0, 2, 3],
      [0, 0, 2, 0],
    ])
  })

  test('has random values and dates', async () => {
    const [sent] = await sends(
      `GET /{{$randomInt 4 5}}/{{$random.hexadecimal(3)}}/{{$timestamp -1 d}}
X-A: {{$datetime "dd.MM.yyyy"}}\nX-B: {{$datetime rfc1123 1 h}}\n###\nGET /`,
    )
    expect(sent).toMatch(
      /^\/4\/[\dA-F]{3}\/\d{10} \| x-a: \d\d\.\d\d\.\d{4} \| x-b: \w{3}, \d\d \w{3} \d{4} [\d:]{8} GMT$/,
    )
  })

  test('uses the definition above a request, and follows @ref and @forceRef', async () => {
    const text = `###\n# @ref a\n@n = 1\n@path = {{n}}x\nGET /first/{{n}}/{{a.user.name}}
###\n# @name a\nGET /a\n###\n# @forceRef a\n@n = {{n}}2\nGET /last/{{n}}/{{path}}`
    expect(await sends(text)).toEqual(['/a', '/first/1/Ada', '/a', '/a', '/last/12/1x'])
  })

  test('encodes logins and forms', async () => {
    const text = `@login = ada:a b\n@mail = a%40b\nPOST /\nAuthorization: Basic {{login}}
Content-Type: application/x-www-form-urlencoded\n\na = b c &\nmail={{mail}}\n&d={{%login}}
###\nGET /\nAuthorization: Basic ada x\n###\nGET /\nAuthorization: Basic YTpi`
    expect(await sends(text, {}, true)).toEqual([
      `/ | authorization: Basic ${btoa('ada:a b')} | a=b%20c&mail=a%40b&d=ada%3Aa%20b`,
      `/ | authorization: Basic ${btoa('ada:x')}`,
      '/ | authorization: Basic YTpi',
    ])
  })

  test('sends files, parts and GraphQL', async () => {
    const text = `@n = 1\nPOST /\n\n<@ ./a.txt\n###\nPOST /\nContent-Type: multipart/form-data; boundary=b\n
--b\nContent-Disposition: form-data; name="f"; filename="x.bin"\n\n< ./b.bin\n--b--
###\nGRAPHQL /\n\nquery Q($n: Int) {\n\n a }\n\n{"n": {{n}}}`
    expect(await sends(text, { 'a.txt': 'n={{n}}', 'b.bin': Buffer.from([0, 65]) })).toEqual([
      '/ | n=1',
      expect.stringMatching(/name="f"; filename="x.bin"\r\n.*\r\n\r\n\0A\r\n/),
      expect.stringMatching(/^\/ \| \{"query":"query Q\(\$n: Int\) \{\\n\\n a \}",.*"variables":\{"n": 1\}/),
    ])
  })

  test.each([
    ['status == 200', 'status != 200'],
    ['body id == 7', 'body id == 70'],
    ['body zip == 8', 'body zip != 8'],
    ['body user.name equals Ada', 'body user.name == Bob'],
    ['body items.length >= 2', 'body items.length > 2'],
    ['body items[1].n exists', 'body items[0].n exists'],
    ['body items contains "n":4', 'body token endsWith t'],
    ['header etag startsWith e', 'header other exists'],
    ['body matches "id":\\d', 'body id isString'],
  ])('passes ?? %s and fails ?? %s', async (right, wrong) => {
    const { failures } = await run(`###\nGET /\n?? ${right}\n###\nGET /\n?? ${wrong}`, { executes })
    expect(failures).toHaveLength(1)
    expect((await run(`###\nGET /\n?? ${right}\n###\nGET /`, { executes })).failures).toEqual([])
  })
})

test('the scripts of JetBrains set variables for all requests or for one, and test', async () => {
  const text = `@n = file\n< {% request.variables.set('n', crypto.md5().updateWithText(request.body.tryGetSubstituted()).digest().toHex()) %}
POST /{{n}}\n\n{{n}}\n\n> after.js\n###\nGET /{{n}}/{{user.name}}/{{id}}\n###\nGET /missing
> {%\n client.test('gone', () => client.assert(response.status === 404))\n client.exit()\n nothing()\n%}`
  const script = `client.global.set('user', response.body.user); client.global.set('id', jsonPath(response.body, '$.items[1].id'))`
  const { sent, tests, failures, skipped } = await run(text, { files: { 'after.js': script } })
  expect(sent).toEqual([expect.stringMatching(/^\/8c7dd922ad47494fc02c388e12c00eac /), '/file/Ada/2', '/missing'])
  expect([tests.at(-1), failures, skipped]).toEqual([['gone', null], [], {}])
})

test('the scripts of httpyac export values, and each iteration begins with those of the file', async () => {
  const text = `@n = 1\n{{+request\n request.headers['X-Path'] = request.url.split('/').pop()\n}}
###\n# @name login\nGET /{{n}}\n\n{{\n exports.n = Number(n) + response.parsedBody.id\n var host = 0\n}}\n@zip = {{response.parsedBody.zip}}
###\n# @disabled n > 1\nGET /never\n###\nGET /{{n * 2}}-{{zip}}-{{login.token.toUpperCase()}}\n?? js response.parsedBody.id > 1 == true`
  const { sent, failures } = await run(text, { iterations: 2 })
  const once = ['/1 | x-path: 1', '/16-8-T1 | x-path: 16-8-T1']
  expect([sent, failures]).toEqual([[...once, ...once], []])
})

test('environments have shared, private and nested values, and the task gets only those that are used', async () => {
  const files = {
    'http-client.env.json':
      '{"$shared":{"v":"1","a":"no"},"dev":{"a":"dev","own":"no","user":{"id":3},"p":"no"},"prod":{}}',
    'http-client.private.env.json': '{"dev":{"p":"private","unused":"x"}}',
    '.vscode/settings.json': '{ // Comment\n"rest-client.environmentVariables": {"dev": {"w": "{{$shared v}}"},},}',
    '.env': 'KEY=k\nOTHER=x',
  }
  const text = '@own = file\nGET http://shop.test/{{a}}{{own}}{{user.id}}{{p}}{{w}}{{$dotenv KEY}}{{$processEnv SHOP}}'
  const result = await read(text, files, { environment: 'dev' })
  expect([result.namedEnvironments, result.spec.vars, result.spec.env, skippedOf(result)]).toEqual([
    ['dev', 'prod'],
    { a: 'dev', own: 'file', user_id: '3', w: '1' },
    { p: 'private', KEY: 'k', SHOP: '' },
    { '{{SHOP}}': 'no-value' },
  ])
})

test('a variable of a request hides a global one, and an object is sent as JSON', async () => {
  const script = `client.global.set('a', 1); request.variables.set('a', { b: client.global.get('a') + 1 })
request.variables.set('c', request.variables.get('a').b + client.global.get('a'))`
  expect((await run(`< {% ${script} %}\nPOST /{{a.b}}/{{c}}\n\n{{a}}`)).sent).toEqual(['/2/3 | {"b":2}'])
})

test('steps are named by the first line of their heading, without variables', async () => {
  const text = '### ===\n### Log in\n### twice\nGET /a HTTP/1.1\n### @name {{a}}\nGET /b\n###\nPUT {{host}}/{{host}}?c'
  const { spec } = await read(`@host = http://shop.test\n${text}`)
  expect(spec.steps!.map(({ name }) => name)).toEqual(['Log in', '{a}', 'PUT /{host}'])
})

test('an AWS signature takes its service and region from the host', async () => {
  const { spec } = await read('GET https://sqs.eu-west-1.amazonaws.com/\nAuthorization: AWS id key')
  expect(spec.steps?.[0].auth ?? spec.auth).toMatchObject({ service: 'sqs', region: 'eu-west-1' })
})

test('only httpyac keeps the spaces after a value', async () => {
  const valueOf = async (more: string): Promise<unknown> =>
    (await read(`@a = b \nPOST http://shop.test/\n\n{{a}}\n${more}`)).spec.vars
  expect([await valueOf(''), await valueOf('?? status == 200')]).toEqual([{ a: 'b' }, { a: 'b ' }])
})

test('a JetBrains file that replaces a value of the environment is told so', async () => {
  const text = '@a = 1\n@b = {{b}}\n@c = other\nGET http://shop.test/{{a}}{{b}}{{c}}{{$uuid}}'
  const files = { 'http-client.env.json': '{"dev":{"a":1,"b":"2","c":"3"}}' }
  expect(skippedOf(await read(text, files))).toEqual({ '{{c}}': 'over-environment' })
})

test('the password of a single login stays a secret variable', async () => {
  const text = 'GET http://shop.test/a\nAuthorization: Basic ada {{$dotenv PW}}\n###\nGET http://shop.test/b'
  const { spec } = await read(text, { '.env': 'PW=x' })
  expect([spec.steps![0]!.request.headers['Authorization'], spec.env]).toEqual([
    'Basic {{base64 "ada:" env.PW}}',
    { PW: 'x' },
  ])
})

test('a value that is made from a secret is a secret, and .env.production is used only if it is chosen', async () => {
  const files = { '.env': 'K=local', '.env.production': 'K=real' }
  const envOf = async (environment?: string): Promise<unknown> =>
    (await read('@query = k={{$dotenv K}}\nGET http://shop.test/?{{query}}', files, { environment })).spec.env
  expect([await envOf(), await envOf('production')]).toEqual([{ query: 'k=local' }, { query: 'k=real' }])
})

test.each([
  ['Digest ada a b', { type: 'digest', username: 'ada', password: 'a b' }],
  ['NTLM ada b', { type: 'ntlm', username: 'ada', password: 'b' }],
  ['AWS id key region:eu-west-1 service:s3', { type: 'aws', accessKeyId: 'id', region: 'eu-west-1', service: 's3' }],
  ['oauth2 client_credentials shop', { type: 'oauth2', tokenUrl: 'http://shop.test/token' }],
  ['Bearer {{$auth.token("shop")}}', { type: 'oauth2', clientId: 'id', clientSecret: 'private' }],
])('Authorization: %s is a login', async (value, auth) => {
  const client = { 'Grant Type': 'Client Credentials', 'Token URL': 'http://shop.test/token', 'Client ID': 'id' }
  const files = {
    'http-client.env.json': JSON.stringify({ dev: { Security: { Auth: { shop: client } } } }),
    'http-client.private.env.json': '{"dev":{"Security":{"Auth":{"shop":{"Client Secret":"private"}}}}}',
    '.env': 'shop_tokenEndpoint=http://shop.test/token\nshop_clientId=id\nshop_clientSecret=s',
  }
  const { spec } = await read(`GET http://shop.test/ HTTP/1.1\nAuthorization: ${value}`, files)
  expect([spec.auth, spec.request.headers['Authorization']]).toEqual([expect.objectContaining(auth), undefined])
})

test.each([
  ['@n = 1\nGET /{{n}}\n###\n@n = 2\nGET /{{n}}', { '@n': 'redefined' }],
  [
    '# @timeout 5\n# @loop for 3\nGET / HTTP/2',
    { '@timeout 5': 'one-timeout', 'GET /: @loop': 'unread-setting', 'HTTP/2': 'http-version' },
  ],
  [
    'run #login\nGET /\n###\nWEBSOCKET ws://shop.test/chat',
    { 'main.http:2': 'not-understood', 'WEBSOCKET /chat': 'not-http' },
  ],
  [
    '# @prompt otp\nGET /{{otp}}{{$aadToken}}{{$what}}',
    { '{{otp}}': 'no-value', '{{aadToken}}': 'no-value', '{{$what}}': 'dynamic' },
  ],
  [
    '# @ref other\nPOST /\n\n< ../secret.txt\n?? size > 1',
    { '@ref other': 'no-reference', '../secret.txt': 'unreadable', 'main.http:6': 'check' },
  ],
  ['GET /\n\n> {%\n xpath(response.body)\n%}', { 'xpath (main.http, line 5)': 'missing-api' }],
  ['@a = {{b}}\n@b = {{a}}\nGET /{{a}}', { '{{a}}': 'no-value' }],
])('what is not executed is named: %j', async (text, skipped) => {
  expect(skippedOf(await read(`@host = http://shop.test\n${text}`))).toEqual(skipped)
})

test.each([
  ['GET http://shop.test/a\nAccept: */*\n\n###\nPOST http://shop.test/b\n@body.json\n', undefined],
  ['### Open\nPOST http://shop.test/a\n\n### Read\nGET http://shop.test/b\n', 'http'],
  ['{"method":"GET","url":"http://shop.test/a"}\n', undefined],
  ['GET http://shop.test/a\nAuthorization: Bearer {{token}}\n', 'http'],
  ['GET http://shop.test/a\nAuthorization: Basic YTpi\n', undefined],
  ['GET http://shop.test/a\nAuthorization: Basic ada secret\n', 'http'],
  ['< {% client.log(1) %}\nhttp://shop.test/a\n', 'http'],
])('vegeta targets stay targets in a file named .http: %j', (text, format) => {
  expect(requestFileOf('targets.http', text)?.format).toBe(format)
})
