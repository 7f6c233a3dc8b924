import { useBridge } from '../stores/bridge.ts'
import { useEnvironments } from '../stores/environments.ts'
import { useHandOver } from '../stores/hand-over.ts'
import { useNotices } from '../stores/notices.ts'
import type { MovedTask, PossibleMove } from '../../../shared/contract/project.ts'
import type { ListedTask } from '../../../shared/task/lists/listed-task.ts'

/** Opens and closes the project folder, and moves stored tasks into it. */
export function useProjectActions() {
  const [bridge, notices, environments, handOver] = [useBridge(), useNotices(), useEnvironments(), useHandOver()]

  /** Asks first if other people have created some of them. */
  async function move(tasks: readonly ListedTask[]): Promise<void> {
    const { ofOthers: ids } = await bridge.invoke('project.planMove', { ids: tasks.map(({ id }) => id) })
    const { own = [], ofOthers } = Object.groupBy(tasks, ({ id }) => (ids.includes(id) ? 'ofOthers' : 'own'))
    if (ofOthers === undefined) await moveNow(own)
    else handOver.asked = { own, ofOthers }
  }

  /** A task that cannot be moved does not hold up the others. */
  async function moveNow(tasks: readonly ListedTask[]): Promise<void> {
    handOver.asked = null
    const moved: MovedTask[] = []
    for (const { id } of tasks)
      await bridge
        .invoke('project.move', { id, ...environments.choice })
        .then((task) => moved.push(task), notices.showError)
    handOver.moved = moved
  }

  return {
    open: (): void => void bridge.invoke('project.open', {}).catch(notices.showError),
    openRecent: (recent: string): void => void bridge.invoke('project.open', { recent }).catch(notices.showError),
    close: (): void => void bridge.invoke('project.close', {}).catch(notices.showError),
    move: (tasks: readonly ListedTask[]): void => void move(tasks).catch(notices.showError),
    moveNow,
    link: ({ from, to }: PossibleMove, isSame: boolean): void =>
      void bridge.invoke('project.link', { from, to, isSame }).catch(notices.showError),
  }
}
