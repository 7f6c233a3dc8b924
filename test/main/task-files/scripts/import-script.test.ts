import { expect, test } from 'vitest'
import { importScript } from '../../../../src/main/task-files/scripts/import-script.ts'
import { entries } from '../../../support/entries.ts'

const entry = entries.process

test('a script from the UI is read with all of its scenarios, or with the one that was chosen before', async () => {
  const text = `import http from 'k6/http'
const executor = 'constant-vus', duration = '1s'
export const options = { scenarios: { read: { executor, duration, vus: 2 }, write: { executor, duration, exec: 'write' } } }
export default () => http.get('http://127.0.0.1/')
export const write = () => http.post('http://127.0.0.1/')`
  const script = { file: 'a.js', modules: { 'a.js': text } }
  const { spec, taken, skipped } = await importScript(entry, script)
  expect(spec.scenarios).toMatchObject({
    read: { load: { connections: 2, duration: '1s' } },
    write: { load: { connections: 1, duration: '1s' }, script: { exec: 'write' } },
  })
  expect([taken.map(({ key }) => key), skipped]).toEqual([['imports.taken.script', 'imports.taken.scenarios'], []])
  const chosen = await importScript(entry, { ...script, scenario: 'write' })
  expect(chosen.spec).toMatchObject({ load: { connections: 1 }, script: { scenario: 'write', exec: 'write' } })
  const renamed = await importScript(entry, { ...script, scenario: 'old' })
  expect([renamed.spec.scenarios, renamed.spec.script?.scenario]).toEqual([undefined, 'read'])
})
