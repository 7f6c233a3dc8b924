import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer as createHttpServer } from 'node:http'
import { createServer } from 'node:https'
import { join } from 'node:path'
import type { TLSSocket } from 'node:tls'
import { afterAll, expect, test } from 'vitest'
import { parse } from 'yaml'
import { withK6Arguments } from '../../../../src/main/cli/input/k6-arguments.ts'
import { certificates } from '../../../support/certificates.ts'
import { startCli, summaryOf } from '../../../support/cli.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runCommand } from '../../../support/command.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

let folders = 0
/** Writes files into a new folder, and returns the path of a file in it. */
function written(files: Record<string, string>): (name: string) => string {
  const own = join(folder.path, String(++folders))
  mkdirSync(own)
  for (const [name, text] of Object.entries(files)) writeFileSync(join(own, name), text)
  return (name) => join(own, name)
}

function run(words: string[], env = {}): ReturnType<typeof runCommand> {
  return runCommand(['run', ...words], { dataDir: join(folder.path, 'data'), env })
}

test.each([
  ['-q a.js', '--quiet a.js'],
  ['-q 01.js -c k6.json', '--quiet 01.js --config k6.json'],
  ['a.js -q', 'a.js --quiet'],
  ['a.js -q 50 -c 5', 'a.js -q 50 -c 5'],
  ['a.js -e=A=b=c -u=3 --no-color=true', 'a.js -e A=b=c -u 3 --no-color'],
  ['http://a.test/a.js -q -d=1', 'http://a.test/a.js -q -d=1'],
  ['task.yaml -e F=a.js -q', 'task.yaml -e F=a.js -q'],
])('the arguments "%s" are read as "%s"', (given, read) => {
  expect(withK6Arguments(['run', ...given.split(' ')], {}).join(' ')).toBe(`run ${read}`)
})

test.each(['--paused', '--paused=true', '--linger', '--execution-segment=0:1/2'])(
  '%s is refused by its name',
  async (flag) => {
    const { code, stderr } = await run([flag, 'a.js'])
    expect([code, stderr]).toEqual([2, expect.stringContaining(`${flag.split('=')[0]} is not supported`)])
  },
)

test('the order of precedence is flags, environment variables, script options, configuration file', async () => {
  const path = written({
    'a.js': `export const options = { iterations: 2, batch: 2, batchPerHost: 2, userAgent: 'script', throw: true }
      export default () => {}`,
    'k6.json': `\uFEFF${JSON.stringify({
      vus: 2,
      duration: '1h',
      stages: null,
      userAgent: 'file',
      maxredirects: 1,
      thresholds: { iterations: ['count>1'] },
    })}`,
  })
  const flags = ['--batch', '4', '--throw=false', '--block-hostnames', 'a.test,b.test', '--block-hostnames=c.test']
  const { stdout, stderr } = await run(['-c', path('k6.json'), ...flags, path('a.js'), '--explain'], {
    K6_BATCH: '3',
    K6_BATCH_PER_HOST: '3',
    K6_NO_CONNECTION_REUSE: 'true',
  })
  expect(stderr).toBe('The script computes its servers. The result lists them.\n')
  const task = parse(stdout.slice(stdout.indexOf('schema:')))
  expect(task).toMatchObject({
    load: { users: 2, iterations: 2 },
    thresholds: ['iterations>1'],
    transport: { keepAlive: false },
  })
  expect(task.script.options).toMatchObject({
    batch: 4,
    batchPerHost: 3,
    userAgent: 'script',
    maxRedirects: 1,
    throw: false,
    blockHostnames: ['a.test', 'b.test', 'c.test'],
  })
})

test.each([
  [['-u', '2', '-i', '4', '--tag', 'b=2'], { vus: 2, iterations: 4, tags: { b: '2' } }],
  [['-d', '5s'], { vus: 7, duration: '5s' }],
  [
    ['--stage=1s:2,3s:0'],
    {
      vus: 7,
      stages: [
        { duration: '1s', target: 2 },
        { duration: '3s', target: 0 },
      ],
    },
  ],
])('with the flags %j, a script sees the options %j', async (flags, options) => {
  const path = written({ test: 'export const options = { vus: 7, iterations: 9 }\nexport default () => {}' })
  const { stdout, stderr } = await run([path('test'), ...flags, '--explain'])
  expect(parse(stdout.slice(stdout.indexOf('schema:')))?.script.options, stderr).toEqual(options)
})

test('a script on standard input imports files from the current folder', async () => {
  const path = written({ 'options.js': 'export const options = { iterations: 3 }' })
  const input = "export { options } from './options.js'\nimport 'k6'\nexport default () => {}"
  const { stdout, stderr } = await startCli(['run', '-q', '-', '--explain'], {
    dataDir: path('data'),
    cwd: path(''),
    input,
  }).ended
  expect(stdout, stderr).toMatch(/name: stdin.js\n[^]*iterations: 3\n/)
})

