import { expect, test } from 'vitest'
import {
  authForm,
  withAuthSecrets,
  withoutAuthSecrets,
} from '../../../../src/renderer/src/editor/connection/auth-form.ts'
import { withSecrets, formWithoutSecrets } from '../../../../src/renderer/src/editor/draft/form-secrets.ts'
import { emptyForm, importInto, specInput, taskForm } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { SPEC } from '../../synthetic-run.ts'

test('keeps a task unchanged when it is opened and saved', () => {
  const spec = requireTaskSpec({
    ...SPEC,
    abortOnFail: true,
    transport: { connectionScope: 'user' },
    tags: { team: 'pay' },
    request: { ...SPEC.request, headers: { accept: ['a/b', 'c/d'], 'x-y': 'z' } },
  })
  expect(requireTaskSpec(specInput(taskForm(spec)))).toEqual(spec)
})

test('keeps the fields of a step that have no control in the editor', () => {
  const { request: _, ...task } = SPEC
  const request = { method: 'GET', url: 'http://127.0.0.1/', headers: {} }
  const spec = requireTaskSpec({
    ...task,
    steps: [
      { name: 'page', request, embedded: { parallel: 4 } },
      { name: 'login', request, follow: false },
    ],
  })
  expect(requireTaskSpec(specInput(taskForm(spec)))).toEqual(spec)
})

test('keeps requests, variables and data unchanged for every protocol', () => {
  const users = { csv: 'users.csv', mode: 'unique', content: 'id,name\n1,Ada\n2,Bo\n' }
  const tasks = [
    { request: { url: 'tcp://127.0.0.1:6379', send: 'PING\r\n', expect: 'until "\\r\\n"' } },
    { request: { url: 'tls://h:1', sendHex: '0d0a', expect: 'bytes 7' } },
    {
      request: {
        url: 'ws://h/room',
        headers: { 'sec-websocket-protocol': 'chat' },
        send: 'a\nb',
        expect: 'contains "b"',
      },
    },
    { request: { url: 'wss://h/', sendBase64: 'AAEC', expect: 'echo' } },
    {
      request: {
        url: 'grpcs://h:1/shop.Orders/Get',
        headers: { 'x-tenant': 'a' },
        message: '{"id":1}',
        proto: 'shop.proto',
        descriptor: 'CgA=',
      },
      checks: ['grpc-status in OK,NOT_FOUND'],
    },
    {
      request: { method: 'POST', url: 'http://h/', form: { user: 'ada', tag: ['a', 'b'] } },
      auth: { type: 'basic', username: 'ada', password: 'p' },
    },
    {
      request: {
        method: 'PUT',
        url: 'http://h/',
        multipart: [
          { name: 'title', value: 'x' },
          { name: 'file', base64: 'AAEC', filename: 'a.bin', contentType: 'image/png' },
        ],
      },
      auth: {
        type: 'oauth2',
        tokenUrl: 'http://h/token',
        clientId: 'c',
        clientSecret: 's',
        scope: 'read',
        credentialsIn: 'body',
      },
    },
    {
      request: { url: 'http://h/' },
      auth: { type: 'api-key', name: 'X-Key', in: 'query', value: '{{env.KEY}}' },
      env: { KEY: 'k' },
      transport: { resolve: ['h:80:127.0.0.1'], connectTo: ['h:80:g:8080'] },
    },
    {
      steps: [
        {
          name: 'login',
          request: { method: 'POST', url: 'http://h/login', body: '{}' },
          extract: {
            token: '$.token',
            id: 'body "id=(\\\\d+)"',
            to: 'header location "/o/(.*)"',
            s: 'cookie session',
            code: 'status',
          },
          checks: ['status == 201'],
          thinkTime: '1s-3s',
          onFailure: 'continue',
        },
        { name: 'list', request: { url: 'http://h/{{step.id}}', headers: { authorization: 'Bearer {{step.token}}' } } },
      ],
      cookies: false,
      checks: ['duration < 1s'],
    },
    {
      load: { connections: 5, duration: '1m' },
      steps: [
        { name: 'login', once: 'user', request: { url: 'http://h/login' } },
        { name: 'css', request: { url: 'http://h/css' } },
        { name: 'logo', request: { url: 'http://h/logo' } },
      ],
      flow: [{ parallel: ['css', 'logo'] }],
      cookies: 'user',
    },
    {
      steps: [
        { name: 'a', request: { url: 'http://h/a' }, weight: 3 },
        { name: 'b', request: { url: 'http://h/b' } },
      ],
      stepOrder: 'weighted',
    },
    {
      steps: [
        { name: 'login', request: { url: 'http://h/login' }, extract: { role: '$.role' } },
        { name: 'browse', request: { url: 'http://h/products' } },
      ],
      flow: [
        'login',
        { repeat: '2-5', do: ['browse'] },
        { if: 'step.role == "admin"', do: ['browse'], else: [{ choose: [{ weight: 3, do: ['browse'] }, { do: [] }] }] },
      ],
    },
    {
      steps: [
        {
          request: { url: 'http://h/' },
          extract: {
            a: 'input "user name"',
            b: 'meta csrf',
            c: 'body "a(b)" last',
            d: '$.a[*].b random',
            css: 'css "a" @href',
            xpath: 'xpath "//m:a" xmlns:m="urn:m"',
            slice: '$.a[1:]',
            e: 'input x 2',
          },
        },
      ],
    },
    { request: { url: 'http://h/events', stream: 'sse', expect: 'events 10' } },
    { request: { url: 'http://h/big', stream: 'chunks' } },
    {
      request: {
        url: 'http://h/{{users.id}}',
        headers: { authorization: 'Bearer {{env.TOKEN}}', 'x-region': '{{vars.region}}' },
      },
      vars: { region: 'eu' },
      env: { TOKEN: 's3cret' },
      draw: { id: '{{int 1 5}}', name: 'user {{draw.id}}' },
      data: { users },
    },
    {
      request: { url: 'http://h/{{big.id}}' },
      data: {
        big: {
          csv: '/data/big.csv',
          mode: 'random',
          delimiter: ';',
          encoding: 'gbk',
          columns: ['id'],
          rows: 9,
          bytes: 20,
          hash: 'a'.repeat(64),
        },
      },
    },
  ]
  for (const task of tasks) {
    const spec = requireTaskSpec({ load: { rate: 1, duration: '1s' }, ...task })
    expect(requireTaskSpec(specInput(taskForm(spec)))).toEqual(spec)
  }
})

