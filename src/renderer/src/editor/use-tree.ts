import { computed, shallowRef, watch, type Ref } from 'vue'
import type { TaskSpec } from '../../../shared/task/task.ts'
import type { Draft } from './draft/draft.ts'
import { prefixOf, rowFinder } from './tree/tree-rows.ts'
import { createTreeState } from './tree/tree-state.ts'
import { pathReader } from './tree/tried-path.ts'
import type { Attempt } from './try/use-attempt.ts'

/** Connects the tree with the rest of the editor. @param attempt the last "Try once". */
export function useTree(draft: Draft, attempt: Readonly<Ref<Attempt | null>>) {
  const tree = createTreeState(draft)
  const readPath = shallowRef<ReturnType<typeof pathReader>>()
  const triedRows = computed(() => (attempt.value?.result ? readPath.value?.(attempt.value.result) : undefined))
  const ownRows = computed(() => tree.rows.value.filter(({ place }) => place === draft.place))

  watch(
    () => draft.openings,
    () => {
      tree.collapsed.clear()
      tree.showStep()
      draft.selected = ownRows.value.find(({ kind }) => kind === 'step')?.node.step ?? 0
    },
    { flush: 'sync' },
  )

  // A version from elsewhere numbers its rows anew, so the key of the selected row may belong to another step.
  watch(
    () => draft.document?.steps.past.at(-1),
    (step) => step?.isOutside === true && tree.showStep(),
    { flush: 'sync' },
  )

  // Selects the first step that failed. Errors and questions are shown beside a step too.
  watch(attempt, (ended) => {
    if (ended === null) return
    const failed = ownRows.value.find(({ kind, node }) => kind === 'step' && triedRows.value?.get(node)?.hasFailed)
    if (failed !== undefined) tree.select(failed.key)
    else if (ended.result === null) tree.showStep()
  })

  /** To be called when a task is sent. */
  function expectPath(spec: TaskSpec): void {
    readPath.value = pathReader(ownRows.value, spec.scenarios?.[draft.scenario?.name.trim() ?? ''] ?? spec)
  }

  /** Selects the row whose form has a field. @param path in the selected scenario. */
  function revealRow(path: string): void {
    const isOfList = /^(flow\b|steps$|scenario\.name$|scenarios$)/.test(path)
    const row = isOfList ? (rowFinder(tree.rows.value)(prefixOf(draft) + path) ?? ownRows.value[0]) : undefined
    if (row !== undefined) {
      tree.select(row.key)
      draft.page = 'request'
    } else if (/^(task\.)?(request|steps|checks)\b/.test(path) && tree.current.value?.kind !== 'step') tree.showStep()
  }

  return { tree, triedRows, expectPath, revealRow }
}
