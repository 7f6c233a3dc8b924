import { expect, it } from 'vitest'
import { withSecrets, formWithoutSecrets } from '../../../../src/renderer/src/editor/draft/form-secrets.ts'
import { specInput, taskForm } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { workloadsIn } from '../../../../src/shared/task/scenarios/scenarios.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { maskProblems, maskSpec, shareableSpec, unmasked } from '../../../../src/shared/task/secrets/mask-spec.ts'

const load = { connections: 1, requests: 1 }
const request = { url: 'http://h/' }
const bearer = (token: string): object => ({ type: 'bearer', token })
const login = {
  name: 'login',
  once: 'user',
  request,
  auth: bearer('sesame'),
  extract: { token: '$.t', ids: '$[*] all' },
}
const work = { name: 'work', request, auth: 'none' }
const each = { forEach: 'step.ids', as: 'id', do: ['work'] }
const visit = {
  load,
  steps: [login, work],
  flow: [{ until: 'step.token exists', limit: 5, do: [each] }],
  pacing: '1s-2s',
  relogin: { status: 401, after: '5m' },
}

it.each([
  ['task', visit],
  ['scenario', { auth: bearer('{{step.token}}'), scenarios: { visit, guest: { load, request, auth: 'none' } } }],
])('the editor keeps loops, pacing, logins and authentication of a %s, and shows no secret', (_, task) => {
  const spec = requireTaskSpec(task)
  expect(spec).toMatchObject(task)
  const draft = formWithoutSecrets(taskForm(spec))
  expect(JSON.stringify([draft, maskSpec(spec), shareableSpec(spec)])).not.toContain('sesame')
  expect(maskProblems(maskSpec(spec))).toMatchObject([{ path: expect.stringContaining('steps[0].auth.token') }])
  const saved = specInput(withSecrets(draft, taskForm(maskSpec(spec))))
  expect(requireTaskSpec(unmasked(saved, spec))).toEqual(spec)
})

it('a scenario without a login inherits neither its token nor relogin', () => {
  const shared = { auth: bearer('{{step.token}}'), relogin: { status: 401 } }
  const scenarios = { buy: { load, steps: [login, work] }, browse: { load, request } }
  const tasks = workloadsIn(requireTaskSpec({ ...shared, scenarios }))
  expect(tasks.map(({ spec: { auth, relogin } }) => ({ auth, relogin }))).toEqual([shared, {}])
  expect(parseTaskSpec({ auth: bearer('{{step.typo}}'), scenarios }).ok).toBe(false)
})

it('a scenario can turn off the authentication of the task', () => {
  const task = requireTaskSpec({
    auth: bearer('t'),
    scenarios: { a: { load, request }, b: { load, request, auth: 'none' } },
  })
  expect(workloadsIn(task).map(({ spec }) => spec.auth)).toEqual([bearer('t'), undefined])
})

it.each([
  ['flow[0].until', { flow: [{ until: 'step.typo exists', do: ['work'] }] }],
  ['flow[0].forEach', { flow: [{ ...each, forEach: 'step.typo' }] }],
  ['flow[0].as', { flow: [{ ...each, as: 'ids' }] }],
  ['flow[0].limit', { flow: [{ ...each, limit: 0 }] }],
  [
    'steps[1].request.url',
    { flow: [each, 'work'], steps: [login, { ...work, request: { url: 'http://h/{{step.id}}' } }] },
  ],
  ['pacing', { pacing: '2s-1s' }],
  ['pacing', { load: { rate: 1, duration: '1s' } }],
  ['relogin', { relogin: {} }],
  ['relogin', { steps: [work], flow: ['work'] }],
  ['relogin.status', { relogin: { status: [200] } }],
  ['relogin.afer', { relogin: { afer: '1m' } }],
  ['steps[1].auth.token', { steps: [login, { ...work, auth: bearer('{{step.typo}}') }] }],
])('reports a mistake at %s', (path, change) => {
  const parsed = parseTaskSpec({ ...visit, ...change })
  expect(parsed.ok ? [] : parsed.problems.map((one) => one.path)).toContain(path)
})
