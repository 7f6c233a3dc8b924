import { expect, test } from 'vitest'
import { isBuiltInModule } from '../../../../src/main/script/api/modules/registry.ts'
import { createProgram } from '../../../../src/main/script/api/program.ts'
import { compileScript } from '../../../../src/main/script/compile/compile-script.ts'
import { ScriptedHost } from './scripted-host.ts'

const SCRIPT = `import http from 'k6/http'
import { check, group, sleep } from 'k6'
import { Trend } from 'k6/metrics'
import { randomItem } from 'https://jslib.k6.io/k6-utils/1.4.0/index.js'
import { baseUrl } from './settings.js'

export const options = { vus: 2, duration: '10s' }
const loginTime = new Trend('login_time', true)

export function setup() {
  return { token: http.post(\`\${baseUrl}/token\`).json('token') }
}

const login = (user) => {
  const response = http.post(\`\${baseUrl}/login\`, { user })
  loginTime.add(response.timings.duration)
  return response
}

export default function (data) {
  group('login', () => {
    check(login(randomItem(['ada'])), { 'logged in': (r) => r.status === 200 && r.json().name === 'ada' })
  })
  const pages = ['a', 'b'].map((page) => http.get(\`\${baseUrl}/\${page}\`, { headers: { token: data.token } }))
  if (pages.length === 2) sleep(1)
}
`

test('a k6 script runs as testers write it', async () => {
  const files: Record<string, string> = {
    'shop/test.js': SCRIPT,
    'shop/settings.js': `export const baseUrl = 'http://a.test'`,
  }
  const script = compileScript('shop/test.js', {
    read: (file) => files[file]!,
    resolve: (specifier) => (isBuiltInModule(specifier) ? null : specifier.replace('./', 'shop/')),
  })
  const input = { env: {}, options: {}, readFile: () => new Uint8Array() }
  const host = new ScriptedHost(({ url }) => ({ body: url.endsWith('/token') ? '{"token":"t1"}' : '{"name":"ada"}' }))

  const first = await createProgram(script, input)
  const { options, functions } = await first.readExports(() => {})
  expect(options).toEqual({ vus: 2, duration: '10s' })
  expect(functions).toEqual(expect.arrayContaining(['default', 'setup']))
  const { value } = await first.call('setup', host)

  const program = await createProgram(script, { ...input, options, setupData: JSON.stringify(value) })
  const user = await program.createUser(1, host)
  expect(await user.iterate({ ofUser: 0, ofRun: 0 })).toMatchObject({ error: null })
  expect(host.events).toEqual([
    'POST http://a.test/token',
    'enter login',
    'POST http://a.test/login',
    'trend login_time: 6',
    'check logged in: true',
    'leave',
    'GET http://a.test/a',
    'GET http://a.test/b',
    'pause 1000',
    'end of pause',
  ])
  expect(host.requests.at(-1)!.headers).toContainEqual(['token', 't1'])
})

test.each([
  'const copy = { ...page }',
  'const copy = Object.assign({}, null, page)',
  "const copy = { ...http.get('http://shop.test/') }",
  'const { body, ...copy } = page',
  'let body, copy; ({ body, ...copy } = (0, page))',
  'const copy = {}; for (const name in page) copy[name] = page[name]',
  'const pages = [page]; Object.keys(page); const copy = Object.fromEntries(Object.entries(pages[0]))',
])('a script copies the fields of a response with %s', async (code) => {
  const text = `import http from 'k6/http'
    export default () => { const page = http.get('http://shop.test/'); ${code}; return [copy.status, copy.json('a')] }`
  const script = compileScript('test.js', { read: () => text, resolve: () => null })
  const program = await createProgram(script, { env: {}, options: {}, readFile: () => new Uint8Array() })
  const host = new ScriptedHost(() => ({ status: 201, body: '{"a":1}' }))
  expect(await program.call('default', host)).toEqual({ error: null, value: [201, 1] })
})
