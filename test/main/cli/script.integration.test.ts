import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer as createHttpServer } from 'node:http'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { summaryOf } from '../../support/cli.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { closing, portOf } from '../../support/closing.ts'
import { runCommand } from '../../support/command.ts'
import { endingText } from '../../shared/results/ending-text.ts'

const folder = temporaryFolder()
const silent = createServer((socket) => void socket.destroy())
const target = `http://127.0.0.1:${await portOf(silent)}`
afterAll(() => {
  silent.close()
  folder.remove()
})

let scripts = 0
/** Runs a script, which is alone in its folder. */
function run(text: string, flags: string[] = [], env = {}): ReturnType<typeof runCommand> {
  const own = join(folder.path, String(++scripts))
  mkdirSync(own)
  writeFileSync(join(own, 'a.js'), text.replaceAll('TARGET', target))
  return runCommand(['run', join(own, 'a.js'), ...flags], { dataDir: join(folder.path, 'data'), env })
}

const SCENARIO = "scenarios: { a: { executor: 'shared-iterations', iterations: 3 } }"

describe('stampede run script.js', () => {
  test.each([
    ["{ vus: __ENV.N, iterations: '6' }", ['-e', 'N=2'], {}, { users: 2, iterations: 6 }],
    ["{ scenarios: { a: { executor: 'per-vu-iterations', vus: '3' } } }", [], {}, { users: 3, iterations: 3 }],
    ['{ vus: 3 }', [], {}, { users: 3, iterations: 3 }],
    ['{ vus: 3 }', ['-u', '5'], {}, { users: 5, iterations: 5 }],
    ['{}', [], { K6_VUS: '2' }, { users: 2, iterations: 2 }],
    ['{ iterations: 1 }', [], { K6_VUS: '2', K6_ITERATIONS: '4' }, { users: 2, iterations: 4 }],
    ['{}', ['-i', '3'], { K6_VUS: '2', K6_DURATION: '1h' }, { users: 2, iterations: 3 }],
    [`{ ${SCENARIO} }`, ['--vus', '2', '-i', '4'], {}, { users: 2, iterations: 4 }],
    [`{ ${SCENARIO} }`, [], { K6_VUS: '2', K6_ITERATIONS: '4' }, { users: 2, iterations: 4 }],
    [`{ ${SCENARIO} }`, ['--users', '2'], { K6_VUS: '5' }, { users: 2, iterations: 3 }],
    [`{ ${SCENARIO} }`, ['-c', '2'], {}, { users: 2, iterations: 3 }],
    [
      "{ stages: [{ duration: '1m', target: '9' }] }",
      ['-u', '5'],
      {},
      {
        stages: [
          { duration: '0s', users: 5 },
          { duration: '1m', users: 9 },
        ],
      },
    ],
  ])('has the load of k6 with the options %s, the flags %j and the variables %j', async (options, flags, env, load) => {
    const script = `export const options = ${options}\nexport default () => {}`
    const { stdout, stderr } = await run(script, [...flags, '--explain'], env)
    expect(parse(/^load:\n(?: .*\n)+/m.exec(stdout)?.[0] ?? ''), stderr).toEqual({ load })
  })

  test.each([
    ['--vus', ['--vus', '2'], {}],
    ['--vus', ['-u', '2'], {}],
    ['K6_VUS', [], { K6_VUS: '2' }],
  ])('refuses %s alone beside a scenario: %j', async (place, flags, env) => {
    const { code, stderr } = await run(`export const options = { ${SCENARIO} }\nexport default () => {}`, flags, env)
    expect([code, stderr]).toEqual([2, expect.stringContaining(`${place} alone does not say`)])
  })

  test('keeps the scenarios beside the option vus, and says so', async () => {
    const script = `export const options = { vus: 2, ${SCENARIO} }\nexport default () => {}`
    const { stdout, stderr } = await run(script, ['--explain'])
    expect(stdout).toContain('load:\n  users: 1\n')
    expect(stdout + stderr).toContain('vus: No effect beside the scenarios')
  })

  test('refuses --users beside several scenarios', async () => {
    const script = `const one = { executor: 'shared-iterations' }
      export const options = { scenarios: { a: one, b: one } }
      export default () => {}`
    const { stderr } = await run(script, ['--users', '2'])
    expect(stderr).toMatch(/Nothing was sent.*choose one with --scenario/s)
  })

  test('passes what setup() returns to the iterations as JSON, also a response', async () => {
    const script = `import http from 'k6/http'
      import { check } from 'k6'
      export const setup = () => ({ response: http.get('TARGET/'), helper: () => 1 })
      export default (data) => check(data, { plain: ({ response, helper }) => response.status === 0 && !helper })`
    expect(summaryOf(await run(script, ['--json'])).checks).toEqual([{ expression: 'plain', passed: 1, failed: 0 }])
  })

  test('passes the users, timings and percentiles that handleSummary() reads', async () => {
    const server = closing(createHttpServer((_, response) => response.end()))
    const script = `import http from 'k6/http'
      import { sleep } from 'k6'
      export const options = { vus: 3, iterations: 3 }
      export default () => { http.get('http://127.0.0.1:${await portOf(server)}/'); sleep(1.5) }
      export const handleSummary = ({ metrics }) => ({ stdout: JSON.stringify({
        users: [metrics.vus.values.max, metrics.vus_max.values.value],
        counts: [metrics.http_req_blocked.values.count, metrics['http_req_duration{expected_response:true}'].values.count],
        hasPercentiles: ['p(50)', 'p(99.9)'].every((name) => metrics.iteration_duration.values[name] > 1000),
      }) })`
    const { stdout, stderr } = await run(script)
    expect(stdout, stderr).toBe(JSON.stringify({ users: [3, 3], counts: [3, 3], hasPercentiles: true }))
  })

  test('passes metrics without values to handleSummary() if they have a threshold', async () => {
    const script = `import { Counter, Rate, Trend } from 'k6/metrics'
      new Counter('errors'), new Rate('late'), new Trend('wait')
      const thresholds = { errors: ['count<1'], late: ['rate<1'], wait: ['p(95)<1'], checks: ['rate>0'], vus: ['value<2'] }
      export const options = { thresholds }
      export default () => {}
      export const handleSummary = ({ metrics }) => ({ stdout: JSON.stringify(metrics) })`
    const { code, stdout, stderr } = await run(script)
    expect([code, stderr]).toEqual([0, expect.stringContaining('Nothing was measured')])
    expect(JSON.parse(stdout)).toMatchObject({
      errors: { type: 'counter', values: { count: 0 }, thresholds: { 'count<1': { ok: true } } },
      late: { type: 'rate', values: { rate: 0, passes: 0 } },
      wait: { type: 'trend', values: { 'p(95)': 0 } },
      checks: { type: 'rate', thresholds: { 'rate>0': { ok: true } } },
    })
  })

  test('applies --timeout to requests that do not set their own', async () => {
    const url = `http://127.0.0.1:${await portOf(closing(createServer((socket) => void socket.resume())))}/`
    const script = `import http from 'k6/http'
      export default () => { http.get('${url}'); http.get('${url}', { timeout: '400ms' }) }`
    const { errors } = summaryOf(await run(script, ['--timeout', '200ms', '--json']))
    expect(errors.map(({ message }) => /\d+ ?ms/.exec(message)?.[0]).sort()).toEqual(['200 ms', '400 ms'])
  })

  test.each([
    ['the init code throws', "throw new Error('x')", 107],
    ['setup() throws', "export const setup = () => { throw new Error('x') }", 107],
    ['teardown() throws', "export const teardown = () => { throw new Error('x') }", 107],
    ['setup() takes too long', "export const options = { setupTimeout: '1s' }, setup = () => sleep(60)", 100],
    ['teardown() takes too long', "export const options = { teardownTimeout: '1s' }, teardown = () => sleep(60)", 101],
    ['setup() ends the test', "export const setup = () => exec.test.abort('x')", 108],
    ['an iteration ends the test', "export const run = () => exec.test.abort('x')", 108],
    ['the first of many ends it', "export const options = { iterations: 20 }, run = () => exec.test.abort('x')", 108],
    ['an iteration marks the test as failed', "export const run = () => exec.test.fail('x')", 110],
    ['setup() marks the test as failed', "export const setup = () => exec.test.fail('x')", 110],
    ['teardown() marks the test as failed', "export const teardown = () => exec.test.fail('x')", 110],
    ['the init code of a user ends the test', "if (__VU === 1) exec.test.abort('x')", 108],
    ['the init code catches the error of abort()', "try { exec.test.abort('x') } catch {}", 108],
    [
      'an iteration marks the test as failed and is then cancelled',
      `export const options = { scenarios: { a: { executor: 'constant-vus', duration: '1s', gracefulStop: '0s' } } }
      export const run = () => { exec.test.fail('x'); sleep(60) }`,
      110,
    ],
    [
      'setup() catches the error of a promise after a pause',
      "export const setup = async () => { const p = Promise.reject('x'); sleep(0.05); await p.catch(() => {}) }",
      0,
    ],
    [
      'promises that are not awaited fail outside of the code of the script',
      `export const run = () => {
        http.asyncRequest('GET', 'TARGET/', null, { throw: true })
        Promise.resolve('{').then(JSON.parse)
        Promise.any([Promise.reject(1)])
        Promise.reject(Object.assign(new Error('x'), { stack: [] }))
        queueMicrotask(JSON.parse)
      }`,
      0,
    ],
    ['an iteration throws', "export const run = () => { throw new Error('x') }", 0],
    ['no server responds', "export const run = () => http.get('TARGET/')", 0],
    [
      'nothing is measured for a threshold',
      "export const options = { thresholds: { http_req_duration: ['max<9'] } }",
      0,
    ],
  ])('has the exit code of k6 if %s', async (_, text, code) => {
    const imports = "import exec from 'k6/execution'\nimport http from 'k6/http'\nimport { sleep } from 'k6'\n"
    const script = `${imports}${text}\nexport default () => ${/ run /.test(text) ? 'run()' : 0}\n`
    const ended = await run(script, ['-o', 'junit=-'])
    expect(ended.code, ended.stderr).toBe(code)
    // A script that fails before its run has no result.
    if (code !== 0 && ended.stdout !== '') expect(ended.stdout).toMatch(/<failure|<error/)
  })

  test.each([
    ['a syntax error', 'const a = 1\nexport default function () {', 'a.js:3: There is a syntax error'],
    ['an unknown module', "\nimport x from './x.js'", 'a.js:2: There is no file x.js.'],
    ['a module that is not available', "import sql from 'k6/x/sql'", 'a.js:1: Scripts cannot use k6/x/sql'],
    ['an error in the init code', '\n\nJSON.parse("{")', 'a.js:3: SyntaxError', 107],
    ['a file outside of the project', "open('../../x')", "outside of the script's project", 107],
    ['a wrong option', "export const options = {\n  duration: 'abc',\n}", 'a.js:2: duration cannot be "abc".'],
    ['a wrong network', "export const options = {\n  blacklistIPs: ['10.0.0.1'],\n}", 'a.js:2: blacklistIPs cannot be'],
    ['a missing function', 'export const other = () => 1', 'does not export a function called default'],
  ])('names the file and line of %s', async (_, text, message, exitCode = 2) => {
    const { code, stderr } = await run(`${text}\n`)
    expect(stderr).toContain(message)
    expect(code).toBe(exitCode)
  })

  test.each([
    ['when the script is read', '__VU === 0', '{}', 107],
    ['for a user that is created before the start', '__VU === 2', '{ vus: 2, iterations: 2 }', 107],
    [
      'for a user that is created during the run',
      '__VU > 20',
      "{ scenarios: { a: { executor: 'constant-arrival-rate', rate: 40, duration: '1s', preAllocatedVUs: 1, maxVUs: 40 } } }",
      0,
    ],
  ])('shows what the init code throws %s, without secrets', async (_, condition, options, exitCode) => {
    const script = `import { sleep } from 'k6'
      if (${condition}) throw new Error('No account for ' + __ENV.API_KEY)
      export const options = ${options}
      export default () => sleep(1)`
    const { code, stdout, stderr } = await run(script, ['--json'], { API_KEY: 'k3y-of-the-shop' })
    expect(stdout + stderr).toContain('a.js:2: No account for ')
    expect(stdout + stderr).not.toContain('k3y-of-the-shop')
    expect(code).toBe(exitCode)
  })

  test.each([
    ['nothing', '', ' Nothing was measured for 2 thresholds, such as "checks{at:start}": rate>0.'],
    [
      'setup()',
      "export const setup = () => pass('start')",
      ' Nothing was measured for the threshold "checks{at:end}": rate>0.',
    ],
    ['each stage', "export const setup = () => pass('start'), teardown = () => pass('end')", ''],
  ])('names thresholds without values, if %s measures one', async (_, stages, remark) => {
    const script = `import { check } from 'k6'
      export const options = { thresholds: { 'checks{at:start}': ['rate>0'], 'checks{at:end}': ['rate>0'] } }
      const pass = (at) => check(1, { one: true }, { at })
      ${stages}
      export default () => pass('run')`
    const summary = summaryOf(await run(script, ['--json']))
    expect(endingText(summary)).toBe(
      `All 2 thresholds are met. The script sent no request. Its log may show why.${remark}`,
    )
  })

  test.each([
    ['the init code', 'logIn()'],
    ['setup()', 'export const setup = async () => { logIn() }'],
  ])('sends no load if %s does not await a function that throws', async (_, text) => {
    const { code, stdout, stderr } = await run(`const logIn = async () => { throw new Error('no account') }
      ${text}
      export default () => {}`)
    expect(stderr).toContain('a.js:1: no account')
    expect({ code, stdout }).toEqual({ code: 107, stdout: '' })
  })

  test('does not count iterations as requests if no response arrives', async () => {
    const script = `import http from 'k6/http'
      export default () => { for (let i = 0; i < 3; i++) http.get('TARGET/') }`
    const { stdout } = await run(script, ['--json'])
    expect(endingText(JSON.parse(stdout))).toMatch(/The script got no usable response: /)
  })

  test('masks a secret in a wrong option', async () => {
    const script = 'export const options = { duration: __ENV.API_KEY }\nexport default () => {}'
    const { stderr } = await run(script, [], { API_KEY: 'k3y-of-the-shop' })
    expect(stderr).toContain('a.js:1: duration cannot be')
    expect(stderr).not.toContain('k3y-of-the-shop')
  })

  test('masks a value of k6/secrets that the init code logs or throws', async () => {
    const script = `import secrets from 'k6/secrets'
      const door = await secrets.get('DOOR')
      console.log('Trying ' + door)
      throw new Error('Wrong: ' + door)`
    const { stderr } = await run(script, ['-e', 'DOOR=open-sesame'])
    expect(stderr).toMatch(/Trying [^]*a\.js:4: Wrong: /)
    expect(stderr).not.toContain('open-sesame')
  })
})
