import { reactive } from 'vue'
import { specInput, taskForm } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { TreeEdits } from '../../../../src/renderer/src/editor/tree/tree-edits.ts'
import type { TreeRow } from '../../../../src/renderer/src/editor/tree/tree-rows.ts'
import { createTreeState, type TreeDraft } from '../../../../src/renderer/src/editor/tree/tree-state.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

export const load = { connections: 1, duration: '1s' }

export function step(name: string, more: object = {}): object {
  return { name, request: { url: `http://localhost/${name}` }, ...more }
}

export function nameOf({ kind, scenario, form, node }: TreeRow): string {
  return kind === 'scenario' ? scenario!.name : (form.steps[node.step]?.name ?? kind)
}

/** Opens a task in the tree. Rows are named after their step or scenario, or else their kind. */
export function editedTree(task: object) {
  const opened = requireTaskSpec(task)
  const form = reactive(taskForm(opened))
  const draft: TreeDraft = reactive({
    form,
    problems: [],
    place: 0,
    selected: 0,
    selectScenario: (place: number) => void Object.assign(draft, { place, selected: 0 }),
  })
  const tree = createTreeState(draft)
  const row = (name: string): TreeRow => tree.rows.value.find((one) => nameOf(one) === name)!
  const textOf = (rows: TreeRow[]): string =>
    rows.map((one) => nameOf(one) + (one.children.length > 0 ? `(${textOf(one.children)})` : '')).join(' ')
  return {
    opened,
    form,
    tree,
    row,
    /** Selects a row, or all up to a neighbour. */
    at: (name: string, last = name): TreeEdits => {
      tree.select(row(name).key, row(last).key)
      return new TreeEdits(tree)
    },
    outline: () => textOf(tree.rows.value.filter(({ parent }) => parent === null)),
    saved: () => requireTaskSpec(specInput(form)),
  }
}
