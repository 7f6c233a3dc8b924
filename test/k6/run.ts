// `npm run test:k6 [-- NAME …]`: runs scripts and freshly built bundles with k6 and with Stampede, and compares the
// requests that arrive, the checks, the thresholds and the exit code.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { quietChild, root } from '../../scripts/process.mjs'
import { BUNDLES, PROJECT } from './bundles.ts'
import { FILES, SCRIPTS } from './scripts.ts'
import { installBundlers, installK6 } from './tools.ts'

const K6 = [installK6(), 'run', '--no-usage-report', '--address', '']
const STAMPEDE = [process.execPath, join(root, 'out', 'main', 'cli.js'), 'run', '--allow-saturated']
const TIME_LIMIT_MS = 180_000

const folder = mkdtempSync(join(tmpdir(), 'stampede-k6-'))
const requests: string[] = []
const server = createServer((request, response) => {
  void text(request).then((body) => {
    const { method, url, headers } = request
    // k6 sorts the fields of a form.
    const fields = body.split('&').sort().join('&')
    requests.push([method, url, headers.authorization, headers.cookie, fields].filter(Boolean).join(' '))
    if (url === '/login') response.setHeader('set-cookie', 'session=1')
    response.writeHead(Number(/^\/status\/(\d+)/.exec(url)?.[1] ?? 200), { location: '/login' })
    response.end(JSON.stringify({ token: 't1', items: [1, 2, 3], orders: [1] }))
  })
}).listen(0, '127.0.0.1')
await once(server, 'listening')
const base = `http://127.0.0.1:${server.address().port}`
const env = { ...process.env, BASE: base, BASE_URL: base, STAGE: 'test', STAMPEDE_DATA_DIR: join(folder, '.data') }

function write(files: Record<string, string>): void {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), content)
  }
}

function checksIn({ checks = {}, groups = {} }): string[] {
  const own = Object.values(checks).map(({ path, passes, fails }) => `${path}: ${passes} passed, ${fails} failed`)
  return [...own, ...Object.values(groups).flatMap(checksIn)].sort()
}

function thresholdsIn(metrics: object): string[] {
  return Object.entries(metrics)
    .flatMap(([metric, { thresholds = {} }]) =>
      Object.entries(thresholds).map(([limit, hasFailed]) => `${metric} ${limit}: ${hasFailed ? 'failed' : 'passed'}`),
    )
    .sort()
}

async function resultOf([program, ...args]: string[], script: string) {
  const file = join(folder, 'summary.json')
  rmSync(file, { force: true })
  requests.length = 0
  const { code, output } = await quietChild(program, [...args, '--quiet', '--summary-export', file, script], {
    cwd: folder,
    env,
    timeout: TIME_LIMIT_MS,
  })
  assert(existsSync(file) && requests.length > 0, `${program} ended with ${code} and no result:\n${output}`)
  const { root_group: group, metrics } = JSON.parse(readFileSync(file, 'utf8'))
  return { code, requests: requests.toSorted(), checks: checksIn(group), thresholds: thresholdsIn(metrics) }
}

async function isSameAsInK6(name: string): Promise<boolean> {
  const script = `${name}.js`
  try {
    if (name in BUNDLES) await BUNDLES[name](folder, script)
    else write({ [script]: SCRIPTS[name] })
    const expected = await resultOf(K6, script)
    assert.deepEqual(await resultOf(STAMPEDE, script), expected)
    console.log(`✓ ${name}: ${expected.requests.length} requests, exit code ${expected.code}`)
    return true
  } catch (error) {
    console.log(`✕ ${name}: ${error.message}`)
    return false
  }
}

const wanted = process.argv.slice(2)
const names = Object.keys({ ...SCRIPTS, ...BUNDLES }).filter(
  (name) => wanted.length === 0 || wanted.some((part) => name.includes(part)),
)
let passed = 0
try {
  write({ ...FILES, ...PROJECT })
  if (names.some((name) => name in BUNDLES)) installBundlers(folder)
  for (const name of names) if (await isSameAsInK6(name)) passed++
} finally {
  server.close()
  rmSync(folder, { recursive: true, force: true })
}
console.log(`${passed} passed, ${names.length - passed} failed`)
process.exitCode = passed > 0 && passed === names.length ? 0 : 1
