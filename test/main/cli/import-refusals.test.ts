import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, expect, test } from 'vitest'
import { temporaryFolder } from '../../support/folder.ts'
import { runCommand } from '../../support/command.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())
const corpus = (name: string): string => fileURLToPath(new URL(`../imports/corpus/${name}`, import.meta.url))
const file = (name: string): string => join(folder.path, name)

test('a refused import explains why, writes nothing and keeps existing files', async () => {
  const cases: [string[], RegExp][] = [
    [['import', 'openapi', corpus('chrome.har')], /not an OpenAPI document[\s\S]*3\.0 or 3\.1/],
    [['import', 'hra', corpus('chrome.har')], /"hra" is not a format that can be imported\. Known: curl, har/],
    [['import', corpus('chrome.har'), 'task.yaml'], /is not a format that can be imported\. Name one file to import/],
    [['import', 'har', file('gone.har')], /no such file/],
    [['import', 'har'], /The file to import is missing. Write stampede import har FILE/],
    [
      ['import', 'har', corpus('chrome.har'), '--select', '/nowhere'],
      /No request in the file matches the selection \/nowhere/,
    ],
    [['import', 'har', corpus('chrome.har'), '-o', file('existing.yaml')], /already exists, so nothing was written/],
  ]
  writeFileSync(file('existing.yaml'), 'name: mine')
  for (const [words, message] of cases) {
    const ended = await runCommand([...words, ...(words.includes('-o') ? [] : ['-o', file('never.yaml')])], {
      dataDir: folder.path,
    })
    expect(ended).toMatchObject({ code: 2, stdout: '' })
    expect(ended.stderr).toMatch(message)
  }
  expect(existsSync(file('never.yaml'))).toBe(false)
  expect(readFileSync(file('existing.yaml'), 'utf8')).toBe('name: mine')
})
