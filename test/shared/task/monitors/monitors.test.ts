import { describe, expect, test } from 'vitest'
import { parseEnvironments } from '../../../../src/shared/environments/environment-schema.ts'
import { ENVIRONMENTS_SCHEMA, type ResolvedEnvironment } from '../../../../src/shared/environments/environment.ts'
import { parseWrittenTask } from '../../../../src/shared/environments/written-task.ts'
import { taskCommand } from '../../../../src/shared/task/commands/task-command.ts'
import { filledMonitors } from '../../../../src/shared/task/monitors/filled-monitors.ts'
import { parseTaskSpec, requireParsed, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import {
  archivedSpec,
  maskProblems,
  maskSpec,
  shareableSpec,
  unmasked,
} from '../../../../src/shared/task/secrets/mask-spec.ts'
import { executed } from '../../../support/prepared.ts'

const load = { rate: 1, duration: '1s' }
const task = { load, request: { url: 'https://shop.test/' } }
const url = 'http://db.test:9187/metrics'
const pem = (label: string, text: string): string => `-----BEGIN ${label}-----\n${text}\n-----END ${label}-----\n`

describe('the monitors of a task', () => {
  test('can be URLs, and get names of their own', () => {
    const spec = requireTaskSpec({
      ...task,
      vars: { db: 'a:1' },
      monitors: ['db.test:9187/metrics', `${url}/2`, '{{vars.db}}/m'],
    })
    expect(filledMonitors(spec)).toEqual([
      { name: 'db.test:9187', url },
      { name: 'db.test:9187-2', url: `${url}/2` },
      { name: 'db', url: 'http://a:1/m' },
    ])
    expect(parseTaskSpec(spec)).toEqual({ ok: true, value: spec, warnings: [] })
  })

  test.each([
    ['url', { url: 'ftp://db.test' }],
    ['url', { url: 'http://ada:s3cret@db.test' }],
    ['url', { url: '{{env.BAD}}/metrics' }],
    ['url', { url: `${url}?id={{uuid}}` }],
    ['name', { name: 'first' }],
    ['interval', { interval: '100ms' }],
    ['lables', { lables: {} }],
    ['labels', { labels: { 'a b': 'c' } }],
    ['auth.type', { auth: { type: 'api-key', name: 'a', value: 'b' } }],
    ['auth.token', { auth: { type: 'bearer', token: '{{env.MISSING}}' } }],
    ['headers.a', { headers: { a: '{{env.BAD}}' } }],
    ['key', { cert: pem('CERTIFICATE', 'A') }],
    ['series[0].query', { series: [{ name: 'a', query: 'sum(a)' }] }],
    ['series[0].role', { series: [{ name: 'a', query: 'a', role: 'pol' }] }],
  ])('are refused with a wrong %s: %j', (path, fields) => {
    const parsed = parseTaskSpec({
      ...task,
      env: { BAD: 's3cret\n' },
      monitors: [
        { name: 'first', url },
        { url, ...fields },
      ],
    })
    expect(parsed).toMatchObject({ problems: [{ path: `monitors[1].${path}` }] })
    expect(JSON.stringify(parsed)).not.toContain('s3cret')
  })

  test('are at most 10', () => {
    expect([10, 11].map((count) => parseTaskSpec({ ...task, monitors: Array(count).fill(url) }).ok)).toEqual([
      true,
      false,
    ])
  })

  test('get their values percent-encoded only in the URL', () => {
    const spec = requireTaskSpec({
      ...task,
      env: { A: 'a&b' },
      monitors: [{ url: `${url}?a={{env.A}}`, headers: { a: '{{env.A}}' } }],
    })
    expect(filledMonitors(spec)).toMatchObject([{ url: `${url}?a=a%26b`, headers: { a: 'a&b' } }])
  })

  test('become flags of a command only if nothing is lost', () => {
    const command = (fields: object): string | null =>
      taskCommand(requireTaskSpec({ ...task, monitors: [{ name: 'db', url, ...fields }] }))
    expect(command({})).toContain(`db=${url}`)
    expect(command({ interval: 5 })).toBeNull()
  })
})

test('tracing is a switch, or has a share and a link', () => {
  const read = (tracing: unknown): unknown => requireTaskSpec({ ...task, tracing }).tracing
  expect([true, false, { sampled: '7%' }].map(read)).toEqual([{}, undefined, { sampled: 0.07 }])
  expect(taskCommand(requireTaskSpec({ ...task, tracing: true }))).toContain('--traceparent')
  expect(() => read({ sampled: 10 })).toThrow('tracing.sampled')
  for (const link of ['javascript:{traceId}', url]) expect(() => read({ link })).toThrow('tracing.link')
})

describe('the secrets of a monitor', () => {
  const login = {
    auth: { type: 'bearer', token: 's3cret' },
    cert: pem('CERTIFICATE', 'A') + pem('PRIVATE KEY', 's3cret'),
  }
  const spec = requireTaskSpec({
    ...task,
    vars: { db: 'https://db.test' },
    monitors: [{ url: '{{vars.db}}/m', ...login }],
  })
  const shown = maskSpec(spec)
  const missing = (change: object, vars = spec.vars): string[] =>
    maskProblems(
      requireTaskSpec(unmasked({ ...shown, vars, monitors: [{ ...shown.monitors![0], ...change }] }, spec)),
    ).map(({ path }) => path)

  test('are masked, and restored also under another name and path', () => {
    expect(JSON.stringify(shown)).not.toContain('s3cret')
    expect(unmasked(shown, spec)).toEqual(spec)
    expect(missing({ name: 'other', url: 'https://db.test/other' })).toEqual([])
  })

  test.each(['https://other.test', 'http://db.test', 'https://db.test:1'])('are not restored for %s', (db) => {
    const paths = ['monitors[0].auth.token', 'monitors[0].key']
    expect([missing({ url: db }), missing({}, { db })]).toEqual([paths, paths])
  })

  test('are not in reports and archived runs, also from headers and parameters', () => {
    const sent = requireTaskSpec({
      ...task,
      monitors: [{ ...login, url: `${url}?token=s3cret`, headers: { 'X-Api-Key': 's3cret' } }],
    })
    expect(JSON.stringify([shareableSpec(sent), requireTaskSpec(archivedSpec(sent))])).not.toContain('s3cret')
  })
})

describe.each([
  ['requests', task],
  ['a variable as server', { load, vars: { base: 'https://shop.test' }, request: { url: '{{vars.base}}/' } }],
  [
    'a script',
    {
      load,
      script: { file: 'a.js', modules: { 'a.js': "export default () => get(__ENV.base || 'https://shop.test/')" } },
    },
  ],
])('in an environment, the monitors of a task with %s', (_, sends) => {
  const [host, target] = ['http://shop.test:9100/metrics', 'https://qa.test']
  const moved = 'http://qa.test:9100/metrics'
  const urls = async (fields: Partial<ResolvedEnvironment>, db = url) => {
    const environment = { name: 'qa', ...fields }
    const saved = requireParsed(
      parseWrittenTask({ ...sends, monitors: [host, { name: 'db', url: db }] }, [environment]),
    )
    return filledMonitors(await executed(saved, environment)).map((one) => one.url)
  }

  test('stay while the load stays', async () => {
    expect(await urls({ target: 'https://shop.test', variables: { size: '1.5' } })).toEqual([host, url])
  })

  test('follow the load, or are left out', async () => {
    expect(await urls({ target })).toEqual([moved])
    expect(await urls({ servers: { 'https://shop.test': target, 'db.test:9187': 'http://b:1' } })).toEqual([
      'http://b:1/metrics',
    ])
    expect(await urls({ target, variables: { db: 'b:1' } }, '{{vars.db}}/m')).toEqual([moved, 'http://b:1/m'])
    if (sends === task) await expect(urls({ variables: { base: target } })).rejects.toThrow('uses none of its')
    else expect(await urls({ variables: { base: target } })).toEqual([])
  })

  test('are replaced by name, with the secrets of the environment', async () => {
    const monitors = [{ name: 'db', url: 'http://b/?key={{vars.KEY}}' }]
    expect(await urls({ target, monitors, secrets: ['KEY'], secretValues: { KEY: 'k' } })).toEqual([
      moved,
      'http://b/?key=k',
    ])
  })
})

test('the monitors in the file of the environments name secrets, but do not contain them', () => {
  const read = (fields: object): unknown =>
    parseEnvironments(
      { schema: ENVIRONMENTS_SCHEMA, environments: { qa: { monitors: [{ url, ...fields }] } } },
      'file',
    )[0]!.monitors
  expect(read({ insecure: 'true', auth: { type: 'bearer', token: '{{env.A}}' } })).toMatchObject([{ insecure: true }])
  expect(() => read({ auth: { type: 'bearer', token: 'a' } })).toThrow('qa.monitors[0].auth.token')
  expect(() => read({ headers: { authorization: 'a' } })).toThrow('cannot store this secret')
  expect(() => read({ url: '' })).toThrow('monitors[0].url')
})

test('the address of a monitor can be a variable that only an environment gives a value', async () => {
  const environment = { name: 'qa', variables: { DB: url } }
  const saved = requireParsed(parseWrittenTask({ ...task, env: { DB: '' }, monitors: ['{{env.DB}}'] }, [environment]))
  expect(saved.env).toEqual({ DB: '' })
  expect(filledMonitors(await executed(saved, environment))).toEqual([{ name: 'DB', url }])
})
