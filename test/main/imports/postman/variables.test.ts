import { expect, it } from 'vitest'
import { compileSteps } from '../../../../src/main/engine/iteration/compile-steps.ts'
import { imported } from '../imported.ts'

/** The expected requests are those that newman 6.2.2 sends. */

const info = { name: 'C', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' }
const EXTRACT = { test: "pm.environment.set('x', pm.response.json().x)" }

function item(path: string, request = {}, scripts: Record<string, string> = {}) {
  const event = Object.entries(scripts).map(([listen, exec]) => ({ listen, script: { exec } }))
  return { name: path, event, request: { method: 'POST', url: `http://shop.test${path}`, ...request } }
}

/** The requests of a collection that first extracts `x`, with the value `a/b%3D`. */
async function sent(items: object[], values: Record<string, string> = {}) {
  const variable = Object.entries(values).map(([key, value]) => ({ key, value }))
  const { spec } = await imported({ info, variable, item: [item('/first', {}, EXTRACT), ...items] })
  const { steps } = compileSteps({ ...spec, steps: spec.steps! }, {}, () => 'a/b%3D')
  return steps.slice(1).map(({ request }) => request.source?.requestFor(1) ?? request)
}

it.each([
  ['/{{authPath}}/x', { authPath: 'api/v1/auth' }, '/api/v1/auth/x'],
  ['/a?{{filter}}', { filter: 'status=open' }, '/a?status=open'],
  ['/a?t={{token}}', { token: 'ab%2Bc' }, '/a?t=ab%2Bc'],
  ['/f/{{x}}?c={{x}}', {}, '/f/a/b%3D?c=a/b%3D'],
])('inserts values into %s without encoding them again', async (path, values, expected) => {
  expect((await sent([item(path)], values))[0]!.path).toBe(expected)
})

it.each([
  ['xml', '<r>{{v}}</r>', '<id>a&amp;b</id>', /^<r><id>a&amp;b<\/id><\/r>$/],
  ['json', '{"a":"{{v}}"}', '1\\n2', /^\{"a":"1\\n2"\}$/],
  ['json', '{"a":"{{v}}"}', 'u{{$randomInt}}@x.test', /^\{"a":"u\d+@x\.test"\}$/],
])('fills the %s body %s with %s', async (language, raw, v, expected) => {
  const [request] = await sent([item('/', { body: { mode: 'raw', raw, options: { raw: { language } } } })], { v })
  expect(String(request!.body)).toMatch(expected)
})

it('uses the current values of the variables for Basic authentication', async () => {
  const basic = Object.entries({ username: '{{x}}', password: 'pw' }).map(([key, value]) => ({ key, value }))
  const request = { auth: { type: 'basic', basic } }
  const as = (user: string) => item(`/${user}`, request, { prerequest: `pm.environment.set('x', '${user}')` })
  const requests = await sent([item('/extracted', request), as('alice'), as('admin')])
  const users = requests.map(({ headers }) => atob(new Headers(headers).get('authorization')!.slice('Basic '.length)))
  expect(users).toEqual(['a/b%3D:pw', 'alice:pw', 'admin:pw'])
})

it('executes a counter, which goes on in the next iteration', async () => {
  const prerequest = "pm.collectionVariables.set('n', Number(pm.collectionVariables.get('n')) + 1)"
  const result = await imported({
    info,
    variable: [{ key: 'n', value: '1' }],
    item: [item('/{{n}}', {}, { prerequest })],
  })
  expect(result.spec.steps![0]!.before).toBe(prerequest)
})

it('does not write a secret into the body', async () => {
  const body = { mode: 'raw', raw: '{"pem":"{{privateKey}}"}', options: { raw: { language: 'json' } } }
  const { spec } = await imported({
    info,
    variable: [{ key: 'privateKey', value: 'a\\nb' }],
    item: [item('/', { body })],
  })
  expect(spec.request.body).toBe('{"pem":"{{raw env.privateKey}}"}')
})

it('a variable keeps its value if a script sets it under a condition, and the response lacks it', async () => {
  const scripts = { test: "if (pm.response.json().id) pm.collectionVariables.set('id', pm.response.json().id)" }
  const { spec } = await imported({
    variable: [{ key: 'id', value: '1' }],
    item: [item('/a', {}, scripts), item('/b', {}, scripts), item('/{{id}}')],
  })
  expect(spec.steps!.map(({ extract }) => extract?.['id'])).toEqual([
    '$.id joined or "{{vars.id}}"',
    '$.id joined or keep',
    undefined,
  ])
})