test('sends the bytes of a file until another type of body is selected', () => {
  const { body: _, ...request } = SPEC.request
  const spec = requireTaskSpec({ ...SPEC, request: { ...request, bodyBase64: 'AAEC' } })
  const form = taskForm(spec)
  expect(requireTaskSpec(specInput(form)).request.bodyBase64).toBe('AAEC')
  expect(
    requireTaskSpec(
      specInput({
        ...form,
        steps: form.steps.map((step) => ({
          ...step,
          request: { ...step.request, bodyKind: 'text' as const, body: 'text' },
        })),
      }),
    ).request,
  ).toMatchObject({ body: 'text' })
})

test('leaves secrets out of a draft in the browser, which has masks for the stored ones', () => {
  const stored = taskForm(
    requireTaskSpec({
      load: { rate: 1, duration: '1s' },
      request: { url: 'http://h/{{env.TOKEN}}' },
      env: { TOKEN: 's3cret' },
    }),
  )
  const kept = formWithoutSecrets({ ...stored, transport: { ...stored.transport, key: 'PEM' } })
  expect(JSON.stringify(kept)).not.toMatch(/s3cret|PEM/)
  expect(withSecrets(kept, stored).env).toEqual([{ name: 'TOKEN', value: '•••' }])
})

test('leaves the secrets of the authentication out of a draft, but keeps references to them', () => {
  const stored = authForm({
    type: 'oauth2',
    tokenUrl: 'http://h/t',
    clientId: 'c',
    clientSecret: 's3cret',
    credentialsIn: 'header',
  })
  const kept = withoutAuthSecrets({ ...stored, token: '{{env.TOKEN}}' })
  expect(JSON.stringify(kept)).not.toContain('s3cret')
  expect(kept.token).toBe('{{env.TOKEN}}')
  expect(withAuthSecrets(kept, stored).clientSecret).toBe('s3cret')
})

