import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { parse } from 'yaml'
import { init } from '../../../../src/main/cli/commands/init.ts'
import { taskFileSchema } from '../../../../src/shared/task/schema/task-file-schema.ts'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const folder = mkdtempSync(join(tmpdir(), 'stampede-init-'))

beforeAll(() => {
  vi.spyOn(process.stdout, 'write').mockReturnValue(true)
})
afterAll(() => {
  vi.restoreAllMocks()
  rmSync(folder, { recursive: true })
})

/** A new repository, and the schema that a task in it names. */
function project(name) {
  const path = join(folder, name)
  for (const inner of ['load', '.git']) mkdirSync(join(path, inner), { recursive: true })
  const schemaOf = async (file, flags) => {
    expect(await init(join(path, file), flags)).toBe(0)
    return /^# yaml-language-server: \$schema=(\S+)$/m.exec(readFileSync(join(path, file), 'utf8'))?.[1]
  }
  return { path, schemaOf, read: (file) => readFileSync(join(path, file), 'utf8') }
}

test('init names a copy of the schema beside the task, which a checkout has too', async () => {
  const { schemaOf, read } = project('plain')
  const schema = await schemaOf('task.yaml')
  expect(schema).toBe('./.stampede-editor/task.schema.json')
  expect(JSON.parse(read(schema))).toEqual(JSON.parse(JSON.stringify(taskFileSchema())))
  expect(parseTaskSpec(parse(read('task.yaml')))).toMatchObject({ ok: true, warnings: [] })
  expect(await schemaOf('load/second.yaml')).toBe('../.stampede-editor/task.schema.json')
})

test("init names the package's schema in a project that has the package", async () => {
  const { path, schemaOf } = project('with package')
  mkdirSync(join(path, 'node_modules/stampede/resources'), { recursive: true })
  writeFileSync(join(path, 'node_modules/stampede/resources/task.schema.json'), '{}')
  expect(await schemaOf('load/task.yaml')).toBe('../node_modules/stampede/resources/task.schema.json')
  expect(readdirSync(join(path, 'load'))).toEqual(['task.yaml'])
  mkdirSync(join(path, 'load/deep'))
  symlinkSync('load/deep', join(path, 'link'))
  expect(await schemaOf('link/task.yaml')).toBe('../../node_modules/stampede/resources/task.schema.json')
})

test('init names pm.d.ts in a task with code', async () => {
  const { schemaOf, read } = project('code')
  await schemaOf('code.yaml', { example: 'code' })
  const [, types] = /^# .*<reference path="(.+)" \/>$/m.exec(read('code.yaml'))
  expect(read(types)).toBe(readFileSync(new URL('../../../../resources/pm.d.ts', import.meta.url), 'utf8'))
})

test('init writes nothing through the links of a cloned project', async () => {
  const { path, schemaOf, read } = project('links')
  writeFileSync(join(path, 'mine'), 'mine')
  symlinkSync('load', join(path, '.stampede-editor'))
  expect(await schemaOf('task.yaml')).toBeUndefined()
  expect(readdirSync(join(path, 'load'))).toEqual([])

  mkdirSync(join(path, 'load/.stampede-editor'))
  symlinkSync('../../mine', join(path, 'load/.stampede-editor/task.schema.json'))
  expect(await schemaOf('load/task.yaml')).toBe('./.stampede-editor/task.schema.json')
  expect(read('mine')).toBe('mine')
})

test('init never overwrites a file', async () => {
  writeFileSync(join(folder, 'mine.yaml'), 'mine')
  await expect(init(join(folder, 'mine.yaml'))).rejects.toMatchObject({
    code: 'bad-input',
    message: expect.stringContaining('already exists'),
  })
  expect(readFileSync(join(folder, 'mine.yaml'), 'utf8')).toBe('mine')
})
