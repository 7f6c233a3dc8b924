import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import type { PossibleMove } from '../../../shared/contract/project.ts'
import type { Task } from '../../../shared/task/task.ts'

/** Opens and closes the project folder, and moves stored tasks into it. */
export function useProjectActions() {
  const [bridge, notices, { t }] = [useBridge(), useNotices(), useText()]

  /** A task that cannot be moved does not hold up the others. */
  async function move(tasks: readonly Task[]): Promise<void> {
    let n = 0
    for (const { id } of tasks) await bridge.invoke('project.move', { id }).then(() => n++, notices.showError)
    if (n > 0) notices.show({ level: 'info', text: t('folder.moved', { n }) }, UNDO_MS)
  }

  return {
    open: (): void => void bridge.invoke('project.open', {}).catch(notices.showError),
    close: (): void => void bridge.invoke('project.close', {}).catch(notices.showError),
    move,
    link: ({ from, to }: PossibleMove, isSame: boolean): void =>
      void bridge.invoke('project.link', { from, to, isSame }).catch(notices.showError),
  }
}
