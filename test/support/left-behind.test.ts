import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { closing } from './closing.ts'
import { temporaryFolder } from './folder.ts'

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url))
const HOOKS = `const [one, other] = [setInterval(() => {}, 10), setInterval(() => {}, 10)]
  afterAll(() => clearInterval(one))
  beforeAll(() => () => clearInterval(other))`
const PLANTED = {
  timer: 'setInterval(function planted() {}, 1000)',
  socket: `const server = net.createServer((peer) => peer.unref()).unref().listen(0, '127.0.0.1')
    await once(server, 'listening')
    await once(net.connect(server.address().port, '127.0.0.1'), 'connect')`,
  server: "net.createServer().listen(0, '127.0.0.1')",
  process: "spawn(process.execPath, ['-e', 'process.stdin.resume()'])",
  detached: "spawn(process.execPath, ['-e', 'setTimeout(() => {}, 9e4)'], { detached: true, stdio: 'ignore' }).unref()",
  nothing: 'setTimeout(() => {}, 50); setInterval(() => {}, 1000).unref()',
}

test('a file fails and is named if it leaves a timer, a socket, a server or a process behind', async () => {
  const folder = temporaryFolder()
  closing({ close: () => folder.remove() })
  const imports =
    "import net from 'node:net'; import { once } from 'node:events'; import { spawn } from 'node:child_process'"
  for (const [name, code] of Object.entries(PLANTED))
    writeFileSync(join(folder.path, `${name}.test.mjs`), `${imports}\n${HOOKS}\ntest('a', async () => { ${code} })`)
  const settings = { dir: folder.path, globals: true, maxWorkers: 5, setupFiles: [pathOf('left-behind.ts')] }
  const [config, report] = [join(folder.path, 'config.mjs'), join(folder.path, 'report.json')]
  writeFileSync(config, `export default ${JSON.stringify({ test: settings })}`)

  const args = [
    pathOf('../../node_modules/vitest/vitest.mjs'),
    'run',
    '-c',
    config,
    '--reporter=json',
    `--outputFile=${report}`,
  ]
  await new Promise((resolve) => execFile(process.execPath, args, { cwd: pathOf('../..') }, resolve))

  const { testResults } = JSON.parse(readFileSync(report, 'utf8'))
  expect(Object.fromEntries(testResults.map(({ name, message }) => [basename(name, '.test.mjs'), message]))).toEqual({
    timer: expect.stringContaining('a timer of 1000 ms: function planted()'),
    socket: expect.stringContaining('a socket from port'),
    server: expect.stringContaining('a server at'),
    process: expect.stringContaining('process.stdin.resume()'),
    detached: expect.stringContaining('9e4'),
    nothing: '',
  })
})
