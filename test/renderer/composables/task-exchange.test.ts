import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { exportedTask } from '../../../src/renderer/src/composables/exported-task.ts'
import { taskOfImport, withStoredParts } from '../../../src/renderer/src/composables/reimport.ts'
import { filesInZip } from '../../../src/shared/imports/zip-file.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import type { Task, TaskSpec } from '../../../src/shared/task/task.ts'

const load = { connections: 1, requests: 1 }
const shop = (more = {}): TaskSpec =>
  requireTaskSpec({ name: 'Shop', load, request: { url: 'http://127.0.0.1/' }, ...more })
const scripted = (more = {}, name = 'a.js'): TaskSpec =>
  requireTaskSpec({ name, load, script: { file: 'a.js', modules: { 'a.js': 'one\r\ntwo\r\n' }, ...more } })

test.each([shop({ vars: { zip: '01234' } }), scripted()])('the YAML export of $name is the same task', async (spec) => {
  expect(requireTaskSpec(parse((await exportedTask(spec, 'yaml')).content as string))).toEqual(spec)
})

test('a script with modules and files is exported as an archive in which their relative paths are right', async () => {
  const modules = { 'a.js': 'main', '../库/b.js': 'library', 'https://example.com/c.js': 'remote' }
  const { name, entry, content } = await exportedTask(
    scripted({ modules, files: { 'data/u.csv': btoa('ann') } }),
    'script',
  )
  expect([name, entry]).toEqual(['a.zip', 'script/a.js'])
  expect((await filesInZip(content as Blob))?.map((file) => file.name)).toEqual([
    'script/a.js',
    '库/b.js',
    'script/data/u.csv',
  ])
  expect(Buffer.from(await (content as Blob).arrayBuffer()).readUInt32LE(14)).toBe(crc32('main'))
})

test('an import finds its task by name or script file, but a copied request finds none', () => {
  const tasks = [shop(), shop(), scripted({}, 'Renamed')].map((spec, i) => ({ id: `${i}`, spec, updatedAt: i }) as Task)
  const found = (spec: TaskSpec, more: object = { whole: true }) =>
    taskOfImport({ spec, taken: [], skipped: [], ...more }, tasks)?.id
  expect([found(shop()), found(scripted()), found(shop(), { format: 'postman' })]).toEqual(['1', '2', '1'])
  expect([found(shop({ name: 'Other' })), found(shop(), { format: 'curl' })]).toEqual([undefined, undefined])
})

test('an update keeps the folder, the entered values and the attached files of the task', () => {
  const kept = { tags: { folder: 'Team' }, env: { TOKEN: '•••' } }
  const stored = shop({ ...kept, data: { users: { csv: 'u.csv', content: 'name\nann\n' } } })
  const imported = shop({ load: { ...load, requests: 9 }, data: { users: { csv: 'data/u.csv', mode: 'random' } } })
  expect(withStoredParts(imported, stored)).toMatchObject({
    ...kept,
    load: { requests: 9 },
    data: { users: { mode: 'random', content: 'name\nann\n' } },
  })
  const parts = { env: { BASE: '•••' }, files: { 'u.csv': btoa('ann') } }
  const modules = { 'a.js': 'new' }
  expect(withStoredParts(scripted({ modules }), scripted(parts)).script).toMatchObject({ ...parts, modules })
})
