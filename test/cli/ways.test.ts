import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import type { Summary } from '../../src/shared/results/summary.ts'
import { awaitsTeardown, notesOf } from '../../src/shared/results/outcome.ts'
import type { Preparation } from '../../src/shared/task/preparation.ts'
import { portOf } from '../support/closing.ts'
import { runCommand } from '../support/command.ts'
import { entries } from '../support/entries.ts'
import { openProject } from '../support/project-folder.ts'
import { until } from '../support/until.ts'

/** The same file sends the same requests, and gives the same warnings, however it is started. */

const seen: string[] = []
const [OWN, STAGING, LOGIN] = await Promise.all(
  ['own', 'staging', 'login'].map(async (name) => {
    const server = createServer((request, response) => {
      const { pathname, searchParams } = new URL(request.url!, 'http://127.0.0.1')
      seen.push(`${name} ${request.method} ${pathname}`)
      if (searchParams.has('next')) response.writeHead(302, { location: searchParams.get('next')! })
      response.end('{}')
    })
    afterAll(() => void server.close())
    return `http://127.0.0.1:${await portOf(server)}`
  }),
)

const load = { connections: 1, requests: 1 }
const task = (fields: object): string => JSON.stringify({ load, ...fields })
const script = (init: string, base: string): string =>
  `import http from 'k6/http'\n${init}\nexport default function () { http.get(${base} + '/orders') }`
const step = (name: string, server = OWN, more = {}) => ({ name, request: { url: `${server}/${name}` }, ...more })
const PER_STAGE = script(
  "export const options = { iterations: __ENV.STAGE === 'staging' ? 3 : 1 }",
  `(__ENV.BASE_URL || '${OWN}')`,
)
const BESIDE = {
  'stampede.environments.yaml': JSON.stringify({
    schema: 'stampede.environments/1',
    environments: {
      staging: { variables: { base: STAGING, BASE_URL: STAGING, STAGE: 'staging' } },
      moved: { target: STAGING },
    },
  }),
  'lib/load.js': PER_STAGE,
  'settings/local.json': JSON.stringify({ base: OWN }),
  'settings/staging.json': JSON.stringify({ base: STAGING }),
}

interface Row {
  file: string
  text: string
  environment?: 'staging' | 'moved'
  /** Those of one iteration, with the setup and the teardown. */
  requests: string[]
  iterations?: number
  warnings?: string[]
  isAmber?: boolean
  /** A stored script has only the files that it opened when it was stored. */
  storeLacks?: string
}

const ORDERS = ['staging GET /orders']
const ROWS: Row[] = [
  { file: 'control.yaml', text: task({ request: { url: `${OWN}/orders` } }), environment: 'moved', requests: ORDERS },
  {
    file: 'host-variable.yaml',
    text: task({ vars: { base: OWN }, request: { url: '{{vars.base}}/orders' } }),
    environment: 'staging',
    requests: ORDERS,
  },
  {
    file: 'return-address.yaml',
    text: task({ request: { url: `${OWN}/login?next=${OWN}/home` }, transport: { follow: true } }),
    environment: 'moved',
    requests: ['staging GET /login', 'staging GET /home'],
  },
  { file: 'fixed-load.yaml', text: task({ script: 'lib/load.js' }), environment: 'staging', requests: ORDERS },
  { file: 'options-per-stage.js', text: PER_STAGE, environment: 'staging', requests: ORDERS, iterations: 3 },
  {
    file: 'required-variable.js',
    text: script("if (!__ENV.BASE_URL) throw new Error('Set BASE_URL')", '__ENV.BASE_URL'),
    environment: 'staging',
    requests: ORDERS,
  },
  {
    file: 'file-per-stage.js',
    text: script("const { base } = JSON.parse(open('./settings/' + (__ENV.STAGE || 'local') + '.json'))", 'base'),
    environment: 'staging',
    requests: ORDERS,
    storeLacks: 'settings/staging.json',
  },
  {
    file: 'teardown.yaml',
    text: task({
      steps: [step('create', OWN, { once: 'setup' }), step('orders'), step('delete', OWN, { once: 'teardown' })],
    }),
    requests: ['own GET /create', 'own GET /orders', 'own GET /delete'],
  },
  {
    file: 'disabled-step.yaml',
    text: task({
      steps: [step('home'), step('pay', OWN, { disabled: true })],
      thresholds: ['errors<1%', 'pay: p95<1ms'],
    }),
    requests: ['own GET /home'],
    warnings: ['thresholds: Not checked, because what they measure is disabled: pay: p95<1ms.'],
    isAmber: true,
  },
  {
    file: 'unused-option.js',
    text: script("export const options = { tlsVersion: 'tls1.2', dns: { ttl: '0' }, users: 5 }", `'${OWN}'`),
    requests: ['own GET /orders'],
    warnings: ['users: There is no equivalent here.'],
  },
  {
    file: 'two-ports.yaml',
    text: task({
      steps: [step('login', LOGIN, { once: 'user' }), step('home', OWN, { thinkTime: '10ms' }), step('cart')],
    }),
    environment: 'moved',
    requests: ['login GET /login', 'staging GET /home', 'staging GET /cart'],
    warnings: [`Requests stay on ${LOGIN}, which the environment "moved" does not mention.`],
  },
]

