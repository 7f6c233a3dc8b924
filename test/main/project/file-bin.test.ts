import { renameSync } from 'node:fs'
import { expect, test } from 'vitest'
import { openFolder, openProject } from '../../support/project-folder.ts'

const textOf = (name) =>
  `# ${name}\nname: ${name}\nload: { users: 1, iterations: 1 }\nrequest: { url: "http://127.0.0.1:9/" }\n`

test('files that had the same path each come back from the bin, and overwrite nothing', async () => {
  const { api, get, write, read, files, scan, list } = await openProject()
  for (const name of ['first', 'second', 'third']) {
    write('shop.yaml', textOf(name))
    await scan()
    if (name !== 'third') await api['task.delete']({ id: (await get('shop.yaml')).id })
  }
  const present = await get('shop.yaml')
  const bin = await api['task.bin']({})
  expect(bin).toMatchObject(['second', 'first'].map((name) => ({ name, path: 'shop.yaml' })))
  for (const { id } of bin) await api['task.restore']({ id })
  expect(files().map(read)).toEqual(['second', 'first', 'third'].map(textOf))
  expect(new Set((await list()).map(({ id }) => id)).size).toBe(3)
  expect(await get('shop.yaml')).toMatchObject({ id: present.id })
})

test('the bin follows a folder that was moved', async () => {
  const { api, get, root, dataDir, stop } = await openProject({ 'shop.yaml': textOf('shop') })
  const { id } = await get('shop.yaml')
  await api['task.delete']({ id })
  await stop()
  renameSync(root, `${root}2`)
  const moved = await openFolder(`${root}2`, dataDir)
  expect(await moved.api['task.restore']({ id })).toMatchObject({ id, file: { text: textOf('shop') } })
})
