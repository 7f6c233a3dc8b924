import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { onTestFinished } from 'vitest'
import { createApp } from '../../src/main/app/app.ts'
import { secretsIn } from '../../src/main/app/files/stored-data.ts'
import { Project } from '../../src/main/project/project.ts'
import type { Task, TaskSpec } from '../../src/shared/task/task.ts'
import { temporaryFolder } from './folder.ts'
import { entries } from './entries.ts'
import { until } from './until.ts'
import { translate } from '../../src/shared/locales/translate.ts'

/** An app with an open project folder that has these files. `../name` is a file beside the folder. */
export async function openProject(files: Record<string, string | Buffer> = {}) {
  const temporary = temporaryFolder()
  onTestFinished(() => temporary.remove())
  return openFolder(join(temporary.path, 'project'), join(temporary.path, 'data'), files)
}

export async function openFolder(root: string, dataDir: string, files: Record<string, string | Buffer> = {}) {
  const write = (path: string, text: string | Buffer): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  mkdirSync(root, { recursive: true })
  for (const [path, text] of Object.entries(files)) write(path, text)
  const project = new Project({
    dataDir,
    secrets: secretsIn({ dataDir }),
    process: entries.process,
    choose: async () => root,
  })
  await project.open(root)
  const app = await createApp({ entries, dataDir, project, allowSaturated: true })
  let closed: Promise<void> | undefined
  const stop = (): Promise<void> => {
    project.close()
    return (closed ??= app.close())
  }
  onTestFinished(stop)
  const { api } = app
  const list = async (): Promise<Task[]> => (await api['task.list']({})).map(({ task }) => task)
  const notices: string[] = []
  app.on('notice', ({ sentence }) => notices.push(translate('en', sentence)))
  return {
    api,
    on: app.on,
    stop,
    notices,
    root,
    dataDir,
    write,
    list,
    read: (path: string) => readFileSync(join(root, path), 'utf8'),
    files: () =>
      readdirSync(root, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => relative(root, join(parentPath, name)))
        .sort(),
    scan: () => project.use(({ index }) => index.scan()),
    get: async (path: string) => api['task.get']({ id: (await list()).find(({ file }) => file?.path === path)!.id }),
    save: ({ id, version, spec }: Task, change: Partial<TaskSpec>) =>
      api['task.update']({ id, version, spec: { ...spec, ...change } }),
    async run({ id }: Task): Promise<string> {
      const { runId } = await api['task.start']({ id })
      await until(
        'the end of the run',
        async () => (await list()).find((task) => task.id === id)?.status === 'finished',
      )
      return runId
    },
  }
}
