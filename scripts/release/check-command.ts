// Checks an installed `stampede` without a display: its self-test, and a run that it executes as a worker. Uses only
// built-in modules, so that it also runs in an empty container.
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { InstalledProgram } from './installed-program.ts'

const REQUESTS = 50
const NO_DISPLAY = { DISPLAY: undefined, WAYLAND_DISPLAY: undefined }

const [command, redis, ...flags] = process.argv.slice(2)
if (command === undefined || redis === undefined) throw new Error('Usage: check-command.ts COMMAND REDIS_URL [FLAG …]')

await new InstalledProgram(command, [...flags, 'doctor', '--self-test'], NO_DISPLAY).succeeds()

let received = 0
const target = createServer((_, response) => response.end(String(++received))).listen(0, '127.0.0.1')
await once(target, 'listening')
const url = `http://127.0.0.1:${(target.address() as AddressInfo).port}/`
const env = {
  ...NO_DISPLAY,
  STAMPEDE_REDIS_URL: redis,
  STAMPEDE_NAMESPACE: `release-${randomUUID().slice(0, 8)}`,
  STAMPEDE_SECRET: randomUUID(),
}
const worker = new InstalledProgram(command, [...flags, 'worker', '--may-lead'], env)
try {
  await worker.prints(/joined \S+ as/)
  const load = ['-c', '2', '-n', String(REQUESTS), '--workers', '1', '--no-local-load', '--allow-saturated']
  await new InstalledProgram(command, [...flags, 'run', url, ...load], env).succeeds()
  if (received !== REQUESTS) throw new Error(`The worker sent ${received} requests instead of ${REQUESTS}.`)
  console.log(`The worker sent all ${REQUESTS} requests.`)
} finally {
  await worker.stop()
  target.close()
}
