import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { attachFiles } from '../../../src/renderer/src/editor/data/attached-files.ts'
import { keepWaiting, waitingProblems } from '../../../src/renderer/src/editor/data/data-form.ts'
import { addAccounts } from '../../../src/renderer/src/editor/data/typed-rows.ts'
import { formWithoutSecrets, withSecrets } from '../../../src/renderer/src/editor/draft/form-secrets.ts'
import { upgradeDraft } from '../../../src/renderer/src/editor/draft/upgrade-draft.ts'
import { specInput, taskForm } from '../../../src/renderer/src/editor/draft/task-form.ts'
import { maskProblems, unmasked } from '../../../src/shared/task/secrets/mask-spec.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

const load = { connections: 1, duration: '1s' }
const steps = [{ request: { url: 'http://shop.test/' }, auth: { type: 'bearer', token: 'hidden-1' } }]
const script = { file: 'a.js', modules: { 'a.js': 'export default () => {}' } }

test.each([
  ['a step', { load, steps }],
  ['a step of a scenario', { scenarios: { a: { load, steps }, b: { load, steps } } }],
  ['a scenario of a script', { script, scenarios: { a: { load, script: { env: { KEY: 'hidden-1' } } }, b: { load } } }],
])('a draft leaves out the secret of %s, and gets it back from the task', (_, task) => {
  const form = taskForm(requireTaskSpec(task))
  const draft = formWithoutSecrets(form)
  expect(JSON.stringify(draft)).not.toContain('hidden-1')
  expect(withSecrets(draft, form)).toEqual(form)
})

const withUsers = (secret: string[]) =>
  taskForm(requireTaskSpec({ load, steps, data: { u: { csv: 'u.csv', content: 'name\nAnna\n', secret } } }))
const replacement = new File([Buffer.from('name\nZo\xeb\n', 'latin1')], 'u.csv')

test.each([
  [[], 'Line 2 of u.csv is not text in UTF-8.'],
  [['name'], 'The draft has not kept the rows of u.csv.'],
])('a file that waits does not get the rows that it replaces back, with the secrets %j', async (secret, message) => {
  const form = withUsers(secret)
  await attachFiles(form.data, [replacement], {})
  const draft = formWithoutSecrets(form)
  expect(JSON.stringify(draft).includes(form.data[0].waiting.base64)).toBe(secret.length === 0)
  const reloaded = withSecrets(draft, withUsers(secret))
  expect([reloaded.data[0].content, waitingProblems(reloaded)]).toMatchObject([null, [{ message }]])
  expect(withSecrets(draft, form)).toEqual(form)
})

test('a secret file that has replaced the saved one does not get its values', async () => {
  const [form, saved] = [withUsers(['name']), withUsers(['name'])]
  await attachFiles(form.data, [new File(['name\nZoe\nMax\n'], 'u.csv')], {})
  const reloaded = withSecrets(formWithoutSecrets(form, saved), saved)
  const sent = unmasked(specInput(reloaded), requireTaskSpec(specInput(saved)))
  expect(maskProblems(requireTaskSpec(sent))).toMatchObject([{ path: 'data.u' }])
})

test.each([
  ['cy', 'cy'],
  ['cy,c,hush,hush', 'cy,c,•••?,•••?'],
  ['cy,chush-1', 'cy,•••?'],
  ['cy;c;hush', '•••?'],
])('a draft keeps the unfinished row %j as %j', (typed, kept) => {
  const form = taskForm(requireTaskSpec({ load, steps }))
  addAccounts(form.data, 'name,role,password\nann,a,hush-1\n')
  form.data[0].typed = { text: `name,role,password\nann,b,•••\n${typed}`, problem: { path: '', message: '' } }
  expect(formWithoutSecrets(form).data[0].typed.text).toBe(`name,role,password\nann,b,•••\n${kept}`)
})

test.each(['{"password": "hidden', '{"password": 1234567}', 'a=1&client_secret=hidden', '<token>hidden</token>'])(
  'a draft leaves out the secret of the body %s, and a renamed step gets it back',
  (body) => {
    const own = [{ ...steps[0], name: 'old', request: { method: 'POST', url: 'http://shop.test/?sig=hidden', body } }]
    const [form, saved] = [1, 2].map(() => taskForm(requireTaskSpec({ load, steps: own })))
    form.steps[0].name = 'new'
    const draft = formWithoutSecrets(form, saved)
    expect(JSON.stringify(draft)).not.toMatch(/hidden|1234567/)
    expect(withSecrets(draft, saved)).toEqual(form)
  },
)

test('typed accounts that were never saved lose only their passwords', () => {
  const [form, saved] = [1, 2].map(() => taskForm(requireTaskSpec({ load, steps })))
  addAccounts(form.data, 'name,password\nanna,hidden-2\n')
  expect(withSecrets(formWithoutSecrets(form, saved), saved).data[0].content).toMatch(/^name,password\s+anna,•••\s*$/)
})

test('a file still waits after the task was edited as text', async () => {
  const form = withUsers([])
  await attachFiles(form.data, [replacement], {})
  const written = taskForm(requireTaskSpec(specInput(form)))
  keepWaiting(written.data, form.data)
  expect(waitingProblems(written)).toHaveLength(1)
})

test('a draft that an earlier release has stored opens whole', () => {
  const text = readFileSync(new URL('released-draft.json', import.meta.url), 'utf8')
  const { task, draft } = JSON.parse(text) as { task: object; draft: object }
  expect(requireTaskSpec(specInput(upgradeDraft(draft)))).toEqual(requireTaskSpec(task))
})

test('a draft from before once: leave gets that section', () => {
  const form = taskForm(requireTaskSpec({ load, steps }))
  Reflect.deleteProperty(form.flow, 'leave')
  expect(upgradeDraft(form).flow.leave).toMatchObject({ kind: 'leave', children: [] })
})

test('a draft leaves out the secrets in code, and gets them back from the form in memory', () => {
  const code = { shared: "const password = 'hidden-1'", variables: { globals: { password: 'hidden-2', n: 1 } } }
  const own = [{ request: steps[0]!.request, before: { file: 'a.js', text: "const password = 'hidden-3'" } }]
  for (const task of [{ load, code, steps: own }, { scenarios: { a: { load, code, steps: own } } }]) {
    const form = taskForm(requireTaskSpec(task))
    const draft = formWithoutSecrets(form)
    expect(JSON.stringify(draft)).not.toContain('hidden-')
    expect(withSecrets(draft, form)).toEqual(form)
  }
})
