import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse, stringify } from 'yaml'
import { createApp, type App, type AppOptions } from '../../../src/main/app/app.ts'
import { plainSecretsPathOf, secretsIn, storePathOf } from '../../../src/main/app/files/stored-data.ts'
import { openBackend } from '../../../src/main/backend/open/backend.ts'
import { Project } from '../../../src/main/project/project.ts'
import type { Api } from '../../../src/shared/contract/contract.ts'
import { ENVIRONMENTS_FILE } from '../../../src/shared/environments/environment.ts'
import { entries } from '../../support/entries.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { startRedis } from '../../support/redis.ts'
import { ENVIRONMENT, environmentOf, secret, taskOf, TOKEN } from './edits.ts'

/** Where a document is stored, with the real app that serves it. It has one document at a time. */
export interface Place {
  /** The server of the user, and that of a colleague. They differ only in a cluster. */
  servers: [Server, Server]
  /** Removes the last document and its copies, and stores a new one. Returns its id or name. */
  renew(): Promise<string>
  /** What is stored, as texts to search. */
  read(): Promise<Stored>
  /** Edits the document as a program of 0.5.0 does: it reads and writes, and knows no version. */
  editByApi(edit: (text: string) => string): Promise<void>
  /** Missing if the document is no file. */
  editFile?(edit: (text: string) => string): void
  close(): Promise<void>
}

export interface Stored {
  document: string
  secrets: string
  copies: string
}

