import { expect, test } from 'vitest'
import { withCurrentBases } from '../../../src/shared/environments/postman-bases.ts'
import { accepted } from '../task/parse-spec.ts'

const load = { users: 1, iterations: 1 }
const postman = { base: { url: 'http://dev.test/api', text: '{{base}}' } }
const steps = [{ name: 'a', request: { url: 'http://dev.test/api/books/{{pm id}}' }, postman }]
const variables = { collection: { base: '{{vars.base}}' } }

test.each([
  ['its variable', { vars: { base: 'https://staging.test:8443/api' }, code: { variables } }],
  [
    'a higher scope',
    { vars: { base: 'http://dev.test/api' }, env: { base: 'https://staging.test:8443' }, code: { variables } },
  ],
  [
    'a nested variable',
    { vars: { host: 'staging.test:8443' }, code: { variables: { globals: { base: "https://{{'{{'}}host}}/api" } } } },
  ],
])('a step from Postman gets the server of %s', (_, fields) => {
  const { request, steps: moved } = withCurrentBases(accepted({ load, steps, ...fields }))
  expect(request.url).toBe('https://staging.test:8443/api/books/{{pm id}}')
  expect(moved).toMatchObject([{ request, postman: { base: { url: 'https://staging.test:8443/api' } } }])
})

test('each scenario has the server of its own variables', () => {
  const scenarios = { one: { load, steps }, two: { load, steps, vars: { base: 'staging.test' } } }
  const spec = withCurrentBases(accepted({ scenarios, vars: { base: 'http://dev.test/api' }, code: { variables } }))
  expect(Object.values(spec.scenarios).map((one) => one.steps[0].postman.base.url)).toEqual([
    'http://dev.test/api',
    'http://staging.test/api',
  ])
})

test.each(['http://dev.test:80/api', ''])('the task stays as it is if the variable is "%s"', (base) => {
  const spec = accepted({ load, steps, vars: { base }, code: { variables } })
  expect(withCurrentBases(spec)).toBe(spec)
})
