import { expect, test } from 'vitest'
import { defaultTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { storedTask, TASK_FORMAT, upgradeTask } from '../../../src/shared/upgrade/task.ts'

const spec = { ...defaultTaskSpec('http://127.0.0.1/'), name: 'task' }
const migrations = ['2', '3'].map((to) => (task) => ({ ...task, name: `${task.name} ${to}` }))

test.each([
  [{}, 'task 2 3'],
  [{ format: 1 }, 'task 2 3'],
  [{ format: 2 }, 'task 3'],
  [{ format: 3 }, 'task'],
])('a task with %o gets the later migrations in their order, and loses its number', (format, name) => {
  expect(upgradeTask({ ...spec, ...format }, migrations)).toStrictEqual({ ...spec, name })
})

test('a task that is stored today is read unchanged', () => {
  expect(storedTask(spec).format).toBe(TASK_FORMAT)
  expect(upgradeTask(storedTask(spec))).toStrictEqual(spec)
})

test('the format of a later release is refused', () => {
  expect(() => upgradeTask({ ...spec, format: TASK_FORMAT + 1 })).toThrow('"task" was written by a newer version')
})
