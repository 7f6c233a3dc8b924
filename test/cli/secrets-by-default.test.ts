import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { openRedisBackend } from '../../src/main/backend/redis/backend.ts'
import { connectRedis } from '../../src/main/backend/redis/link/connection.ts'
import { serve } from '../support/answering-server.ts'
import { runCli, startCli } from '../support/cli.ts'
import { nodeOf, serveOf } from '../support/node-process.ts'
import { startRedis } from '../support/redis.ts'
import { folderWith } from '../support/script-project.ts'

const TOKEN = 'kq7Zr2Vx9LmT4bWc8HsYd3Ne'
const USER_ID = '7d444840-9dc0-11d1-b245-5ffdce74fad2'
const SECRET = 'the secret of this cluster'

/** Issues the token in several ways. Everything else fails, and repeats its URL. */
const shop = () =>
  serve(({ path }) => {
    if (path === '/start') return JSON.stringify({ access_token: TOKEN })
    if (path === '/enter' || path === '/login') return JSON.stringify({ ticket: TOKEN, userId: USER_ID })
    return path.startsWith('/ok') ? '{}' : [500, `No way to ${path}`]
  })

function machine(files = {}, env = {}) {
  const cwd = folderWith(files)
  const options = { cwd, dataDir: join(cwd, 'data'), env: { NO_COLOR: '1', ...env } }
  const start = (...args) => {
    const node = nodeOf(args[0], startCli(args, options))
    onTestFinished(() => node.kill())
    return node
  }
  return {
    cwd,
    run: (...args) => runCli(args, options),
    console: (...args) => serveOf(start('serve', '--port', '0', ...args)),
    async worker(...args) {
      const node = start('worker', '--allow-scripts', ...args)
      await node.waitForOutput(/joined/)
      return node
    },
  }
}

function filesIn(folder) {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'))
    .join()
}

async function cluster(secret = SECRET) {
  const dir = folderWith({})
  const redis = await startRedis({ dir, appendonly: 'yes', appendfsync: 'always', rdbcompression: 'no' })
  const link = await connectRedis({ address: redis.url })
  onTestFinished(() => (link.close(), redis.stop()))
  return {
    link,
    url: redis.url,
    env: { STAMPEDE_REDIS_URL: redis.url, STAMPEDE_SECRET: secret },
    /** The append-only file, and a dump of this moment. */
    files: async () => (await link.commands.save(), filesIn(dir)),
  }
}

