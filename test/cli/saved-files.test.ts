import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Ended } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'

const folder = temporaryFolder()
let server: Server
let asked: string[] = []

beforeAll(async () => {
  server = createServer((request, response) => {
    asked.push(decodeURIComponent(request.url!))
    response.end()
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
})
afterAll(() => {
  server.closeAllConnections()
  server.close()
  folder.remove()
})

const origin = (): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`

function saved(name: string, bytes: string | Uint8Array): string {
  writeFileSync(join(folder.path, name), bytes)
  return join(folder.path, name)
}

/** Sends the requests one after the other, so that they arrive in the order of the rows. */
async function run(...args: string[]): Promise<Ended> {
  asked = []
  return runCommand(['run', ...args, '-c', '1', '-n', '2', '--quiet'], { dataDir: folder.path })
}

test('a UTF-16 task file with a CSV file in a stated encoding is read correctly', async () => {
  saved('users.csv', Buffer.from('ID;Name\r\n1;Jörg\r\n2;José\r\n', 'latin1'))
  const task = saved(
    'task.yaml',
    Buffer.from(
      `\ufeffname: Zürich\r\nrequest: { url: '${origin()}/?n={{users.name}}&i={{users.id}}&c=ü' }\r\ndata: { users: { csv: users.csv, encoding: windows-1252 } }\r\n`,
      'utf16le',
    ),
  )
  const { code } = await run(task)
  expect({ code, asked }).toEqual({ code: 0, asked: ['/?n=Jörg&i=1&c=ü', '/?n=José&i=2&c=ü'] })
})

test('a file that is not UTF-8 sends nothing until --csv-encoding names its encoding', async () => {
  const file = saved('cities.csv', Buffer.from('city\n\xa3\xf3d\x9f\nGda\xf1sk\n', 'latin1'))
  const args = [`${origin()}/{{cities.city}}`, '--csv', file]
  const { code, stderr } = await run(...args)
  expect({ code, asked }).toEqual({ code: 2, asked: [] })
  expect(stderr).toMatch(/Line 2 of .*cities\.csv is not text in UTF-8[^]*--csv-encoding/)
  await run(...args, '--csv-encoding', 'cp1250')
  expect(asked).toEqual(['/Łódź', '/Gdańsk'])
})

test('a script reads a file by its byte order mark, and sends nothing from one that is not UTF-8', async () => {
  const source = `import http from 'k6/http'\nconst city = open('city.txt')\nexport default () => { http.get('${origin()}/' + city) }`
  const script = saved('city.js', Buffer.from(`\ufeff${source}`, 'utf16le'))
  saved('city.txt', Buffer.from('\ufeffKöln', 'utf16le'))
  await run(script)
  expect(asked).toEqual(['/Köln', '/Köln'])
  saved('city.txt', Buffer.from('Köln', 'latin1'))
  expect((await run(script)).stderr).toMatch(/city\.txt is not text in UTF-8[^]*open\(path,\s+'b'\)/)
  expect(asked).toEqual([])
})

test('--csv-columns names the columns of a file without a header', async () => {
  const { code, stderr } = await run(
    `${origin()}/login?u={{d.user}}&p={{d.password}}`,
    '--csv',
    `d=${saved('d.csv', 'ada,pw1\nbob,pw2\n')}`,
    '--csv-columns',
    'user, password',
  )
  expect({ code, asked }, stderr).toEqual({ code: 0, asked: ['/login?u=ada&p=pw1', '/login?u=bob&p=pw2'] })
})