class Server {
  readonly #folder = temporaryFolder()
  readonly dataDir = join(this.#folder.path, 'data')
  readonly root = join(this.#folder.path, 'project')
  readonly #options: Pick<AppOptions, 'cluster'> & { hasProject?: boolean }
  project: Project | undefined
  #app!: App

  constructor(options: Pick<AppOptions, 'cluster'> & { hasProject?: boolean } = {}) {
    this.#options = options
    mkdirSync(this.root)
  }

  get api(): Api {
    return this.#app.api
  }

  async start(): Promise<this> {
    const [{ dataDir }, { hasProject, ...options }] = [this, this.#options]
    if (hasProject) this.project = new Project({ dataDir, secrets: secretsIn({ dataDir }), process: entries.process })
    await this.project?.open(this.root)
    this.#app = await createApp({ ...options, entries, dataDir, stays: true, project: this.project })
    return this
  }

  /** Does now what the server does every second. */
  async scan(): Promise<void> {
    await this.project?.use(({ index }) => index.scan())
  }

  async restart(): Promise<void> {
    await this.#stop()
    await this.start()
  }

  async close(): Promise<void> {
    await this.#stop()
    this.#folder.remove()
  }

  async #stop(): Promise<void> {
    await this.scan()
    this.project?.close()
    await this.#app.close()
  }
}

async function editTask({ api }: Server, id: string, edit: (text: string) => string): Promise<void> {
  const { spec } = await api['task.get']({ id })
  await api['task.update']({ id, spec: parse(edit(stringify(spec))) })
}

/** A task in SQLite or in Redis, which is read through a connection of its own. */
async function storedTask(servers: Place['servers'], redis?: AppOptions['cluster']): Promise<Place> {
  const distinct = [...new Set(servers)]
  const backends = await Promise.all(
    distinct.map(({ dataDir }) =>
      openBackend({ storePath: storePathOf(dataDir), ...(redis?.redis && { redis: redis.redis }) }),
    ),
  )
  const stores = [...new Set([backends[0]!.tasks, ...(redis ? backends.map(({ local }) => local) : [])])]
  let id = ''
  return {
    servers,
    async renew() {
      for (const { api } of distinct)
        for (const { task } of await api['task.list']({})) await api['task.delete']({ id: task.id })
      return (id = (await servers[0].api['task.create']({ spec: taskOf(0) })).id)
    },
    async read() {
      const document = JSON.stringify((await stores[0]!.task(id))!.spec)
      const all = (await Promise.all(stores.map((store) => store.tasks()))).flat()
      return { document, secrets: document, copies: JSON.stringify(all.filter((task) => task.id !== id)) }
    },
    editByApi: (edit) => editTask(servers[1], id, edit),
    async close() {
      for (const one of [...backends, ...distinct]) await one.close()
    },
  }
}

async function localTask(): Promise<Place> {
  const server = await new Server().start()
  return storedTask([server, server])
}

async function clusterTask(): Promise<Place> {
  const redis = await startRedis()
  const limits = { maxRate: null, maxDurationMs: null, maxInFlight: null, stopAtErrors: null }
  const node = { ...limits, priority: null, allowHosts: [], allowScripts: false, rebalance: 'never' as const }
  const member = (name: string) => ({
    redis: { address: redis.url, namespace: 'edits', secret: 'the secret of this cluster', name },
    node: { ...node, name, strategy: 'capacity' },
  })
  const start = (name: string): Promise<Server> => new Server({ cluster: member(name) }).start()
  const place = await storedTask([await start('user'), await start('colleague')], member('reader'))
  return { ...place, close: () => place.close().finally(redis.stop) }
}

function filesOf({ root }: Server) {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8')
  const paths = (): string[] => readdirSync(root).filter((path) => path.endsWith('.yaml'))
  return {
    read,
    others: (own: string) => paths().filter((path) => path !== own),
    edit: (path: string, edit: (text: string) => string) => writeFileSync(join(root, path), edit(read(path))),
    clear: () => paths().forEach((path) => rmSync(join(root, path))),
  }
}

async function projectFile(): Promise<Place> {
  const server = await new Server({ hasProject: true }).start()
  const files = filesOf(server)
  let [id, path] = ['', '']
  return {
    servers: [server, server],
    async renew() {
      files.clear()
      await server.scan()
      const task = await server.api['task.create']({ spec: taskOf(0) })
      ;[id, path] = [task.id, task.file!.path]
      return id
    },
    async read() {
      // Secrets are kept outside of the folder, with their names.
      const { memory } = server.project!
      const textOf = (one: string): string => files.read(one) + JSON.stringify(memory.secretsOf(memory.idOf(one)))
      const copies = files.others(path).map(textOf).join()
      return { document: textOf(path), secrets: textOf(path), copies }
    },
    editByApi: (edit) => editTask(server, id, edit),
    editFile: (edit) => files.edit(path, edit),
    close: () => server.close(),
  }
}

/** @param hasProject the environment is in the file of a project, and not in SQLite. */
async function environment(hasProject: boolean): Promise<Place> {
  const server = await new Server({ hasProject }).start()
  const files = filesOf(server)
  const all = async () => (await server.api['environment.list']({})).environments
  return {
    servers: [server, server],
    async renew() {
      files.clear()
      for (const { name } of await all()) await server.api['environment.delete']({ name })
      await server.api['environment.save']({ environment: environmentOf(0), secretValues: { [TOKEN]: secret(0) } })
      return ENVIRONMENT
    },
    async read() {
      const { environments, error } = await server.api['environment.list']({})
      const { own, copies = [] } = Object.groupBy(environments, ({ name }) => (name === ENVIRONMENT ? 'own' : 'copies'))
      const secrets = Object.entries(JSON.parse(readFileSync(plainSecretsPathOf(server.dataDir), 'utf8')))
      return {
        document: error === null ? JSON.stringify(own ?? null) : files.read(ENVIRONMENTS_FILE),
        secrets: secrets.filter(([key]) => key.endsWith(`"${ENVIRONMENT}"]`)).join(),
        copies: JSON.stringify(copies),
      }
    },
    async editByApi(edit) {
      const replaces = (await all()).find(({ name }) => name === ENVIRONMENT)
      if (replaces) await server.api['environment.save']({ environment: parse(edit(stringify(replaces))), replaces })
    },
    ...(hasProject && { editFile: (edit) => files.edit(ENVIRONMENTS_FILE, edit) }),
    close: () => server.close(),
  }
}

export interface Kind {
  document: 'task' | 'environment'
  isFile: boolean
  open(): Promise<Place>
}

export const KINDS: Record<string, Kind> = {
  'a local task': { document: 'task', isFile: false, open: localTask },
  'a project file': { document: 'task', isFile: true, open: projectFile },
  'a cluster task': { document: 'task', isFile: false, open: clusterTask },
  'an environment of the machine': { document: 'environment', isFile: false, open: () => environment(false) },
  'an environment of a project': { document: 'environment', isFile: true, open: () => environment(true) },
}
