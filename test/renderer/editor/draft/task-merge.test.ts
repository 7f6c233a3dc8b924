import { expect, test } from 'vitest'
import { specInput } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { mergeForms } from '../../../../src/renderer/src/editor/draft/task-merge.ts'
import { taskValue } from '../../../../src/renderer/src/editor/draft/task-value.ts'
import { parseWrittenTask } from '../../../../src/shared/environments/written-task.ts'

const load = { connections: 1, duration: '1s' }
const step = (name, more = {}, host = 'a.test') => ({ name, request: { url: `http://${host}/${name}` }, ...more })
const bearer = (token) => ({ auth: { type: 'bearer', token } })
const [a, b, c, d] = ['a', 'b', 'c', 'd'].map((name) => step(name))
const valueOf = (task) => taskValue({ spec: parseWrittenTask({ name: 'shop', load, ...task }, []).value, version: '1' })
const merged = (...tasks) => mergeForms(...tasks.map(valueOf))

test.each([
  [
    'fields of a single request',
    { request: a.request },
    { request: b.request },
    { request: { ...a.request, headers: { x: '1' } } },
    { request: { ...b.request, headers: { x: '1' } } },
  ],
  ['new steps', { steps: [a, b] }, { steps: [c, a, b] }, { steps: [a, b, d] }, { steps: [c, a, b, d] }],
  [
    'a new step, and a block around another',
    { steps: [a, b], flow: ['a', 'b'] },
    { steps: [c, a, b], flow: ['c', 'a', 'b'] },
    { steps: [a, b], flow: ['a', { repeat: 2, do: ['b'] }] },
    { steps: [c, a, b], flow: ['c', 'a', { repeat: 2, do: ['b'] }] },
  ],
  [
    'a secret, and a step before its own',
    { steps: [a, b] },
    { steps: [a, step('b', bearer('typed'))] },
    { steps: [c, a, b] },
    { steps: [c, a, step('b', bearer('typed'))] },
  ],
  [
    'two scenarios',
    { load: undefined, scenarios: { one: { load, steps: [a] }, two: { load, steps: [b] } } },
    { load: undefined, scenarios: { one: { load, steps: [a, c] }, two: { load, steps: [b] } } },
    { load: undefined, scenarios: { one: { load, steps: [a] }, two: { load, steps: [d, b] } } },
    { load: undefined, scenarios: { one: { load, steps: [a, c] }, two: { load, steps: [d, b] } } },
  ],
])('%s are merged', (_, base, mine, theirs, expected) => {
  expect(specInput(merged(base, mine, theirs))).toEqual(specInput(valueOf(expected)))
})

const moved = step('a', {}, 'other.test')
const byVariable = (host) => ({ vars: { host }, request: { url: 'http://{{vars.host}}/a' } })

test.each([
  ['my secret, and their server', { steps: [a] }, { steps: [a], ...bearer('typed') }, { steps: [moved] }],
  ['my server, and their secret', { steps: [a] }, { steps: [moved] }, { steps: [a], ...bearer('•••') }],
  [
    'my server, and a secret that they may have replaced',
    { steps: [a], ...bearer('•••') },
    { steps: [moved], ...bearer('•••') },
    { steps: [a], ...bearer('•••') },
  ],
  [
    'my secret, and their variable for the server',
    byVariable('a.test'),
    { ...byVariable('a.test'), ...bearer('typed') },
    byVariable('b.test'),
  ],
  [
    'my secret header, and their server',
    { steps: [a] },
    { steps: [a], headers: { Authorization: 'x' } },
    { steps: [moved] },
  ],
  [
    'my secret, and their new name of its step',
    { steps: [a, b] },
    { steps: [step('a', bearer('typed')), b] },
    { steps: [c, b] },
  ],
  [
    'my form, and their text of the body',
    { request: { ...a.request, method: 'POST', body: 'x' } },
    { request: { ...a.request, method: 'POST', form: { x: '1' } } },
    { request: { ...a.request, method: 'POST', body: 'y' } },
  ],
])('%s are a conflict', (_, base, mine, theirs) => {
  expect(merged(base, mine, theirs)).toBeNull()
})
