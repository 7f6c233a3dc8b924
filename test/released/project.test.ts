import { hash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { createApp } from '../../src/main/app/app.ts'
import { secretsIn } from '../../src/main/app/files/stored-data.ts'
import { Project } from '../../src/main/project/project.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import { serve } from '../support/answering-server.ts'
import { runCli } from '../support/cli.ts'
import { entries } from '../support/entries.ts'
import { temporaryFolder } from '../support/folder.ts'
import { until } from '../support/until.ts'
import { samplesOf, type Samples } from './samples.ts'

/**
 * `project-data` holds what the release has written into its data folder about `project`. `<folder>` stands for the path
 * of the project, and `<id of FILE>` for the id that the release computes from the path of a file.
 * `folder-record.json` is the file in `projects` that is named after the path of the project.
 */
const SAMPLE_HOST = '127.0.0.1:28080'

const pathHash = (path: string): string => hash('sha256', path).slice(0, 20)
const releasedId = (path: string): string => `file-${pathHash(path)}`
const escaped = (text: string): string => JSON.stringify(text).slice(1, -1)

/** Copies the project and its data folder, with a server of this test as the target. */
async function install({ sample, copySample }: Samples) {
  const [folder, { url, seen }] = [temporaryFolder(), await serve('{"id":7}')]
  onTestFinished(() => folder.remove())
  const [root, dataDir] = [join(realpathSync.native(folder.path), 'project'), join(folder.path, 'data')]
  const filled = (name: string): string =>
    readFileSync(sample(name), 'utf8')
      .replaceAll(SAMPLE_HOST, new URL(url).host)
      .replaceAll(/<id of (.+?)>/g, (_, file: string) => releasedId(join(root, file)))
      // The key of an environment is JSON within JSON.
      .replaceAll('\\"<folder>', `\\"${escaped(escaped(root))}`)
      .replaceAll('<folder>/', escaped(root + sep))
      .replaceAll('<folder>', escaped(root))
  for (const [from, to] of Object.entries({ project: root, 'project-data': dataDir })) {
    mkdirSync(to, { recursive: true })
    for (const name of existsSync(sample(from)) ? readdirSync(sample(from)) : []) {
      const path = join(to, name === 'folder-record.json' ? `projects/${pathHash(root)}.json` : name)
      mkdirSync(dirname(path), { recursive: true })
      writeFileSync(path, filled(`${from}/${name}`))
    }
  }
  copySample('stampede.db', join(dataDir, 'stampede.db'))
  return { root, dataDir, url, seen }
}

/** Starts as the desktop app does, with this folder or the one that was open last. */
async function startApp(dataDir: string, folder?: string) {
  const project = new Project({ dataDir, secrets: secretsIn({ dataDir }), process: entries.process })
  await (folder === undefined ? project.reopen() : project.open(folder))
  const app = await createApp({ entries, dataDir, project, allowSaturated: true })
  onTestFinished(async () => {
    project.close()
    await app.close()
  })
  const { api } = app
  const rows = await api['task.list']({})
  const ids = Object.fromEntries(rows.flatMap(({ task }) => (task.file ? [[task.file.path, task.id]] : [])))
  return { api, ids }
}

test('the project of release 3575751 opens with its tasks and its environment, and they run', async () => {
  const { root, dataDir, seen } = await install(samplesOf('3575751'))
  const { api, ids } = await startApp(dataDir, root)
  expect(await api['project.get']({})).toMatchObject({ folder: root, broken: [] })
  expect(Object.keys(ids).sort()).toEqual(['small.js', 'visit.yaml'])
  const flags = ['--environment', 'local', '--env', 'API_TOKEN=key']
  for (const file of ['visit.yaml', 'small.js'])
    expect(await runCli(['try', join(root, file), ...flags], { dataDir })).toMatchObject({ code: 0 })
  expect(seen.map(({ path }) => path)).toEqual(['/login', '/list/eu/7', '/s'])
})

describe.each(['f02daeb', '51327f2', '7dbc405'] as const)('release %s', (release) => testProject(samplesOf(release)))

function testProject(samples: Samples): void {
  const { sampleJson } = samples

  test('the last folder opens again with all its tasks, and no file changes', async () => {
    const { root, dataDir } = await install(samples)
    const texts = (): string[] => readdirSync(root).map((name) => readFileSync(join(root, name), 'utf8'))
    const before = texts()
    const { api, ids } = await startApp(dataDir)
    expect(await api['project.get']({})).toMatchObject({ folder: root, broken: [] })
    // Runs and baselines refer to these ids.
    const { paths } = sampleJson<{ paths: Record<string, string> }>('project-data/projects.json')
    expect(ids).toEqual(
      Object.fromEntries([
        ...Object.entries(paths).map(([id, path]) => [path.replace('<folder>/', ''), id]),
        ...['small.js', 'visit.yaml', 'written.yaml'].map((file) => [file, releasedId(join(root, file))]),
      ]),
    )
    expect(texts()).toEqual(before)
  })

  test('a task that was moved into the folder still has its run', async () => {
    const { api, ids } = await startApp((await install(samples)).dataDir)
    const { id } = sampleJson<Summary>('closed.summary.json').run
    expect(await api['run.list']({ taskId: ids['moved.yaml']! })).toMatchObject([{ id }])
  })

  test('the environment is listed, and its secret is set', async () => {
    const { dataDir, url } = await install(samples)
    const { api } = await startApp(dataDir)
    expect(await api['environment.list']({})).toMatchObject({
      environments: [
        { name: 'local', target: new URL(url).origin, variables: { region: 'eu' }, secrets: ['API_TOKEN'] },
      ],
      setSecrets: { local: ['API_TOKEN'] },
      error: null,
    })
  })

  const LOGIN = { path: '/login', body: expect.stringMatching(/^user=(ada|lin|bob)&key=sample-of-environment$/) }

  test.each([
    ['visit.yaml', { environment: 'local' }, LOGIN],
    ['small.js', {}, { path: '/s' }],
    ['moved.yaml', {}, { headers: { authorization: 'Bearer sample-of-moved-task' } }],
    ['written.yaml', {}, { headers: { authorization: 'Bearer sample-of-written-task' } }],
    // Release f02daeb has named this secret PWD, which shells set too.
    ['typed.yaml', {}, { body: 'pwd=sample-of-typed-task' }],
    ['proxied.yaml', {}, { headers: { 'proxy-authorization': `Basic ${btoa('ada:sample-of-proxy')}` } }],
  ])('the app runs %s with the values that were stored for it', async (file, choice, request) => {
    const { dataDir, seen } = await install(samples)
    const { api, ids } = await startApp(dataDir)
    await api['task.start']({ id: ids[file]!, ...choice })
    expect(await until('the first request', async () => seen[0])).toMatchObject(request)
  })

  test('the command line uses the environment and its stored secret', async () => {
    const { root, dataDir, seen } = await install(samples)
    expect(await runCli(['try', join(root, 'visit.yaml'), '--environment', 'local'], { dataDir })).toMatchObject({
      code: 0,
    })
    expect(seen).toMatchObject([LOGIN, { path: '/list/eu/7' }])
  })
}
