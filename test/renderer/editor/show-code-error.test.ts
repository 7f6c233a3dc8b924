import { expect, test } from 'vitest'
import { reactive } from 'vue'
import { showCodeError } from '../../../src/renderer/src/editor/show-code-error.ts'
import { createSelection } from '../../../src/renderer/src/editor/draft/tabs.ts'
import { codeErrorInQuery, codeErrorOf, codeErrorQuery } from '../../../src/renderer/src/labels/code-error.ts'
import { enabledSpec } from '../../../src/shared/task/scenarios/enabled-spec.ts'
import { editedTree, load, step } from './tree/edited-tree.ts'

const steps = [step('off', { disabled: true }), step('b', { name: 'a: b', after: 'own()', groups: 'My.books' })]
const { form, opened } = editedTree({
  code: {
    shared: { file: 'lib.js', text: 'lib()' },
    modules: { 'lib/a.cjs': 'module()' },
    before: 'task()',
    groups: { 'My.books': { after: 'group()' } },
  },
  scenarios: { one: { load, steps }, two: { load, steps, code: { before: 'two()' } } },
})
const newDraft = () => reactive({ form, ...createSelection(form) })

test.each([
  ['a: b (after):3: no', 'one', { place: 0, selected: 1, page: 'request', tab: 'code', markedLine: { text: 'own()' } }],
  ['two: a: b (after):3: no', undefined, { place: 1, selected: 1, markedLine: { text: 'own()' } }],
  [
    'lib.js:3: no',
    'two',
    { page: 'sharedCode', codePart: { key: 'shared', isOwn: false }, markedLine: { text: 'lib()' } },
  ],
  ['lib/a.cjs:3: no', 'one', { codePart: { key: 'modules.lib/a.cjs' }, markedLine: { text: 'module()' } }],
  ['task (before):3: no', 'two', { codePart: { key: 'every', isOwn: true }, markedLine: { text: 'two()' } }],
  ['My.books (group, after):3: no', 'one', { codePart: { key: 'groups.My.books' }, markedLine: { text: 'group()' } }],
])('the error "%s" of a run leads to its script and line', (message, scenario, shown) => {
  const draft = newDraft()
  const error = codeErrorInQuery(codeErrorQuery(codeErrorOf(enabledSpec(opened), message, scenario)!))!
  expect(showCodeError(draft, error)).toBe(true)
  expect(draft).toMatchObject(shown)
  expect(draft.markedLine).toMatchObject({ line: 3, message: 'no' })
})

test('other errors lead nowhere, and neither does a script that is gone', () => {
  expect(['status < 400', 'mylib.js:3: no', 'lib.js: no'].map((text) => codeErrorOf(opened, text))).toEqual([
    null,
    null,
    null,
  ])
  expect(showCodeError(newDraft(), { step: 'gone', path: 'steps[0].after', line: 1, message: '' })).toBe(false)
})

test('a problem of shared code opens its part', () => {
  const draft = newDraft()
  const path = 'scenarios.two.code.groups["My books"].after'
  expect(draft.reveal(path)).toBe(`task.${path}`)
  expect(draft).toMatchObject({ place: 1, page: 'sharedCode', codePart: { key: 'groups.My books', isOwn: true } })
})
