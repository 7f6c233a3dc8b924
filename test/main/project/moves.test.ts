import { hash } from 'node:crypto'
import { appendFileSync, cpSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { taskIdOfFile } from '../../../src/main/project/file-ids.ts'
import { identityOf } from '../../../src/main/project/folder-record.ts'
import { MASK } from '../../../src/shared/task/masking.ts'
import { serve } from '../../support/answering-server.ts'
import { openFolder, openProject } from '../../support/project-folder.ts'

type Opened = Awaited<ReturnType<typeof openProject>>
const shop = (url: string): string => `name: shop\nload: { connections: 1, requests: 1 }\nrequest:\n  url: ${url}\n`
const URL = 'http://127.0.0.1:9/'
const environment = { name: 'staging', secrets: ['pin', 'tan'] }

/** A project whose task and environment each have a secret. */
async function used(url = URL) {
  const project = await openProject({ 'shop.yaml': shop(url) })
  const task = await project.save(await project.get('shop.yaml'), { auth: { type: 'bearer', token: 'hunter2' } })
  await project.api['environment.save']({ environment, secretValues: { pin: '4711' } })
  /** What the task at a path has got of the original. */
  const taken = async ({ get }: Opened, path = 'shop.yaml') => {
    const { id, spec } = await get(path)
    return [...(id === task.id ? ['id'] : []), ...(spec.env?.['TOKEN'] === MASK ? ['secret'] : [])]
  }
  return { ...project, task, taken }
}
async function stopped() {
  const project = await used()
  await project.stop()
  return project
}
const offers = async ({ api }: Opened) => (await api['project.get']({})).moves ?? []
const setSecrets = async ({ api }: Opened) => (await api['environment.list']({})).setSecrets['staging']
const ALL = ['id', 'secret']

function copyAndDelete(from: string, to: string): void {
  cpSync(from, to, { recursive: true })
  rmSync(from, { recursive: true })
}

describe('a file that is moved while the app is stopped', () => {
  test.each([renameSync, copyAndDelete])('keeps its id and secret, also for the command line (%#)', async (move) => {
    const { root, dataDir, task, taken } = await stopped()
    mkdirSync(join(root, 'a'))
    move(join(root, 'shop.yaml'), join(root, 'a/b.yaml'))
    expect(taskIdOfFile(dataDir, join(root, 'a/b.yaml'))).toBe(task.id)
    expect(await taken(await openFolder(root, dataDir), 'a/b.yaml')).toEqual(ALL)
    expect(taskIdOfFile(dataDir, join(root, 'a/b.yaml'))).toBe(task.id)
  })

  test.each([true, false])('is offered until the user answers %s, if it was rewritten too', async (isSame) => {
    const { root, dataDir, taken } = await stopped()
    copyAndDelete(join(root, 'shop.yaml'), join(root, 'b.yaml'))
    appendFileSync(join(root, 'b.yaml'), '# pulled\n')
    const next = await openFolder(root, dataDir)
    expect(await taken(next, 'b.yaml')).toEqual([])
    const { moves } = await next.api['project.open']({})
    expect(moves).toEqual([{ from: 'shop.yaml', to: 'b.yaml' }])
    await next.api['project.link']({ ...moves![0]!, isSame })
    await next.api['project.open']({})
    expect([await taken(next, 'b.yaml'), await offers(next)]).toEqual([isSame ? ALL : [], []])
  })

  test('gives nothing to a copy, even if the original is deleted later', async () => {
    const { root, dataDir, taken, read } = await stopped()
    const next = await openFolder(root, dataDir, { 'b.yaml': read('shop.yaml') })
    expect([await taken(next), await taken(next, 'b.yaml')]).toEqual([ALL, []])
    rmSync(join(root, 'shop.yaml'))
    await next.scan()
    expect(await taken(next, 'b.yaml')).toEqual([])
  })
})

describe('a folder', () => {
  test('that is renamed keeps runs and secrets, and leaves nothing at its former path', async ({ skip }) => {
    const { url, seen } = await serve()
    const { root, dataDir, task, run, stop, taken } = await used(url)
    skip(identityOf(root) === '', 'The file system has no creation times.')
    const first = await run(task)
    await stop()
    renameSync(join(root, 'shop.yaml'), join(root, 'b.yaml'))
    renameSync(root, `${root}2`)
    const next = await openFolder(`${root}2`, dataDir)
    const second = await next.run(await next.get('b.yaml'))
    expect((await next.api['task.list']({}))[0]!.recent.map(({ runId }) => runId)).toEqual([second, first])
    expect(seen).toEqual([seen[0], seen[0]])
    expect([await setSecrets(next), next.files()]).toEqual([['pin'], ['b.yaml', 'stampede.environments.yaml']])
    await next.stop()

    cpSync(next.root, root, { recursive: true })
    const other = await openFolder(root, dataDir, { 'shop.yaml': next.read('b.yaml') })
    expect([await taken(other), await setSecrets(other), await offers(other)]).toEqual([[], [], []])
    await other.stop()

    rmSync(root, { recursive: true })
    renameSync(next.root, root)
    const back = await openFolder(root, dataDir)
    expect([await taken(back, 'b.yaml'), await setSecrets(back)]).toEqual([ALL, ['pin']])
  })

  test.each([true, false])('with the files of a missing one gets nothing before the answer %s', async (isSame) => {
    const { root, dataDir, taken } = await stopped()
    copyAndDelete(root, `${root}2`)
    const next = await openFolder(`${root}2`, dataDir)
    const move = { from: root, to: next.root }
    expect([await taken(next), await setSecrets(next), await offers(next)]).toEqual([[], [], [move]])
    await next.api['environment.save']({ environment, replaces: environment, secretValues: { tan: '1' } })
    await next.api['project.link']({ ...move, isSame })
    expect([await taken(next), await setSecrets(next)]).toEqual(isSame ? [ALL, ['pin', 'tan']] : [[], ['tan']])
    expect((await next.api['project.open']({})).moves).toBeUndefined()
  })

  test('with other files cannot be linked', async () => {
    const { root, dataDir } = await stopped()
    rmSync(root, { recursive: true })
    const next = await openFolder(`${root}2`, dataDir, { 'other.yaml': shop(URL) })
    await expect(next.api['project.link']({ from: root, to: next.root, isSame: true })).rejects.toThrow('no offer')
  })
})

test('ids and secrets of a data folder without records of folders stay', async () => {
  const { root, dataDir, read } = await stopped()
  const id = `file-${hash('sha256', join(root, 'shop.yaml')).slice(0, 20)}`
  const secrets = {
    [`project:${root}`]: JSON.stringify({ [id]: { env: { TOKEN: 'hunter2' }, transport: {} } }),
    [`environment:${JSON.stringify([root, 'staging'])}`]: '{"tan":"1"}',
  }
  rmSync(join(dataDir, 'projects'), { recursive: true })
  writeFileSync(join(dataDir, 'projects.json'), JSON.stringify({ open: root, paths: { own: join(root, 'b.yaml') } }))
  writeFileSync(join(dataDir, 'secrets.json'), JSON.stringify(secrets))
  expect(taskIdOfFile(dataDir, join(root, 'shop.yaml'))).toBe(id)
  const next = await openFolder(root, dataDir, { 'b.yaml': read('shop.yaml') })
  expect(await next.get('shop.yaml')).toMatchObject({ id, spec: { env: { TOKEN: MASK } } })
  expect([(await next.get('b.yaml')).id, await setSecrets(next)]).toEqual(['own', ['tan']])
})

test('a file that no project lists has no id', async () => {
  const { root, dataDir } = await openProject()
  for (const path of ['../a.yaml', '../project2/a.yaml', 'node_modules/a.yaml', 'a/.git/a.yaml'])
    expect(taskIdOfFile(dataDir, join(root, path))).toBeNull()
})
