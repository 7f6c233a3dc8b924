import { expect, test } from 'vitest'
import { defaultTaskSpec, parseTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { upgradeTask } from '../../../src/shared/upgrade/task.ts'

const task = defaultTaskSpec('http://127.0.0.1/')
const B = "{{'{{'}}"

test('a stored task keeps the braces that were text, and its variables', () => {
  const written = (open: string) => {
    const request = { ...task.request, form: { [`${open}a}}`]: '{{seq}}' } }
    return {
      ...task,
      request,
      vars: { page: `${open}user.name}} {{once uuid}}` },
      checks: [`body not contains "${open}title}} {{vars.page}}"`],
      steps: [{ name: 'a', request, extract: { id: `$.id or "${open}none}}"` } }],
      flow: ['a', { if: `step.id == "${open}none}}"`, do: ['a'] }],
    }
  }
  const upgraded = upgradeTask(written('{{'))
  expect(upgraded).toStrictEqual(written(B))
  expect(parseTaskSpec(upgraded)).toMatchObject({ ok: true })
})

test('a mistyped variable of a stored task is refused, instead of becoming text', () => {
  const upgraded = upgradeTask({ ...task, vars: { sku: 'a' }, checks: ['body not contains "{{var.sku}}"'] })
  expect(parseTaskSpec(upgraded)).toMatchObject({ problems: [{ path: 'checks[0]' }] })
})

test('a stored import keeps the names of its file', () => {
  const stored = { ...task, imported: { from: 'postman' }, steps: [{ name: 'Order {{seq}}', request: task.request }] }
  expect(parseTaskSpec(upgradeTask(stored))).toMatchObject({ ok: true })
})
