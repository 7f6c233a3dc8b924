import { expect, test } from 'vitest'
import { openProject } from '../../support/project-folder.ts'

const load = { connections: 1, requests: 1 }
const url = 'http://127.0.0.1:9/'
const script = (code: string) => ({
  script: { file: 'a.js', modules: { 'a.js': `import 'k6'\nexport default function () { ${code} }` } },
})

test.each([
  ['password', { request: { url }, vars: { password: 'hunter2', region: 'eu' } }],
  ['token', { request: { url: `${url}?token=hunter2%2Fabc` } }],
  ['pwd', { steps: [{ request: { url, body: '{"pwd":"hunter2\\n"}' } }] }],
  ['password', { request: { url, body: '<a><password>hunter2&amp;</password></a>' } }],
  ['API_KEY, Bearer', script("const API_KEY = 'hunter2-key', h = 'Bearer hunter2hunter2hunter2'")],
])('a save that writes %s into the folder warns once, without the value', async (names, task) => {
  const { api, save, notices } = await openProject()
  await save(await api['task.create']({ spec: { load, ...task } }), { name: 'renamed' })
  expect(notices).toEqual([expect.stringContaining(`look like secrets: ${names}.`)])
  expect(notices[0]).not.toContain('hunter2')
})

test.each([
  [{ request: { url: `${url}?token=hunter2-abc&max_tokens=100`, body: '{"password":"hunter2"}' } }],
  [script("const password = __ENV.PASSWORD, tokenUrl = 'https://a.test/', token = `${password}12345678`")],
])('references and settings give no warning (%#)', async (task) => {
  const { api, notices } = await openProject()
  await api['task.create']({ spec: { load, ...task } })
  expect(notices).toEqual([])
})

test('the warning does not return for a screen that connects later', async () => {
  const { api, on, notices } = await openProject()
  await api['task.create']({ spec: { load, request: { url }, vars: { password: 'hunter2' } } })
  const later: unknown[] = []
  on('notice', (notice) => later.push(notice))
  expect([notices.length, later]).toEqual([1, []])
})

test('a secret among the variables of an environment gives one warning', async () => {
  const { api, notices } = await openProject()
  const variables = { password: 'pw', api_key: 'abc123', max_tokens: '100', tokenUrl: 'https://a.test/' }
  const environment = { name: 'staging', variables }
  await api['environment.save']({ environment })
  await api['environment.save']({ environment: { ...environment, name: 'test' }, replaces: environment })
  expect(notices).toEqual([expect.stringContaining('look like secrets: password, api_key.')])
})

test('short tokens become references, and settings stay', async () => {
  const { api } = await openProject()
  const settings = 'max_tokens=100&max_tokens=128000&token_type=Bearer&use_token=false'
  const { file } = await api['task.create']({
    spec: { load, request: { url: `${url}?token=abc123&api_key=1234567&${settings}` } },
  })
  expect(file!.text).toContain(`?token={{env.TOKEN}}&api_key={{env.API_KEY}}&${settings}`)
  expect(file!.text).not.toContain('abc123')
})
