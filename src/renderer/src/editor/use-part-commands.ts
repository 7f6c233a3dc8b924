import { useCommandItems, useCommands } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'
import type { Draft } from './draft/draft.ts'
import { TreeEdits, type Edit } from './tree/tree-edits.ts'
import { prefixOf } from './tree/tree-rows.ts'
import type { TreeState } from './tree/tree-state.ts'

/** Offers the commands that lead to a part of the task, or add one, from every page of the editor. */
export function usePartCommands(draft: Draft, tree: TreeState, jumpTo: (taskPath: string) => Promise<void>): void {
  const { t } = useText()
  const edits = new TreeEdits(tree)
  useCommands({
    thresholds: () => jumpTo('thresholds'),
    accounts: { run: () => jumpTo('data'), when: () => draft.form.script === null },
  })

  function adding(label: string, edit: Edit, pathOfField: () => string) {
    const run = (): void => {
      edit?.()
      void jumpTo(pathOfField())
    }
    return { label, disabled: edit === null, run }
  }
  useCommandItems(() =>
    tree.current.value === undefined
      ? []
      : [
          adding(t('steps.add'), edits.addStep(), () => draft.taskPath('request.url')),
          adding(t('scenarios.add'), edits.addScenario(), () => prefixOf(draft).slice(0, -1)),
        ],
  )
}
