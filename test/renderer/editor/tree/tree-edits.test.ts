import { describe, expect, test } from 'vitest'
import { rename } from '../../../../src/renderer/src/editor/names/rename.ts'
import { nextTick } from 'vue'
import { editHistory } from '../../../support/edit-history.ts'
import { BLOCKS, allNodes, stepsOf } from '../../../../src/renderer/src/editor/steps/flow-form.ts'
import { setOnce } from '../../../../src/renderer/src/editor/steps/step-order.ts'
import { specInput } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { navigate } from '../../../../src/renderer/src/editor/tree/tree-input.ts'
import { canHold } from '../../../../src/renderer/src/editor/tree/node-edits.ts'
import { TreeEdits } from '../../../../src/renderer/src/editor/tree/tree-edits.ts'
import { rowFinder } from '../../../../src/renderer/src/editor/tree/tree-rows.ts'
import { seededRandom } from '../../../../src/main/engine/request/random-values.ts'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { editedTree, load, nameOf, step } from './edited-tree.ts'
import { MASK } from '../../../../src/shared/task/masking.ts'
import { unmasked } from '../../../../src/shared/task/secrets/mask-spec.ts'

const PLAIN = { load, steps: [step('a', { extract: { x: '$.x' } }), step('b'), step('c')] }
const BUY = {
  load,
  steps: [
    step('clean', { once: 'teardown' }),
    step('pay'),
    step('order'),
    step('audit'),
    step('login', { once: 'user', extract: { role: '$.role' } }),
    step('seed', { once: 'setup' }),
  ],
  flow: [
    { transaction: 'checkout', do: ['order', 'pay'] },
    { if: 'step.role == "admin"', do: ['audit'], else: ['pay'] },
  ],
  thresholds: ['checkout: p95<200ms', 'audit: errors<1%'],
}
const SHOP = { scenarios: { buy: BUY, browse: { load, steps: [step('home'), step('pay')] } } }

