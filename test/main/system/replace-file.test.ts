import fs from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest'
import { replaceFile } from '../../../src/main/system/replace-file.ts'
import { temporaryFolder } from '../../support/folder.ts'

const folder = temporaryFolder()
const path = join(folder.path, 'task.yaml')
const failing = (code: string) => () => {
  throw Object.assign(new Error(code), { code })
}

beforeEach(() => fs.writeFileSync(path, 'old'))
afterEach(() => vi.restoreAllMocks())
afterAll(() => folder.remove())

test('tries again while another program has the file open', () => {
  vi.spyOn(fs, 'renameSync').mockImplementationOnce(failing('EPERM')).mockImplementationOnce(failing('EBUSY'))
  replaceFile(path, 'new')
  expect(fs.readFileSync(path, 'utf8')).toBe('new')
})

test.each([
  ['writeFileSync', 'ENOSPC'],
  ['renameSync', 'EPERM'],
] as const)('keeps the old file, and leaves nothing behind, if %s keeps failing with %s', (call, code) => {
  vi.spyOn(fs, call).mockImplementation(failing(code))
  expect(() => replaceFile(path, 'new')).toThrow(code)
  expect(fs.readFileSync(path, 'utf8')).toBe('old')
  expect(fs.readdirSync(folder.path)).toEqual(['task.yaml'])
})