const ONE_LEVEL = ['--by', 'users', '--ceiling', '1', '--hold', '1s']
const textsOf = ({ warnings }: Preparation): string[] => warnings.map(({ text }) => text)
const printed = (stderr: string): string[] => stderr.match(/(?<=^warning: ).*/gm) ?? []

test.for(ROWS)('$file', async ({ file, text, environment, requests, iterations = 1, warnings = [], ...row }) => {
  const { api, root, dataDir, get } = await openProject({ ...BESIDE, [file]: text })
  const cli = (...args: string[]) => runCommand(args, { dataDir: `${dataDir}-cli`, cwd: root })
  const flag = environment === undefined ? [] : ['--environment', environment]
  const servers = [
    ...new Set(requests.map((one) => ({ own: OWN, staging: STAGING, login: LOGIN })[one.split(' ')[0]!])),
  ]
  const expectRun = (way: string, summary: Summary, name = environment): void =>
    expect
      .soft(
        {
          requests: seen.splice(0),
          environment: summary.run.environment ?? null,
          servers: summary.run.servers,
          // A busy machine adds a remark on its delay.
          warnings: notesOf(summary).flatMap((one) =>
            /^(remark|verdict)/.test(one.messages!['text']!.key) ? [] : one.text,
          ),
          isAmber: summary.ending!.warnings.length > 0,
        },
        way,
      )
      .toEqual({
        requests: Array.from({ length: iterations }, () => requests).flat(),
        environment: name ?? null,
        servers,
        warnings: name === null ? warnings.map((one) => one.replace('the environment "moved"', '--target')) : warnings,
        isAmber: row.isAmber === true,
      })
  seen.length = 0

  const run = await cli('run', file, '--json', ...flag)
  expectRun('run', JSON.parse(run.stdout))
  expect.soft(printed(run.stderr)).toEqual(warnings)
  if (environment === 'moved')
    expectRun('--target', JSON.parse((await cli('run', file, '--json', '--target', STAGING)).stdout), null)

  const tried = await cli('try', file, ...flag)
  expect.soft([seen.splice(0), printed(tried.stderr), tried.code], 'try').toEqual([requests, warnings, 0])

  const search = await cli('capacity', file, '--json', ...ONE_LEVEL, ...flag)
  expect.soft(new Set(seen.splice(0)), 'capacity').toEqual(new Set(requests))
  expect.soft(textsOf(JSON.parse(search.stdout).preparation), 'capacity').toEqual(warnings)

  const created = await cli('task', 'create', file, '--json')
  const started = await cli('task', 'start', JSON.parse(created.stdout).id, '--json', ...flag)
  if (row.storeLacks === undefined) expectRun('task start', JSON.parse(started.stdout))
  else expect.soft([seen, started.stderr]).toEqual([[], expect.stringContaining(row.storeLacks)])

  const emitted = vi.spyOn(process, 'emitWarning').mockReturnValue()
  onTestFinished(() => emitted.mockRestore())
  const library = createRequire(entries.cli)('./kit.js')
  expectRun('library', await library.run(join(root, file), { environment, store: `${dataDir}-cli` }))

  const { id, spec } = await get(file)
  const attempt = await api['task.tryOnce']({ id, spec, environment })
  expect
    .soft([seen.splice(0), textsOf(attempt.preparation!), attempt.ok], 'Try once')
    .toEqual([requests, warnings, true])

  const { runId } = await api['task.start']({ id, environment })
  const summaryOfRun = () => api['run.summary']({ id: runId })
  await until('the teardown', () =>
    summaryOfRun().then(
      (summary) => !awaitsTeardown(summary),
      () => false,
    ),
  )
  expectRun('project', await summaryOfRun())
})

