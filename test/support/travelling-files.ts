import { createHash, randomBytes } from 'node:crypto'
import { appendFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'

export interface Sizes {
  rows: number
  upload: number
  opened: number
}

/** This path names another folder in each process, as the paths of a laptop do on its workers. Linux only. */
const HERE = '/proc/self/cwd'
const ROW_BYTES = 100

/** A shop that records what arrives: the rows that users send after their login, and the hashes of uploads. */
export async function startReceivingShop() {
  const seen = { rows: [] as string[], uploads: [] as string[], logins: 0 }
  const server = createServer((request, response) => {
    const hash = createHash('sha256')
    const [path, query] = request.url!.split('?')
    request.on('data', (chunk: Buffer) => hash.update(chunk))
    request.on('end', () => {
      if (path === '/login') seen.logins += 1
      else if (request.headers.authorization !== 'Bearer t') response.statusCode = 401
      else if (path === '/order') seen.rows.push(query!)
      else seen.uploads.push(hash.digest('hex'))
      response.setHeader('content-type', 'application/json').end('{"token":"t"}')
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return { url, seen, close: () => void server.close().closeAllConnections() }
}

/**
 * Writes `task.json`, with 40 iterations on unique rows and 4 uploads, and `script.js`, which sends the file that it
 * opens 4 times. Both need `folder` as their working directory.
 */
export function writeLargeProject(folder: string, url: string, sizes: Sizes) {
  const salt = randomBytes(40).toString('hex')
  const rowOf = (id: number): string => `${`${id}`.padStart(18, '0')},${salt}\n`
  writeFileSync(join(folder, 'rows.csv'), 'sep=,\nid,text\n')
  for (let id = 0; id < sizes.rows / ROW_BYTES; id += 10_000)
    appendFileSync(join(folder, 'rows.csv'), Array.from({ length: 10_000 }, (_, i) => rowOf(id + i)).join(''))
  const hashOf = (name: string, bytes: number): string => {
    const content = randomBytes(bytes)
    writeFileSync(join(folder, name), content)
    return createHash('sha256').update(content).digest('hex')
  }
  const login = { name: 'login', once: 'user', request: { url: `${url}/login` }, extract: { token: '$.token' } }
  const headers = { authorization: 'Bearer {{step.token}}' }
  const order = {
    name: 'order',
    request: { url: `${url}/order?{{rows.id}},{{rows.text}}`, headers },
    thinkTime: '20ms',
  }
  const upload = { method: 'POST', url: `${url}/upload`, headers, bodyFile: `${HERE}/video.bin` }
  const after = "pm.test('stored', () => pm.response.to.have.status(200))"
  const task = {
    name: 'large',
    data: { rows: { csv: `${HERE}/rows.csv`, mode: 'unique' } },
    scenarios: {
      buyers: { load: { users: 4, iterations: 40 }, steps: [login, order] },
      authors: { load: { users: 4, iterations: 4 }, steps: [login, { name: 'upload', request: upload, after }] },
    },
  }
  writeFileSync(join(folder, 'task.json'), JSON.stringify(task))
  const script = `import http from 'k6/http'
    export const options = { vus: 4, iterations: 4 }
    const photo = open('./photo.bin', 'b')
    export default () => void http.post('${url}/upload', photo, { headers: { authorization: 'Bearer t' } })`
  writeFileSync(join(folder, 'script.js'), script)
  return {
    upload: hashOf('video.bin', sizes.upload),
    opened: hashOf('photo.bin', sizes.opened),
    rows: Array.from({ length: 40 }, (_, id) => rowOf(id).trim()),
  }
}
