import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createPinia, disposePinia } from 'pinia'
import { expect, onTestFinished, test } from 'vitest'
import { createApp } from 'vue'
import { parseInput } from '../../../src/main/api/contract-schema.ts'
import { environmentCommands } from '../../../src/main/api/environment-commands.ts'
import { Environments } from '../../../src/main/app/files/environments.ts'
import { secretsIn } from '../../../src/main/app/files/stored-data.ts'
import { useEditedEnvironments } from '../../../src/renderer/src/environments/edited-environments.ts'
import { repeatedNames } from '../../../src/renderer/src/environments/environment-form.ts'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { useEnvironments } from '../../../src/renderer/src/stores/environments.ts'
import { ENVIRONMENTS_FILE } from '../../../src/shared/environments/environment.ts'
import { stubStorage } from '../../support/browser-storage.ts'
import { temporaryFolder } from '../../support/folder.ts'

const FILE = `schema: stampede.environments/1
environments:
  staging:
    target: https://staging.test
    variables:
      region: eu
    secrets: [TOKEN]
    monitors:
      - url: https://staging.test/metrics
        headers: { X-Key: '{{env.TOKEN}}' }
`

async function project() {
  const [folder, storage] = [temporaryFolder(), stubStorage('localStorage')]
  onTestFinished(() => folder.remove())
  const [path, dataDir] = [join(folder.path, ENVIRONMENTS_FILE), folder.path]
  writeFileSync(path, FILE)
  const server = new Environments({ secrets: secretsIn({ dataDir }), dataDir, folder: () => folder.path })
  const [replaces] = await server.all()
  await server.save({ environment: replaces, replaces, secretValues: { TOKEN: 'correct-horse' } })
  const commands = environmentCommands(server)
  const invoke = async (name, input) => commands[name](parseInput(name, JSON.parse(JSON.stringify(input))))

  async function openTab(name = 'staging', session = new Map()) {
    stubStorage('sessionStorage', session)
    const pinia = createPinia()
    createApp({}).provide(BRIDGE, { invoke }).use(pinia)
    onTestFinished(() => disposePinia(pinia))
    const store = useEnvironments(pinia)
    await store.load()
    const { edited, source } = await useEditedEnvironments(pinia).open(name)
    const set = (list, index, fields) =>
      edited.change({
        ...edited.value,
        [list]: edited.value[list].toSpliced(index, 1, { ...edited.value[list][index], ...fields }),
      })
    return { edited, source, store, set, reload: () => (disposePinia(pinia), openTab(name, session)) }
  }
  return {
    openTab,
    drafts: () => [...storage.values()].join(),
    resolve: (name = 'staging') => server.resolve(name),
    editFile: (from, to) => writeFileSync(path, readFileSync(path, 'utf8').replace(from, to)),
  }
}

test('a renamed secret keeps its value and its uses, also in a renamed environment', async () => {
  const { openTab, resolve } = await project()
  const { edited, set } = await openTab()
  set('secrets', 0, { name: 'KEY' })
  edited.change({ ...edited.value, name: 'qa' })
  expect(await edited.save()).toBe(true)
  expect(await resolve('qa')).toMatchObject({
    secretValues: { KEY: 'correct-horse' },
    monitors: [{ headers: { 'X-Key': '{{env.KEY}}' } }],
  })
})

test('Undo brings back a replaced secret, and what an import has replaced', async () => {
  const { openTab, resolve } = await project()
  const { edited, set, store } = await openTab()
  set('secrets', 0, { value: 'other' })
  await edited.save()
  const values = [{ key: 'region', value: 'us' }]
  await store.importPostman(JSON.stringify({ name: 'staging', values }))
  await edited.refresh()
  expect(await resolve()).toMatchObject({ variables: { region: 'us' }, secretValues: { TOKEN: 'other' } })
  edited.undo()
  edited.undo()
  expect(await edited.save()).toBe(true)
  expect(await resolve()).toMatchObject({ variables: { region: 'eu' }, secretValues: { TOKEN: 'correct-horse' } })
})

test('an edit is merged with one of the file, also if that renames the environment', async () => {
  const { openTab, resolve, editFile } = await project()
  const { edited, set } = await openTab()
  set('variables', 1, { name: 'mine', value: '1' })
  editFile('region: eu', 'region: eu\n      theirs: 2')
  editFile('staging:', 'qa:')
  expect(await edited.save()).toBe(true)
  expect(await resolve('qa')).toMatchObject({
    variables: { region: 'eu', mine: '1', theirs: '2' },
    secretValues: { TOKEN: 'correct-horse' },
  })
})

test.each([
  ['mine', 'one', 'two'],
  ['theirs', 'two', 'one'],
])('values of a secret from two tabs both survive if the user keeps %s', async (keep, kept, copied) => {
  const { openTab, resolve } = await project()
  const [one, two] = [await openTab(), await openTab()]
  one.set('secrets', 0, { value: 'one' })
  two.set('secrets', 0, { value: 'two' })
  expect([await two.edited.save(), await one.edited.save(), one.edited.state]).toEqual([true, false, 'conflict'])
  const [copy] = await one.edited.choose(keep)
  expect([one.edited.state, (await resolve()).secretValues, copy, (await resolve(copy)).secretValues]).toEqual([
    'saved',
    { TOKEN: kept },
    'staging (conflict)',
    { TOKEN: copied },
  ])
})

test('a reload keeps what was typed without secrets, and marks those that must be typed again', async () => {
  const { openTab, drafts, editFile } = await project()
  editFile('region: eu', 'password: in-the-file')
  const tab = await openTab()
  tab.edited.change({ ...tab.edited.value, target: 'not valid?' })
  tab.set('secrets', 0, { name: 'KEY' })
  tab.set('secrets', 1, { name: 'PIN', value: 'typed-pin' })
  tab.set('variables', 1, { name: 'db_password', value: 'typed-password' })
  expect(drafts()).not.toMatch(/typed-|in-the-file/)
  const { edited } = await tab.reload()
  expect([edited.state, edited.value]).toMatchObject([
    'edited',
    {
      target: 'not valid?',
      variables: [{ value: 'in-the-file' }, { name: 'db_password', isLost: true }],
      secrets: [
        { name: 'KEY', id: expect.any(String) },
        { name: 'PIN', isLost: true },
      ],
    },
  ])
})

test('an environment that has left the file comes back with the edit and its secret', async () => {
  const { openTab, resolve, editFile } = await project()
  const { edited, set } = await openTab()
  set('variables', 0, { value: 'us' })
  editFile(/ {2}staging:.*/s, '')
  expect([await edited.save(), edited.state]).toEqual([false, 'gone'])
  await edited.choose('mine')
  expect(await resolve()).toMatchObject({ variables: { region: 'us' }, secretValues: { TOKEN: 'correct-horse' } })
})

test('a name that is used twice is a problem of its field, and nothing is saved', async () => {
  const { edited, set, source } = await (await project()).openTab('')
  edited.change({ ...edited.value, name: 'staging' })
  set('variables', 0, { name: 'a', value: '1' })
  set('secrets', 0, { name: 'a ', value: '2' })
  expect(repeatedNames(edited.value, source.otherNames).map(({ path }) => path)).toEqual(['name', 'rows.secrets.0'])
  expect(await edited.save()).toBe(false)
})
