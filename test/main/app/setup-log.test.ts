import { expect, test } from 'vitest'
import { ScriptLifecycle } from '../../../src/main/app/lifecycle/script-lifecycle.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { entries } from '../../support/entries.ts'

test('a token that setup() logs and then returns is masked in the log of the run', async () => {
  const source = `export function setup() {
    const token = ['open', 'sesame'].join('-')
    console.log('got', token)
    return { token }
  }
  export default () => {}`
  const entry = entries.process
  const scripts = new ScriptLifecycle({ entry, allowedHosts: async () => [], onLog: () => {} })
  const script = { file: 'a.js', modules: { 'a.js': source } }
  await scripts.setUp(requireTaskSpec({ load: { connections: 1, requests: 1 }, script }), 'run')
  expect((await scripts.tearDown('run')).stages?.setup.scriptLog?.lines).toEqual([{ level: 'info', text: 'got •••' }])
})
