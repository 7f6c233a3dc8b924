import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { writeScriptSummary } from '../../../../src/main/cli/output/script-summary.ts'
import { folderWith } from '../../../support/script-project.ts'

test('a script can write only result files, and only below the current folder', async () => {
  const place = mkdtempSync(join(tmpdir(), 'stampede-summary-'))
  const folder = join(place, 'current')
  const printed = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => {
    rmSync(place, { recursive: true, force: true })
    printed.mockRestore()
  })
  mkdirSync(join(folder, 'results'), { recursive: true })
  writeFileSync(join(folder, 'package.json'), '{}')
  const refused = ['../a.json', join(place, 'b.json'), '.git/a.json', '.a.json', 'package.json', 'a.js', 'Makefile']
  const stdout = await writeScriptSummary(
    {
      stdout: 'done',
      stderr: 'note',
      'summary.json': '{"a":1}',
      'results/report.html': new TextEncoder().encode('<p>'),
      ...Object.fromEntries(refused.map((path) => [path, 'x'])),
    },
    folder,
  )
  expect(stdout).toBe('done')
  expect(readdirSync(place)).toEqual(['current'])
  expect(readdirSync(folder).sort()).toEqual(['package.json', 'results', 'summary.json'])
  expect(readFileSync(join(folder, 'package.json'), 'utf8')).toBe('{}')
  expect(readFileSync(join(folder, 'results/report.html'), 'utf8')).toBe('<p>')
  const lines = printed.mock.calls.map(([text]) => String(text))
  expect(lines[0]).toBe('note')
  expect(lines.slice(1).map((line) => /^cannot write (.*?):/.exec(line)?.[1])).toEqual(refused)
})

test('the real path decides what a script can write', async () => {
  const before = [
    'out/a.txt',
    'shop/.profile',
    'shop/.git/HEAD',
    'shop/package.json',
    'shop/a.js',
    'shop/results/old.txt',
  ]
  const place = folderWith(Object.fromEntries(before.map((file) => [file, 'unchanged'])))
  const printed = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => printed.mockRestore())
  const refused = {
    'outside.txt': '../out/a.txt',
    'dangling.txt': '../out/new.txt',
    'hidden.txt': '.profile',
    'settings.json': 'package.json',
    'program.txt': 'a.js',
    'loop.txt': 'loop.txt',
  }
  const links = { ...refused, out: '../out', git: '.git', latest: 'results', 'last.txt': 'results/today.txt' }
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(place, 'shop', name))
  symlinkSync('shop', join(place, 'current'))
  const paths = [...Object.keys(refused), 'out/b.txt', 'git/b.txt']
  const texts = Object.fromEntries([...paths, 'latest/b.txt', 'last.txt'].map((path) => [path, 'written']))
  await writeScriptSummary(texts, join(place, 'current'))
  expect(printed.mock.calls.map(([line]) => /^cannot write (.*?): handleSummary/.exec(String(line))?.[1])).toEqual(
    paths,
  )
  for (const file of before) expect(readFileSync(join(place, file), 'utf8')).toBe('unchanged')
  expect(['out', 'shop/.git', 'shop/results'].map((folder) => readdirSync(join(place, folder)).sort())).toEqual([
    ['a.txt'],
    ['HEAD'],
    ['b.txt', 'old.txt', 'today.txt'],
  ])
})
