import { expect, it } from 'vitest'
import { compileSteps } from '../../../../src/main/engine/iteration/compile-steps.ts'
import { imported } from '../imported.ts'

/** The expected requests are those that newman 6.2.2 sends. */

const info = { name: 'C', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' }

function item(path: string, request = {}) {
  return { name: path, request: { method: 'POST', url: `http://shop.test${path}`, ...request } }
}

async function sent(items: object[], values: Record<string, string> = {}) {
  const variable = Object.entries(values).map(([key, value]) => ({ key, value }))
  const { spec } = await imported({ info, variable, item: [item('/first'), ...items] })
  const { steps } = compileSteps({ ...spec, steps: spec.steps! }, {}, () => '')
  return steps.slice(1).map(({ request }) => request.source?.requestFor(1) ?? request)
}

it.each([
  ['/{{authPath}}/x', { authPath: 'api/v1/auth' }, '/api/v1/auth/x'],
  ['/a?{{filter}}', { filter: 'status=open' }, '/a?status=open'],
  ['/a?t={{token}}', { token: 'ab%2Bc' }, '/a?t=ab%2Bc'],
  ['/f/{{x}}?c={{x}}', { x: 'a/b%3D' }, '/f/a/b%3D?c=a/b%3D'],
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

it('does not write a secret into the body', async () => {
  const body = { mode: 'raw', raw: '{"pem":"{{privateKey}}"}', options: { raw: { language: 'json' } } }
  const { spec } = await imported({
    info,
    variable: [{ key: 'privateKey', value: 'a\\nb' }],
    item: [item('/', { body })],
  })
  expect(spec.request.body).toBe('{"pem":"{{raw env.privateKey}}"}')
})
