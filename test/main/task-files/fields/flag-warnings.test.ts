import { expect, test } from 'vitest'
import { flagWarnings } from '../../../../src/main/task-files/fields/flag-warnings.ts'
import { prepareRun } from '../../../../src/main/task-files/prepare-run.ts'
import { readPlan } from '../../../../src/main/task-files/sources/imported.ts'
import { NO_FLAGS, type RunFlags } from '../../../../src/main/task-files/sources/run-flags.ts'
import type { ResolvedEnvironment } from '../../../../src/shared/environments/environment.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

type Flags = Partial<RunFlags>

const request = { url: 'http://127.0.0.1/' }
const users = { connections: 2, duration: '1m' }
const scenarios = { open: { request, load: { rate: 5, duration: '1m' } }, closed: { request, load: users } }
const withAccounts = {
  load: users,
  data: { users: { csv: 'users.csv', content: 'id\n1\n2\n', mode: 'user' } },
  request: { url: `${request.url}{{users.id}}` },
}

async function warningsOf(fields: object, flags: Flags, environment: ResolvedEnvironment | null = null) {
  const preparing = { flags: { ...NO_FLAGS, ...flags }, environment, process: new URL('file:///none') }
  const { warnings } = await prepareRun({ fields, files: { folder: '.' } }, preparing)
  return warnings.filter(({ path }) => path.startsWith('--'))
}

test.each<[Flags, string[], object]>([
  [{ var: ['a=1'], header: ['A: {{vars.a}}'] }, [], { request }],
  [{ var: ['host=127.0.0.1'] }, [], { request: { url: 'http://{{vars.host}}/' } }],
  [{ csvMode: 'random' }, ['--csv-mode'], { request }],
  [{ user: 'a', tokenUrl: 'b' }, ['--user, --token-url'], { request, auth: { type: 'bearer', token: 'hunter2' } }],
  [{ user: 'a' }, [], { request, auth: { type: 'basic', password: 'hunter2' } }],
  [{ user: '5', auth: 'basic' }, [], { request }],
  [{ user: '5', authSecretEnv: 'VITEST' }, [], { request }],
  [{ stage: ['9s:5'] }, ['--stage'], { request, load: users }],
  [{ stage: ['9s:5'] }, ['--stage'], { request, load: { stages: ['9s:2users'] } }],
  [{ stage: ['9s:5/s'] }, [], { request, load: users }],
  [{ stage: ['9s:5'] }, [], { request, load: { rate: 5, connections: 2, duration: '1m' } }],
  [{ stage: ['9s:5'] }, [], { request }],
  [{ maxRate: '5' }, [], { scenarios }],
  [{ maxRate: '5', connections: '3', hold: '1s' }, ['--connections'], { request }],
  [{ rate: '5', connections: '3', hold: '1s' }, [], { request, load: users }],
  [{ users: '2', hold: '1s' }, [], withAccounts],
  [{ users: '2', hold: '1s', by: 'rate' }, ['--users'], withAccounts],
  [{ abortOnFail: true }, ['--abort-on-fail'], { request }],
  [{ abortOnFail: true, threshold: ['p99<1s'] }, [], { request }],
  [{ insecure: true }, ['--insecure'], { request }],
  [{ insecure: true, follow: true }, [], { request }],
  [{ insecure: true, target: 'https://127.0.0.1' }, [], { request }],
])('%j gives warnings for %j', async (flags, paths, fields) => {
  expect((await warningsOf(fields, flags)).map(({ path }) => path)).toEqual(paths)
})

test.each([
  ['5', {}],
  ['=5', {}],
  ['5', { auth: { type: 'bearer', token: 'hunter2' } }],
])('-u %s with a task that has %j names --users', async (user, auth) => {
  await expect(warningsOf({ request, load: users, ...auth }, { user })).rejects.toMatchObject({
    problems: [{ path: '--user', hint: expect.stringContaining('--users 5') }],
  })
})

test('--data with @ is text if there is no such file', async () => {
  expect(await warningsOf({ request: { ...request, method: 'POST' } }, { data: '@ada' })).toEqual([])
})

test('an unused variable is advice, which has its name but not its value', async () => {
  const fields = { request: { url: `${request.url}{{env.USED}}` }, env: { USED: 'first', TYPO: 'second' } }
  expect(await warningsOf(fields, { var: ['USED=third'], env: ['USED=first', 'TYPO=second'] })).toMatchObject([
    { path: '--var', message: 'No effect, because the task does not use vars.USED.' },
    { path: '--env', message: 'No effect, because the task does not use env.TYPO.' },
  ])
})

test('a variable that replaces a value of the environment is used', async () => {
  const fields = { request: { url: `${request.url}{{env.a}}` } }
  expect(await warningsOf(fields, { var: ['a=2'] }, { name: 'test', variables: { a: '1' } })).toEqual([])
})

test('a variable that an import has filled in is used', async () => {
  const item = [{ name: 'a', request: { method: 'GET', url: '{{base}}/{{page}}?t={{token}}' } }]
  const flags = { env: ['base=http://127.0.0.1', 'page=a', 'token=hunter2'] }
  const fields = await readPlan(JSON.stringify({ info: { name: 'a' }, item }), '-', flags, [])
  expect(await warningsOf(fields, flags)).toEqual([])
})

test.each<[string, Flags, string[]]>([
  ['__ENV.BASE_URL', { env: ['BASE=1'] }, ['--env']],
  ['__ENV.BASE', { env: ['BASE=1'] }, []],
  ['__ENV[name]', { env: ['BASE=1'] }, []],
  ['configure(__ENV)', { env: ['BASE=1'] }, []],
  ['sleep(1)', { follow: true, insecure: true, user: '5' }, []],
])('the script %s with %j gives warnings for %j', (text, flags, paths) => {
  const written = requireTaskSpec({ load: users, script: { file: 'a.js', modules: { 'a.js': text } } })
  const warnings = flagWarnings(written, { ...NO_FLAGS, ...flags }, { fields: {}, written, environment: null })
  expect(warnings.map(({ path }) => path)).toEqual(paths)
})
