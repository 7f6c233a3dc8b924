import { useRouter } from 'vue-router'
import type { MenuItem } from '../composables/menu-item.ts'
import { useCommandItems } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'
import { useNotices } from '../stores/notices.ts'
import type { TargetKind } from '../../../shared/contract/recording.ts'
import { AT_START, recordRoute } from '../stores/record-target.ts'
import type { Draft } from './draft/draft.ts'
import { nodesIn } from './steps/flow-form.ts'
import { withParents, type TreeRow } from './tree/tree-rows.ts'
import type { TreeState } from './tree/tree-state.ts'

const ITEMS = {
  add: [
    ['steps', 'record.stepsHere'],
    ['scenario', 'record.scenario'],
  ],
  more: [['version', 'record.again']],
} as const

/**
 * Returns the items for a menu of the tree that start a recording into this task, and offers them in the palette.
 * @param jump focuses a field with a problem.
 */
export function useRecordItems(draft: Draft, { current }: TreeState, jump: (path: string) => void) {
  const [router, notices, { t }] = [useRouter(), useNotices(), useText()]

  async function record(as: TargetKind): Promise<void> {
    const row = current.value!
    const [scenario = '', after] = [row.scenario?.name.trim(), as === 'steps' ? placeOf(row) : '']
    try {
      const task = await draft.flush()
      if (task !== null) return void (await router.push(recordRoute({ as, task, scenario, after })))
      draft.showAll = true
      jump(draft.problems[0]?.path ?? '')
    } catch (error) {
      notices.showError(error)
    }
  }

  function itemsOf(menu: keyof typeof ITEMS): MenuItem[] {
    if (draft.form.script !== null || !(draft.scenario || draft.workload.stepwise)) return []
    return ITEMS[menu].map(([as, label]) => ({ label: t(label), run: () => void record(as) }))
  }
  useCommandItems(() => [...itemsOf('add'), ...itemsOf('more')])
  return itemsOf
}

/** The transaction or step of the selected row. New steps cannot go between those of a transaction. */
function placeOf(row: TreeRow): string {
  const around = withParents(row)
  if (around.some(({ kind }) => kind === 'setup' || kind === 'user' || kind === 'refresh')) return AT_START
  if (row.path === '' || row.path === 'flow') return ''
  const isNamed = ({ kind }: { kind: string }): boolean => kind === 'transaction' || kind === 'step'
  const node = around.findLast(isNamed)?.node ?? nodesIn([row.node]).find(isNamed)
  return (node?.kind === 'step' ? row.form.steps[node.step]?.name : node?.value)?.trim() ?? ''
}
