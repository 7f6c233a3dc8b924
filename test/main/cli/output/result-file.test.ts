import { spawnSync } from 'node:child_process'
import { lstatSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { ResultFile } from '../../../../src/main/cli/output/result-file.ts'
import { temporaryFolder } from '../../../support/folder.ts'

let folder: ReturnType<typeof temporaryFolder>
beforeEach(() => void (folder = temporaryFolder()))
afterEach(() => folder.remove())
const file = (name: string): string => join(folder.path, name)

const canMount = spawnSync('unshare', ['-m', 'mount', '--version']).status === 0

test.runIf(canMount)('writes a file that is mounted into a container', () => {
  for (const name of ['host', 'container']) writeFileSync(file(name), 'the previous result')
  const source = new URL('../../../../src/main/cli/output/result-file.ts', import.meta.url)
  const program = `await new (await import('${source.href}')).ResultFile('container').end('new')`
  const line = 'mount --bind host container && "$0" -e "$1"'
  spawnSync('unshare', ['-m', 'sh', '-c', line, process.execPath, program], { cwd: folder.path })
  expect(readFileSync(file('host'), 'utf8')).toBe('new')
  expect(readdirSync(folder.path).sort()).toEqual(['container', 'host'])
})

test.each([[[]], [['1', '2']]])(
  'writes the lines %j and the end after its temporary file was removed',
  async (lines) => {
    const result = new ResultFile(file('result'))
    for (const name of readdirSync(folder.path)) rmSync(file(name))
    for (const line of lines) result.write(line)
    await result.end('end')
    expect(readFileSync(file('result'), 'utf8')).toBe(`${lines.join('')}end`)
  },
)

test('removes the temporary file that a killed process has left for the same target', async () => {
  const { pid: ended } = spawnSync(process.execPath, ['--version'])
  const others = [`.other.json.${ended}.tmp`, `.r.json.${process.ppid}.tmp`, `.r.json.old.${ended}.tmp`]
  for (const name of [...others, `.r.json.${ended}.tmp`]) writeFileSync(file(name), 'half')
  await new ResultFile(file('r.json')).end('new')
  expect(readdirSync(folder.path).sort()).toEqual([...others, 'r.json'])
})

test('follows a link to a file that does not exist yet', async () => {
  symlinkSync('today', file('latest'))
  await new ResultFile(file('latest')).end('new')
  expect(readFileSync(file('today'), 'utf8')).toBe('new')
  expect(lstatSync(file('latest')).isSymbolicLink()).toBe(true)
})

test.each(['plain/below', 'loop', 'x'.repeat(300)])('refuses a path that cannot exist (%#)', (name) => {
  writeFileSync(file('plain'), '')
  symlinkSync('loop', file('loop'))
  expect(() => new ResultFile(file(name))).toThrow(expect.objectContaining({ code: 'bad-input' }))
})