test.for(['run', 'try', 'capacity', 'demo'])('%s --explain sends nothing', async (command) => {
  const { dataDir } = await openProject()
  seen.length = 0
  const { code, stdout } = await runCommand([command, ...(command === 'demo' ? [] : [OWN]), '--explain'], { dataDir })
  expect([code, seen, stdout]).toEqual([0, [], expect.stringContaining('The complete task')])
})

test('the warnings of two scenarios are stored once, translated, and in every report', async () => {
  const scenarios = {
    look: { load, steps: [step('login', OWN, { once: 'user' }), step('home'), step('cart')] },
    pay: { load, steps: [step('pay', LOGIN)] },
  }
  const { root, dataDir, read } = await openProject({
    'a.json': JSON.stringify({ scenarios, thresholds: ['errors<1%'] }),
  })
  const outputs = ['r.html', 'r.md', 'r.xml', 'r.json', 'r.stampede']
  const args = ['run', 'a.json', '--target', STAGING, '--lang', 'zh-CN']
  const { code, stdout, stderr } = await runCommand([...args, ...outputs.flatMap((one) => ['-o', one])], {
    dataDir,
    cwd: root,
  })
  expect(code).toBe(0)
  expect(stderr).toContain(`请求发往 ${STAGING}, ${LOGIN}。`)
  for (const text of [stderr, stdout, read('r.html'), read('r.md')]) expect(text).toContain('部分请求仍发往')
  for (const name of ['r.xml', 'r.stampede']) expect(read(name)).toContain(`Requests stay on ${LOGIN}`)
  expect(JSON.parse(read('r.json')).ending).toMatchObject({
    outcome: 'passed-with-warnings',
    warnings: [{ kind: 'task' }],
  })
})

test('the result of a script lists the servers that it has reached, and warns of those outside its environment', async () => {
  const init = `__ENV.BASE_URL\nexport function setup() { http.get('${LOGIN}') }`
  const { root, dataDir } = await openProject({ ...BESIDE, 'a.js': script(init, `'http:' + '${OWN.slice(5)}'`) })
  const { stdout } = await runCommand(['run', 'a.js', '--json', '--environment', 'staging'], { dataDir, cwd: root })
  expect(JSON.parse(stdout)).toMatchObject({
    run: { servers: [OWN, LOGIN] },
    ending: { warnings: [{ text: `Requests went to ${OWN}, which the environment "staging" does not mention.` }] },
  })
})

test('a task that `run` has stored still follows an environment', async () => {
  const { root, dataDir } = await openProject({ ...BESIDE, 'a.yaml': ROWS[1]!.text })
  const options = { dataDir: `${dataDir}-cli`, cwd: root }
  seen.length = 0
  await runCommand(['run', 'a.yaml', '--name', 'a'], options)
  await runCommand(['task', 'start', 'a', '--environment', 'staging'], options)
  expect(seen).toEqual(['own GET /orders', ...ORDERS])
})