describe('the tree of a task', () => {
  test('shows scenarios, blocks and steps in the order of execution', () => {
    expect(editedTree(SHOP).outline()).toBe(
      'buy(setup(seed) user(login) iterations(transaction(order pay) if(audit else(pay))) teardown(clean)) browse(home pay)',
    )
  })

  const conditions = [
    '== "1"',
    '== 1',
    '!= "true"',
    '== ""',
    'contains "1"',
    'not exists',
    '== "a\\nb"',
    '== "\\"a\\""',
    'not matches "\\\\d+"',
    '== "{{step.x}}"',
    '== 12345678901234567890',
  ]
  test.each([
    PLAIN,
    SHOP,
    { ...PLAIN, stepOrder: 'sequence' },
    { ...PLAIN, stepOrder: 'weighted' },
    { ...PLAIN, flow: ['a', 'b', 'c'] },
    { load, steps: BUY.steps },
    { ...BUY, flow: [...BUY.flow, 'login'] },
    { ...PLAIN, flow: ['a', 'b', ...conditions.map((text) => ({ if: `step.x ${text}`, do: ['c'] }))] },
    {
      ...PLAIN,
      flow: [
        'a',
        { repeat: '2-5', do: [{ parallel: ['c', 'b'] }], disabled: true },
        { until: 'step.x > 1', limit: 5, do: ['a'] },
        { while: 'step.x exists', do: ['a'] },
        { forEach: 'step.x', as: 'id', do: ['b'] },
        { choose: [{ weight: 2.5, do: ['b'] }, { do: [] }] },
      ],
    },
  ])('gives an untouched task back unchanged (%#)', (task) => {
    const { opened, saved } = editedTree(task)
    expect(JSON.stringify(saved())).toBe(JSON.stringify(opened))
  })

  test.each(BLOCKS)('wraps steps in a valid %s block, and needs no flow once it is unwrapped', (kind) => {
    const { at, saved, opened } = editedTree(PLAIN)
    at('b', 'c').wrap(kind)!()
    expect(saved().flow).toEqual(['a', expect.objectContaining({ [kind]: expect.anything() as unknown })])
    at(kind).unwrap()!()
    expect(saved()).toEqual(opened)
  })

  test('moves the steps themselves if there is no flow, and keeps the selection', async () => {
    const { at, saved, tree, form } = editedTree(PLAIN)
    at('a').move('down')!()
    expect([saved().steps!.map(({ name }) => name), saved().flow, tree.draft.selected]).toEqual([
      ['b', 'a', 'c'],
      undefined,
      1,
    ])
    await nextTick()
    setOnce(form, form.steps[1]!, 'teardown')
    await nextTick()
    expect(saved().steps![tree.draft.selected]).toMatchObject({ name: 'a', once: 'teardown' })
  })

  test('moves a step through blocks, branches and sections', () => {
    const { at, row, saved } = editedTree(BUY)
    const parents = (['down', 'down', 'down', 'in', 'out', 'down'] as const).map((direction) => {
      at('audit').move(direction)!()
      return nameOf(row('audit').parent!)
    })
    expect(parents).toEqual(['else', 'else', 'iterations', 'else', 'iterations', 'teardown'])
    expect(
      saved()
        .steps!.filter(({ once }) => once === 'teardown')
        .map(({ name }) => name),
    ).toEqual(['audit', 'clean'])
  })

  test('takes thresholds along to another scenario, and renames what is taken there', () => {
    const { at, row, saved } = editedTree(SHOP)
    at('transaction').drop(row('home'), 'after')!()
    expect(saved().scenarios).toMatchObject({
      buy: { thresholds: ['audit: errors<1%'] },
      browse: {
        flow: ['home', { transaction: 'checkout', do: ['order', 'pay 2'] }, 'pay'],
        thresholds: ['checkout: p95<200ms'],
      },
    })
  })

  test('keeps the saved token of a step that moves to another scenario', () => {
    const auth = { type: 'bearer', token: 'a-secret-token' }
    const { at, row, form, opened, saved } = editedTree({
      scenarios: { one: PLAIN, two: { load, steps: [step('own', { auth })] } },
    })
    form.scenarios[1]!.steps[0]!.auth!.token = MASK
    at('own').drop(row('c'), 'after')!()
    expect(unmasked(saved(), opened)).toMatchObject({ scenarios: { one: { steps: [{}, {}, {}, { auth }] } } })
  })

  test('copies to another task', () => {
    editedTree(SHOP).at('transaction').copy()!()
    const { at, outline } = editedTree(PLAIN)
    at('a').paste()!()
    expect(outline()).toBe('iterations(a transaction(order pay) b c)')
  })

  test('selects across sections, and pastes each part into its section', () => {
    const from = editedTree(BUY)
    const selected = (): string[] => from.tree.selection.value.map(nameOf)
    from.at('login', 'order')
    expect(selected()).toEqual(['login', 'transaction'])
    navigate(from.tree, 'mod+a')
    expect(selected()).toEqual(['seed', 'login', 'transaction', 'if', 'clean'])
    new TreeEdits(from.tree).copy()!()
    const to = editedTree(PLAIN)
    to.at('a').paste()!()
    expect(to.outline()).toBe(
      'setup(seed) user(login) iterations(a transaction(order pay) if(audit else(pay)) b c) teardown(clean)',
    )
    from.at('user', 'if').remove()!()
    expect(from.outline()).toBe('setup(seed) iterations teardown(clean)')
  })

  test('keeps a step in all its places while its name is typed', () => {
    const { at, form, saved } = editedTree(PLAIN)
    at('a').useAgain()!()
    for (const name of ['', 'b', 'buy']) rename(form, form.steps[0]!, name)
    expect(saved().flow).toEqual(['buy', 'buy', 'b', 'c'])
  })

  test('renames and removes thresholds with their transaction or step', () => {
    const { at, row, form, saved } = editedTree(BUY)
    for (const name of ['', 'till']) rename(form, row('transaction').node, name)
    at('if').remove()!()
    expect(saved().thresholds).toEqual(['till: p95<200ms'])
  })

  test('keeps the weights when a weighted step is wrapped', () => {
    const { at, saved } = editedTree({ load, stepOrder: 'weighted', steps: [step('a', { weight: 3 }), step('b')] })
    at('a').wrap('repeat')!()
    expect(saved().flow).toEqual([
      {
        choose: [
          { weight: 3, do: [{ repeat: 2, do: ['a'] }] },
          { weight: 1, do: ['b'] },
        ],
      },
    ])
  })

  test('finds the row of a problem', () => {
    const { at, form, tree } = editedTree(SHOP)
    at('login').toggle()!()
    const parsed = parseTaskSpec(specInput(form))
    expect(parsed.ok || parsed.problems.map(({ path }) => nameOf(rowFinder(tree.rows.value)(path)!))).toEqual(['if'])
  })

  test('skips collapsed rows with the arrow keys', () => {
    const { at, tree } = editedTree(BUY)
    at('order')
    const names = ['ArrowLeft', 'ArrowLeft', 'ArrowDown', 'ArrowRight', 'End'].map(
      (key) => navigate(tree, key) && nameOf(tree.current.value!),
    )
    expect(names).toEqual(['transaction', 'transaction', 'if', 'audit', 'clean'])
  })

  test.each([1, 2, 3])('stays whole under random edits, which can all be undone and redone (seed %i)', async (seed) => {
    const { tree, form, saved, opened } = editedTree(SHOP)
    const [edits, history] = [new TreeEdits(tree), editHistory(form)]
    let drawn = 0
    const anyOf = <T>(list: readonly T[]): T => list[Math.floor(seededRandom(seed, drawn++) * list.length)]!
    for (let i = 0; i < 80; i++) {
      tree.select(anyOf(tree.rows.value).key, anyOf(tree.rows.value).key)
      anyOf([
        ...(['addStep', 'useAgain', 'unwrap', 'toggle', 'duplicate', 'cut', 'paste', 'remove'] as const).map((name) =>
          edits[name](),
        ),
        edits.wrap(anyOf(BLOCKS)),
        edits.addBranch(anyOf(['else', 'choice'])),
        edits.move(anyOf(['up', 'down', 'in', 'out'])),
        edits.drop(anyOf(tree.rows.value), anyOf(['before', 'inside', 'after'])),
      ])?.()
      await nextTick()
      const rows = tree.rows.value
      const { flow, steps } = tree.current.value!.form
      const misplaced = rows.filter(({ kind, parent, node }) =>
        kind === 'else'
          ? parent!.node.children.at(-1) !== node
          : !(node.kind in flow) && !canHold(parent!.node.kind, node.kind),
      )
      expect(misplaced.map(nameOf)).toEqual([])
      expect(new Set(rows.map(({ key }) => key)).size).toBe(rows.length)
      expect(new Set(stepsOf(allNodes(flow)))).toEqual(new Set(steps.keys()))
    }
    const edited = specInput(form)
    while (history.steps.past.length > 0) history.undo()
    expect(saved()).toEqual(opened)
    while (history.steps.future.length > 0) history.redo()
    expect(specInput(form)).toEqual(edited)
  })
})
