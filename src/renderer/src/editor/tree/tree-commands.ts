import { keys } from '../../composables/use-keys.ts'
import type { TextKey } from '../../locales/index.ts'
import { ACTIONS, BLOCKS } from '../steps/flow-form.ts'
import type { Edit, TreeEdits } from './tree-edits.ts'

/** The commands of the tree, for its menus, its keys and the list of shortcuts. */

export interface TreeCommand {
  label: TextKey
  edit: (edits: TreeEdits) => Edit
  /** As `comboOf` writes them. The first is shown. */
  combos?: string[]
  /** The user goes on in the form of the row. */
  opens?: 'form' | 'name'
  /** It only leads to this menu. */
  menu?: MenuName
  testId?: string
}

export type MenuName = 'add' | 'wrap' | 'more'

export const ADD_STEP: TreeCommand = {
  label: 'steps.add',
  edit: (edits) => edits.addStep(),
  combos: ['s'],
  testId: 'add-step',
  opens: 'form',
}

export const ADD_SCENARIO: TreeCommand = {
  label: 'tree.scenario',
  edit: (edits) => edits.addScenario(),
  opens: 'form',
  testId: 'add-scenario',
}

export const MENUS: Record<MenuName, TreeCommand[]> = {
  add: [
    { ...ADD_STEP, label: 'steps.step' },
    ...[...BLOCKS, ...ACTIONS].map((kind): TreeCommand => ({
      label: `tree.${kind}`,
      edit: (edits) => edits.addBlock(kind),
      opens: 'form',
    })),
    { label: 'tree.else', edit: (edits) => edits.addBranch('else') },
    { label: 'tree.choice', edit: (edits) => edits.addBranch('choice'), opens: 'form' },
    ADD_SCENARIO,
  ],
  wrap: BLOCKS.map((kind) => ({ label: `tree.${kind}`, edit: (edits) => edits.wrap(kind), opens: 'form' })),
  more: [
    { label: 'steps.rename', edit: (edits) => edits.rename(), combos: ['F2'], opens: 'name' },
    { label: 'tree.toggle', edit: (edits) => edits.toggle(), combos: ['d'] },
    { label: 'steps.duplicate', edit: (edits) => edits.duplicate(), combos: ['mod+d'] },
    { label: 'tree.useAgain', edit: (edits) => edits.useAgain() },
    { label: 'tree.makeOnce', edit: (edits) => edits.oncePerUser() },
    { label: 'tree.cut', edit: (edits) => edits.cut(), combos: ['mod+x'] },
    { label: 'tree.copy', edit: (edits) => edits.copy(), combos: ['mod+c'] },
    { label: 'tree.paste', edit: (edits) => edits.paste(), combos: ['mod+v'] },
    { label: 'steps.up', edit: (edits) => edits.move('up'), combos: ['alt+ArrowUp'] },
    { label: 'steps.down', edit: (edits) => edits.move('down'), combos: ['alt+ArrowDown'] },
    { label: 'tree.in', edit: (edits) => edits.move('in'), combos: ['alt+ArrowRight'] },
    { label: 'tree.out', edit: (edits) => edits.move('out'), combos: ['alt+ArrowLeft'] },
    {
      label: 'tree.wrap',
      edit: (edits) => BLOCKS.map((kind) => edits.wrap(kind)).find(Boolean) ?? null,
      menu: 'wrap',
      testId: 'tree-wrap',
    },
    { label: 'tree.unwrap', edit: (edits) => edits.unwrap(), combos: ['u'] },
    { label: 'editor.remove', edit: (edits) => edits.remove(), combos: ['Delete', 'Backspace'] },
  ],
}

export const MENU_KEYS: Partial<Record<string, MenuName>> = { a: 'add', w: 'wrap', m: 'more' }

export function commandFor(combo: string): TreeCommand | undefined {
  return [ADD_STEP, ...MENUS.more].find(({ combos }) => combos?.includes(combo))
}

const ARROWS: Record<string, string> = { ArrowUp: '↑', ArrowDown: '↓', ArrowRight: '→', ArrowLeft: '←' }

export function keysOf({ combos: [combo = ''] = [] }: TreeCommand): string {
  const [key = '', modifier] = combo.split('+').toReversed()
  const name = ARROWS[key] ?? (key.length === 1 ? key.toUpperCase() : key)
  return modifier === 'mod' ? keys(name) : modifier === 'alt' ? `Alt+${name}` : name
}

export const TREE_SHORTCUTS: [keys: string, label: TextKey][] = [
  ['↑ ↓ ← →', 'tree.keys.arrows'],
  [`Shift+↑ ↓, ${keys('A')}`, 'tree.keys.several'],
  ['Enter, Esc', 'tree.keys.form'],
  ['A, W, M', 'tree.keys.menus'],
  ...[ADD_STEP, ...MENUS.more]
    .filter(({ combos }) => combos)
    .map((command): [string, TextKey] => [keysOf(command), command.label]),
]
