import { expect, test } from 'vitest'
import { importText } from '../../../../../src/main/imports/import-text.ts'
import { bru, bruFiles, bruRequest } from '../../../../support/bruno-collections.ts'
import { importBruno } from '../../../../support/bruno-import.ts'

const BASE = 'http://127.0.0.1:1'

async function notesOf(files: Record<string, string>, options?: object): Promise<string[]> {
  const { skipped } = await importBruno(files, options)
  return skipped.map(({ what, sentence }) => `${sentence.key.replace('imports.skipped.', '')}: ${what}`)
}

test('what scripts do not have is named with the line of its file', async () => {
  const script = `// require('fs') in a comment
const fs = require('fs')
bru.utils.minifyXml('a'); req.setTimeout(5)
require('./missing')
bru.runner.stopExecution()
await bru.runRequest('nowhere')`
  const files = bruFiles({ a: bruRequest('get /a', { 'script:pre-request': script, assert: "res.jq('a'): eq 1" }) })
  expect(await notesOf(files(BASE))).toEqual([
    'missing-api: bru.utils.minifyXml (a.bru, line 15)',
    'unread-setting: req.setTimeout (a.bru, line 15)',
    "missing-api: require('fs') (a.bru, line 14)",
    "unreadable: require('./missing') (a.bru, line 16)",
    'missing-api: a.bru: res.jq',
    'unreadable: bru.runRequest: nowhere',
  ])
})

test('requests and settings without an equivalent are listed', async () => {
  const files = bruFiles(
    {
      'broken.bru': 'meta {\n  name: secret\n}\nwrong',
      'socket.bru': bru({ meta: ['name: s', 'type: ws'], ws: 'url: ws://a' }),
      asks: bruRequest('get /{{?Id}}'),
      signed: bruRequest('get /a auth: oauth1', { settings: ['timeout: 500', 'maxRedirects: 2'] }),
      browser: bruRequest('get /a auth: oauth2', { 'auth:oauth2': 'grant_type: authorization_code' }),
    },
    { proxy: { enabled: true }, clientCertificates: { certs: [{ domain: 'a' }] } },
  )
  expect(await notesOf(files(BASE))).toEqual([
    'unreadable: broken.bru',
    'websocket: socket.bru',
    'prompt: asks.bru: {{?Id}}',
    'auth-kind: signed.bru: oauth1',
    'unread-setting: signed.bru: maxRedirects',
    'interactive: browser.bru: oauth2',
    'unread-setting: proxy',
    'only-some: signed.bru: timeout',
    'certificate-unusable: clientCertificates: a',
  ])
})

test('a timeout of all requests is that of the task', async () => {
  const { spec } = await importBruno(bruFiles({ a: bruRequest('get /a', { settings: 'timeout: 30000' }) })(BASE))
  expect(spec.transport.timeout).toBe('30s')
})

test('secrets go into env: those of .env only if they are named, and --env comes first', async () => {
  const request = bruRequest('get /{{process.env.A}}/{{process.env.B}}/{{process.env.C}}/{{hidden}}')
  const files = bruFiles({ '.env': 'A=1\nB=2\nOTHER=3', a: request })(BASE)
  files['environments/local.bru'] += 'vars:secret [\n  hidden\n]\n'
  const given = JSON.stringify({
    name: '--env',
    values: [{ key: 'B', value: 'x' }],
    _postman_variable_scope: 'environment',
  })
  const { spec } = await importBruno(files, { environments: [given] })
  expect(spec.env).toEqual({ A: '1', B: 'x', C: '', hidden: '' })
  expect(await notesOf(files)).toEqual(['empty-secret: {{process.env.C}}', 'empty-secret: {{hidden}}'])
})

test('a variable that nothing defines is named, unlike those of scripts and requests', async () => {
  const files = bruFiles({
    a: bruRequest('get /{{own}}/{{later.id}}/{{set}}/{{missing}}', {
      'vars:pre-request': 'own: 1',
      'vars:post-response': 'later: res.body',
      tests: "bru.setEnvVar('set', 1)",
    }),
  })
  expect(await notesOf(files(BASE))).toEqual(['as-written: {{missing}}'])
})

test('Digest and AWS become the auth of their steps', async () => {
  const aws = 'accessKeyId: a\nsecretAccessKey: b\nservice: s3\nregion: eu-west-1'
  const files = bruFiles({
    a: bruRequest('get /a auth: awsv4', { 'auth:awsv4': aws }),
    b: bruRequest('get /b auth: digest', { 'auth:digest': 'username: u\npassword: p' }),
  })
  expect((await importBruno(files(BASE))).spec.steps.map(({ auth }) => auth)).toMatchObject([
    { type: 'aws', accessKeyId: 'a', service: 's3', region: 'eu-west-1' },
    { type: 'digest', username: 'u', password: 'p' },
  ])
})

test('an unknown field of YAML is listed, and the files of other tools are ignored', async () => {
  const request = `info: { name: a, type: http }\nhttp: { url: '${BASE}', retries: 3 }`
  const files = { 'opencollection.yml': 'opencollection: 1.0.0', 'a.yml': request, 'compose.yml': 'services: {}' }
  expect(await notesOf(files)).toEqual(['unsupported: a.yml: http.retries'])
})

test('a broken folder refuses the collection, without quoting it', async () => {
  const files = bruFiles({ 'f/folder.bru': 'headers {\n  X-Key: open\n}\nwrong', 'f/a': bruRequest('get /a') })
  await expect(importBruno(files(BASE))).rejects.toThrow(/^(?!.*open).*f\/folder\.bru.*line 4/s)
})

test('a pasted request says that its collection is missing', async () => {
  const { format, skipped } = await importText({ format: 'auto', text: bruRequest(`get ${BASE}/a`)('a', 1) })
  expect([format, skipped[0].sentence.key]).toEqual(['bruno', 'imports.skipped.no-collection'])
})

test('the cells of a CSV file stay texts, also in the stand-in of the command line', async () => {
  const dataFiles = [{ name: 'rows.jsonl', text: '{"zip":7}', isOfCsv: true }]
  const { spec } = await importBruno(bruFiles({ a: bruRequest('get /{{zip}}') })(BASE), { dataFiles })
  expect(spec.code.variables.data).toEqual({ zip: '{{rows.zip}}' })
})

test('an uploaded file gets the type of its ending, or is named', async () => {
  const request = bruRequest('post /a body: multipartForm', { 'body:multipart-form': 'f: @file(a.xlsx|b.dwg)' })
  const files = bruFiles({ a: request, 'a.xlsx': 'a', 'b.dwg': 'b' })(BASE)
  expect((await importBruno(files)).spec.steps[0].request.multipart[0].contentType).toMatch(/spreadsheetml/)
  expect(await notesOf(files)).toEqual(['upload-type: b.dwg'])
})
