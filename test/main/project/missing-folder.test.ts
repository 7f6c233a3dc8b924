import { existsSync, renameSync } from 'node:fs'
import { expect, test } from 'vitest'
import { openProject } from '../../support/project-folder.ts'

const SHOP = 'name: shop\nload: { users: 1, iterations: 1 }\nrequest: { url: "http://127.0.0.1:9/" }\n'

test('a project folder that is renamed is reported as missing, is not created again, and works when it is back', async () => {
  const { api, root, get, save, list, read } = await openProject({ 'shop.yaml': SHOP })
  const task = await get('shop.yaml')
  renameSync(root, `${root}2`)
  const missing = { code: 'store-unavailable', message: expect.stringContaining(`${root} was moved`) }
  expect(await api['project.get']({})).toMatchObject({ folder: root, isMissing: true })
  expect(await list()).toMatchObject([{ id: task.id }])
  expect((await api['environment.list']({})).error).toMatchObject(missing)
  for (const write of [
    () => save(task, { name: 'edited' }),
    () => api['task.create']({ spec: task.spec }),
    () => api['task.resolve']({ id: task.id, spec: task.spec, keep: 'saved' }),
    () => api['environment.save']({ environment: { name: 'staging' } }),
  ])
    await expect(write()).rejects.toMatchObject(missing)
  expect(existsSync(root)).toBe(false)

  renameSync(`${root}2`, root)
  await save(task, { name: 'edited' })
  expect(read('shop.yaml')).toContain('name: edited')
  expect((await api['project.get']({})).isMissing).toBeUndefined()
})
