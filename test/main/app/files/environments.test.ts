import { mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import iconv from 'iconv-lite'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { Environments } from '../../../../src/main/app/files/environments.ts'
import { secretsIn } from '../../../../src/main/app/files/stored-data.ts'
import { openSqliteTaskStore } from '../../../../src/main/backend/sqlite/task-store.ts'
import { ENVIRONMENTS_FILE } from '../../../../src/shared/environments/environment.ts'
import { temporaryFolder } from '../../../support/folder.ts'

const root = temporaryFolder()
const settings = openSqliteTaskStore(':memory:')
afterAll(() => settings.close().then(() => root.remove()))

const FILE = `# Our systems
schema: stampede.environments/1
environments:
  staging:
    target: https://staging.test/ # shared
    variables:
      agent: 007
      region: eu
    secrets: [TOKEN]
`

function project(content?: string | Buffer): { store: Environments; path: string; text: () => string } {
  const folder = mkdtempSync(join(root.path, 'project-'))
  const path = join(folder, ENVIRONMENTS_FILE)
  if (content !== undefined) writeFileSync(path, content)
  const store = new Environments({
    settings,
    secrets: secretsIn({ dataDir: root.path }),
    dataDir: root.path,
    folder: () => folder,
  })
  return { store, path, text: () => readFileSync(path, 'utf8') }
}

test('one changed value is one changed line, and an outdated edit is refused', async () => {
  const { store, text } = project(FILE)
  const replaces = (await store.all())[0]!
  const change = { replaces, environment: { ...replaces, variables: { agent: '007', region: 'us' } } }
  await store.save({ ...change, secretValues: { TOKEN: 'correct-horse' } })
  expect(text()).toBe(FILE.replace('region: eu', 'region: us'))
  await expect(store.save(change)).rejects.toMatchObject({ code: 'conflict' })
  await expect(store.save({ environment: { name: 'staging' } })).rejects.toThrow('already')
})

test.each([
  ['utf-8', '\uFEFF', 'Größe'],
  ['utf-16le', '\uFEFF', 'Größe'],
])('a file in %s with CRLF is read, and keeps both', async (encoding, mark, agent) => {
  const text = mark + FILE.replace('007', agent).replaceAll('\n', '\r\n')
  const { store, path } = project(iconv.encode(text, encoding))
  const replaces = (await store.all())[0]!
  expect(replaces.variables).toEqual({ agent, region: 'eu' })
  await store.save({ replaces, environment: { ...replaces, variables: { agent, region: 'us' } } })
  expect(readFileSync(path)).toEqual(iconv.encode(text.replace('region: eu', 'region: us'), encoding))
})

test('a file with an unreadable character is refused, so that no wrong value is sent', async () => {
  const bytes = Buffer.from(FILE.replace('007', 'Größe ~'))
  bytes[bytes.indexOf('~')] = 0xff
  await expect(project(bytes).store.resolve('staging')).rejects.toThrow(
    'stampede.environments.yaml is not text in UTF-8',
  )
})

test('secrets follow a renamed environment, stay in their project, and are deleted with it', async () => {
  const { store } = project()
  const [old, renamed] = [
    { name: 'old', secrets: ['TOKEN'] },
    { name: 'staging', secrets: ['TOKEN'] },
  ]
  await store.save({ environment: old, secretValues: { TOKEN: 'correct-horse' } })
  await store.save({ environment: renamed, replaces: old })
  expect((await store.resolve('staging')).secretValues).toEqual({ TOKEN: 'correct-horse' })
  expect(await store.list()).toEqual({
    environments: [renamed],
    setSecrets: { staging: ['TOKEN'] },
    secretIds: { staging: { TOKEN: expect.any(String) } },
    folder: expect.stringContaining('project-'),
    file: ENVIRONMENTS_FILE,
    error: null,
  })
  expect((await project(FILE).store.resolve('staging')).secretValues).toEqual({})
  await store.delete('staging')
  await store.save({ environment: renamed })
  expect((await store.resolve('staging')).secretValues).toEqual({})
})

async function withToken(content = FILE) {
  const opened = project(content)
  const replaces = (await opened.store.all())[0]!
  await opened.store.save({ environment: replaces, replaces, secretValues: { TOKEN: 'correct-horse' } })
  const ids = async (name = 'staging') => (await opened.store.list()).secretIds[name]!
  const values = async (name = 'staging') => (await opened.store.resolve(name)).secretValues
  return { ...opened, replaces, ids, values }
}

test('the id of a value renames its secret, and brings it back after it was replaced or removed', async () => {
  const { store, replaces, ids, values } = await withToken()
  const [{ TOKEN: id }, renamed] = [await ids(), { ...replaces, secrets: ['KEY'] }]
  await store.save({ environment: renamed, replaces, secretIds: { KEY: id! } })
  expect([await values(), await ids()]).toEqual([{ KEY: 'correct-horse' }, { KEY: id }])
  await store.save({ environment: renamed, replaces: renamed, secretValues: { KEY: 'other' } })
  const stale = { environment: renamed, replaces: renamed, replacesSecrets: { KEY: id! } }
  await expect(store.save(stale)).rejects.toMatchObject({ code: 'conflict' })
  await store.save({ environment: { name: 'staging' }, replaces: renamed })
  await store.save({ environment: replaces, replaces: { name: 'staging' }, secretIds: { TOKEN: id! } })
  expect(await values()).toEqual({ TOKEN: 'correct-horse' })
  await store.delete('staging')
  await expect(store.save({ environment: replaces, secretIds: { TOKEN: id! } })).rejects.toThrow('Type it again')
})

test('values follow an environment and a secret that are renamed in the file, again and again', async () => {
  const { path, ids, values } = await withToken()
  const { TOKEN: id } = await ids()
  writeFileSync(path, FILE.replace('staging:', 'qa:'))
  expect([await values('qa'), await ids('qa')]).toEqual([{ TOKEN: 'correct-horse' }, { TOKEN: id }])
  writeFileSync(path, FILE.replace('staging:', 'test:').replace('TOKEN', 'KEY').replace(': eu', ': us'))
  expect([await values('test'), await ids('test')]).toEqual([{ KEY: 'correct-horse' }, { KEY: id }])
  writeFileSync(path, FILE)
  expect(await values()).toEqual({ TOKEN: 'correct-horse' })
})

test('another environment that takes the place of one in the file gets none of its values', async () => {
  const { path, ids, values } = await withToken()
  writeFileSync(path, FILE.replaceAll('staging', 'prod'))
  expect([await ids('prod'), await values('prod')]).toEqual([{}, {}])
  writeFileSync(path, FILE)
  expect(await values()).toEqual({ TOKEN: 'correct-horse' })
})

test('the app reads only those variables of its process that are meant for environments', async () => {
  const { store } = project(FILE)
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('TOKEN', 'of-the-server')
  expect((await store.resolve('staging')).secretValues).toEqual({})
  vi.stubEnv('STAMPEDE_VAR_TOKEN', 'meant')
  expect((await store.resolve('staging')).secretValues).toEqual({ TOKEN: 'meant' })
})

test.each([
  ['[TOKEN]', '[TOKEN', 'not valid YAML'],
  ['environments/1', 'environments/2', 'schema'],
  ['target:', 'targt:', 'environments.staging.targt'],
  ['test/', 'test/?a=1', 'query'],
  ['[TOKEN]', '{ TOKEN: correct-horse }', 'list of names'],
  ['[TOKEN]', '[region]', 'both'],
])('a file with %s changed to %s is reported and never overwritten', async (good, bad, reason) => {
  const { store, text } = project(FILE.replace(good, bad))
  expect((await store.list()).error?.message).toContain(reason)
  await expect(store.save({ environment: { name: 'new' } })).rejects.toThrow(reason)
  expect(text()).toBe(FILE.replace(good, bad))
})

test('a link out of the project is not followed', async () => {
  const { store, path } = project()
  symlinkSync(project(FILE).path, path)
  await expect(store.all()).rejects.toThrow('not a link')
})

test('a Postman environment is imported with its server, and its secrets stay out of the file', async () => {
  const { store, text } = project()
  const values = [
    { key: 'baseUrl', value: 'https://{{stage}}.test/v1' },
    { key: 'stage', value: 'qa' },
    { key: 'page size', value: 20 },
    { key: 'off', value: '1', enabled: false },
    { key: 'pin', value: 'correct-horse', type: 'secret' },
    { key: 'header', value: 'Pin {{pin}}' },
  ]
  await store.importPostman(JSON.stringify({ name: 'QA', values }))
  // Exports often leave secrets empty.
  await store.importPostman(JSON.stringify({ name: 'QA', values: [{ key: 'pin', value: '', type: 'secret' }] }))
  expect(await store.resolve('QA')).toEqual({
    name: 'QA',
    target: 'https://qa.test',
    variables: { baseUrl: 'https://qa.test/v1', stage: 'qa', page_size: '20' },
    secrets: ['pin', 'header'],
    secretValues: { pin: 'correct-horse', header: 'Pin correct-horse' },
  })
  expect(text()).not.toContain('correct-horse')
})
