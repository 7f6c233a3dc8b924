import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { MAX_BODY_BYTES } from '../../../src/shared/task/schema/parts/body-schema.ts'
import { openProject } from '../../support/project-folder.ts'
import { startSite } from '../../support/site.ts'

const LARGE = Buffer.alloc(MAX_BODY_BYTES + 1)
const TASK = 'name: a\nload: { rate: 1, duration: 1s }\nrequest:\n  method: PUT\n  url: http://127.0.0.1:9/\n'

test('a large file of the folder is saved by its relative path, as a body and as a part', async () => {
  const { api, get, save, read } = await openProject({ 'tasks/a.yaml': TASK, 'files/video': LARGE })
  const upload = await api['project.describeUpload']({ path: 'files\\video' })
  const task = await get('tasks/a.yaml')
  const { request } = task.spec
  const asBody = await save(task, { request: { ...request, upload } })
  expect(read('tasks/a.yaml')).toBe(`${TASK}  bodyFile: ../files/video\n`)
  expect(asBody.spec.request.upload).toEqual(upload)
  const multipart = [{ name: 'file', upload, filename: 'video' }]
  expect((await save(asBody, { request: { ...request, multipart } })).spec.request).toEqual({ ...request, multipart })
  expect(read('tasks/a.yaml')).toContain(' file: ../files/video\n')
})

test('only large files inside an open folder can be named', async () => {
  const { api, root } = await openProject({ '../other': LARGE, small: 'x' })
  symlinkSync(join(root, '../other'), join(root, 'link'))
  const named = (path: string) => api['project.describeUpload']({ path })
  for (const path of ['../other', '..\\other', 'link', join(root, '../other')])
    await expect(named(path)).rejects.toThrow('outside of the project folder')
  await expect(named('missing')).rejects.toThrow('There is no file missing.')
  await expect(named('small')).rejects.toThrow('not larger than 4 MiB')
  await api['project.close']({})
  await expect(named('small')).rejects.toMatchObject({ code: 'not-found' })
})

test('the files that rows name are read from the folder, before and after saving, and stay out of the task file', async () => {
  const sent: string[] = []
  const url = await startSite(({ text }) => ({ json: sent.push(text) }))
  const text = `data: { f: { csv: f.csv } }\n${TASK.replace('http://127.0.0.1:9', url)}`
  const { api, get, save, read } = await openProject({
    'tasks/a.yaml': text,
    'tasks/f.csv': 'file\none\n',
    'files/one': 'inside',
    '../one': 'outside',
  })
  const task = await get('tasks/a.yaml')
  const from = (folder: string) => ({ request: { ...task.spec.request, bodyFile: `${folder}/{{f.file}}` } })
  const attempt = (folder: string) => api['task.tryOnce']({ id: task.id, spec: { ...task.spec, ...from(folder) } })
  await expect(attempt('../..')).rejects.toThrow('outside of the project folder')
  await attempt('../files')
  await save(await save(task, from('../other')), from('../files'))
  await attempt('../files')
  expect(sent).toEqual(['inside', 'inside'])
  expect(read('tasks/a.yaml')).toBe(`${text}  bodyFile: ../files/{{f.file}}\n`)
})

test('a data file over 4 MiB is used once the text of the task names it', async () => {
  const paths: string[] = []
  const site = await startSite(({ path }) => (paths.push(path), { html: 'Done' }))
  const task = `name: a\nload: { users: 1, iterations: 2 }\nrequest:\n  url: ${site}/`
  const rows = `name,note\nada,x\nbob,x\n${`eve,${'x'.repeat(1000)}\n`.repeat(5000)}`
  const { api, get, run } = await openProject({ 'a.yaml': task, 'users.csv': rows })
  const { id, file } = await get('a.yaml')
  const text = `${task}{{users.name}}\ndata: { users: { csv: users.csv } }\n`
  await run(await api['project.saveText']({ id, version: file!.version, text }))
  expect(paths).toEqual(['/ada', '/bob'])
})
