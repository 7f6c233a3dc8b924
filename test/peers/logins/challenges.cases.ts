// Ten users with their own accounts log in to Apache. Each request names the account that it is meant for, and Apache's
// log says under which one it was served.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { freePort, untilListens } from '../../support/ports.ts'
import { k6Run } from '../k6/tools.ts'
import { installRedis, runIn, STAMPEDE, writeFiles, type Case, type Cases } from '../programs.ts'
import { ACCOUNTS, DOMAIN, withApache, type Access, type Apache } from './apache.ts'

type Scheme = 'digest' | 'ntlm'

const SECRET = /open-sesame|wrong-secret|TlRMTVNTUAAD|response="/
const OUTPUTS = '--out result.json --out result.html --request-log log.jsonl'.split(' ')
const USERS = { users: 10, iterationsPerUser: 5 }

/** The column of the passwords has a name that does not say so. */
function accountsFor(scheme: Scheme, isWrong = false): string {
  const forms = (name: string): string[] => [name, `${DOMAIN}\\${name}`, `${name}@corp.test`]
  const rows = ACCOUNTS.map(({ name, password }, i) =>
    [name, forms(name)[scheme === 'ntlm' ? i % 3 : 0], isWrong ? `wrong-secret-${i}` : password].join(),
  )
  return ['name,login,word', ...rows].join('\n')
}

const taskWith = (type: Scheme, mode: string, fields: object): object => ({
  data: { users: { csv: 'users.csv', mode } },
  auth: { type, username: '{{users.login}}', password: '{{users.word}}' },
  ...fields,
})
const get = (url: string) => ({ url: `${url}?as={{users.name}}` })

interface Run {
  code: number
  summary: { requests: { sent: number; failed: number; challenges?: number }; errors: { message: string }[] }
  log: Access[]
  logged: { status: number }[]
}

/** All that a store has, except for its tasks. These keep their secrets, so that they can be started again. */
function storedRuns(file: string): string {
  if (!existsSync(file)) return ''
  const store = new DatabaseSync(file)
  const tables = store.prepare("select name from sqlite_master where type = 'table' and name != 'tasks'").all()
  const rows = tables.flatMap(({ name }) => store.prepare(`select * from ${name}`).all())
  store.close()
  const cells = rows.flatMap(Object.values)
  return cells.map((cell) => (cell instanceof Uint8Array ? Buffer.from(cell).toString() : cell)).join()
}

