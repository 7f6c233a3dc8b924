import { createHash } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { constantText } from '../../../src/main/engine/request/variables.ts'
import { importFlow } from './artillery/scripts.ts'
import { element, group, http, importPlan, plan, rawBody, readerOf } from './jmeter/plan-text.ts'

describe('a JMeter plan', () => {
  const csv = element('CSVDataSet', 'Users', { filename: 'users.csv', variableNames: 'name,code' })
  const extractor = element('JSONPostProcessor', 'Id', {
    'JSONPostProcessor.referenceNames': 'id',
    'JSONPostProcessor.jsonPathExprs': '$.id',
  })
  const afterLogin = (...children: string[]) =>
    importPlan(
      plan({ id: 'none', salt: 'pepper' }, group({}, csv, http('login', 'GET /', {}, extractor), ...children)),
      {},
      readerOf({ 'users.csv': 'ann,200\n' }),
    )
  const assertion = (text: string, kind: number, field = 'response_data'): string =>
    element('ResponseAssertion', 'Text', {
      'Assertion.test_field': `Assertion.${field}`,
      'Assertion.test_type': kind,
      'Asserion.test_strings': [text],
    })

  it.each([
    ['body contains "Hi {{users.name}}, pepper"', assertion('Hi ${name}, ${salt}', 16)],
    ['body matches "id=.{{step.id}}"', assertion('id=.${id}', 2)],
    ['status == {{users.code}}', assertion('${code}', 8, 'response_code')],
    [`body contains "{{'{{'}}seq}}"`, assertion('{{seq}}', 16)],
    [
      `$[?((@.id == {{step.id}} || @.id == '{{step.id}}'))].name == "{{users.name}}"`,
      element('JSONPathAssertion', 'Json', {
        JSON_PATH: '$[?(@.id == ${id})].name',
        EXPECTED_VALUE: '${name}',
        JSONVALIDATION: true,
      }),
    ],
  ])('keeps the assertion %s', async (check, written) => {
    const { spec } = await afterLogin(http('next', 'GET /', {}, written))
    expect(spec.steps![1]!.checks).toEqual(check.startsWith('status') ? ['status < 400', check] : [check])
  })

  it('hashes like __digest and __MD5', async () => {
    const { spec } = await afterLogin(
      http('next', 'POST /', rawBody('${__digest(SHA-256,a"b,${salt},true,)} ${__MD5(${salt})}')),
    )
    const hash = (name: string, text: string): string => createHash(name).update(text).digest('hex')
    expect(constantText(spec.steps![1]!.request.body!, spec)).toBe(
      `${hash('sha256', 'a"bpepper').toUpperCase()} ${hash('md5', 'pepper')}`,
    )
  })
})

it('keeps the variables in expectations and conditions of Artillery', async () => {
  const { spec } = await importFlow(
    [
      { get: { url: '/', capture: ['id', 'owner'].map((as) => ({ json: `$.${as}`, as })) } },
      { get: { url: '/a', match: { json: '$.id', value: '{{ id }}' }, expect: { matchesRegexp: 'Hi {{ name }}' } } },
      { get: { url: '/b', ifTrue: 'name == owner' } },
    ],
    { plugins: { expect: {} }, payload: { path: 'users.csv', fields: ['name'] } },
    { 'users.csv': 'ann\n' },
  )
  expect(spec.steps![1]!.checks).toEqual(
    expect.arrayContaining(['body matches "Hi {{users.name}}"', '$.id == "{{step.id}}"']),
  )
  expect(spec.flow![2]).toMatchObject({ if: 'users.name == "{{step.owner}}"' })
})
