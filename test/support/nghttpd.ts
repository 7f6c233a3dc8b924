import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { endWithTests } from './end-with-tests.ts'
import { freePort, untilListens } from './ports.ts'
import { otherProgram } from './programs.ts'

export interface Nghttpd {
  url: string
  /** Returns the number of received requests according to its log, which can arrive after the responses. */
  requests(): number
  stop(): Promise<void>
}

/** Starts the server of nghttp2 without TLS: HTTP/2 with prior knowledge, and a response of 6 bytes. */
export async function startNghttpd(): Promise<Nghttpd> {
  const port = await freePort()
  const folder = mkdtempSync(join(tmpdir(), 'stampede-nghttpd-'))
  writeFileSync(join(folder, 'index.html'), 'hello\n')
  const child = spawn(
    otherProgram('nghttpd'),
    ['--verbose', '--no-tls', '--address=127.0.0.1', `--htdocs=${folder}`, String(port)],
    { stdio: ['ignore', 'pipe', 'ignore'], env: { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin` } },
  )
  endWithTests(child)
  let seen = 0
  let rest = ''
  child.stdout.setEncoding('latin1').on('data', (text: string) => {
    const lines = (rest + text).split('\n')
    rest = lines.pop() ?? ''
    seen += lines.filter((line) => /recv \(stream_id=\d+\) :method:/.test(line)).length
  })
  await untilListens(child, port)
  return {
    url: `http://127.0.0.1:${port}/`,
    requests: () => seen,
    async stop() {
      child.kill()
      await once(child, 'exit')
      rmSync(folder, { recursive: true, force: true })
    },
  }
}
