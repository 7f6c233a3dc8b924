import { describe, expect, it } from 'vitest'
import { ScriptLifecycle } from '../../../../src/main/app/lifecycle/script-lifecycle.ts'
import { callScript } from '../../../../src/main/engine/script/call-script.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { programOf, ScriptedHost } from '../../script/api/scripted-host.ts'

const CODE = `import exec from 'k6/execution'
  export default () => console.log(exec.instance.vusInitialized)`

/** The task as its run gets it. Without a `setup()`, no process is started. */
function started(task, code = CODE, options = {}) {
  const stages = new ScriptLifecycle({ entry: new URL('file:///unused'), allowedHosts: async () => [] })
  return stages.setUp(requireTaskSpec({ ...task, script: { file: 'a.js', modules: { 'a.js': code }, options } }), 'run')
}

const users = (connections, more = {}) => ({ load: { connections, duration: '1s', ...more } })

describe('exec.instance', () => {
  it.each([
    ['a single scenario', users(7), 7],
    ['scenarios at the same time', { scenarios: { a: users(2), b: users(4) } }, 6],
    ['scenarios one after the other', { scenarios: { a: users(2), b: users(4, { startAfter: '1m' }) } }, 4],
    ['an arrival rate', { scenarios: { a: users(2), rate: { load: { rate: 1, duration: '1s', maxInFlight: 9 } } } }, 5],
  ])('counts the users of the whole test: %s', async (_, task, expected) => {
    const spec = await started(task, CODE, { scenarios: { rate: { preAllocatedVUs: 3 } } })
    const lines = []
    await callScript({ spec, name: 'default', allowedHosts: [] }, (_level, text) => lines.push(text))
    expect(lines).toEqual([String(expected)])
  })

  it('adds no field to other scripts', async () => {
    expect((await started(users(7), 'export default () => {}')).script).not.toHaveProperty('plannedUsers')
  })

  it('has no active users and no duration in setup()', async () => {
    const program = await programOf(`exports.setup = () => require('k6/execution').instance`, { plannedUsers: 3 })
    const { value } = await program.call('setup', new ScriptedHost())
    expect(value).toMatchObject({ vusInitialized: 3, vusActive: 0, currentTestRunDuration: 0 })
  })

  it('counts the duration from the start of the test in a scenario that starts later', async () => {
    const code = `exports.default = () => require('k6/execution').instance.currentTestRunDuration`
    const program = await programOf(code, { options: { scenarios: { late: { startTime: '1h' } } } })
    const user = await program.createUser(1, new ScriptedHost())
    expect((await user.iterate({ ofUser: 0, ofRun: 0 })).value).toBeGreaterThanOrEqual(3_600_000)
  })
})
