import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { which } from '../../scripts/process.mjs'
import { COMPILER } from '../../scripts/after-pack.mjs'
import { packForWindows, type Packed } from './packed.ts'

let packed: Packed

beforeAll(() => {
  packed = packForWindows()
})
afterAll(() => packed.remove())

test('the Windows package contains the product and its command', () => {
  expect(packed.files).toEqual(
    expect.arrayContaining([
      '/package.json',
      '/out/main/index.js',
      '/out/main/cli.js',
      '/out/preload/index.cjs',
      '/out/renderer/index.html',
    ]),
  )
  expect(packed.files.filter((path) => path.includes('node_modules') || path.endsWith('.map'))).toEqual([])
})

test('the Windows command runs the program as Node, with line endings for cmd.exe', () => {
  const command = readFileSync(join(packed.folder, 'resources', 'bin', 'stampede.cmd'), 'utf8')
  expect(command).toContain('set ELECTRON_RUN_AS_NODE=1\r\n"%program%" "%~dp0..\\app.asar\\out\\main\\cli.js" %*')
  expect(command.split('\n').every((line) => line === '' || line.endsWith('\r'))).toBe(true)
})

test('the package has the compiled launcher if the compiler is installed', () => {
  expect(existsSync(join(packed.folder, 'resources', 'bin', 'stampede.exe'))).toBe(which(COMPILER) !== null)
})
