import { readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { importedFrom } from '../../../src/main/task-files/sources/imported.ts'
import { folderWith } from '../../support/script-project.ts'

test('the rows of a long list are not saved through a link that has their name', async () => {
  const folder = folderWith({ 'other.txt': 'unchanged' })
  const list = Array.from({ length: 600 }, (_, i) => `http://a.test/${'x'.repeat(7000)}${i}`).join('\n')
  const save = () => importedFrom(list, join(folder, 'list.txt'), {})
  await save()
  const rows = join(
    folder,
    readdirSync(folder).find((name) => name.endsWith('.csv'))!,
  )
  rmSync(rows)
  symlinkSync('other.txt', rows)
  await save()
  expect(readFileSync(join(folder, 'other.txt'), 'utf8')).toBe('unchanged')
  expect(readFileSync(rows, 'utf8')).toContain('x599')
})
