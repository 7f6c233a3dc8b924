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
  return runCommand(['run', ...args, '-c', '1', '-n', '2', '--quiet', '--allow-saturated'], { dataDir: folder.path })
}

test('a UTF-16 task file with a windows-1252 CSV file is read correctly, with a warning about the encoding', async () => {
  saved('users.csv', Buffer.from('ID;Name\r\n1;Jörg\r\n2;José\r\n', 'latin1'))
  const task = saved(
    'task.yaml',
    Buffer.from(
      `\ufeffname: Zürich\r\nrequest: { url: '${origin()}/?n={{users.name}}&i={{users.id}}&c=ü' }\r\ndata: { users: { csv: users.csv } }\r\n`,
      'utf16le',
    ),
  )
  const { code, stderr } = await run(task)
  expect({ code, asked }).toEqual({ code: 0, asked: ['/?n=Jörg&i=1&c=ü', '/?n=José&i=2&c=ü'] })
  expect(stderr).toContain('warning: data.users: The file is not UTF-8 and was read as windows-1252.')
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
