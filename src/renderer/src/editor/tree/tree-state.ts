import { computed, reactive, ref, shallowRef, watch, type ComputedRef, type Ref } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'
import { problemsByRow, treeRows, withParents, type TreeForm, type TreeRow } from './tree-rows.ts'
import { isSection } from '../steps/flow-form.ts'
import type { Arrival } from './carried-parts.ts'

/** What the tree needs of the editor's state. */
export interface TreeDraft {
  /** Of the task, once it is saved. */
  id?: string | null
  form: TreeForm
  problems: readonly Problem[]
  warnings?: readonly Problem[]
  /** Indexes of the selected scenario and step. */
  place: number
  selected: number
  selectScenario: (index: number) => void
}

export interface TreeState {
  draft: TreeDraft
  rows: ComputedRef<TreeRow[]>
  /** The rows that are not inside a collapsed one. */
  visible: ComputedRef<TreeRow[]>
  /** The row whose form is shown. Undefined for a script without scenarios. */
  current: ComputedRef<TreeRow | undefined>
  /** The current row, or all rows from the anchor to it. */
  selection: ComputedRef<TreeRow[]>
  problems: ComputedRef<Map<string, Problem[]>>
  warnings: ComputedRef<Map<string, Problem[]>>
  /** What came along with the parts that were last pasted or moved. */
  arrivals: Ref<Arrival[]>
  collapsed: Set<string>
  /** Key of the row at which a selection of several rows began. */
  anchor: Ref<string | null>
  select: (key: string, anchor?: string | null) => void
  /** Selects the row of the draft's step. */
  showStep: () => void
}

/** Manages which rows are selected and collapsed. Other parts of the editor select through the draft. */
export function createTreeState(draft: TreeDraft): TreeState {
  const rows = computed(() => treeRows(draft.form))
  const collapsed = reactive(new Set<string>())
  /** The row that was selected in the tree. It counts as long as the draft has the same scenario and step. */
  const chosen = shallowRef<{ key: string; step: number } | null>(null)
  const anchor = ref<string | null>(null)
  const current = computed(() => {
    const own = rows.value.filter(({ place }) => place === draft.place)
    const key = chosen.value?.step === draft.selected ? chosen.value.key : null
    return (
      own.find((row) => row.key === key) ??
      own.find(({ node }) => node.step === draft.selected) ??
      own.findLast(({ kind }) => kind === 'step' || kind === 'scenario') ??
      rows.value.at(-1)
    )
  })
  const selection = computed(() => between(rows.value, current.value, anchor.value))

  function select(key: string, from: string | null = null): void {
    const row = rows.value.find((one) => one.key === key)
    if (row === undefined) return
    if (row.place !== draft.place) draft.selectScenario(row.place)
    draft.selected = row.kind === 'step' ? row.node.step : Math.min(draft.selected, row.form.steps.length - 1)
    chosen.value = { key, step: draft.selected }
    anchor.value = from
    for (const parent of withParents(row.parent)) collapsed.delete(parent.key)
  }

  // Edits change the index of a step, and undo can remove the selected row.
  watch(
    [() => current.value?.key, () => current.value?.node.step, () => chosen.value === null],
    ([key]) => key !== undefined && select(key, key === chosen.value?.key ? anchor.value : null),
    { immediate: true },
  )

  return {
    draft,
    rows,
    current,
    selection,
    collapsed,
    anchor,
    select,
    visible: computed(() => rows.value.filter((row) => !withParents(row.parent).some(({ key }) => collapsed.has(key)))),
    problems: computed(() => problemsByRow(rows.value, draft.problems)),
    warnings: computed(() => problemsByRow(rows.value, draft.warnings ?? [])),
    arrivals: shallowRef([]),
    showStep: () => void (chosen.value = null),
  }
}

/** The outermost rows from one row to another of the same scenario. These can be in several sections. */
function between(rows: readonly TreeRow[], row: TreeRow | undefined, anchor: string | null): TreeRow[] {
  const other = rows.find(({ key, place }) => key === anchor && place === row?.place)
  if (row === undefined || other === undefined || other === row) return row === undefined ? [] : [row]
  const [around, aroundOther] = [withParents(row), withParents(other)]
  const block = withParents(row.parent).find((one) => !isHeading(one) && one !== other && aroundOther.includes(one))
  const level = block?.children ?? outermostRows(rows, row.place)
  // A heading stands for its content.
  const ends = level.filter((one) =>
    [around, aroundOther].some((chain) => chain.includes(one) || withParents(one).includes(chain[0]!)),
  )
  return ends.length === 0 ? [row] : level.slice(level.indexOf(ends[0]!), level.indexOf(ends.at(-1)!) + 1)
}

/** The blocks and steps of a scenario that are in no block. */
export function outermostRows(rows: readonly TreeRow[], place: number): TreeRow[] {
  return rows.filter((row) => row.place === place && !isHeading(row) && isHeading(row.parent!))
}

function isHeading({ kind }: TreeRow): boolean {
  return kind === 'scenario' || isSection(kind)
}
