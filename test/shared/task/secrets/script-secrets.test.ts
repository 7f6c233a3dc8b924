import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { ThresholdMetrics } from '../../../../src/main/engine/script/threshold-metrics.ts'
import { secretsOfScript } from '../../../../src/shared/task/secrets/script-secrets.ts'
import { scrubberOf } from '../../../../src/main/engine/request/scrubber.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { summaryOf } from '../../../support/cli.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runCommand } from '../../../support/command.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

test.each([
  ['API_KEY', 'abcdefgh', 'certain'],
  ['DB_PASS', 'abcdefgh', 'certain'],
  ['PASSWORD', '12345678', 'certain'],
  ['PASSWORD', 'open.sesame', 'certain'],
  ['API_KEY', '/9j4AAQSkZJRg', 'certain'],
  ['ACCOUNT', '12345678', 'possible'],
  ['SHOP', '10.0.0.1:8080', 'no'],
  ['READ', 'abcd', 'certain'],
  ['USE_AUTH', 'true', 'possible'],
  ['STAGE', 'production', 'possible'],
  ['TOKEN_URL', 'https://login.test/token', 'no'],
  ['AUTH_HOST', 'login.shop.test:8443', 'no'],
  ['KEY_PATH', '/v1/keys/new', 'no'],
])('the variable %s=%s is a %s secret', (name, value, kind) => {
  const modules = { 'a.js': "import secrets from 'k6/secrets'\nsecrets.get('READ')" }
  const { certain, possible } = secretsOfScript({ env: { [name]: value }, modules })
  expect(certain.includes(value) ? 'certain' : possible.includes(value) ? 'possible' : 'no').toBe(kind)
})

test('the secrets in a URL, and in what setup() has returned, are found', () => {
  const setupData = JSON.stringify({ users: [{ name: 'somebody', tokens: ['abcdefgh'] }], a: '0123456789abcdef', n: 1 })
  expect(secretsOfScript({ env: { URL: 'http://me:word@a.test/?page=12345678&sig=87654321' }, setupData })).toEqual({
    certain: ['word', '87654321', 'abcdefgh'],
    possible: ['0123456789abcdef'],
  })
})

test('what the setup of steps has extracted is masked if it looks like a secret', () => {
  const spec = requireTaskSpec({ load: { rate: 1, duration: '1s' }, request: { url: 'http://127.0.0.1/' } })
  const steps = [{ request: spec.request, values: { token: 'abcdefgh', city: 'Amsterdam' } }]
  expect(scrubberOf({ ...spec, steps })('abcdefgh in Amsterdam')).toBe('••• in Amsterdam')
})

test('no output of a run contains a secret of its script, even if the server sends it back', async () => {
  const echo = createServer((request, response) => {
    response.writeHead(500, { 'x-seen': request.headers['x-own'] ?? '' })
    response.end(JSON.stringify([request.url, request.headers]))
  })
  const [script, report] = [join(folder.path, 'a.js'), join(folder.path, 'report.html')]
  writeFileSync(
    script,
    `import { check, group } from 'k6'
    import encoding from 'k6/encoding'
    import exec from 'k6/execution'
    import http from 'k6/http'
    const { BASE, STAGE, API_KEY, OTHER } = __ENV
    console.log('init', API_KEY)
    export const options = { tags: { API_KEY }, scenarios: { a: { executor: 'shared-iterations', tags: { own: API_KEY } } } }
    export const setup = () => (console.log('setup', API_KEY), { token: ['ses', 'ame of setup'].join('') })
    export default ({ token }) => {
      http.get(BASE + '/' + STAGE + '?q=' + OTHER, { headers: { 'x-own': token } })
      http.get(BASE + '/keys/' + API_KEY, { headers: { 'x-own': encoding.b64encode(API_KEY) } })
      group(token, () => check(0, { [API_KEY]: false }))
      console.log('iteration', API_KEY, token, STAGE)
      exec.test.fail(API_KEY)
      throw new Error(token)
    }
    export const handleSummary = () => ({ ['missing/' + API_KEY + '.json']: '' })
    export function teardown({ token }) { throw new Error(token) }`,
  )
  const env = {
    BASE: `http://127.0.0.1:${await portOf(closing(echo))}`,
    STAGE: 'production',
    API_KEY: 'sesame-key',
    OTHER: 'sesame-other',
  }
  const ended = await runCommand(['run', script, '--json', '-o', `html=${report}`], { dataDir: folder.path, env })
  const { steps, errors } = summaryOf(ended)
  expect(steps.map(({ name }) => name)).toEqual(['GET /production', 'GET /keys/•••', '•••'])
  expect(errors.flatMap(({ samples }) => samples.map(({ url }) => url)).sort()).toEqual([
    `${env.BASE}/keys/•••`,
    `${env.BASE}/•••?q=•••`,
  ])
  expect(ended.stderr).toContain('iteration ••• ••• production')
  const stored = await runCommand(['report', summaryOf(ended).run.id, '--format', 'json'], { dataDir: folder.path })
  for (const result of [ended, stored]) expect(summaryOf(result)).not.toHaveProperty('scriptLog')
  expect(ended.stderr).toContain('cannot write missing/•••.json')
  for (const output of [ended.stdout, ended.stderr, readFileSync(report, 'utf8')])
    expect(output.match(new RegExp(`.{0,60}(sesame|${btoa('sesame')})`, 'g'))).toBeNull()
})

test('a threshold still finds the values of a masked tag', () => {
  const script = { file: 'a.js', modules: {}, options: { tags: { auth: 'password' } } }
  const metrics = new ThresholdMetrics({
    thresholds: ['"checks{auth:password}": rate>0.9'],
    tags: { auth: '•••' },
    script,
  })
  expect(metrics.of('checks')).toMatchObject([{ name: 'checks{auth:password}' }])
})
