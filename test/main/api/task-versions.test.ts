import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { createApp } from '../../../src/main/app/app.ts'
import { MASK } from '../../../src/shared/task/masking.ts'
import { serve } from '../../support/answering-server.ts'
import { entries } from '../../support/entries.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { openFolder } from '../../support/project-folder.ts'

async function openStored(dataDir) {
  const app = await createApp({ entries, dataDir, allowSaturated: true })
  let closed
  const stop = () => (closed ??= app.close())
  onTestFinished(stop)
  return { api: app.api, on: app.on, stop }
}

const KINDS = {
  'a stored task': (path) => openStored(join(path, 'data')),
  'a task file': (path) => openFolder(join(path, 'project'), join(path, 'data')),
}
const bearer = (token) => ({ type: 'bearer', token })

describe.each(Object.entries(KINDS))('%s', (_, openIn) => {
  async function open() {
    const folder = temporaryFolder()
    onTestFinished(() => folder.remove())
    const server = await serve()
    const load = { users: 1, iterations: 1 }
    let app = await openIn(folder.path)
    const first = await app.api['task.create']({
      spec: { name: 'shop', request: { url: server.url }, load, auth: bearer('first') },
    })
    return {
      first,
      server,
      get api() {
        return app.api
      },
      path: folder.path,
      stop: () => app.stop(),
      on: app.on,
      edit: ({ id, version, spec }, change, more = {}) =>
        app.api['task.update']({ id, version, spec: { ...spec, ...change }, ...more }),
      names: async () => (await app.api['task.list']({})).map(({ task }) => task.spec.name).sort(),
      async sentToken(id) {
        await app.api['task.tryOnce']({ id, spec: (await app.api['task.get']({ id })).spec })
        return server.seen.at(-1).headers.authorization.replace('Bearer ', '')
      },
      async restart() {
        await app.stop()
        app = await openIn(folder.path)
      },
    }
  }

  test('refuses an edit of an outdated version, and takes one without a version', async () => {
    const { api, first, edit } = await open()
    const second = await edit(first, { tags: { by: 'a' } })
    await expect(edit(first, { tags: { by: 'b' } })).rejects.toMatchObject({ code: 'conflict' })
    expect((await api['task.list']({}))[0].task).toMatchObject({ version: second.version, spec: { tags: { by: 'a' } } })
    expect(await edit(first, { tags: { by: 'c' } }, { version: undefined })).toMatchObject({
      spec: { tags: { by: 'c' } },
    })
  })

  test('gets a new version by a new secret, announces it, and keeps it over a restart', async () => {
    const app = await open()
    await app.names()
    const changed = []
    app.on('task:changed', ({ id }) => changed.push(id))
    const { id, version } = await app.edit(app.first, { auth: bearer('second') })
    expect(version).not.toBe(app.first.version)
    expect(changed).toContain(id)
    await app.restart()
    expect(await app.api['task.get']({ id })).toMatchObject({ version })
  })

  test('is replaced by a text, but not by both a text and a spec', async () => {
    const { api, first, server } = await open()
    const edit = {
      id: first.id,
      version: first.version,
      text: `name: typed\nrequest: { url: "${server.url}" }\nload: { users: 2, iterations: 2 }\n`,
    }
    await expect(api['task.update']({ ...edit, spec: first.spec })).rejects.toMatchObject({ code: 'bad-input' })
    expect(await api['task.update'](edit)).toMatchObject({ spec: { name: 'typed' } })
  })

  test('gets a replaced secret back from the version that an edit names', async () => {
    const { first, edit, sentToken } = await open()
    const second = await edit(first, { auth: bearer('second') })
    const undone = await edit(second, first.spec, { secretsOf: first.version })
    expect(await sentToken(first.id)).toBe('first')
    await edit(undone, second.spec, { secretsOf: second.version })
    expect(await sentToken(first.id)).toBe('second')
  })

  test('gives no secret to another server if that version is forgotten', async () => {
    const app = await open()
    const { first, edit } = app
    const second = await edit(first, { auth: bearer('second'), request: { url: 'http://localhost:9/' } })
    await app.restart()
    const undo = edit(second, first.spec, { secretsOf: first.version })
    await expect(undo).rejects.toMatchObject({ code: 'bad-input' })
    expect(JSON.stringify(first.spec)).toContain(MASK)
  })

  test.each([
    ['saved', 'second', 'first'],
    ['edit', 'first', 'second'],
  ])('keeps both sides of a conflict with their secrets, if the user keeps "%s"', async (keep, ofTask, ofCopy) => {
    const { api, first, edit, sentToken } = await open()
    await edit(first, { auth: bearer('second'), tags: { token: 'second' } })
    await api['task.get']({ id: first.id })
    const spec = { ...first.spec, tags: { token: 'first' } }
    const { task, copyId } = await api['task.resolve']({ id: first.id, spec, secretsOf: first.version, keep })
    expect(task).toMatchObject({ id: first.id, spec: { tags: { token: ofTask } } })
    expect((await api['task.get']({ id: copyId })).spec.tags).toEqual({ token: ofCopy })
    expect([await sentToken(task.id), await sentToken(copyId)]).toEqual([ofTask, ofCopy])
  })

  test.each(['saved', 'edit'])('keeps both sides of a conflict with a text, if the user keeps "%s"', async (keep) => {
    const { api, first, edit, server, names } = await open()
    await edit(first, { name: 'theirs' })
    const text = `name: mine\nrequest: { url: "${server.url}" }\nload: { users: 2, iterations: 2 }\n`
    const { task } = await api['task.resolve']({ id: first.id, text, keep })
    expect(task.spec.name).toBe(keep === 'edit' ? 'mine' : 'theirs')
    expect(await names()).toEqual([expect.stringMatching(/^mine/), expect.stringMatching(/^theirs/)])
  })

  test('comes back from the bin after a restart, with its secret', async () => {
    const app = await open()
    const { id } = app.first
    await app.api['task.delete']({ id })
    await app.restart()
    expect(await app.api['task.bin']({})).toMatchObject([{ id, name: 'shop' }])
    await app.api['task.restore']({ id })
    expect([await app.api['task.bin']({}), await app.sentToken(id)]).toEqual([[], 'first'])
  })

  test.each(['it is erased', '30 days have passed'])('leaves the bin, and no secret on disk, when %s', async (when) => {
    const [realNow, clock] = [Date.now, vi.spyOn(Date, 'now')]
    onTestFinished(() => clock.mockRestore())
    const app = await open()
    const { id } = await app.edit(app.first, { auth: bearer('hunter2') })
    await app.api['task.delete']({ id })
    if (when === 'it is erased') await app.api['task.erase']({ ids: [id] })
    else clock.mockImplementation(() => realNow() + 30 * 24 * 3_600_000 + 1000)
    expect(await app.api['task.bin']({})).toEqual([])
    await expect(app.api['task.restore']({ id })).rejects.toMatchObject({ code: 'not-found' })
    await app.stop()
    const files = readdirSync(app.path, { recursive: true, withFileTypes: true }).filter((one) => one.isFile())
    expect(files.filter((one) => readFileSync(join(one.parentPath, one.name)).includes('hunter2'))).toEqual([])
  })

  test('keeps the edit of a deleted task as a task, with its secret', async () => {
    const { api, first, sentToken } = await open()
    await api['task.delete']({ id: first.id })
    const { task } = await api['task.resolve']({
      id: first.id,
      spec: first.spec,
      secretsOf: first.version,
      keep: 'saved',
    })
    expect(await sentToken(task.id)).toBe('first')
  })
})
