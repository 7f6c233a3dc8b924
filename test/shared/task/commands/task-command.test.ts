import { expect, test } from 'vitest'
import { taskCommand } from '../../../../src/shared/task/commands/task-command.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const task = { load: { rate: 1, duration: '1s' }, request: { url: 'http://shop.test/' } }

test('the command of a task has its tags', () => {
  expect(taskCommand(requireTaskSpec({ ...task, tags: { build: '7 a' } }))).toContain("--tag 'build=7 a'")
})

test.each([
  { draw: { id: '{{int 1 5}}' }, request: { url: 'http://shop.test/{{draw.id}}' } },
  { transport: { proxy: 'http://proxy.test:3128', noProxy: ['shop.test'] } },
])('a task with %j has no command, because flags cannot express it', (part) => {
  expect(taskCommand(requireTaskSpec({ ...task, ...part }))).toBeNull()
})

test.each([{ noProxy: ['*'] }, { proxy: 'http://proxy.test:3128', noProxy: [] }])(
  'a task with the transport %j has a command, because noProxy changes nothing',
  (transport) => {
    expect(taskCommand(requireTaskSpec({ ...task, transport }))).toContain('stampede run')
  },
)

test('a task with a field unknown to taskCommand has no command', () => {
  const spec = requireTaskSpec(task)
  expect(taskCommand({ ...spec, transport: { ...spec.transport, newField: 1 } })).toBeNull()
})
