import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { writeScriptSummary } from '../../../../src/main/cli/output/script-summary.ts'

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
