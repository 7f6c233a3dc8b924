import { expect, test } from 'vitest'
import { importEnvironment } from '../../../../src/main/imports/postman/import-environment.ts'
import { splitSecrets } from '../../../../src/main/project/task-secrets.ts'
import { systemSecrets } from '../../../../src/shared/task/schema/rules/unreplaced-braces.ts'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { secretVariableName } from '../../../../src/shared/task/secrets/system-variables.ts'
import { imported } from '../../../main/imports/imported.ts'
import { http, importGroup } from '../../../main/imports/jmeter/plan-text.ts'

const url = 'http://127.0.0.1:9/'

test.each(['PWD', 'oldpwd', 'User', 'USERNAME', 'HOME', 'Path', 'SessionName', 'XDG_SESSION_ID'])(
  'no secret is called %s',
  (name) => expect(secretVariableName(name)).toBe(`TASK_${name.toUpperCase()}`),
)

test('typed secrets get names that no shell sets', () => {
  const request = { url, headers: { SessionName: 'a' }, form: { pwd: 'b', oldPwd: 'c', password: 'd' } }
  expect(splitSecrets({ request }).secrets.env).toEqual({
    TASK_SESSIONNAME: 'a',
    TASK_PWD: 'b',
    TASK_OLDPWD: 'c',
    PASSWORD: 'd',
  })
})

test('a Postman collection and its environment agree on the names, and use the common list of secrets', async () => {
  const values = ['pwd', 'jwt', 'authHeader', 'author', 'path'].map((key) => ({ key, value: 'x' }))
  const info = { name: 'a', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' }
  const item = [{ name: 'a', request: { method: 'GET', url: url + values.map(({ key }) => `{{${key}}}`).join('/') } }]
  const { spec } = await imported({ info, item, variable: values })
  const { environment } = importEnvironment(
    JSON.stringify({ name: 'a', values, _postman_variable_scope: 'environment' }),
    [],
  )
  expect(environment).toMatchObject({ secrets: ['TASK_PWD', 'jwt', 'authHeader'], variables: spec.vars })
  expect(Object.keys(spec.env!)).toEqual(environment.secrets)
})

test('secrets from JMeter, Artillery and OpenAPI get names that no shell sets', async () => {
  const results = [
    await importGroup(http('a', 'GET /${__P(pwd)}')),
    await imported({
      config: { target: url, phases: [{ duration: 1, arrivalRate: 1 }] },
      scenarios: [{ flow: [{ get: { url: '/a/{{ pwd }}' } }] }],
    }),
    await imported({
      openapi: '3.0.0',
      servers: [{ url }],
      components: { securitySchemes: { pwd: { type: 'apiKey', in: 'header', name: 'X-Id' } } },
      paths: { '/a': { get: { security: [{ pwd: [] }] } } },
    }),
  ]
  for (const { spec } of results) expect(spec.env).toEqual({ TASK_PWD: '' })
})

test.each([
  [['request.form.p'], { request: { url, form: { p: '{{env.PWD}}' } } }],
  [['request.url'], { request: { url: `${url}?token={{raw env.USER}}` } }],
  [['steps[0].request.body'], { steps: [{ request: { url, body: '{"password": "{{env.USER}}"}' } }] }],
  [['request.headers.Authorization'], { request: { url, headers: { Authorization: 'Bearer {{env.USER}}' } } }],
  [
    ['auth.password'],
    { request: { url }, auth: { type: 'basic', username: '{{env.USER}}', password: '{{env.USER}}' } },
  ],
  [
    ['scenarios.a.request.form.p'],
    {
      load: undefined,
      scenarios: { a: { load: { rate: 1, duration: '1s' }, request: { url, form: { p: '{{env.PWD}}' } } } },
    },
  ],
  [[], { request: { url: `${url}?by={{env.USER}}&pwd={{env.TASK_PWD}}` } }],
])('a secret from a variable of the system is found at %j', (paths, task) => {
  const { value } = parseTaskSpec({
    load: { rate: 1, duration: '1s' },
    env: { PWD: 'a', USER: 'b', TASK_PWD: 'c' },
    ...task,
  })
  expect(systemSecrets(value, ['PWD', 'USER']).map(({ path }) => path)).toEqual(paths)
})