test('a run of a project file belongs to the task of that file, and has its baseline', async () => {
  const { api, root, dataDir, get, list, run } = await openProject({ 'a.yaml': ROWS[0]!.text })
  const cli = async (...flags: string[]) =>
    JSON.parse((await runCommand(['run', 'a.yaml', '--json', ...flags], { dataDir, cwd: root })).stdout).run
  const first = await cli('--target', STAGING)
  const file = await get('a.yaml')
  seen.length = 0
  await api['run.setBaseline']({ id: await run(file) })
  const last = await cli()
  expect(seen).toEqual(['own GET /orders', 'own GET /orders'])
  expect([first.taskId, last.taskId, ...(await list()).map(({ id }) => id)]).toEqual([file.id, file.id, file.id])
  expect(JSON.stringify(await api['run.report']({ id: last.id, format: 'md' }))).toContain('Since the baseline')
})

test('a file that is running shows its warnings, and can be run a second time', async () => {
  const steps = [step('home', '{{vars.base}}'), step('login', LOGIN)]
  const long = task({ load: { rate: 1, duration: '2m' }, vars: { base: OWN }, steps })
  const { api, root, dataDir, get } = await openProject({ ...BESIDE, 'a.yaml': long })
  const { id } = await get('a.yaml')
  const { runId } = await api['task.start']({ id, environment: 'staging' })
  const { stdout } = await runCommand(['run', 'a.yaml', '--json', '-n', '1'], { dataDir, cwd: root })
  expect(JSON.parse(stdout).requests.sent).toBe(2)
  await expect
    .poll(async () => (await api['run.get']({ id: runId })).run)
    .toMatchObject({ status: 'running', environment: 'staging', preparation: { warnings: [{ changesResult: true }] } })
})

test('`task start` runs what a project file says now, without the flags of earlier runs', async () => {
  const text = (path: string) => task({ name: 'a', request: { url: `${OWN}/${path}/{{env.PIN}}` } })
  const { root, dataDir, write } = await openProject({ 'a.yaml': text('old') })
  seen.length = 0
  await runCommand(['run', 'a.yaml', '--target', STAGING, '-e', 'PIN=first'], { dataDir, cwd: root })
  write('a.yaml', text('new'))
  await runCommand(['task', 'start', 'a'], { dataDir, env: { PIN: 'second' } })
  expect(seen).toEqual(['staging GET /old/first', 'own GET /new/second'])
})

test('the server variable of a collection follows the environment and --var', async () => {
  const collection = {
    info: { name: 'a', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' },
    item: [{ name: 'orders', request: { method: 'GET', url: '{{base}}/orders' } }],
    variable: [{ key: 'base', value: OWN }],
  }
  const { root, dataDir } = await openProject({ ...BESIDE, 'a.json': JSON.stringify(collection) })
  seen.length = 0
  for (const flag of ['--environment=staging', `--var=base=${STAGING}`]) {
    const { stderr } = await runCommand(['try', 'a.json', flag], { dataDir, cwd: root })
    expect([seen.splice(0), printed(stderr)]).toEqual([ORDERS, []])
  }
})

test('the app searches the capacity of users who log in, in an environment', async () => {
  const { api, get } = await openProject({
    ...BESIDE,
    'a.yaml': task({ steps: [step('login', OWN, { once: 'user' }), step('home')] }),
  })
  seen.length = 0
  await api['capacity.start']({ id: (await get('a.yaml')).id, environment: 'moved', ceiling: 2, holdMs: 1000 })
  await expect.poll(async () => (await api['capacity.list']({}))[0]!.status).toBe('finished')
  expect(new Set(seen)).toEqual(new Set(['staging GET /login', 'staging GET /home']))
})
