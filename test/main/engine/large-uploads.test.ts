import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { describeUpload } from '../../../src/main/data/upload-files.ts'
import { portOf } from '../../support/closing.ts'
import { runFlow } from '../../support/flow-run.ts'

const folder = mkdtempSync(join(tmpdir(), 'uploads-'))
const content = Buffer.alloc(4_300_001, 'abcdefghijklm')
writeFileSync(join(folder, 'a.bin'), content)
const upload = await describeUpload(join(folder, 'a.bin'))
const load = { connections: 1, requests: 2 }
afterAll(() => rmSync(folder, { recursive: true }))

test.for(['http1', 'http2'])(
  'steps send a large file as the body and beside a variable field over %s',
  async (protocol) => {
    const bodies: Buffer[] = []
    const ports = new Set<unknown>()
    const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
      ports.add(request.socket.remotePort)
      bodies.push(await buffer(request))
      response.setHeader('set-cookie', 'a=1')
      response.end(`{"id":${10 ** bodies.length}}`)
    }
    const server = protocol === 'http1' ? createServer(answer as never) : createHttp2Server(answer as never)
    onTestFinished(() => void server.close())
    const url = `http://127.0.0.1:${await portOf(server)}/`
    const multipart = [
      { name: 'file', filename: 'a.bin', upload },
      { name: 'id', value: '{{step.id}}' },
    ]
    const steps = [
      { name: 'body', request: { url, upload }, extract: { id: '$.id' } },
      { name: 'form', request: { url, multipart } },
    ]
    const { samples } = await runFlow({ load, steps, transport: { protocol } })
    expect(bodies.map((body) => body.equals(content))).toEqual([true, false, true, false])
    expect(
      bodies[3]!
        .subarray(bodies[3]!.indexOf('\r\n\r\n') + 4)
        .subarray(0, content.length)
        .equals(content),
    ).toBe(true)
    expect(bodies[3]!.subarray(-100).toString()).toMatch(/name="id"\r\n\r\n1000\r\n--\S+--\r\n$/)
    expect(samples.reduce((sum, { tally }) => sum + tally.bytesSent, 0)).toBeGreaterThan(4 * content.length)
    expect(ports.size).toBe(1)
  },
)

test.for([{ path: join(folder, 'none') }, { hash: '0'.repeat(64) }])(
  'a node without the same file refuses the run: %#',
  async (other) => {
    const server = createServer()
    onTestFinished(() => void server.close())
    const request = { url: `http://127.0.0.1:${await portOf(server)}/`, upload: { ...upload, ...other } }
    await expect(runFlow({ load, request })).rejects.toThrow('is missing on this machine or has different content')
  },
)
