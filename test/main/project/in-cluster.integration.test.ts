import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createChangeableApp } from '../../../src/main/app/changeable.ts'
import { secretsIn } from '../../../src/main/app/files/stored-data.ts'
import { Project } from '../../../src/main/project/project.ts'
import { serve } from '../../support/answering-server.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { entries } from '../../support/entries.ts'
import { startRedis } from '../../support/redis.ts'
import { TIMEOUT } from '../../support/until.ts'
import { waitForSlowRedis } from '../../support/redis-time.ts'

waitForSlowRedis()

test('a console keeps its folder when it joins a cluster, and runs what the file says at each start', async () => {
  const [{ url, seen }, redis, temporary] = [await serve(), await startRedis(), temporaryFolder()]
  const [dataDir, root] = [temporary.path, join(temporary.path, 'project')]
  const write = (path: string): void =>
    writeFileSync(
      join(root, 't.yaml'),
      `load: { connections: 1, requests: 1 }\nrequest:\n  url: ${new URL(path, url).href}\n`,
    )
  mkdirSync(root)
  write('/')
  const project = new Project({ dataDir, secrets: secretsIn({ dataDir }), process: entries.process })
  await project.open(root)
  const sources = { flags: {}, env: {}, file: {} }
  const app = await createChangeableApp({ entries, dataDir, project, sources, stays: true, mayStartAlone: false })
  onTestFinished(async () => {
    project.close()
    await app.close()
    await redis.stop()
    temporary.remove()
  })
  const { api } = app
  await expect(api['project.close']({})).rejects.toMatchObject({ code: 'conflict' })
  const { id } = (await api['task.list']({}))[0]!.task
  await api['settings.set']({ cluster: { mode: 'redis', address: redis.url } })
  await api['cluster.changeOver']({})
  expect(app.address).not.toBeNull()
  for (const path of ['/a', '/b']) {
    write(path)
    const { runId } = await api['task.start']({ id })
    await expect.poll(() => api['task.list']({}), TIMEOUT).toMatchObject([{ task: { id, runId, status: 'finished' } }])
  }
  expect(seen.map(({ path }) => path)).toEqual(['/a', '/b'])
})

test("a colleague's edit of a task that has moved to the folder is kept as a copy, and the user is told", async () => {
  const [{ url, seen }, redis, temporary] = [await serve(), await startRedis(), temporaryFolder()]
  const [dataDir, root] = [join(temporary.path, 'a'), join(temporary.path, 'project')]
  mkdirSync(root)
  const project = new Project({ dataDir, secrets: secretsIn({ dataDir }), process: entries.process })
  await project.open(root)
  const open = async (options) => {
    const sources = { flags: {}, env: {}, file: {} }
    const app = await createChangeableApp({ entries, sources, stays: true, mayStartAlone: false, ...options })
    await app.api['settings.set']({ cluster: { mode: 'redis', address: redis.url } })
    await app.api['cluster.changeOver']({})
    return app
  }
  const [a, b] = [await open({ dataDir, project }), await open({ dataDir: join(temporary.path, 'b') })]
  onTestFinished(async () => {
    project.close()
    await b.close()
    await a.close()
    await redis.stop()
    temporary.remove()
  })
  const [notices, changed] = [[], []]
  a.on('notice', ({ sentence }) => notices.push(sentence.text))
  b.on('task:changed', ({ id }) => changed.push(id))
  const specOf = (path) => ({ name: 'shop', load: { users: 1, iterations: 1 }, request: { url: url + path } })
  const listOf = async ({ api }) =>
    (await api['task.list']({})).map(({ task }) => [task.spec.name, task.spec.request.url])
  const { id } = await b.api['task.create']({ spec: specOf('old') })
  const run = async () => {
    const { runId } = await a.api['task.start']({ id })
    await expect.poll(() => a.api['task.get']({ id }), TIMEOUT).toMatchObject({ runId, status: 'finished' })
  }

  expect(await a.api['project.planMove']({ ids: [id] })).toEqual({ ofOthers: [id] })
  await a.api['project.move']({ id })
  await a.api['task.update']({ id, spec: specOf('file') })
  await run()
  expect(await listOf(b)).toEqual([['shop', `${url}file`]])

  await b.api['task.update']({ id, spec: specOf('edited') })
  await run()
  expect(seen.map(({ path }) => path)).toEqual(['/file', '/file'])
  expect((await listOf(b)).sort()).toEqual([
    ['shop (conflict)', `${url}edited`],
    ['shop', `${url}file`],
  ])
  expect(notices.filter((text) => text.includes('"shop (conflict)"'))).toHaveLength(1)
  await expect.poll(() => new Set(changed).size, TIMEOUT).toBe(2)
})
