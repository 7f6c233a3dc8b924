import { expect, test } from 'vitest'
import { rename } from '../../../../src/renderer/src/editor/names/rename.ts'
import { nextTick } from 'vue'
import { snapshotOf } from '../../../../src/renderer/src/stores/documents/form.ts'
import { editHistory } from '../../../support/edit-history.ts'
import { applyThreshold, watchRemovals, wayBack } from '../../../../src/renderer/src/editor/removals/removals.ts'
import { addScenario } from '../../../../src/renderer/src/editor/scenarios/scenario-form.ts'
import { importInto, taskForm } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { logInOnce } from '../../../../src/shared/task/upkeep/login-once.ts'
import { editedTree, load, step } from '../tree/edited-tree.ts'

const TASK = {
  load,
  steps: [step('open'), step('save', { checks: ['body contains "saved"'] })],
  flow: ['open', { transaction: 'Save', do: ['save'] }],
  thresholds: ['Save: p95<300ms', 'errors<1%'],
}
const MONITORED = {
  ...TASK,
  checks: ['status == 200'],
  monitors: [{ name: 'db', url: 'http://localhost:9100/metrics' }],
}

function watched(task: object) {
  const edited = editedTree(task)
  const { form } = edited
  form.removed = []
  const removals = watchRemovals(form, () => snapshotOf(form))
  const history = editHistory(form, removals.skip)
  const after = async (edit: (() => unknown) | null): Promise<string[]> => {
    edit!()
    await nextTick()
    return form.removed!.map((one) => one.text + (removals.undecided.value.includes(one) ? '?' : ''))
  }
  return { ...edited, history, after }
}

test('a deleted transaction leaves its threshold to decide on, and gets it back when it is pasted', async () => {
  const { at, after, saved } = watched(TASK)
  at('transaction').copy()!()
  expect(await after(at('transaction').remove())).toEqual(['Save: p95<300ms?', 'body contains "saved"'])
  expect(await after(at('open').paste())).toEqual([])
  expect(saved().thresholds).toEqual(['errors<1%', 'Save: p95<300ms'])
})

test('one Undo takes back the edit and its notice, and Redo repeats both', async () => {
  const { at, after, history, saved, opened } = watched(TASK)
  await after(at('transaction').unwrap())
  expect(history.steps.past.at(-1)!.value.removed).toEqual([])
  expect(await after(() => history.undo())).toEqual([])
  expect(saved()).toEqual(opened)
  expect(await after(() => history.redo())).toEqual(['Save: p95<300ms?'])
})

test('a successor gets the threshold by its name or by choice, and a step of the same name is offered its check', async () => {
  const { at, row, after, form, saved } = watched(TASK)
  editedTree({ load, steps: [step('save')], flow: [{ transaction: 'Store', do: ['save'] }] })
    .at('transaction')
    .copy()!()
  await after(at('transaction').remove())
  expect(await after(at('open').paste())).toEqual(['Save: p95<300ms?', 'body contains "saved"?'])
  await after(wayBack(form, form.removed![1]!))
  expect(await after(() => rename(form, row('transaction').node, 'Save'))).toEqual([])
  expect(saved()).toMatchObject({ steps: TASK.steps, thresholds: ['errors<1%', 'Save: p95<300ms'] })
  await after(at('transaction').unwrap())
  await after(() => applyThreshold(form, form.removed![0]!, { name: 'save' }))
  expect(saved().thresholds).toEqual(['errors<1%', 'save: p95<300ms'])
})

test('removing a scenario, and importing over a task, say what they remove', async () => {
  const shop = watched({ scenarios: { buy: TASK, look: { load, steps: [step('home')] } }, thresholds: ['buy: p99<1s'] })
  expect(await shop.after(shop.at('buy').remove())).toEqual([
    'buy: p99<1s?',
    'Save: p95<300ms?',
    'errors<1%?',
    'body contains "saved"',
  ])
  const { form, after } = watched(MONITORED)
  const spec = requireTaskSpec({ ...TASK, steps: [step('open'), step('save')], thresholds: ['errors<2%'] })
  expect(await after(() => importInto(form, { spec, whole: true, taken: [], skipped: [] }, false))).toEqual([
    'Save: p95<300ms?',
    'status == 200?',
    'body contains "saved"?',
    'db?',
  ])
})

test('a threshold that passes from a login to its step is not lost', async () => {
  const login = step('in', {
    request: { url: 'http://localhost/in', method: 'POST', form: { pw: '{{env.PASSWORD}}' } },
  })
  const flow = [{ transaction: 'Sign In', do: ['in'] }, 'open']
  const task = { load, env: { PASSWORD: 'x' }, steps: [login, step('open')], flow, thresholds: ['Sign In: p95<1s'] }
  const { form, after, opened, saved } = watched(task)
  expect(await after(() => Object.assign(form, taskForm(logInOnce(opened)!.task)))).toEqual([])
  expect(saved().thresholds).toEqual(['in: p95<1s'])
})

test('moving, renaming, typing and the button of a row lose nothing', async () => {
  const { at, row, after, form } = watched(MONITORED)
  for (const edit of [
    () => rename(form, row('transaction').node, 'Store'),
    () => (form.thresholds[0]!.metric = 'Store: p99'),
    () => form.thresholds.pop(),
    () => form.monitors.pop(),
    () => addScenario(form),
    () => at('transaction').drop(row('scenario 2'), 'inside')!(),
  ])
    expect(await after(edit)).toEqual([])
  expect(await after(at('transaction').cut())).toHaveLength(2)
  expect(await after(at('open').paste())).toEqual([])
  expect(form.scenarios.map(({ thresholds }) => thresholds.length)).toEqual([1, 0])
})
