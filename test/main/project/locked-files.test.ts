import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { openProject } from '../../support/project-folder.ts'

/** Only Windows locks files against reading. */
function lockedFiles(): Set<unknown> {
  const [locked, read] = [new Set<unknown>(), fs.readFileSync]
  const spy = vi.spyOn(fs, 'readFileSync').mockImplementation((path, options) => {
    if (locked.has(path)) throw Object.assign(new Error('busy'), { code: 'EBUSY' })
    return read(path, options)
  })
  syncBuiltinESMExports()
  onTestFinished(() => {
    spy.mockRestore()
    syncBuiltinESMExports()
  })
  return locked
}

const named = (name: string): string =>
  `name: ${name}\nload: { rate: 1, duration: 1s }\nrequest: { url: 'http://127.0.0.1:9/' }\n`

test('a locked task stays listed, is neither started nor saved in its old state, and is read at the next scan', async () => {
  const { api, root, write, scan, list, get, save } = await openProject({ 'a.yaml': named('old') })
  const task = await get('a.yaml')
  const names = async () => (await scan().then(list)).map(({ spec }) => spec.name)
  const locked = lockedFiles().add(join(root, 'a.yaml')).add(join(root, 'b.yaml'))
  write('a.yaml', named('changed'))
  write('b.yaml', named('added'))
  expect(await names()).toEqual(['old'])
  await expect(api['task.start']({ id: task.id })).rejects.toThrow('a.yaml cannot be read: EBUSY')
  await expect(save(task, { name: 'mine' })).rejects.toThrow('EBUSY')
  locked.clear()
  expect(await names()).toEqual(['changed', 'added'])
})