/** Also checks that no output has a secret. */
async function run(folder: string, apache: Apache, task: object, flags: string[] = []): Promise<Run> {
  writeFiles(folder, { 'task.json': JSON.stringify(task) })
  const { code, output } = await runIn(folder, [...STAMPEDE, 'task.json', ...OUTPUTS, ...flags])
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8')
  assert(existsSync(join(folder, 'result.json')), output)
  assert.doesNotMatch(output, SECRET)
  for (const name of ['result.json', 'result.html', 'log.jsonl']) assert.doesNotMatch(read(name), SECRET, name)
  assert.doesNotMatch(storedRuns(join(folder, '.data', 'stampede.db')), SECRET)
  const logged = read('log.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
  return { code, summary: JSON.parse(read('result.json')), log: await apache.takeLog(), logged }
}

/** @param unmeasured the requests of setup and teardown. */
function assertRightAccounts({ summary, log, logged }: Run, scheme: Scheme, unmeasured = 0): string {
  const served = log.filter(({ status }) => status !== 401)
  const { sent, failed, challenges = 0 } = summary.requests
  assert.equal(failed, 0, JSON.stringify(summary.errors))
  for (const { user, query, path } of served) if (query.has('as')) assert.equal(user, query.get('as'), path)
  assert.equal(new Set(served.map(({ user }) => user).filter((user) => user !== '-')).size, ACCOUNTS.length)
  assert.equal(sent + challenges + unmeasured, log.length)
  assert.deepEqual(logged.map(({ status }) => status).sort(), log.map(({ status }) => status).sort())
  const connections = Map.groupBy(log, ({ connection }) => connection)
  if (scheme === 'ntlm')
    for (const lines of connections.values())
      assert(new Set(lines.flatMap(({ query }) => query.getAll('as'))).size <= 1)
  if (unmeasured === 0) assert.equal(challenges, log.length - served.length)
  return `${log.length} lines in the log, ${served.length} served, ${challenges} challenges counted, ${connections.size} connections`
}

function inApache(scheme: Scheme, check: (folder: string, apache: Apache) => Promise<string>, isWrong = false): Case {
  return (folder) => {
    writeFiles(folder, { 'users.csv': accountsFor(scheme, isWrong) })
    return withApache((apache) => check(folder, apache))
  }
}

function visits(scheme: Scheme, base: string): object {
  const first = { type: scheme, username: 'user0', password: '{{env.FIRST}}' }
  const steps = [
    { name: 'prepare', once: 'setup', auth: first, request: { url: `${base}/a.txt?as=user0` } },
    { name: 'clean', once: 'teardown', auth: first, request: { url: `${base}/a.txt?as=user0` } },
    { name: 'login', once: 'user', request: get(`${base}/moved`), thinkTime: '20ms' },
    { name: 'page', request: get(`${base}/page.html`), embedded: true, thinkTime: '20ms' },
    { name: 'post', request: { ...get(`${base}/a.txt`), method: 'POST', body: '{{string 1000}}'.repeat(30) } },
    { name: 'other', auth: first, request: { url: `${base}/a.txt?as=user0` } },
    { name: 'open', auth: 'none', request: { url: `${base.replace(/\w+$/, 'open')}/a.txt?as=-` } },
  ]
  const flow = ['page', { parallel: ['post', 'other', 'open'] }]
  const transport = { follow: true, insecure: true }
  return taskWith(scheme, 'user', { load: USERS, env: { FIRST: ACCOUNTS[0].password }, transport, steps, flow })
}

/** Setup and teardown each have a handshake of their own. */
const UNMEASURED = { digest: 4, ntlm: 6 }

function casesOf(scheme: Scheme): Cases {
  const single = (url: string, load: object): object => taskWith(scheme, 'sequential', { load, request: get(url) })
  return {
    [`${scheme}: steps`]: inApache(scheme, async (folder, apache) =>
      assertRightAccounts(
        await run(folder, apache, visits(scheme, `${apache.secureUrl}/${scheme}`)),
        scheme,
        UNMEASURED[scheme],
      ),
    ),
    [`${scheme}: a rate over three connections`]: inApache(scheme, async (folder, apache) => {
      const task = single(`${apache.url}/${scheme}/a.txt`, { rate: 50, duration: '2s', connections: 3 })
      return assertRightAccounts(await run(folder, apache, task), scheme)
    }),
    [`${scheme}: wrong passwords`]: inApache(
      scheme,
      async (folder, apache) => {
        const task = single(`${apache.url}/${scheme}/a.txt`, { users: 2, iterations: 20 })
        const { code, summary, log } = await run(folder, apache, { ...task, thresholds: ['errors < 1%'] })
        const { sent, failed, challenges = 0 } = summary.requests
        assert.deepEqual([code, failed, sent + challenges], [99, 20, log.length])
        assert.deepEqual(
          summary.errors.map(({ message }) => message),
          ['401 Unauthorized'],
        )
        assert(log.every(({ status }) => status === 401))
        const other = await run(folder, apache, single(`${apache.url}/basic/a.txt`, { users: 1, iterations: 1 }))
        assert.match(other.summary.errors[0].message, /does not offer \w+, but Basic$/)
        return `20 of 20 failed, with ${log.length} lines in the log; "${other.summary.errors[0].message}"`
      },
      true,
    ),
  }
}

const staleNonces = inApache('digest', async (folder, apache) => {
  const steps = [{ request: get(`${apache.url}/stale/a.txt`), thinkTime: '1200ms' }]
  const result = await run(
    folder,
    apache,
    taskWith('digest', 'user', { load: { users: 10, iterationsPerUser: 2 }, steps }),
  )
  assert.equal(result.summary.requests.challenges, 20)
  return assertRightAccounts(result, 'digest')
})

const onlyNegotiate = inApache('ntlm', async (folder, apache) => {
  const task = taskWith('ntlm', 'user', { load: USERS, request: get(`${apache.url}/negotiate/a.txt`) })
  return assertRightAccounts(await run(folder, apache, task), 'ntlm')
})

const onCluster = inApache('ntlm', async (folder, apache) => {
  installRedis()
  const port = await freePort()
  const redis = spawn('redis-server', ['--bind', '127.0.0.1', '--port', `${port}`, '--save', ''], { stdio: 'ignore' })
  await untilListens(redis, port)
  const secretFile = join(folder, 'cluster.secret')
  writeFileSync(secretFile, 'protects the passwords', { mode: 0o600 })
  const address = ['--redis', `redis://127.0.0.1:${port}`, '--secret-file', secretFile]
  const env = { ...process.env, STAMPEDE_DATA_DIR: join(folder, '.worker') }
  const worker = spawn(STAMPEDE[0], [STAMPEDE[1], 'worker', '--name', 'w1', ...address], { env, stdio: 'ignore' })
  try {
    const scenarioOf = (type: Scheme): object => ({
      load: USERS,
      auth: { type, username: '{{users.name}}', password: '{{users.word}}' },
      steps: [{ request: get(`${apache.url}/${type}/a.txt`), thinkTime: '100ms' }],
    })
    const scenarios = { digest: scenarioOf('digest'), ntlm: scenarioOf('ntlm') }
    const task = { data: { users: { csv: 'users.csv', mode: 'user', reuse: true } }, scenarios }
    const result = await run(folder, apache, task, [...address, '--workers', '1'])
    assert.equal(new Set(result.logged.map((line) => line['node'])).size, 2)
    return `two nodes, ${assertRightAccounts(result, 'ntlm')}`
  } finally {
    for (const program of [worker, redis]) if (program.kill()) await once(program, 'exit')
  }
})

/** k6 1.2 writes a header for Digest that Apache refuses, so only the number of its requests is compared. */
function likeK6(auth: Scheme): Case {
  return inApache(auth, async (folder, apache) => {
    const login = `\${encodeURIComponent('${auth === 'ntlm' ? `${DOMAIN}\\\\` : ''}')}user\${i}:\${__ENV.SECRET}-\${i}@`
    writeFiles(folder, {
      'test.js': `import http from 'k6/http'
        export const options = { scenarios: { all: { executor: 'per-vu-iterations', vus: 10, iterations: 5 } } }
        export default function () {
          const i = __VU - 1
          http.get(\`${apache.url.replace('//', `//${login}`)}/${auth}/a.txt?as=user\${i}\`, { auth: '${auth}' })
        }`,
    })
    const counts = []
    for (const tool of [k6Run(), STAMPEDE]) {
      const { output } = await runIn(folder, [
        ...tool,
        '-q',
        '--summary-export',
        's.json',
        '-e',
        'SECRET=open-sesame',
        'test.js',
      ])
      const { http_reqs: all, http_req_failed: failed } = JSON.parse(
        readFileSync(join(folder, 's.json'), 'utf8'),
      ).metrics
      const log = await apache.takeLog()
      const served = log.filter(({ user, status, query }) => status === 200 && user === query.get('as'))
      assert.equal(all.count, log.length)
      counts.push({ requests: all.count, served: served.length, failed: failed.passes })
      if (tool === STAMPEDE) assert.doesNotMatch(output, SECRET)
    }
    assert.deepEqual(counts[1], { requests: counts[0].requests, served: 50, failed: 0 })
    return `k6 ${JSON.stringify(counts[0])}, Stampede ${JSON.stringify(counts[1])}`
  })
}

/** A collection with a script is executed, and one without is translated. */
const ofPostman = inApache('ntlm', async (folder, apache) => {
  const itemOf = (type: Scheme, i: number): object => {
    const values = {
      username: ACCOUNTS[i].name,
      password: '{{password}}-' + i,
      ...(type === 'ntlm' && { domain: DOMAIN }),
    }
    const auth = { type, [type]: Object.entries(values).map(([key, value]) => ({ key, value })) }
    return { name: `${type} ${i}`, request: { method: 'GET', url: `${apache.url}/${type}/a.txt?as=user${i}`, auth } }
  }
  const info = { name: 'logins', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' }
  const item = [itemOf('digest', 1), itemOf('ntlm', 2), itemOf('ntlm', 3)]
  const script = { exec: ["pm.variables.set('password', ['open', 'sesame'].join('-'))"] }
  const variable = [{ key: 'password', value: 'open-sesame' }]
  for (const more of [{ variable }, { event: [{ listen: 'prerequest', script }] }]) {
    writeFiles(folder, { 'c.json': JSON.stringify({ info, item, ...more }) })
    const { code, output } = await runIn(folder, [...STAMPEDE, 'c.json', '--users', '1', '--iterations', '2'])
    assert.equal(code, 0, output)
    assert.doesNotMatch(output, SECRET)
    const log = await apache.takeLog()
    const served = log.filter(({ status, user, query }) => status === 200 && user === query.get('as'))
    assert.deepEqual([log.length, served.length], [11, 6])
  }
  return 'translated and executed: 11 lines in the log each'
})

export const cases: Cases = {
  ...casesOf('digest'),
  'digest: stale nonces': staleNonces,
  'digest: k6': likeK6('digest'),
  ...casesOf('ntlm'),
  'ntlm: only Negotiate': onlyNegotiate,
  'ntlm: k6': likeK6('ntlm'),
  'both: Postman': ofPostman,
  'both: cluster': onCluster,
}
