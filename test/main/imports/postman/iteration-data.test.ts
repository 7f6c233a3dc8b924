import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { afterAll, expect, test, vi } from 'vitest'
import { importedFrom } from '../../../../src/main/task-files/sources/imported.ts'
import { FORMATS } from '../../../../src/main/imports/formats.ts'
import { withDataFiles } from '../../../../src/shared/imports/data-files.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runCommand } from '../../../support/command.ts'
import { imported, requestsOf } from '../imported.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

const collectionFor = (server: string) => ({
  variable: [{ key: 'city', value: 'unused' }],
  item: [
    { name: 'Public', item: [{ name: 'find', request: `${server}/{{path}}?city={{city}}&name={{First Name}}` }] },
    {
      name: 'login',
      event: [
        { listen: 'prerequest', script: { exec: ["pm.variables.set('v', pm.iterationData.get('city') + '-x')"] } },
      ],
      request: {
        url: `${server}/login?v={{v}}`,
        auth: { type: 'basic', basic: { username: '{{city}}', password: '{{password}}' } },
      },
    },
  ],
})
const CSV = 'path,city,First Name,password\r\na/b,Ulm,Änn B,p1\r\nc,Rom,Bob,p2\r\n'
const ROWS = [
  { path: 'a/b', city: 'Ulm', First_Name: 'Änn B', password: 'p1' },
  { path: 'c', city: 'Rom', First_Name: 'Bob', password: 'p2' },
]

/** The requests are those that newman 6.2 sends with the CSV file. */
test.each([
  ['test data.csv', Buffer.from(`\uFEFF${CSV}`, 'utf16le')],
  ['data.json', JSON.stringify(ROWS, null, 2)],
])('each iteration of a collection gets the next row of %s', async (name, content) => {
  const requests: string[] = []
  const server = createServer(({ url, headers }, response) => {
    requests.push(`${url} ${headers.authorization ?? ''}`.trim())
    response.end()
  })
  const [collection, data] = [join(folder.path, 'collection.json'), join(folder.path, name)]
  writeFileSync(collection, JSON.stringify(collectionFor(`http://127.0.0.1:${await portOf(closing(server))}`)))
  writeFileSync(data, content)
  const { stderr } = await runCommand(['run', collection, '--csv', data, '-c', '1', '-n', '2'], {
    dataDir: folder.path,
  })
  expect(requests, stderr).toEqual([
    '/a/b?city=Ulm&name=%C3%84nn%20B',
    `/login?v=Ulm-x Basic ${btoa('Ulm:p1')}`,
    '/c?city=Rom&name=Bob',
    `/login?v=Rom-x Basic ${btoa('Rom:p2')}`,
  ])
})

test('a collection with --csv is converted once', async () => {
  const data = join(folder.path, 'once.csv')
  writeFileSync(data, CSV)
  const parse = vi.spyOn(FORMATS.postman, 'parse')
  const { spec } = await importedFrom(JSON.stringify(collectionFor('http://shop.test')), '-', { csv: [data] })
  expect(spec.data).toMatchObject({ once: { csv: data } })
  expect(parse).toHaveBeenCalledOnce()
  parse.mockRestore()
})

test('a file that is opened with a collection becomes its data, and passwords in it are secret', async () => {
  const dataFiles = [{ name: 'users.csv', text: CSV }]
  const { spec } = await imported(collectionFor('http://shop.test'), { dataFiles })
  expect(withDataFiles(spec, dataFiles).data).toMatchObject({ users: { rows: 2, secret: ['password'] } })
  await expect(
    imported(collectionFor('http://shop.test'), { dataFiles: [{ name: 'a.csv', text: 'a\n"b' }] }),
  ).rejects.toThrow('The data file a.csv cannot be used.')
})

test('the name of a folder selects its requests', async () => {
  const found = await imported(collectionFor('http://shop.test'), { select: ['Public'] })
  expect(Object.keys(requestsOf(found))).toEqual(['Public / find'])
})
