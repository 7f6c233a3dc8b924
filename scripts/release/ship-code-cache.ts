// node ship-code-cache.ts PROGRAM CLI: gives an installed copy of the command its own cache of compiled code (ADR 17).
// PROGRAM is the Node or the Electron that will start CLI, which is the copy's `out/main/cli.js`. It needs no packages.
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, copyFileSync, globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { basename, dirname, join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { shippedCacheFolder } from '../../src/main/system/code-cache.ts'

const SCRIPT = `import http from 'k6/http'
import { check } from 'k6'
export const options = { iterations: 5, thresholds: { checks: ['rate==1'] } }
export default function () {
  check(http.get('URL'), { ok: (response) => response.json('id') === 1 })
}
`

/** Files by name, in the order of their runs. The cache keeps the functions that these call. */
function usualTasks(url: string): Record<string, string> {
  const load = { connections: 2, requests: 10 }
  const steps = [
    { request: { url, method: 'POST', form: { user: '{{uuid}}' } }, extract: { id: '$.id' } },
    { request: { url: `${url}{{step.id}}` }, thinkTime: '1ms' },
  ]
  const code = { load, steps: [{ request: { url }, after: "pm.test('ok', () => pm.response.to.have.status(200))" }] }
  const files = {
    'steps.yaml': { load, steps },
    'users.yaml': { load, request: { url } },
    'rate.yaml': { load: { rate: 20, duration: '2s' }, request: { url } },
    'code.yaml': code,
    // The second run with code caches the libraries.
    'code-again.yaml': code,
  }
  return {
    ...Object.fromEntries(Object.entries(files).map(([name, task]) => [name, JSON.stringify(task)])),
    'script.js': SCRIPT.replace('URL', url),
  }
}

async function runUsualTasks(program: string, cli: string, work: string): Promise<void> {
  const server = createServer((request, response) => request.resume().once('end', () => response.end('{"id":1}')))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  // Settings of this machine could send the load elsewhere, or change the flags of V8, which the cache depends on.
  const inherited = Object.entries(process.env).filter(([name]) => !/^(STAMPEDE_|K6_|NODE_)|_PROXY$/i.test(name))
  const env = {
    ...Object.fromEntries(inherited),
    ELECTRON_RUN_AS_NODE: '1',
    NODE_COMPILE_CACHE: join(work, 'cache'),
    STAMPEDE_DATA_DIR: join(work, 'data'),
  }
  try {
    const tasks = usualTasks(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`)
    for (const [name, text] of Object.entries(tasks)) {
      writeFileSync(join(work, name), text)
      await promisify(execFile)(program, [cli, 'run', name, '--local', '--allow-saturated'], { cwd: work, env })
    }
  } finally {
    server.close()
  }
}

const [program, cli] = process.argv.slice(2)
if (program === undefined || cli === undefined) throw new Error('Usage: node ship-code-cache.ts PROGRAM CLI')
const shipped = shippedCacheFolder(resolve(dirname(cli), 'chunks'))
const work = mkdtempSync(join(tmpdir(), 'stampede-code-cache-'))
try {
  // While a shipped cache fits, the command writes no other.
  rmSync(shipped, { recursive: true, force: true })
  await runUsualTasks(program, resolve(cli), work)
  const files = globSync('cache/*/stampede/*.{main,thread}', { cwd: work })
  if (files.length === 0) throw new Error(`${cli} has saved no compiled code.`)
  mkdirSync(shipped)
  chmodSync(shipped, 0o755)
  for (const file of files) {
    copyFileSync(join(work, file), join(shipped, basename(file)))
    chmodSync(join(shipped, basename(file)), 0o644)
  }
} finally {
  rmSync(work, { recursive: true, force: true, maxRetries: 5 })
}
