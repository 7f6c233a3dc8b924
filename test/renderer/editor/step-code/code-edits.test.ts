import { describe, expect, test } from 'vitest'
import { rename } from '../../../../src/renderer/src/editor/names/rename.ts'
import { editHistory } from '../../../support/edit-history.ts'
import {
  addGroup,
  hasOwnCode,
  removeGroup,
  renameGroup,
  setInGroup,
  setScript,
  setVariables,
} from '../../../../src/renderer/src/editor/step-code/code-edits.ts'
import { importInto } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { hasStepCode } from '../../../../src/shared/task/code.ts'
import { editedTree, load, step } from '../tree/edited-tree.ts'

const request = { url: 'http://localhost/' }
const BOOKS = {
  load,
  code: { groups: { Books: { before: 'books()' } } },
  steps: [step('a', { groups: 'Books' }), step('b')],
}

describe('a single request', () => {
  test('becomes one step when it gets code, and a request again on undo', () => {
    const { form, saved, opened } = editedTree({ load, request })
    const history = editHistory(form)
    setScript(form, form.steps[0]!, 'after', 'done()')
    expect(saved().steps).toMatchObject([{ name: 'step 1', request, after: 'done()' }])
    history.undo()
    expect(saved()).toEqual(opened)
    history.redo()
    expect(saved().steps![0]!.after).toBe('done()')
  })

  test('becomes a step in each scenario, also in a new one, when the task has code for every step', () => {
    const { form, saved, at } = editedTree({ scenarios: { a: { load, request }, b: { load, request } } })
    setScript(form, form.code, 'before', 'sign()')
    at('b').addScenario()!()
    expect(Object.values(saved().scenarios!).map(({ steps }) => steps?.length)).toEqual([1, 1, 1])
  })

  test.each([
    ['its own', { load, steps: [step('a', { before: 'x()' }), step('b')] }],
    ['that of Postman', { load, steps: [step('a', { postman: {} }), step('b')] }],
    ['that of the task', { load, code: { after: 'x()' }, steps: [step('a'), step('b')] }],
  ])('is not made of the last step if this has code: %s', (_, task) => {
    const { saved, at, opened } = editedTree(task)
    at('b').remove()!()
    expect(saved()).toEqual({ ...opened, steps: opened.steps!.slice(0, 1) })
    at('a').remove()!()
    expect(saved().code).toEqual(opened.code)
  })
})

test('a task whose scripts are blank has no code', () => {
  const { form, saved } = editedTree({ load, code: 'a()', steps: [step('a', { before: 'b()' })] })
  setScript(form, form.code, 'shared', '')
  setScript(form, form.steps[0]!, 'before', ' \n')
  expect(hasStepCode(saved())).toBe(false)
})

test('a script from a file keeps its file, and changes wherever that is named', () => {
  const file = { file: 'sign.js', text: 'old()' }
  const { form, saved } = editedTree({ load, code: { after: file }, steps: [step('a', { before: file })] })
  setScript(form, form.steps[0]!, 'before', '')
  expect([saved().code!.after, saved().steps![0]!.before]).toEqual(Array(2).fill({ file: 'sign.js', text: '' }))
})

describe('a group', () => {
  test('takes its steps along when it is renamed or deleted', () => {
    const { form, saved } = editedTree(BOOKS)
    setInGroup(form.steps[0]!, addGroup(form, form), true)
    expect(['', 'group 1', 'Loans'].map((name) => renameGroup(form, form, 'Books', name))).toEqual([false, false, true])
    expect(saved().code).toEqual({ groups: { Loans: { before: 'books()' }, 'group 1': {} } })
    expect(saved().steps![0]!.groups).toEqual(['Loans', 'group 1'])
    expect(form.steps.map((one) => hasOwnCode(form, undefined, one))).toEqual([true, false])
    for (const name of ['Loans', 'group 1']) removeGroup(form, form, name)
    expect(hasStepCode(saved())).toBe(false)
    expect(saved().steps![0]).not.toHaveProperty('groups')
  })

  test('of a scenario does not hide those of the task from its steps, and is not renamed with them', () => {
    const { steps, code } = BOOKS
    const { form, saved } = editedTree({ code, scenarios: { one: { load, steps }, two: { load, steps } } })
    addGroup(form, form.scenarios[1]!)
    renameGroup(form, form, 'Books', 'Loans')
    const { one, two } = saved().scenarios!
    expect([one!.steps![0]!.groups, two!.steps![0]!.groups]).toEqual([['Loans'], ['Books']])
    expect(two!.code).toEqual({ groups: { ...code.groups, 'group 1': {} } })
  })
})

test('the variables of a scenario begin as those of the task', () => {
  const code = { variables: { globals: { a: 1 } } }
  const { form, saved } = editedTree({ code, scenarios: { one: { load, steps: [step('a')] } } })
  setVariables(form, form.scenarios[0]!, 'collection', [
    { name: 'b', value: 'true', type: 'literal' },
    { name: 'c', value: '01', type: 'literal' },
    { name: '', value: '', type: 'plain' },
  ])
  expect(saved().code).toEqual(code)
  expect(saved().scenarios!['one']!.code!.variables).toEqual({ globals: { a: 1 }, collection: { b: true, c: '01' } })
})

test('setNextRequest still finds a step that is renamed', () => {
  const after = `pm.execution.setNextRequest(done ? null : 'x'); postman.setNextRequest('poll'); go("Show")`
  const { form, saved } = editedTree({ load, steps: [step('poll', { after }), step('Show', { postman: {} })] })
  for (const [index, name] of [
    [0, "it's"],
    [0, "it's on"],
    [1, 'Other'],
  ] as const) {
    rename(form, form.steps[index]!, name)
  }
  expect(saved().steps).toMatchObject([
    { after: after.replace('poll', "it\\'s on") },
    { name: 'Other', postman: { name: 'Show' } },
  ])
})

test('the last scenario leaves its code to the task', () => {
  const { saved, at } = editedTree({
    code: { shared: 'a()', before: 'b()', after: 'c()' },
    scenarios: {
      one: { load, steps: [step('a')], code: { before: 'd()', after: '' } },
      two: { load, steps: [step('b')] },
    },
  })
  at('two').remove()!()
  expect(saved().code).toEqual({ shared: 'a()', before: 'd()' })
})

test('an imported collection brings its code, and a pasted command leaves that of the task', () => {
  const { form, saved } = editedTree({ load, request })
  const imported = { taken: [], skipped: [], spec: editedTree(BOOKS).opened }
  importInto(form, { ...imported, format: 'postman' }, false)
  expect(saved()).toMatchObject({ code: BOOKS.code, steps: imported.spec.steps })
  importInto(form, { ...imported, spec: editedTree({ load, request }).opened, format: 'curl' }, false)
  expect(saved()).toMatchObject({ code: BOOKS.code, steps: [{ request, groups: ['Books'] }, { name: 'b' }] })
})
