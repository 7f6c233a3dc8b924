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
