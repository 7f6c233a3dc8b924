import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { requireValidCode } from '../../../src/main/task-files/code-syntax.ts'
import { withoutImportRecord } from '../../../src/main/task-files/fields/imported-task.ts'
import { codeFileReader } from '../../../src/main/task-files/sources/import-source.ts'
import { importedFrom, readPlan } from '../../../src/main/task-files/sources/imported.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { maskCode } from '../../../src/shared/task/secrets/mask-code.ts'
import { lightSpec, withLargeTexts } from '../../../src/shared/task/stored/large-texts.ts'
import { temporaryFolder } from '../../support/folder.ts'

function folderWith(files: Record<string, string>): string {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder.path, name)), { recursive: true })
    writeFileSync(join(folder.path, name), content)
  }
  return folder.path
}

const withModules = (modules) =>
  requireTaskSpec({
    load: { users: 1, iterations: 1 },
    code: { shared: "require('./lib/a')", modules },
    steps: [{ name: 'a', request: { url: 'http://shop.test/' } }],
  })

test('an import reads only visible scripts and JSON below its folder or the current folder', () => {
  const names = ['far.js', 'work/near.js', 'work/p.js', 'work/tests/p.js', 'work/tests/.env.js', 'work/tests/key.pem']
  const folder = folderWith(Object.fromEntries(names.map((name) => [name, name])))
  symlinkSync(join(folder, 'far.js'), join(folder, 'work/tests/link.js'))
  const read = codeFileReader([join(folder, 'work/tests/script.yml')], join(folder, 'work'))
  expect(['p.js', '../near.js', 'none.js'].map(read)).toEqual(['work/tests/p.js', 'work/near.js', null])
  for (const path of ['../../far.js', 'link.js', '.env.js']) expect(() => read(path)).toThrow('hidden, or outside')
  expect(() => read('key.pem')).toThrow('neither a script nor JSON')
})

test('a run that lacks the values of a processor names the package that it needs', async () => {
  const folder = folderWith({ 'p.js': "require('@faker-js/faker')" })
  const flow = [{ function: 'name' }, { get: { url: '/{{ buyer }}' } }]
  const script = { config: { target: 'http://shop.test', processor: 'p.js' }, scenarios: [{ flow }] }
  await expect(readPlan(JSON.stringify(script), join(folder, 'script.json'), {}, [])).rejects.toMatchObject({
    problems: [{ path: 'p.js:1: @faker-js/faker', message: expect.stringContaining('bundle') }],
  })
})

test('a run warns only of the variables that this machine has and the processor does not get', async () => {
  vi.stubEnv('SHELF_KEPT', '1').stubEnv('SHELF_GIVEN', '1')
  onTestFinished(() => void vi.unstubAllEnvs())
  const folder = folderWith({ 'p.js': 'const { SHELF_KEPT, SHELF_GIVEN, SHELF_UNSET } = process.env; name' })
  const flow = [{ function: 'name' }, { get: { url: '/' } }]
  const script = { config: { target: 'http://shop.test', processor: 'p.js' }, scenarios: [{ flow }] }
  const [text, source, direct, saved] = [JSON.stringify(script), join(folder, 'script.json'), [], []]
  await readPlan(text, source, { env: ['SHELF_GIVEN=1'] }, direct)
  const { spec } = await importedFrom(text, source, {})
  await withoutImportRecord({ ...spec, env: { SHELF_GIVEN: '1' } }, undefined, saved)
  expect([...direct, ...saved].map(({ path }) => path)).toEqual(['SHELF_KEPT', 'SHELF_KEPT'])
})

test('what modules require is checked before a run', () => {
  expect(requireValidCode(withModules({ 'lib/a.js': "require('../b')", 'b.js': "require('process')" }))).toEqual([])
  expect(() => requireValidCode(withModules({ 'lib/a.js': "require('./b')", 'b.js': '' }))).toThrow()
})

test('modules are masked and stored apart like scripts', () => {
  const spec = withModules({ 'lib/a.js': `const password = 'hunter22' //${'.'.repeat(70_000)}` })
  expect(JSON.stringify(maskCode(spec))).not.toContain('hunter22')
  const texts = []
  const light = lightSpec(spec, (text) => String(texts.push(text) - 1))
  expect(JSON.stringify(light)).not.toContain('hunter22')
  expect(withLargeTexts(light, (hash) => texts[Number(hash)])).toEqual(spec)
})
