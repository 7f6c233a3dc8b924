import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer, type Server } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { loopbackCertificate } from '../../system/certificate.ts'
import { STOP_SIGNALS } from '../../system/stop-signals.ts'
import { VERSION } from '../../../shared/version.ts'
import { lineOf, type Check } from '../output/check-line.ts'
import { EXIT, exitCodeOfSignal } from '../output/exit-codes.ts'

const REQUESTS = 5
/** Time limit of one command, s. The first start of a new program can be slow, because a virus scanner reads it. */
const LIMIT_SECONDS = 120
/** How much of the output of a failed command is shown. */
const SHOWN_LINES = 25
const PLAIN_RUN = 'self-test-plain'

/** Uses the parts that differ between runtimes: types, the restricted process, zstd and hashes. */
const SCRIPT = `import http from 'k6/http'
import { ripemd160 } from 'k6/crypto'
import { check } from 'k6'
export const options = { thresholds: { checks: ['rate==1'] } }
enum Compression { Zstd = 'zstd' }
export function setup(): { text: string } {
  return { text: 'a' }
}
export default async function ({ text }: { text: string }): Promise<void> {
  const digest: ArrayBuffer = await crypto.subtle.digest('SHA-256', new Uint8Array(1))
  check(http.post(__ENV.SERVER, text, { compression: Compression.Zstd }), {
    response: ({ body }) => body === 'ok',
    hashes: () => ripemd160(text, 'hex').startsWith('0bdc9d2d') && digest.byteLength === 32,
  })
}
`

interface Setting {
  cli: URL
  /** Temporary folder for all files, including the store. */
  folder: string
  signal: AbortSignal
}

/** Each part returns what has worked, or throws. */
const PARTS: Record<string, (setting: Setting) => Promise<string>> = {
  'plain run': (setting) => runAgainst(createServer(), setting, (host) => [`http://${host}/`, '--name', PLAIN_RUN]),
  async TLS(setting) {
    const certificate = loopbackCertificate()
    await writeFile(join(setting.folder, 'ca.pem'), certificate.cert)
    return runAgainst(createSecureServer(certificate), setting, (host) => [`https://${host}/`, '--cacert', 'ca.pem'])
  },
  async TypeScript(setting) {
    await writeFile(join(setting.folder, 'script.ts'), SCRIPT)
    return runAgainst(createServer(), setting, (host) => ['script.ts', '--env', `SERVER=http://${host}/`])
  },
  async store(setting) {
    const history = await command(['history', '--json'], setting)
    if (!history.includes(PLAIN_RUN)) throw new Error('The plain run is not in the history.')
    return 'the plain run is in the history'
  },
  async report(setting) {
    await command(['report', PLAIN_RUN, '--out', 'report.html'], setting)
    const html = await readFile(join(setting.folder, 'report.html'), 'utf8')
    if (!html.includes(PLAIN_RUN) || !html.includes('</html>')) throw new Error('The HTML report is incomplete.')
    return 'an HTML report was written'
  },
}

/**
 * `stampede doctor --self-test`: checks that this installation works, by starting its commands against servers on
 * 127.0.0.1. The speed of the machine does not matter. Exits with 0 if all parts work, otherwise with 3.
 */
export async function selfTest({ json = false }: { json?: boolean }, cli: URL): Promise<number> {
  const checks: Check[] = []
  const stopped = new AbortController()
  const stop = (signal: NodeJS.Signals): void => stopped.abort(signal)
  for (const signal of STOP_SIGNALS) process.on(signal, stop)
  for await (const check of checkParts(cli, stopped.signal)) {
    checks.push(check)
    if (!json) process.stdout.write(`${lineOf(check)}\n`)
  }
  for (const signal of STOP_SIGNALS) process.off(signal, stop)
  if (stopped.signal.aborted) return exitCodeOfSignal(stopped.signal.reason as NodeJS.Signals)
  const failed = checks.filter(({ ok }) => !ok).map(({ name }) => name)
  const runtime = `stampede ${VERSION}, node ${process.versions.node}, ${process.platform}-${process.arch}`
  const result = `The self-test ${failed.length === 0 ? 'passed' : `failed: ${failed.join(', ')}`} (${runtime}).`
  process.stdout.write(`${json ? JSON.stringify({ version: VERSION, checks }) : result}\n`)
  return failed.length === 0 ? EXIT.passed : EXIT.couldNotStart
}

async function* checkParts(cli: URL, signal: AbortSignal): AsyncGenerator<Check, void, void> {
  const failure = (name: string, error: unknown): Check => ({ name, ok: false, value: (error as Error).message })
  const folder = await mkdtemp(join(tmpdir(), 'stampede-self-test-')).catch((error: unknown) =>
    failure('temporary folder', error),
  )
  if (typeof folder !== 'string') return yield folder
  try {
    for (const [name, part] of Object.entries(PARTS)) {
      const check = await part({ cli, folder, signal }).then(
        (value) => ({ name, ok: true, value }),
        (error: unknown) => failure(name, error),
      )
      if (signal.aborted) return
      yield check
    }
  } finally {
    // On Windows, a virus scanner may still hold a file. That says nothing about the installation.
    await rm(folder, { recursive: true, force: true, maxRetries: 5 }).catch(() => undefined)
  }
}

/** Runs a short test, and counts its requests at the server. */
async function runAgainst(server: Server, setting: Setting, task: (host: string) => string[]): Promise<string> {
  let received = 0
  server.on('request', (request, response) => {
    received++
    request.resume().once('end', () => response.end('ok'))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  try {
    const host = `127.0.0.1:${(server.address() as AddressInfo).port}`
    const load = ['--rate', '20', '--iterations', String(REQUESTS), '--allow-saturated']
    await command(['run', ...task(host), ...load, '--threshold', 'errors<1%', '--quiet'], setting)
  } finally {
    server.close().closeAllConnections()
  }
  if (received !== REQUESTS) throw new Error(`The server received ${received} requests instead of ${REQUESTS}.`)
  return `${received} of ${REQUESTS} requests were answered`
}

/** Returns the output of a command. It gets none of the user's settings, which could name a cluster, target or proxy. */
function command(args: string[], { cli, folder, signal }: Setting): Promise<string> {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(?:STAMPEDE|K6)_|_PROXY$/i.test(name))
  const env = { ...Object.fromEntries(inherited), STAMPEDE_DATA_DIR: join(folder, 'data'), ELECTRON_RUN_AS_NODE: '1' }
  return new Promise((resolve, reject) => {
    signal.throwIfAborted()
    const child = execFile(
      process.execPath,
      [fileURLToPath(cli), ...args],
      { cwd: folder, env, timeout: LIMIT_SECONDS * 1000, killSignal: 'SIGKILL', windowsHide: true },
      (error, stdout, stderr) => {
        if (error === null) return resolve(stdout)
        const cause = error.signal ?? `exit code ${error.code}`
        const end = error.killed === true ? `did not end within ${LIMIT_SECONDS} s` : `ended with ${cause}`
        const output = `${stdout}\n${stderr}`.split(/\r?\n/).filter(Boolean).slice(-SHOWN_LINES)
        reject(new Error([`"stampede ${args[0]}" ${end}.`, ...output].join('\n')))
      },
    )
    signal.addEventListener('abort', () => child.kill('SIGKILL'))
  })
}
