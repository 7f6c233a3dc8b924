import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readableFiles } from '../../../../src/main/engine/process/readable-files.ts'

test('a restricted process may read the large files of its task, but never a folder or a pattern', () => {
  const [rows, video] = [join(tmpdir(), 'rows.csv'), join(tmpdir(), 'video.mp4')]
  const data = {
    large: { csv: rows },
    small: { csv: join(tmpdir(), 'small.csv'), content: 'a\n1' },
    folder: { jsonl: tmpdir() },
    pattern: { csv: join(tmpdir(), '*') },
  }
  expect(readableFiles({ data, steps: [{ request: { upload: { path: video } } }] })).toEqual([rows, video])
})
