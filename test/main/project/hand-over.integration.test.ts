import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { prepareTarget } from '../../../src/main/app/single-run/prepare-target.ts'
import { describeUpload } from '../../../src/main/data/upload-files.ts'
import { NO_FLAGS } from '../../../src/main/task-files/sources/run-flags.ts'
import { taskYaml } from '../../../src/shared/task-text/task-yaml.ts'
import { MAX_BODY_BYTES } from '../../../src/shared/task/schema/parts/body-schema.ts'
import { entries } from '../../support/entries.ts'
import { executed } from '../../support/prepared.ts'
import { openFolder, openProject } from '../../support/project-folder.ts'

type Project = Awaited<ReturnType<typeof openProject>>

const SITE = 'http://127.0.0.1:8080'
const ACCOUNTS = 'name,password\nada,hunter2-ada\nbob,hunter2-bob\n'
const load = { users: 1, duration: '1s' }
const STAGING = {
  environment: {
    name: 'staging',
    target: 'http://127.0.0.1:8081',
    variables: { region: 'eu', adminToken: 'hunter2-plain' },
    secrets: ['SHOP_KEY', 'UNUSED'],
  },
  secretValues: { SHOP_KEY: 'hunter2-key' },
}
const SHOP = {
  name: 'Shop',
  load,
  data: { users: { csv: 'users.csv', content: ACCOUNTS }, words: { csv: 'words.csv', content: 'word\nlamp\n' } },
  vars: { clientSecret: 'hunter2-var' },
  env: { SALT: 'hunter2-salt' },
  code: { shared: { file: '../lib/sign.js', text: "const salt = pm.environment.get('SALT')\n" } },
  steps: [
    { request: { method: 'POST', url: `${SITE}/login`, form: { u: '{{users.name}}', p: '{{users.password}}' } } },
    {
      request: {
        url: `${SITE}/{{words.word}}/{{vars.region}}`,
        headers: { a: '{{env.SHOP_KEY}}', b: '{{vars.clientSecret}}' },
      },
      before: "const apiKey = 'hunter2-code'",
    },
    { request: { url: `${SITE}/again`, headers: { b: '{{vars.clientSecret}}' } } },
  ],
}

async function withStoredTask(spec: object) {
  const project = await openProject()
  await project.api['project.close']({})
  await project.api['environment.save'](STAGING)
  return { ...project, id: (await project.api['task.create']({ spec })).id }
}

/** Unpacks the folder beside the project. */
async function handedOver({ api, root }: Project, id: string) {
  const folder = join(root, '..', 'colleague')
  const { files } = await api['handover.files']({ id })
  const put = (path: string, content: string | Buffer): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), content)
  }
  for (const { path, base64 } of files) put(path, Buffer.from(base64, 'base64'))
  const read = (path: string): string => readFileSync(join(folder, path), 'utf8')
  const prepare = (path: string, flags = {}) =>
    prepareTarget(join(folder, path), { ...NO_FLAGS, dataDir: join(folder, '..', 'empty'), ...flags }, entries)
  return { folder, paths: files.map(({ path }) => path), put, read, prepare }
}

const problemsOf = (work: Promise<unknown>): Promise<string[]> =>
  work.then(
    () => [],
    ({ problems }) => problems.map(({ message, hint }) => `${message} ${hint}`),
  )