test('the users of scenarios have different numbers, and one scenario of a task file can run alone', async () => {
  const path = written({
    'a.js': "import { check } from 'k6'\nexport default () => check(0, { ['user ' + __VU]: true })",
    'task.yaml': `script: a.js
scenarios:
  a: { load: { users: 2, iterations: 2 } }
  b: { load: { connections: 1, requests: 1 } }`,
  })
  const usersWith = async (...flags: string[]) =>
    summaryOf(await run([path('task.yaml'), '--json', ...flags]))
      .checks.map(({ expression }) => expression)
      .sort()
  expect(await usersWith()).toEqual(['a: user 1', 'a: user 2', 'b: user 3'])
  expect(await usersWith('--scenario', 'b')).toEqual(['user 1'])
})

test.each(['a.js', 'task.yaml'])('--target moves all addresses of %s to another host', async (file) => {
  const paths: unknown[] = []
  const server = closing(createHttpServer((request, response) => response.end(String(paths.push(request.url)))))
  const path = written({
    'a.js': `import http from 'k6/http'
      export const options = { scenarios: { a: { executor: 'shared-iterations', env: { OWN: 'http://localhost:1/own' } } } }
      export default () => { http.get('http://localhost:1/text'); http.get(__ENV.OWN) }`,
    'task.yaml': `script: a.js
scenarios: { a: { load: { connections: 1, requests: 1 }, script: { env: { OWN: 'http://localhost:1/own' } } } }`,
  })
  const { stderr } = await run([path(file), '--target', `http://127.0.0.1:${await portOf(server)}`])
  expect(paths, stderr).toEqual(['/text', '/own'])
})

test('--config also gives an Artillery script its settings, and is refused for other files', async () => {
  const common = written({
    'common.yml': `config:
  target: http://127.0.0.1:1
  phases: [{ duration: 7, arrivalRate: 3 }]
  payload: { path: users.csv, fields: [user] }`,
    'users.csv': 'ann\nbob\n',
  })('common.yml')
  const path = written({
    'buy.yml': 'scenarios:\n  - flow: [{ get: { url: "/{{ user }}" } }]',
    'a.txt': 'curl http://127.0.0.1/',
  })
  const { stdout, stderr } = await run(['--config', common, path('buy.yml'), '--explain'])
  expect(parse(stdout.slice(stdout.indexOf('schema:'))), stderr).toMatchObject({
    load: { rate: 3, duration: '7s' },
    data: { users: { rows: 2 } },
  })
  for (const other of [path('a.txt'), 'http://127.0.0.1/'])
    expect((await run(['--config', common, other, '--explain'])).stderr).toMatch(/^--config applies .*k6 and Artillery/)
})

test('K6_INSECURE_SKIP_TLS_VERIFY overrides a task file', async () => {
  const path = written({
    'a.js': 'export default () => {}',
    'task.yaml': 'script: a.js\ntransport: { insecure: false }',
  })
  const { stdout } = await run([path('task.yaml'), '--explain'], { K6_INSECURE_SKIP_TLS_VERIFY: 'true' })
  expect(stdout).toContain('  insecure: true\n')
})

test('an error in teardown() is not followed by the verdict of a run that has passed', async () => {
  const path = written({ 'a.js': "export default () => {}\nexport function teardown() { throw new Error('broken') }" })
  const { code, stderr } = await run([path('a.js'), '--no-summary', '--quiet'])
  expect([code, stderr]).toEqual([
    107,
    expect.stringMatching(/^error: broken\n +at teardown.*\n.*broken.*\n ✕ FAILED .*broken\n.*sent no request.*\n$/),
  ])
})

const STAGES = `export const options = { thresholds: { iterations: ['count>5'] } }
  export const setup = () => console.log('in setup')
  export default () => console.log('in iteration', __ENV.OF_SYSTEM)
  export const teardown = () => console.log('in teardown')
  export const handleSummary = ({ options }) => ({ stdout: options.summaryTrendStats.join('|') })`

test('a quiet run prints what the script logs, and why it has failed', async () => {
  const path = written({ 'a.js': STAGES })
  const { code, stdout, stderr } = await run(
    ['-q', path('a.js'), '--summary-trend-stats', 'avg, p(99)', '--no-usage-report'],
    { OF_SYSTEM: 'set', K6_SUMMARY_EXPORT: path('export.json') },
  )
  expect([code, stdout]).toEqual([99, 'avg|p(99)'])
  expect(stderr).toMatch(
    /^in setup\n.*in iteration set\nin teardown\n ✕ FAILED +A threshold was missed with 1 user: the result for “iterations > 5” was 1/,
  )
  expect(existsSync(path('export.json'))).toBe(true)
})