describe('a token that a login has given', () => {
  const steps = (first, second) => `load: { users: 1, iterations: 2 }\nsteps:\n  - ${first}\n  - ${second}\n`
  const files = (url) => `{ name: files, request: { url: '${url}files?t={{step.t}}' } }`
  const TASKS = {
    'from a field with a secret name': (url) => [
      'task.yaml',
      steps(`{ name: first, request: { url: '${url}start' }, extract: { t: $.access_token } }`, files(url)),
    ],
    'from any field of a login': (url) => [
      'task.yaml',
      steps(`{ name: first, once: user, request: { url: '${url}enter' }, extract: { t: $.ticket } }`, files(url)),
    ],
    'that code has set': (url) => [
      'task.yaml',
      steps(
        `{ name: first, request: { url: '${url}start' }, after: "const t = pm.response.json().access_token; console.log('got', t); pm.environment.set('t', t)" }`,
        files(url),
      ),
    ],
    'that code has asked for': (url) => [
      'task.yaml',
      steps(
        `{ name: first, request: { url: '${url}ok' }, before: "pm.environment.set('t', (await pm.sendRequest('${url}login')).json().ticket)" }`,
        files(url),
      ),
    ],
    'in a script': (url) => [
      'script.js',
      `import http from 'k6/http'
      export const options = { vus: 1, iterations: 2 }
      export default function () {
        const t = http.post('${url}login').json('ticket')
        console.log('got', t)
        http.get('${url}files?t=' + t)
        throw new Error('no files for ' + t)
      }`,
    ],
  }
  const OUTPUTS = ['r.json', 'r.html', 'r.md', 'r.xml', 'r.stampede'].flatMap((name) => ['-o', `out/${name}`])

  test.each(Object.keys(TASKS))('is masked everywhere: %s', async (kind) => {
    const { url, seen } = await shop()
    const [name, text] = TASKS[kind](url)
    const { run, cwd } = machine({ [name]: text, 'out/.keep': '' })
    const ran = await run('run', name, ...OUTPUTS, '--request-log', 'out/log.csv')
    const tried = await run('try', name)
    expect(
      seen.filter(({ path }) => path === `/files?t=${TOKEN}`),
      ran.stderr,
    ).toHaveLength(3)
    expect(readFileSync(join(cwd, 'out/log.csv'), 'utf8')).toContain('/files?t=•••')
    expect(tried.stdout).toContain('/files?t=•••')
    const outputs = { run: ran.stdout + ran.stderr, try: tried.stdout + tried.stderr, files: filesIn(cwd) }
    expect(Object.keys(outputs).filter((where) => outputs[where].includes(TOKEN))).toEqual([])
  })

  test('is masked in an error page that shows the cookie of the login', async () => {
    const { url } = await serve(({ path, headers }) =>
      path === '/enter' ? [200, '', { 'set-cookie': `sid=${TOKEN}` }] : [500, `no session for ${headers.cookie}`],
    )
    const steps = `[{ once: user, request: { url: '${url}enter' } }, { request: { url: '${url}files' } }]`
    const { run } = machine({ 'task.yaml': `{ load: { users: 1, iterations: 1 }, steps: ${steps} }` }, {})
    const { stdout } = await run('run', 'task.yaml', '--json')
    expect(stdout).toContain('no session for sid=•••')
    expect(stdout).not.toContain(TOKEN)
  })

  test('is masked in the lines of workers, while the id of the user stays readable', async () => {
    const [{ url }, { env }] = await Promise.all([shop(), cluster()])
    const task = `scenarios:
  buy:
    load: { users: 1, iterations: 1 }
    steps:
      - { name: first, once: user, request: { url: '${url}enter' }, extract: { t: $.ticket, u: $.userId }, thinkTime: 10ms }
      - { name: files, request: { url: '${url}users/{{step.u}}?t={{step.t}}' } }
  look: { load: { users: 1, iterations: 1 }, request: { url: '${url}ok' } }`
    const [worker, { run, cwd }] = [await machine({}, env).worker(), machine({ 'task.yaml': task }, env)]
    const { stdout, stderr } = await run('run', 'task.yaml', '--no-local-load', '--request-log', 'log.csv', '--json')
    expect(readFileSync(join(cwd, 'log.csv'), 'utf8'), stderr).toContain(`/users/${USER_ID}?t=•••`)
    expect([stdout, stderr, worker.printed(), filesIn(cwd)].filter((text) => text.includes(TOKEN))).toEqual([])
  })
})

