import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readEnvironmentsFile } from '../../../src/main/app/files/environments-file.ts'
import { readDocument } from '../../../src/main/imports/common/read-document.ts'
import { lineFinder } from '../../../src/renderer/src/editor/code/yaml-lines.ts'
import { ENVIRONMENTS_FILE } from '../../../src/shared/environments/environment.ts'
import { readYaml } from '../../../src/shared/task-text/read-yaml.ts'
import { temporaryFolder } from '../../support/folder.ts'

const brackets = (levels: number): string => `flow: ${'['.repeat(levels)}${']'.repeat(levels)}`
const dashes = (levels: number): string => `flow:\n${'- '.repeat(levels)}a\nname: b`

test.each([
  ['brackets', brackets(5000)],
  ['dashes', dashes(5000)],
  ['a list that contains itself', 'flow: &a [*a, *a]'],
])('a text with too many levels of %s is told the limit', async (_, text) => {
  await expect(readYaml(text, 'task.yaml')).rejects.toThrow('nested more than 64 levels')
  await expect(readDocument(text, 'a file')).rejects.toThrow('nested more than 200 levels')
  expect(lineFinder(text)('YAML')).toBe(1)
})

test('the limit is that of a task which comes through the API', async () => {
  await readYaml(brackets(63), 'task.yaml')
  await expect(readYaml(brackets(64), 'task.yaml')).rejects.toThrow('nested more than 64 levels')
})

test('the file of environments is told the limit too', async () => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  writeFileSync(join(folder.path, ENVIRONMENTS_FILE), dashes(5000))
  await expect(readEnvironmentsFile(folder.path)).rejects.toThrow('nested more than 64 levels')
})

test.each([
  ['a no-break space', 'name:\u00a0Books\nrequest:\n  url: http://a.test/\n'],
  ['the fence of a Markdown block', '```yaml\nrequest:\n  url: http://a.test/\n```\n'],
])('names %s in a copied task', async (cause, text) => {
  const { problems } = await readYaml(text, 'task.yaml').catch((error) => error)
  expect(problems[0]).toMatchObject({ path: 'line 1', message: expect.stringContaining(cause) })
})
