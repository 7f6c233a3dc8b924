import { expect, test } from 'vitest'
import { importText } from '../../../../src/main/imports/import-text.ts'
import { fitsInto } from '../../../../src/renderer/src/editor/import/pasted-requests.ts'
import { importInto } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { editedTree, load, step } from '../tree/edited-tree.ts'

const read = (text: string) => importText({ format: 'auto', text })
const shared = {
  auth: { type: 'bearer', token: 't' },
  headers: { a: 'b' },
  transport: { timeout: '3s' },
  env: { KEY: 'k' },
}
const steps = [
  step('login', { once: 'user', extract: { id: '$.id' } }),
  step('buy', { checks: ['status == 201'], after: 'a()' }),
  step('pay'),
]

test('a command fills the step into which it is pasted, and changes nothing else', async () => {
  const { form, saved, opened } = editedTree({ load, ...shared, steps })
  const pasted = await read(`curl -k -u ada:pw 'http://h/{{step.id}}' -H "key: $KEY" --json '"{{name}}"'`)
  importInto(form, { ...pasted, step: 1 }, false)
  const request = { ...pasted.spec.request, url: 'http://h/{{step.id}}', body: `"{{'{{'}}name}}"` }
  const { imported: _, ...task } = saved()
  expect(task).toEqual({
    ...opened,
    steps: opened.steps!.with(1, { ...opened.steps![1]!, request, auth: pasted.spec.auth! }),
  })
})

test('further commands follow that step, in its scenario', async () => {
  const { form, saved, opened } = editedTree({ scenarios: { a: { load, steps }, b: { load, steps } } })
  importInto(form, { ...(await read('curl http://h/1\ncurl http://h/2')), step: 1 }, false, form.scenarios[1])
  const { a, b } = saved().scenarios!
  expect(a).toEqual(opened.scenarios!['a'])
  expect(b!.steps!.map(({ request }) => request.url.split('/').at(-1))).toEqual(['login', '1', '2', 'pay'])
})

test('a single request keeps the settings that a command does not have', async () => {
  const { form, saved } = editedTree({ load, ...shared, request: { url: 'http://h/old' } })
  importInto(form, await read('curl -L http://h/new'), false)
  expect(saved()).toMatchObject({
    ...shared,
    transport: { timeout: '3s', follow: true },
    request: { url: 'http://h/new' },
  })
})

test('a command for another server does not get the login of the request that it replaces', async () => {
  const headers = { a: 'b', cookie: 'sid=1' }
  const { form, saved } = editedTree({ load, ...shared, headers, request: { url: 'http://h/old' } })
  importInto(form, await read('curl http://other/new'), false)
  expect([saved().auth, saved().headers]).toEqual([undefined, { a: 'b' }])
})

test('a file is a task of its own if it would replace steps or values', async () => {
  const file = {
    format: 'har' as const,
    taken: [],
    skipped: [],
    spec: editedTree({ load, steps, vars: { a: '1' } }).opened,
  }
  const request = { url: 'http://h/' }
  const tasks = [{ request }, { request, vars: { a: '1' } }, { request, vars: { a: '2' } }, { steps }]
  expect(tasks.map((task) => fitsInto(editedTree({ load, ...task }).form, file))).toEqual([true, true, false, false])
})

test('the automatic order of rows is kept until a login reads them', () => {
  const data = { users: { csv: 'users.csv', content: 'name\nAda\n' } }
  const first = editedTree({
    load,
    data,
    steps: [step('in', { request: { url: 'http://h/{{users.name}}' } }), step('a')],
  })
  const { form, at, saved } = editedTree(first.saved())
  expect(form.data[0]!.mode).toBe('auto')
  at('in').oncePerUser()!()
  expect(saved().data!['users']!.mode).toBe('user')
})