test('the flags for the internals of k6 are accepted, and only those that users would miss are named', async () => {
  const path = written({ 'a.js': 'export const options = { httpDebugRedact: true }; export default () => {}' })
  const flags = ['--http-debug-redact', '--type', 'js', '-t', 'js', '--traces-output=otel', '--profiling-enabled']
  const { code, stderr } = await run([path('a.js'), ...flags], { K6_HTTP_DEBUG_REDACT: 'true' })
  expect(code).toBe(0)
  expect(stderr).toMatch(/--traces-output/)
  expect(stderr).not.toMatch(/redact|--type/i)
})

test('flags switch off setup(), teardown(), thresholds, the summary and the environment', async () => {
  const path = written({ 'a.js': STAGES, 'task.yaml': 'script: a.js\nthresholds: [iterations>7]' })
  const off = ['--no-setup', '--no-teardown', '--no-thresholds', '--no-summary', '--include-system-env-vars=false']
  const ended = await run([path('task.yaml'), ...off, '--quiet'], { OF_SYSTEM: 'set' })
  expect(ended).toMatchObject({
    code: 0,
    stdout: '',
    stderr: expect.stringMatching(/^.*in iteration undefined\n.*WITH WARNINGS.*\n.*sent no request.*\n$/),
  })
})

test.each([
  [['--batch', 'many'], {}, 2, '--batch: "many" is not a valid value.'],
  [[], { K6_THROW: 'yes' }, 2, 'K6_THROW: "yes" is not a valid value.'],
  [['--blacklist-ip', '10.0.0.0/8,10.1'], {}, 2, '--blacklist-ip: blacklistIPs cannot be "10.1".'],
  [['--config', 'k6.json'], {}, 2, 'k6.json:2: duration cannot be "soon".'],
  [['--config', 'none.json'], {}, 2, 'there is no such file'],
  [['--var', 'a=b'], {}, 0, 'warning: --var: A script cannot read this variable.'],
])('%j with the variables %j ends with %i and a message', async (flags, env, code, message) => {
  const path = written({ 'a.js': 'export default () => {}', 'k6.json': '{\n"duration": "soon"\n}' })
  const words = flags.map((word) => (word.endsWith('.json') ? path(word) : word))
  expect(await run([path('a.js'), ...words, '--explain'], env)).toMatchObject({
    code,
    stderr: expect.stringContaining(message),
  })
})

test('for a URL, flags of k6 and --scenario are refused', async () => {
  const refused = await run(['http://127.0.0.1/', '--no-thresholds', '--explain'])
  expect([refused.code, refused.stderr]).toEqual([
    2,
    expect.stringContaining('--no-thresholds: This flag applies only'),
  ])
  const chosen = await run(['http://127.0.0.1/', '--scenario', 'a', '--explain'])
  expect([chosen.code, chosen.stderr]).toEqual([2, expect.stringContaining('--scenario: The task has no scenarios')])
})

test('tlsAuth sends a client certificate, and no secret of the options is in a report or a shown task', async () => {
  const { ca, good, client } = certificates()
  const seen: unknown[] = []
  const server = createServer({ ...good, ca, requestCert: true }, (request, response) => {
    seen.push([(request.socket as TLSSocket).authorized, request.headers['user-agent']])
    response.end()
  })
  const path = written({
    'client.crt': client.cert,
    'client.key': client.key,
    'a.js': `import http from 'k6/http'
      export const options = {
        tlsAuth: [{ cert: open('client.crt'), key: open('client.key') }],
        hosts: { '*.shop.test': '127.0.0.1:${await portOf(closing(server))}' },
        userAgent: 'k6 ' + __ENV.PASS,
        cloud: { token: __ENV.PASS },
        scenarios: { a: { executor: 'shared-iterations', env: { TOKEN: __ENV.PASS } } },
      }
      export default () => { http.get('https://www.shop.test/') }`,
  })
  const words = [path('a.js'), '--insecure-skip-tls-verify']
  const { code, stderr } = await run([...words, '-o', `html=${path('report.html')}`], { PASS: 'sesame' })
  expect([code, seen], stderr).toEqual([0, [[true, 'k6 sesame']]])
  const { stdout } = await run([...words, '--explain'], { PASS: 'sesame' })
  for (const shown of [stdout, readFileSync(path('report.html'), 'utf8')])
    for (const secret of ['sesame', client.key.split('\n')[1]!, btoa(client.key).slice(40, 100)])
      expect(shown).not.toContain(secret)
})
