import { expect, test } from 'vitest'
import { serve } from '../../support/answering-server.ts'
import { openProject } from '../../support/project-folder.ts'

const load = { connections: 1, requests: 1 }
const url = 'http://127.0.0.1:9/'
const script = (code: string) => ({
  script: { file: 'a.js', modules: { 'a.js': `import 'k6'\nexport default function () { ${code} }` } },
})

test.each([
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
  await api['task.create']({ spec: { load, ...script("const password = 'hunter2'") } })
  const later: unknown[] = []
  on('notice', (notice) => later.push(notice))
  expect([notices.length, later]).toEqual([1, []])
})

test('a password among the variables of a task stays out of its file, and is still sent', async () => {
  const [{ api, save, notices }, target] = [await openProject(), await serve()]
  const request = { url: `${target.url}{{vars.region}}?p={{vars.password}}` }
  const sentBy = async ({ id, file }) => {
    expect(file.text).not.toContain('hunter')
    await api['task.tryOnce']({ id, spec: (await api['task.get']({ id })).spec })
    return target.seen.at(-1).path
  }
  const created = await api['task.create']({ spec: { load, request, vars: { password: 'hunter2', region: 'eu' } } })
  expect(created.file.text).toContain('{{vars.region}}?p={{env.password}}')
  expect(await sentBy(created)).toBe('/eu?p=hunter2')
  // The form still has the variable in which the user has typed.
  const edited = await save(created, { request, env: undefined, vars: { password: 'hunter3', region: 'us' } })
  expect(await sentBy(edited)).toBe('/us?p=hunter3')
  const text = JSON.stringify({
    load,
    request: { url: `${target.url}?k={{vars.api_key}}` },
    vars: { api_key: 'hunter4' },
  })
  const typed = await api['project.saveText']({ id: edited.id, version: edited.file.version, text })
  expect([await sentBy(typed), notices]).toEqual(['/?k=hunter4', []])
})

test('a password among the variables of an environment becomes one of its secrets', async () => {
  const { api, notices } = await openProject()
  const variables = { password: 'pw', api_key: 'abc123', max_tokens: '100', tokenUrl: 'https://a.test/' }
  await api['environment.save']({ environment: { name: 'staging', variables } })
  const [saved] = (await api['environment.list']({})).environments
  expect([saved.secrets, Object.keys(saved.variables)]).toEqual([
    ['password', 'api_key'],
    ['max_tokens', 'tokenUrl'],
  ])
  const target = await serve()
  const spec = { load, request: { url: `${target.url}?p={{vars.password}}` } }
  await api['task.tryOnce']({ spec, environment: 'staging' })
  expect([target.seen[0].path, notices]).toEqual(['/?p=pw', []])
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
