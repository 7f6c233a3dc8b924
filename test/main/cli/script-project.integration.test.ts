import { cpSync, readdirSync, readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { create } from 'tar'
import { expect, test } from 'vitest'
import { summaryOf } from '../../support/cli.ts'
import { scriptProject } from '../../support/script-project.ts'

test('a script gets the variables of its user however it reads them, and unused ones are not stored', async () => {
  const { run, paths, dataDir } = await scriptProject({
    'setting.js':
      'export const setting = (name, otherwise) => __ENV[name] || otherwise\nexport const all = { ...__ENV }',
    'a.js': `import { visit } from './visit.js'
      import { all, setting } from './setting.js'
      const first = setting('OF_' + 'INIT')
      export const setup = () => visit(setting('OF_' + 'SETUP'))
      export default () => {
        visit([setting('STAGE', 'production'), first, setting('OF_' + __VU), all['OF_' + 'COPY']].join('/'))
        console.log('key', setting('API_' + 'KEY'))
      }`,
  })
  const env = {
    STAGE: 'test',
    OF_INIT: 'a',
    OF_SETUP: 'b',
    OF_1: 'c',
    OF_COPY: 'd',
    API_KEY: 'never-shown',
    UNUSED: 'never-stored',
  }
  const { stderr } = await run(['a.js'], env)
  expect(paths, stderr).toEqual(['/b', '/test/a/c/d'])
  expect(stderr).toContain('key')
  expect(stderr).not.toContain('never-shown')
  const stored = readdirSync(dataDir)
    .filter((name) => /\.db(-wal)?$/.test(name))
    .map((name) => readFileSync(join(dataDir, name), 'latin1'))
    .join('')
  expect(['"STAGE":', '"OF_INIT":', 'UNUSED', 'never-'].filter((text) => stored.includes(text))).toEqual([
    '"STAGE":',
    '"OF_INIT":',
  ])
})

test('a script reads and writes in its project, and a refused read is reported although it is caught', async () => {
  const { run, paths, folder } = await scriptProject({
    'settings.json': '{ "stage": "test" }',
    'suite/a.js': `import { visit } from '../visit.js'
      const optional = (path) => { try { return JSON.parse(open(path)) } catch { return {} } }
      const { stage } = { ...optional('../settings.json'), ...optional('./absent.json'), ...optional('../../far.json') }
      try { require('../../far.js') } catch {}
      export default () => visit(stage)
      export const handleSummary = () => ({ '../result.json': '{}' })
      // ${'Large sources are stored separately. '.repeat(2000)}`,
  })
  const { stderr } = await run(['a.js'], {}, 'suite')
  expect(paths, stderr).toEqual(['/test'])
  expect(readFileSync(join(folder, 'result.json'), 'utf8')).toBe('{}')
  expect(stderr).toContain("warning: open(): ../../far.json is outside of the script's project")
  expect(stderr).toContain('warning: require(): ../../far.js is outside')
  expect(stderr).not.toContain('absent.json')
})

test('large files reach setup() and the users without being stored', async () => {
  const { run, paths, dataDir } = await scriptProject({
    'users.csv': `${'u'.repeat(34)}\n`.repeat(200_000),
    'a.js': `import { visit } from './visit.js'
      import { SharedArray } from 'k6/data'
      const users = new SharedArray('users', () => open('./users.csv').trim().split('\\n'))
      export const setup = () => visit(users.length)
      export default () => visit(users.length)`,
  })
  const { stderr } = await run(['a.js'])
  expect(paths, stderr).toEqual(['/200000', '/200000'])
  expect(readFileSync(join(dataDir, 'stampede.db')).length).toBeLessThan(2 ** 20)
})

test('a suite with 21 scenarios and 102 thresholds runs', async () => {
  const { run, paths } = await scriptProject({
    'a.js': `import { visit } from './visit.js'
      const many = (n, entry) => Object.fromEntries(Array.from({ length: n }, (_, i) => entry(i)))
      export const options = {
        scenarios: many(21, (i) => ['journey' + i, { executor: 'shared-iterations' }]),
        thresholds: many(51, (i) => ['http_req_duration{name:page' + i + '}', ['p(95)<5000', 'p(99)<9000']]),
      }
      export default () => visit('')`,
  })
  expect(summaryOf(await run(['a.js', '--json'])).thresholds).toHaveLength(102)
  expect(paths).toHaveLength(21)
})

test('an archive of k6 runs with its modules, files, options and variables', async () => {
  const long = `${'long'.repeat(30)}.txt`
  const { run, paths, folder } = await scriptProject({
    'metadata.json': JSON.stringify({
      filename: 'file:///home/nobody/my%20load/a.js',
      options: { vus: null, iterations: 2, dns: { ttl: null } },
      env: { A: 'packed', B: 'packed' },
    }),
    data: `import { visit } from 'https://cdn.test/visit.js'
      const text = open('../${long}') + open('/home/ada/${long}')
      export const options = { iterations: 9 }
      export default () => visit([text, __ENV.A, __ENV.B].join('/'))`,
    [`file/home/nobody/${long}`]: 'x',
  })
  cpSync(join(folder, 'visit.js'), join(folder, 'https/cdn.test/visit.js'))
  await create({ cwd: folder, file: join(folder, 'a.tar') }, ['metadata.json', 'data', 'file', 'https'])
  const { stderr } = await run(['-q', 'a.tar'], { B: 'own' })
  expect(paths, stderr).toEqual(['/xx/packed/own', '/xx/packed/own'])
  expect(stderr).not.toContain('dns')
  truncateSync(join(folder, 'a.tar'), 1600)
  expect(await run(['a.tar'])).toMatchObject({ code: 2, stderr: expect.stringContaining('a.tar is damaged') })
})

test('--once runs each chosen scenario once, with the functions of newer versions of k6', async () => {
  const { run, paths, target } = await scriptProject({
    'a.js': `import { visit } from './visit.js'
      import http from 'k6/http'
      import { parseHTML } from 'k6/html'
      import { WebSocket } from 'k6/websockets'
      const long = { executor: 'constant-vus', vus: 5, duration: '1h', startTime: '1h' }
      export const options = {
        scenarios: { a: { ...long, exec: 'newer' }, b: { ...long, env: { NAME: 'b' } }, c: long },
        thresholds: { 'iterations{scenario:c}': ['count>0'] },
      }
      export function newer() {
        const { request } = http.query(__ENV.URL + '/query', 'a')
        visit([WebSocket.OPEN, Uint8Array.fromHex('4142').toBase64(), request.method, parseHTML('<p>x<p>y').single('p').text()])
      }
      export default () => visit(__ENV.NAME)`,
  })
  const { code, stderr } = await run(['a.js', '--once', '--scenario', 'a,b'], { URL: target, K6_ITERATIONS: '3' })
  expect(paths.toSorted(), stderr).toEqual(['/1,QUI=,QUERY,x', '/b', '/query'])
  expect(code).toBe(0)
})