describe('Redis', () => {
  const MARKS = ['env-9f8e7d6c', 'column-5b4a3c', 'large-1a2b3c', 'header-7e6d5c', 'stored-0f1e2d', TOKEN]
  const accounts = (mark, count) => `name,password\n${`ada,${mark}\n`.repeat(count)}`
  const task = (url) => ({
    'stampede.environments.yaml': 'schema: stampede.environments/1\nenvironments: { staging: { secrets: [KEY] } }',
    'users.csv': accounts('column-5b4a3c', 5000),
    'many.csv': accounts('large-1a2b3c', 300_000),
    'task.yaml': `name: guarded
load: { users: 1, duration: 2s }
auth: { type: bearer, token: '{{env.TOKEN}}' }
data: { users: { csv: users.csv, secret: [password] }, many: { csv: many.csv, secret: [password] } }
steps:
  - { name: prepare, once: setup, request: { url: '${url}start' }, extract: { t: $.access_token } }
  - name: page
    thinkTime: 100ms
    request:
      url: '${url}page?t={{step.t}}'
      headers: { x-plain: header-7e6d5c, x-api-key: '{{env.KEY}}' }
      form: { a: '{{users.password}}', b: '{{many.password}}' }`,
  })
  const VALUES = { TOKEN: 'env-9f8e7d6c', KEY: 'stored-0f1e2d' }

  test('holds no secret readably, and a single run leaves no task with one behind', async () => {
    const [{ url, seen }, redis] = await Promise.all([shop(), cluster()])
    await machine({}, redis.env).worker()
    const { run } = machine(task(url), { ...redis.env, ...VALUES })
    const monitor = await redis.link.commands.monitor()
    onTestFinished(() => monitor.disconnect())
    const passed = new Set()
    monitor.on('monitor', (_, args) => MARKS.forEach((mark) => String(args).includes(mark) && passed.add(mark)))
    const args = ['--environment', 'staging', '--no-local-load', '--request-log', 'log.csv']
    const running = run('run', 'task.yaml', ...args)
    let hasEnded = false
    void running.then(() => (hasEnded = true))
    await expect.poll(() => hasEnded || seen.length > 1, { timeout: 100_000 }).toBe(true)
    const during = await redis.files()
    const { code, stderr } = await running
    expect(code, stderr).toBe(0)
    expect(MARKS.filter((mark) => !JSON.stringify(seen[1]).includes(mark))).toEqual([])
    const files = during + (await redis.files())
    expect(files).toContain('store:tasks')
    expect([...passed, ...MARKS.filter((mark) => files.includes(mark))]).toEqual([])

    const {
      tasks,
      cluster: state,
      link,
    } = await openRedisBackend({ address: redis.url, namespace: 'default', secret: SECRET }, { onNotice() {} })
    onTestFinished(async () => (await state.close(), link.close()))
    const [{ id, taskId }] = await tasks.runs({})
    expect([await tasks.tasks(), await tasks.isDeleted(taskId)]).toEqual([[], false])
    const kept = JSON.stringify([await tasks.run(id), await tasks.summary(id)])
    expect(MARKS.filter((mark) => kept.includes(mark))).toEqual(['header-7e6d5c'])
  }, 300_000)

  test('without a cluster secret takes no task with a secret, until a secret is set, which keeps the tasks', async () => {
    const [{ url, seen }, redis] = await Promise.all([shop(), cluster('')])
    const files = {
      'plain.yaml': `{ name: plain, load: { users: 1, iterations: 1 }, request: { url: '${url}ok?code=DE' } }`,
      'task.yaml': `name: guarded
load: { users: 1, iterations: 1 }
auth: { type: bearer, token: '{{env.TOKEN}}' }
steps: [{ once: setup, request: { url: '${url}ok/setup' } }, { request: { url: '${url}ok' } }]`,
      'first.secret': SECRET,
    }
    const without = machine(files, { ...redis.env, ...VALUES })
    for (const command of [['run'], ['task', 'create']]) {
      const { code, stderr } = await without.run(...command, 'task.yaml')
      expect(stderr).toMatch(/The task has a secret \(env\.TOKEN\)[^]*stampede cluster secret/)
      expect(code).not.toBe(0)
    }
    expect([seen, (await redis.files()).includes(VALUES.TOKEN)]).toEqual([[], false])
    expect(await without.run('run', 'plain.yaml')).toMatchObject({ code: 0 })

    const [first, second] = [SECRET, 'another secret'].map((STAMPEDE_SECRET) =>
      machine(files, { ...redis.env, ...VALUES, STAMPEDE_SECRET }),
    )
    const worker = await without.worker('--name', 'w1')
    expect((await first.run('cluster', 'secret')).stderr).toContain('These nodes are running: w1')
    worker.signal('SIGTERM')
    await worker.ended
    expect(await first.run('cluster', 'secret')).toMatchObject({ code: 0 })
    expect(await first.run('task', 'create', 'task.yaml')).toMatchObject({ code: 0 })
    expect((await second.run('cluster', 'secret')).stderr).toContain('--former-secret-file')
    expect(await second.run('cluster', 'secret', '--former-secret-file', 'first.secret')).toMatchObject({ code: 0 })
    expect((await second.run('task', 'list')).stdout).toMatch(/guarded[^]*plain/)
    expect(JSON.parse((await second.run('history', 'plain', '--json')).stdout).status).toBe('finished')
    expect((await first.run('task', 'list')).stderr).toContain('another secret')
  }, 300_000)
})