test('a handed over folder has no secret, names all that it lacks, and runs once that is supplied', async () => {
  const project = await withStoredTask(SHOP)
  const { needs, canWrite } = await project.api['handover.plan']({ id: project.id })
  const variables = ['SALT', 'SHOP_KEY', 'clientSecret']
  expect({ ...needs, variables: needs.variables.toSorted(), canWrite }).toMatchObject({
    command: 'stampede run Shop.yaml --environment staging',
    files: [
      { path: 'secret-code.js', kind: 'text' },
      { path: 'users.csv', kind: 'data', columns: ['name', 'password'], rows: 2 },
    ],
    variables,
    plainSecrets: [],
    canWrite: false,
  })
  const { paths, read, put, prepare } = await handedOver(project, project.id)
  expect(paths).toEqual(['.gitignore', 'README.md', 'Shop.yaml', 'sign.js', 'stampede.environments.yaml', 'words.csv'])
  expect(paths.filter((path) => /hunter2|•••/.test(read(path)))).toEqual([])
  for (const text of [needs.command, '`name,password`', "export SHOP_KEY='…'"])
    expect(read('README.md')).toContain(text)

  const problems = await problemsOf(prepare('Shop.yaml', { environment: 'staging' }))
  const lacking = ['users.csv', 'secret-code.js', ...variables]
  expect(lacking.map((name) => problems.filter((one) => one.includes(name)).length)).toEqual([1, 1, 1, 1, 1])
  expect(problems).toHaveLength(lacking.length)

  put('users.csv', ACCOUNTS)
  put('secret-code.js', '')
  const { spec } = await prepare('Shop.yaml', { environment: 'staging', env: variables.map((name) => `${name}=given`) })
  expect(spec).toMatchObject({ data: { users: { rows: 2 } }, request: { url: 'http://127.0.0.1:8081/login' } })
})

test('the HTTP API gives out no file with secrets, and no file whose content the task does not know', async () => {
  const { api, id, write, root } = await withStoredTask(SHOP)
  await expect(api['handover.saveSecretFile']({ id, path: 'users.csv' })).rejects.toMatchObject({ code: 'conflict' })
  write('../video', Buffer.alloc(MAX_BODY_BYTES + 1))
  const upload = await describeUpload(join(root, '..', 'video'))
  const planOf = async (one: object) =>
    api['handover.plan']({
      id: (await api['task.create']({ spec: { name: 'up', load, request: { method: 'PUT', url: SITE, upload: one } } }))
        .id,
    })
  expect((await planOf(upload)).files).toContain('video')
  await expect(planOf({ ...upload, hash: '0'.repeat(64) })).rejects.toThrow('video')
})

test("a project's task takes along its bodies, .proto files with their imports and the files of its rows", async () => {
  const project = await openProject({
    'tests/shop.yaml': `name: shop
load: { users: 1, duration: 1s }
auth: { type: bearer, token: hunter2-written }
data: { pictures: { csv: ../data/pictures.csv } }
steps:
  - request: { method: POST, url: '${SITE}', bodyFile: ../bodies/order.json }
  - request: { method: POST, url: '${SITE}', bodyFile: 'img/{{pictures.file}}' }
`,
    'call.yaml': `name: call
load: { rate: 1, duration: 1s }
request: { url: 'grpc://127.0.0.1:1/Shop/Get', proto: api/shop.proto, message: '{}' }
`,
    'api/shop.proto': 'syntax = "proto3"; import "types.proto"; service Shop { rpc Get (Item) returns (Item); }',
    'api/types.proto': 'syntax = "proto3"; message Item { string id = 1; }',
    'bodies/order.json': '{"n":1}',
    'data/pictures.csv': 'file\na.png\n',
    'tests/img/a.png': 'A',
    'script.js': "import 'k6'\nimport { a } from './lib/a.js'\nexport default () => a",
    'lib/a.js': 'export const a = 1',
  })
  const shop = await handedOver(project, (await project.get('tests/shop.yaml')).id)
  expect(shop.paths).toEqual([
    'README.md',
    'bodies/order.json',
    'tests/img/a.png',
    'tests/pictures.csv',
    'tests/shop.yaml',
  ])
  expect(shop.read('tests/shop.yaml')).toMatch(/\{\{env.TOKEN\}\}/)
  expect((await shop.prepare('tests/shop.yaml', { env: ['TOKEN=t'] })).spec.request.body).toBe('{"n":1}')
  const call = await handedOver(project, (await project.get('call.yaml')).id)
  expect(call.paths).toEqual(['README.md', 'api/shop.proto', 'api/types.proto', 'call.yaml'])
  expect((await call.prepare('call.yaml')).spec.request.descriptor).toBeDefined()
  const script = (await project.list()).find(({ file }) => file?.path === 'script.js')!
  expect((await project.api['handover.plan']({ id: script.id })).files).toEqual([
    'README.md',
    'lib/a.js',
    'script.js',
    'script.yaml',
  ])
})

