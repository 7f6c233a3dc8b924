import { utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { placeholderFor, uploadIn } from '../../../../../src/main/engine/transport/common/upload.ts'
import { folderWith } from '../../../../support/script-project.ts'

test('an upload that is overwritten during the run is not sent, but it is in the next run', () => {
  const file = { path: join(folderWith({ 'a.bin': 'old' }), 'a.bin'), bytes: 3, hash: '0'.repeat(64) }
  utimesSync(file.path, 1000, 1000)
  const upload = uploadIn(placeholderFor(file))!
  expect([...upload.blocks()].join()).toBe('old')
  writeFileSync(file.path, 'new')
  expect(() => [...upload.blocks()]).toThrow('a.bin has changed')
  expect([...uploadIn(placeholderFor(file))!.blocks()].join()).toBe('new')
})