test('takes load and checks from a k6 script, and from other formats only into a new task', () => {
  const spec = requireTaskSpec({
    name: 'imported',
    load: { rate: 7, duration: '1s' },
    request: { url: 'http://h/new' },
    checks: ['status == 201'],
  })
  const importedInto = (format: 'k6' | 'curl' | 'har', isNew: boolean) => {
    const form = { ...emptyForm(), name: 'mine' }
    importInto(form, { spec, format, taken: [], skipped: [] }, isNew)
    expect(form).toMatchObject({ name: 'mine', steps: [{ request: { url: 'http://h/new' } }] })
    expect(form.thresholds).toHaveLength(2)
    return { rate: form.load.rate, checks: form.checks.length }
  }
  expect(importedInto('k6', false)).toEqual({ rate: '7', checks: 1 })
  expect(importedInto('har', true)).toEqual({ rate: '7', checks: 1 })
  expect(importedInto('har', false)).not.toMatchObject({ rate: '7' })
  expect(importedInto('curl', true)).not.toMatchObject({ rate: '7' })
})

test('keeps a script with its modules, files and secrets unchanged', () => {
  const script = {
    file: 'checkout.js',
    modules: { 'checkout.js': 'export default function () {}', 'lib/a.js': '' },
    files: { 'users.json': 'W10=' },
    env: { PASSWORD: '•••' },
    exec: 'checkout',
  }
  const spec = requireTaskSpec({ ...SPEC, request: undefined, checks: [], script, thresholds: ['login: p95<300ms'] })
  expect(requireTaskSpec(specInput(taskForm(spec)))).toEqual(spec)
})

test.each([
  { request: { url: 'ws://h/', send: '' } },
  { request: { url: 'http://h/', form: { 'name ': 'a' } } },
  { request: { url: 'http://h/', multipart: [{ name: 'photo', base64: '', filename: '' }] } },
  { request: { url: 'http://h/' }, data: { users: { csv: '/data/users.csv', columns: ['id'] } } },
  {
    steps: [
      {
        request: { url: 'http://h/' },
        checks: ['$.id is number', '$.items length > 0', '$.tags includes "new"'],
        extract: { a: '$.a as json', b: '$.b as string', c: '$.c joined' },
        onFailure: 'fail-at-end',
      },
    ],
  },
])('keeps %j unchanged', (task) => {
  const spec = requireTaskSpec({ load: { rate: 1, duration: '1s' }, ...task })
  expect(requireTaskSpec(specInput(taskForm(spec)))).toEqual(spec)
})

test('imports abortOnFail with the thresholds', () => {
  const form = emptyForm()
  const spec = requireTaskSpec({ ...SPEC, thresholds: ['errors<=0%'], abortOnFail: true })
  importInto(form, { spec, format: 'jmeter', taken: [], skipped: [] }, true)
  expect(form.abortOnFail).toBe(true)
})

test.each([
  { request: { url: 'http://h/' }, transport: { proxy: 'http://ada:s3cret@proxy:3128' } },
  { request: { url: 'http://h/' }, data: { users: { csv: 'u.csv', content: 'pin\ns3cret\n', secret: ['pin'] } } },
  { script: { file: 'a.js', modules: { 'a.js': '' }, env: { TOKEN: 's3cret' } } },
])('leaves the secret of %j out of a draft, and restores it', (task) => {
  const form = taskForm(requireTaskSpec({ load: { rate: 1, duration: '1s' }, ...task }))
  expect(JSON.stringify(formWithoutSecrets(form))).not.toContain('s3cret')
  expect(withSecrets(formWithoutSecrets(form), form)).toEqual(form)
})

test('an import into one scenario keeps the gaps of the others', () => {
  const load = { users: 1, iterations: 1 }
  const request = { url: 'http://shop.test/' }
  const marked = (what: string) => ({ from: 'jmeter', leftOut: [{ what, why: 'unchecked' }] })
  const form = taskForm(
    requireTaskSpec({ scenarios: { a: { load, request }, b: { load, request } }, imported: marked('a') }),
  )
  const spec = requireTaskSpec({ load, request, imported: marked('b') })
  importInto(form, { spec, taken: [], skipped: [] }, false, form.scenarios[1])
  expect(form.imported?.leftOut?.map(({ what }) => what)).toEqual(['a', 'b'])
})
