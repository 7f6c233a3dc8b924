import { expect, test } from 'vitest'
import { importCommands } from '../../../src/main/api/task-commands.ts'
import type { ScriptSpec } from '../../../src/shared/task/script.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { MemoryTaskStore } from '../../cluster/memory-task-store.ts'

const script = { file: 'a.js', modules: { 'a.js': 'export default () => {}' } }
const specWith = (env: Record<string, string>) =>
  requireTaskSpec({ load: { connections: 1, requests: 1 }, script: { ...script, env } })

test('import.script reads the script with the stored values of its environment, and returns them masked', async () => {
  const tasks = new MemoryTaskStore(() => 0)
  const { id } = await tasks.create(specWith({ TOKEN: 'secret' }))
  const read: ScriptSpec[] = []
  const commands = importCommands({
    knownEnvironments: async () => [],
    tasks,
    importText: () => Promise.reject(new Error('not used')),
    importScript: async (given) => {
      read.push(given)
      return { spec: specWith({ ...given.env, STAGE: 'test' }), taken: [], skipped: [] }
    },
  })
  const { spec } = await commands['import.script']({ script: { ...script, env: { TOKEN: '•••', REGION: 'eu' } }, id })
  expect(read).toEqual([{ ...script, env: { TOKEN: 'secret', REGION: 'eu' } }])
  expect(spec.script?.env).toEqual({ TOKEN: '•••', REGION: 'eu', STAGE: 'test' })
})
