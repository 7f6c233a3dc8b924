import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readGivenScript } from '../../../../src/main/script/load/given-script.ts'
import { readScript } from '../../../../src/main/task-files/scripts/read-script.ts'
import { readStoredScript } from '../../../../src/main/task-files/scripts/stored-script.ts'
import { entries } from '../../../support/entries.ts'
import { folderWith } from '../../../support/script-project.ts'

const READ = { 'lib/read.js': 'export const read = (path) => open(path)' }
const IMPORT = `import { read } from './lib/read.js'; export default () => {};`

function fromProject(files: Record<string, string>) {
  const root = folderWith(files)
  const environment = { STAGE: 'test', USERS: '3' }
  return readScript(join(root, 'a.js'), { process: entries.process, dataDir: root, root, env: {}, environment })
}

test('a task gets the modules whose names are computed, with their variables and files', async () => {
  const { script, options, warnings } = await fromProject({
    ...READ,
    'a.js': `import { unused } from './lib/read.js'
      export let options
      try { options = require('./stages/' + __ENV.STAGE + '.js') } catch { require('./stages/' + 'production.js') }
      try { require('./absent.js') } catch {}
      try { require('./extension.js') } catch {}`,
    'extension.js': `import 'k6/x/sql'`,
    'stages/test.js': `module.exports = { vus: +__ENV.USERS, duration: require('../lib/read.js').read('./time.txt') }`,
    'stages/production.js': '',
    'stages/time.txt': '1s',
  })
  expect(options).toEqual({ vus: 3, duration: '1s' })
  expect(Object.keys({ ...script.modules, ...script.files }).filter((path) => path.startsWith('stages'))).toEqual([
    'stages/test.js',
    'stages/time.txt',
  ])
  expect(warnings).toMatchObject([
    { path: 'extension.js', message: expect.stringContaining('k6/x/sql'), changesResult: true },
    { path: 'a.js:1', message: 'lib/read.js does not export unused.' },
  ])
})

test('a script that uses a missing export is refused', async () => {
  await expect(
    fromProject({ ...READ, 'a.js': `import { raed } from './lib/read.js'; export default () => raed` }),
  ).rejects.toMatchObject({
    code: 'bad-input',
    problems: [{ path: 'a.js:1', message: 'lib/read.js does not export raed.' }],
  })
})

test.each([
  ['test', null],
  ['other', { name: 'other', variables: { STAGE: 'other' }, secretValues: {} }],
])('a stored script warns about the files of the stage %s, which it goes on without', async (stage, environment) => {
  const text = `${IMPORT} try { read(__ENV.STAGE + '.json') } catch {}; try { require('./' + __ENV.STAGE + '.js') } catch {}`
  const script = { file: 'a.js', modules: { ...READ, 'a.js': text }, env: { STAGE: 'test' } }
  const warnings = []
  await readStoredScript({ script }, environment, entries.process, warnings)
  expect(warnings).toMatchObject([`${stage}.json`, `${stage}.js`].map((path) => ({ path, changesResult: true })))
})

test('open() also finds a file beside the module with the call, where earlier versions have stored it', async () => {
  const modules = { ...READ, 'a.js': `${IMPORT} export const options = { duration: read('./time.txt') }` }
  const { exports, warnings } = await readGivenScript({ file: 'a.js', modules, files: { 'lib/time.txt': btoa('1s') } })
  expect([exports.options, warnings]).toEqual([{ duration: '1s' }, []])
})

test('import.meta.resolve() reaches files above the current folder', async () => {
  const modules = { 'a.js': `open(import.meta.resolve('../../a b.txt')); open(import.meta.resolve('../') + 'c.txt')` }
  const files = { '../../a b.txt': '', '../c.txt': '' }
  expect((await readGivenScript({ file: 'a.js', modules, files })).script.files).toEqual(files)
})
