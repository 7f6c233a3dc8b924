import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { build } from 'vite'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Ended } from '../../support/cli.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { runCommand } from '../../support/command.ts'

const folder = temporaryFolder()
const server = createServer((request, response) =>
  response.writeHead(request.url === '/bad' ? 500 : 200).end(JSON.stringify({ echo: request.headers['x-door'] })),
)
let url: string

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
})
afterAll(() => void server.close())

function write(files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder.path, name)), { recursive: true })
    writeFileSync(join(folder.path, name), text)
  }
}
const read = (name: string): Buffer => readFileSync(join(folder.path, name))
const run = (words: string, env = {}): Promise<Ended> =>
  runCommand(['run', ...words.split(' ')], { dataDir: folder.path, cwd: folder.path, env })

test('a broken script shows its traffic, whole lines with their levels, and the exception with its callers', async () => {
  write({
    'secrets.txt': 'door=open=sesame\n',
    'lib/pick.ts': 'type Any = any\nexport function firstId(res: Any) { return res.json().orders[0] }',
    'broken.js': `import http from 'k6/http'; import secrets from 'k6/secrets'; import { firstId } from './lib/pick.ts'
      function openOrder(door) { return firstId(http.get('${url}/orders', { headers: { 'x-door': door } })) }
      export default async function visit() {
        const door = await secrets.get('do' + 'or')
        console.debug('details', door, door.length); console.warn('长'.repeat(5000) + 'END'); openOrder(door)
      }`,
  })
  const { stderr, stdout } = await run('broken.js -i 3 -v --http-debug=full --secret-source file=secrets.txt')
  expect(stderr.match(/^warn: 长{5000}END$/gm)).toHaveLength(3)
  expect(stderr.match(/^debug: details \S+ 11$/gm)).toHaveLength(3)
  expect(stderr.match(/> GET \S+\/orders\n[^]*?< \{"echo":/g)).toHaveLength(3)
  expect(stderr.match(/^error: TypeError/gm)).toHaveLength(1)
  expect(stderr).toContain(
    'at firstId (lib/pick.ts:2)\n    at openOrder (broken.js:2)\n    at visit (broken.js:5)\ndebug:',
  )
  expect(stderr + stdout).not.toContain('sesame')
})

test('a stack names the sources of minified bundles, with maps inline and beside them', async () => {
  write({
    'src/inner.ts': `import { sleep } from 'k6'\n\nexport function inner(a: any) {\n  sleep(0)\n  a.b.c()\n  sleep(0)\n}`,
    'src/outer.ts': `import { sleep } from 'k6'\nimport { inner } from './inner.js'\nexport default function () {\n  console.debug('hidden')\n  sleep(0)\n  inner({})\n  sleep(0)\n}`,
  })
  for (const [name, sourcemap] of [
    ['inner', 'inline'],
    ['outer', true],
  ] as const)
    await build({
      root: folder.path,
      configFile: false,
      logLevel: 'silent',
      build: {
        sourcemap,
        emptyOutDir: false,
        lib: { entry: `src/${name}.ts`, formats: ['es'], fileName: () => `${name}.js` },
        rolldownOptions: { external: ['k6', './inner.js'], output: { minify: true } },
      },
    })
  const { stderr, stdout } = await run('dist/outer.js')
  expect(stderr).toMatch(/at .*\(src\/inner\.ts:5\)\n +at .*\(src\/outer\.ts:6\)/)
  expect(stderr).not.toContain('hidden')
  expect(stdout).toContain('src/inner.ts:5')
})

test('--out writes the measurements of k6 beside our own formats, and K6_WEB_DASHBOARD_EXPORT the report', async () => {
  write({
    'measured.js': `import http from 'k6/http'; import { check, group, sleep } from 'k6'; import { Trend } from 'k6/metrics'
      const mine = new Trend('mine', true)
      export const options = { vus: 2, iterations: 2, tags: { env: 'a' }, thresholds: { mine: ['max<9'] } }
      export default () => group('g', () => {
        check(http.get('${url}/bad', { tags: { k: 'v' } }), { 'is "ok"': false })
        mine.add(3.5, { z: __ENV.API_KEY })
        sleep(1.2)
      })`,
  })
  const { stderr, code } = await run('measured.js --threads 2 -o json=o.json.gz -o csv=o.csv -o k6-csv=k.csv', {
    K6_WEB_DASHBOARD: 'true',
    K6_WEB_DASHBOARD_EXPORT: 'r.html',
    API_KEY: 'open-sesame',
  })
  expect([code, stderr]).toEqual([0, expect.stringContaining('--out k6-csv=o.csv')])
  expect(stderr).not.toContain('K6_WEB')
  const text = String(gunzipSync(read('o.json.gz')))
  const lines = text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { metric: string; data: object })
  const of = (name: string): object[] => lines.filter(({ metric }) => metric === name).map(({ data }) => data)
  const tags = {
    env: 'a',
    error_code: '1500',
    expected_response: 'false',
    group: '::g',
    k: 'v',
    method: 'GET',
    name: `${url}/bad`,
    proto: 'HTTP/1.1',
    scenario: 'default',
    status: '500',
    url: `${url}/bad`,
  }
  const point = { time: expect.stringMatching(/^\d{4}-.*Z$/), value: 1, tags }
  expect(of('http_req_failed')).toEqual([expect.objectContaining({ type: 'rate' }), point, point])
  expect(of('mine')).toMatchObject([{ contains: 'time', thresholds: ['max<9'] }, { value: 3.5 }, { value: 3.5 }])
  for (const name of ['iterations', 'iteration_duration', 'data_sent', 'group_duration'])
    expect(of(name)).toHaveLength(3)
  expect(of('vus_max')[1]).toMatchObject({ value: 2 })
  expect(text).not.toContain('sesame')
  expect(String(read('k.csv'))).toMatch(/^checks,\d{10},0.000000,"is ""ok""",,,,::g,,,,default,,,,,,env=a,$/m)
  expect(String(read('o.csv'))).not.toContain('metric_name')
  expect(String(read('r.html'))).toMatch(/^<!doctype html/i)
})