describe('the code of a colleague', () => {
  const FOREIGN = 'may come from another machine'
  const tasks = (url) => {
    const code = `"await pm.sendRequest('${url}ok/from-code')"`
    const withCodeIn = (once) => `name: ${once}
load: { users: 1, iterations: 1 }
steps:
  - { name: prepare, once: ${once}, request: { url: '${url}ok/stage' }, before: ${code} }
  - { name: page, request: { url: '${url}ok/page' } }`
    return {
      'setup.yaml': withCodeIn('setup'),
      'teardown.yaml': withCodeIn('teardown'),
      'script.js': `import http from 'k6/http'
        export const options = { vus: Number(__ENV.USERS ?? 1), iterations: 2 }
        export function setup() { http.get('${url}ok/from-code') }
        export default () => http.get('${url}ok/page')`,
      'stampede.environments.yaml':
        'schema: stampede.environments/1\nenvironments: { large: { variables: { USERS: "2" } } }',
    }
  }
  const create = async ({ run }, file) => JSON.parse((await run('task', 'create', file, '--json')).stdout)
  const hasRun = (console, { runId }) =>
    expect
      .poll(async () => (await console.call('run.get', { id: runId })).run.status, { timeout: 60_000 })
      .toBe('finished')

  test('is executed in no way by a machine without the permission', async () => {
    const [{ url, seen }, { env }] = await Promise.all([shop(), cluster()])
    const [theirs, ours] = [machine(tasks(url), env), machine(tasks(url), env)]
    const console = await ours.console()
    await console.call('environment.save', {
      environment: { name: 'large', variables: { USERS: '2' } },
      secretValues: {},
    })
    for (const file of ['setup.yaml', 'teardown.yaml', 'script.js']) {
      const { id, spec } = await create(theirs, file)
      await expect(console.call('task.start', { id })).rejects.toThrow(FOREIGN)
      await expect(console.call('task.tryOnce', { id, spec })).rejects.toThrow(FOREIGN)
      if (file !== 'script.js') continue
      await expect(console.call('task.prepare', { id, environment: 'large' })).rejects.toThrow(FOREIGN)
      await expect(
        console.call('import.script', { id, script: { file, modules: { [file]: tasks(url)[file] } } }),
      ).rejects.toThrow(FOREIGN)
      expect((await ours.run('task', 'start', id, '--environment', 'large')).stderr).toContain(FOREIGN)
    }
    const { id, spec } = (await console.call('task.list', {})).find(({ task }) => task.spec.name === 'setup').task
    await console.call('capacity.start', { id })
    await expect
      .poll(async () => JSON.stringify(await console.call('capacity.list', {})), { timeout: 60_000 })
      .toContain(FOREIGN)
    // An edit leaves a copy in the data folder.
    await console.call('task.update', { id, spec: { ...spec, name: 'edited' } })
    expect((await ours.run('task', 'start', id, '--local')).stderr).toMatch(/another machine[^]*--allow-scripts/)
    expect(seen).toEqual([])

    await ours.run('task', 'start', id, '--local', '--allow-scripts')
    expect(seen.map(({ path }) => path)).toEqual(['/ok/from-code', '/ok/stage', '/ok/page'])
  }, 300_000)

  test.each([
    ['--host', '0.0.0.0'],
    ['--public-url', 'https://load.example.com'],
  ])(
    'includes all code of a console that others can open (%s)',
    async (...flags) => {
      const [{ url, seen }, { env }] = await Promise.all([shop(), cluster()])
      const console = await machine({}, env).console(...flags)
      const OPEN = 'Other machines can open this console'
      const load = { users: 1, iterations: 1 }
      const step = { name: 'page', request: { url: `${url}ok/page` } }
      const coded = { ...step, name: 'coded', before: `await pm.sendRequest('${url}ok/from-code')` }
      const saved = (...steps) => console.call('task.create', { spec: { load, steps } })
      const { id, spec } = await saved(coded)
      await expect(console.call('task.tryOnce', { spec })).rejects.toThrow(OPEN)
      await expect(console.call('task.start', { id, onThisMachine: true })).rejects.toThrow(OPEN)
      const withSetup = await saved({ ...coded, once: 'setup' }, step)
      await expect(console.call('task.start', { id: withSetup.id })).rejects.toThrow(OPEN)
      const { runId } = await console.call('task.start', { id })
      await expect
        .poll(async () => JSON.stringify((await console.call('run.get', { id: runId })).run), { timeout: 60_000 })
        .toContain(OPEN)
      expect(seen).toEqual([])

      await hasRun(console, await console.call('task.start', { id: (await saved(step)).id, onThisMachine: true }))
      const allowing = await machine({}, env).console(...flags, '--allow-scripts')
      expect(await allowing.call('task.tryOnce', { spec })).toMatchObject({ ok: true })
      expect(seen.map(({ path }) => path)).toEqual(['/ok/page', '/ok/from-code', '/ok/page'])
    },
    120_000,
  )

  test('is executed with the permission, and on its own machine without', async () => {
    const [{ url, seen }, { env }] = await Promise.all([shop(), cluster()])
    const theirs = machine(tasks(url), env)
    const { id, spec } = await create(theirs, 'setup.yaml')
    const own = await theirs.console()
    await hasRun(own, await own.call('task.start', { id }))
    const made = await own.call('task.create', { spec: { ...spec, name: 'made here' } })
    await hasRun(own, await own.call('task.start', { id: made.id, onThisMachine: true }))
    const allowing = await machine({}, env).console('--allow-scripts')
    expect(await allowing.call('task.tryOnce', { id, spec })).toMatchObject({ ok: true })
    expect(seen.filter(({ path }) => path === '/ok/from-code')).toHaveLength(3)
    expect(seen.filter(({ path }) => path === '/ok/page')).toHaveLength(3)
  }, 300_000)
})
