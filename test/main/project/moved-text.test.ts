import { readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { rename } from '../../../src/renderer/src/editor/names/rename.ts'
import { parse } from 'yaml'
import { editedTask } from '../../../src/main/project/edit-task.ts'
import { withoutRepeats } from '../../../src/main/project/task-parts.ts'
import { specInput, type TaskForm } from '../../../src/renderer/src/editor/draft/task-form.ts'
import { TreeEdits, type Edit } from '../../../src/renderer/src/editor/tree/tree-edits.ts'
import type { TreeRow } from '../../../src/renderer/src/editor/tree/tree-rows.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { editedTree } from '../../renderer/editor/tree/edited-tree.ts'

const COMMENTS = readFileSync(new URL('comments.yaml', import.meta.url), 'utf8')
const fieldsIn = (text: string): object => parse(text, { merge: true })
const marksIn = (text: string): string[] => text.match(/#.*|[&*]\w+/g)!.sort()
const indented = (text: string): string => text.replace(/^(?=.)/gm, '    ')

/** Opens a text in the tree. Each save checks that the new text means the edited task. */
function opened(text: string) {
  const editor = editedTree(fieldsIn(text))
  const save = (edit?: Edit): string => {
    edit?.()
    text = editedTask(text, 'yaml', requireTaskSpec(fieldsIn(text)), editor.saved())
    expect(withoutRepeats(requireTaskSpec(fieldsIn(text)))).toEqual(withoutRepeats(editor.saved()))
    return text
  }
  return { ...editor, save }
}

test.each(['\n', '\r\n'])('a second scenario only indents the first, until it is removed (%j)', (end) => {
  const text = COMMENTS.replaceAll('\n', end)
  const { at, save } = opened(text)
  const added = save(at('list').addScenario())
  expect(added).toContain(indented(text.slice(text.indexOf('load:'), text.indexOf('#  - name'))))
  expect(marksIn(added)).toEqual(marksIn(text))
  expect(save(at('scenario 2').remove())).toBe(text)
})

test('a request keeps its text as a step, and as a request again', () => {
  const request = '# home\nrequest:\n  url: "http://a.test/x" # here\n  body: |\n    a\n\n    # b\n'
  const text = `name: a\nload: { rate: 1, duration: 1s }\n${request}`
  const { at, save } = opened(text)
  expect(save(at('').addStep())).toContain(indented(request))
  expect(save(at('step 2').remove())).toBe(text)
})

test('an anchor moves to its first use', () => {
  const { at, save } = opened(COMMENTS)
  expect(marksIn(save(at('list').move('down')))).toEqual(marksIn(COMMENTS))
  expect(save(at('list').move('up'))).toBe(COMMENTS)
  const gone = ['# first: the list', '*common', '*ok']
  expect(marksIn(save(at('list').remove()))).toEqual(marksIn(COMMENTS).filter((mark) => !gone.includes(mark)))
})

test('a step takes its text to another scenario', () => {
  const { at, row, save } = opened(COMMENTS)
  save(at('list').addScenario())
  const [, second] = save(at('cart').drop(row(''), 'after')).split('scenario 2')
  expect(second).toContain(indented(COMMENTS.slice(COMMENTS.indexOf('  # third'), COMMENTS.indexOf('#  - name'))))
})

const SCENARIOS = `name: a
scenarios: # the mix
    # readers
    read:
        load: &load {connections: 2, duration: 60s}
        steps:
        # first: the list
        - name: list
          request:
              url: http://a.test/list # list url
              body: &body |
                  text
        # second: one item
        - {name: item, request: {url: 'http://a.test/item', body: *body}} # item url
        flow:
        - list
        - repeat: 2 # twice
          do: [item]
        thresholds:
        - 'list: p95 < 1s' # list goal
    write: # writers
        load: *load
        steps: [
          # third: the cart
          {name: cart, request: {url: 'http://a.test/cart'}}, # cart url
          {request: {url: 'http://a.test/pay'}}
        ]
`

test('the last scenario leaves its comments to the task', () => {
  const { at, save } = opened(SCENARIOS)
  const kept = marksIn(SCENARIOS).filter((mark) => !/cart|writers|\*load/.test(mark))
  expect(marksIn(save(at('write').remove()))).toEqual(kept)
})

const EDITS: Record<string, (edits: TreeEdits, other: TreeRow, task: TaskForm) => Edit> = {
  scenario: (edits) => edits.addScenario(),
  step: (edits) => edits.addStep(),
  remove: (edits) => edits.remove(),
  up: (edits) => edits.move('up'),
  down: (edits) => edits.move('down'),
  before: (edits, other) => edits.drop(other, 'before'),
  after: (edits, other) => edits.drop(other, 'after'),
  wrap: (edits) => edits.wrap('repeat'),
  unwrap: (edits) => edits.unwrap(),
  header:
    (_, { form, node }) =>
    () =>
      form.steps[node.step]?.request.headers.splice(0, 1, { name: 'A', value: 'b' }),
  rename:
    (_, { form, node }, task) =>
    () =>
      form.steps[node.step] && rename(task, form.steps[node.step]!, `${form.steps[node.step]!.name}x`),
}

test('any edits keep the meaning of the task, and the comments of what remains', async () => {
  const edit = fc.tuple(fc.constantFrom(...Object.keys(EDITS), 'name'), fc.nat(99), fc.nat(99), fc.nat(3))
  const edits = fc.array(edit, { minLength: 4, maxLength: 10 })
  const property = fc.property(fc.constantFrom(COMMENTS, SCENARIOS), edits, (text, chosen) => {
    const { form, tree, save, saved } = opened(text)
    for (const [name, one, other, pause] of chosen) {
      const rows = tree.rows.value
      tree.select(rows[one % rows.length]!.key)
      EDITS[name]?.(new TreeEdits(tree), rows[other % rows.length]!, form)?.()
      if (name === 'name' && form.scenarios.length > 0) rename(form, form.scenarios[0]!, `${form.scenarios[0]!.name}x`)
      // Edits in quick succession are saved together.
      if (pause === 0 || !parseTaskSpec(specInput(form)).ok) continue
      const left = ['list', 'item', 'cart'].filter((step) => JSON.stringify(saved()).includes(`/${step}"`))
      const remains = new RegExp(['Head|name|old|agreed', ...left.map((step) => `${step}( url)?$`)].join('|'))
      const written = save()
      for (const comment of marksIn(text).filter((mark) => remains.test(mark))) expect(written).toContain(comment)
    }
  })
  await fc.assert(property, { seed: 1, numRuns: 40 })
})
