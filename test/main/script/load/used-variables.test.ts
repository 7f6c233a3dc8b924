import { expect, test } from 'vitest'
import { withheldNames } from '../../../../src/main/script/api/environment.ts'
import { createProgram } from '../../../../src/main/script/api/program.ts'
import { keepLocalParts, withLocalEnv } from '../../../../src/main/task-files/scripts/local-scripts.ts'
import { compileSpec } from '../../../../src/main/script/load/compile-spec.ts'
import { divideVariables } from '../../../../src/main/script/load/used-variables.ts'
import { ScriptedHost } from '../api/scripted-host.ts'

test.each([
  ["__ENV.A + __ENV['B-C']", "'D'", ['A', 'B-C'], []],
  ["const { A = 'a.b' } = __ENV; typeof __ENV", '', ['A'], []],
  ['__ENV[name]', "setting('A') // not D", ['A'], ['B-C', 'D']],
  ['typeof __ENV[name]', '', [], ['A', 'B-C', 'D']],
  ['const { ...all } = __ENV', 'all.A; const { D } = all', ['A', 'D'], ['B-C']],
])('%s, with the module %j, names %j and can reach %j', (a, b, named, others) => {
  const found = divideVariables({ a, b }, { A: '1', 'B-C': '2', D: '3', STAMPEDE_SECRET: '4', STAMPEDE_JOIN_CODE: '5' })
  expect([Object.keys(found.named), Object.keys(found.others)]).toEqual([named, others])
})

async function onWorker(body: string) {
  const script = compileSpec({ file: 'a.js', modules: { 'a.js': `export default () => { ${body} }` } })
  const withheldEnv = withheldNames(['STAGE', 'SENT'])
  const program = await createProgram(script, {
    readFile: () => new Uint8Array(),
    env: { SENT: 'a' },
    withheldEnv,
    options: {},
  })
  const host = new ScriptedHost()
  const user = await program.createUser(1, host)
  const end = await user.iterate({ ofUser: 0, ofRun: 0 })
  user.stop()
  return { ...end, events: host.events }
}

test.each(['try { __ENV.STAGE } catch {}', "'STAGE' in __ENV"])(
  'a worker that lacks a variable aborts the run: %s',
  async (body) => {
    expect((await onWorker(body)).abort).toContain('-e STAGE=')
  },
)

test('a worker goes on with variables that were sent, never set, or set by the script', async () => {
  expect(await onWorker('__ENV.SENT; __ENV.UNSET; __ENV.STAGE = 1; __ENV.STAGE')).toEqual({ error: null, events: [] })
})

test('a worker warns once that a copy of __ENV is incomplete', async () => {
  expect((await onWorker('Object.keys(__ENV); ({ ...__ENV })')).events).toEqual([
    expect.stringContaining('copies or lists'),
  ])
})

test('only the script that was read gets the withheld variables', () => {
  const script = { file: 'a.js', modules: { 'a.js': 'own' }, withheldEnv: withheldNames(['A']) }
  keepLocalParts(script, { env: { A: '1' }, project: null })
  expect(withLocalEnv({ script }).script).toHaveProperty('localEnv', { A: '1' })
  expect(withLocalEnv({ script: { ...script, modules: { 'a.js': 'other' } } }).script).not.toHaveProperty('localEnv')
})
