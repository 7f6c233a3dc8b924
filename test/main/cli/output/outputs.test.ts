import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { RunFlags } from '../../../../src/main/task-files/sources/run-flags.ts'
import { openOutputs } from '../../../../src/main/cli/output/outputs.ts'
import { temporaryFolder } from '../../../support/folder.ts'

let folder: ReturnType<typeof temporaryFolder>
beforeEach(() => {
  folder = temporaryFolder()
  for (const stream of [process.stdout, process.stderr]) vi.spyOn(stream, 'write').mockReturnValue(true)
})
afterEach(() => {
  vi.restoreAllMocks()
  folder.remove()
})

const file = (name: string): string => join(folder.path, name)
const open = (flags: Partial<RunFlags>) => openOutputs({ keepalive: true, color: false, ...flags })

test('a folder, and the same file for two outputs, are refused', () => {
  expect(() => open({ out: [`json=${folder.path}`] })).toThrow('is a folder')
  expect(() => open({ out: [`json=${file('r')}`, `csv=${file('r')}`] })).toThrow('Two outputs')
  expect(readdirSync(folder.path)).toEqual([])
})
