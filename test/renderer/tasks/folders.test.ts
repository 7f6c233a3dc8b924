import { expect, test } from 'vitest'
import { folderEntries, folderNames, folderOf, tagsIn } from '../../../src/renderer/src/tasks/folders.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

const row = (id, folder) => ({
  task: {
    id,
    spec: requireTaskSpec({
      request: { url: 'http://h/' },
      load: { rate: 1, duration: '1s' },
      tags: folder === '' ? {} : { folder },
    }),
  },
  recent: [],
})
const rows = [row('a', 'Shop'), row('b', ''), row('c', 'Login'), row('d', 'Shop')]
const shown = (closed = []) =>
  folderEntries(rows, new Set(closed)).map((entry) => entry.row?.task.id ?? `${entry.folder}: ${entry.count}`)

test('tasks are listed below their folders, in the same order as before, and those without a folder last', () => {
  expect(shown()).toEqual(['Login: 1', 'c', 'Shop: 2', 'a', 'd', ': 1', 'b'])
  expect(shown(['Shop', ''])).toEqual(['Login: 1', 'c', 'Shop: 2', ': 1'])
  expect(folderNames(rows)).toEqual(['Login', 'Shop'])
})

test('without folders, the list has no headings', () => {
  expect(folderEntries([rows[1]], new Set())).toMatchObject([{ row: { task: { id: 'b' } } }])
})

test('a task keeps its other tags when it moves', () => {
  const tags = { team: 'checkout', folder: 'Shop' }
  expect(tagsIn(' Login ', { tags })).toEqual({ team: 'checkout', folder: 'Login' })
  expect(tagsIn('', { tags })).toEqual({ team: 'checkout' })
  expect(folderOf({ tags: tagsIn('', { tags }) })).toBe('')
})