test('a move to the project takes the environments along, and says what a clone lacks', async () => {
  const { api, id, files, read, root, dataDir, notices } = await withStoredTask(SHOP)
  await api['environment.save']({ environment: { name: 'live', target: 'http://127.0.0.1:1' } })
  await api['project.open']({})
  await api['environment.save']({ environment: { name: 'live', target: 'http://127.0.0.1:2' } })
  expect(await api['project.move']({ id })).toMatchObject({
    copiedEnvironments: ['staging'],
    keptEnvironments: ['live'],
    needs: {
      command: 'stampede run shop.yaml --environment staging',
      files: [{ path: 'secret-code.js' }, { path: 'users.csv' }],
    },
  })
  expect((await api['environment.list']({})).setSecrets).toEqual({ live: [], staging: ['SHOP_KEY', 'adminToken'] })
  expect(files().filter((path) => read(path).includes('hunter2'))).toEqual(['secret-code.js', 'users.csv'])
  expect(read('.gitignore')).toBe('/secret-code.js\n/users.csv\n')
  expect(notices).toEqual([])
  await api['task.prepare']({ id, environment: 'staging' })

  const tracked = files().filter((path) => path !== 'users.csv')
  const clone = await openFolder(
    `${root}-clone`,
    `${dataDir}-2`,
    Object.fromEntries(tracked.map((one) => [one, read(one)])),
  )
  expect(JSON.stringify((await clone.api['project.get']({})).broken)).toContain(
    'users.csv is missing. It has secrets (password)',
  )
})

test('an exported task with masked rows reads the file beside it, and otherwise names --csv once', async () => {
  const data = { users: { csv: 'users.csv', content: ACCOUNTS, secret: ['password'] } }
  const project = await withStoredTask({ name: 'accounts', load, data, request: { url: `${SITE}/{{users.password}}` } })
  project.write('accounts.yaml', taskYaml((await project.api['task.get']({ id: project.id })).spec))
  const prepare = () => prepareTarget(join(project.root, 'accounts.yaml'), NO_FLAGS, entries)
  expect(await problemsOf(prepare())).toEqual([expect.stringMatching(/password in users.csv.* --csv users=FILE/)])
  project.write('users.csv', ACCOUNTS)
  expect(await prepare()).toMatchObject({ spec: { data: { users: { content: ACCOUNTS } } }, warnings: [] })
  project.write('users.csv', 'name,password\neve,other\n')
  expect((await prepare()).warnings).toMatchObject([
    { message: expect.stringContaining('differ from the masked rows') },
  ])
})

test('a check of a redirect follows the task to another address', async () => {
  const checks = [`header location contains "${SITE}/items"`, `body contains "${SITE}"`]
  const spec = await executed(
    { load, steps: [{ request: { url: SITE }, checks }] },
    { name: 'b', target: 'http://127.0.0.1:9' },
  )
  expect(spec.steps![0]!.checks).toEqual(['header location contains "http://127.0.0.1:9/items"', checks[1]])
})

test('a closed folder is offered again, but no folder that was never chosen', async () => {
  const { api, root } = await openProject()
  expect((await api['project.close']({})).recent).toBeUndefined()
  await api['project.open']({})
  expect((await api['project.close']({})).recent).toEqual([root])
  await expect(api['project.open']({ recent: dirname(root) })).rejects.toMatchObject({ code: 'not-found' })
  expect(await api['project.open']({ recent: root })).toEqual({ folder: root, canChoose: true, broken: [] })
  await api['project.close']({})
  rmSync(root, { recursive: true })
  expect((await api['project.get']({})).recent).toBeUndefined()
})
