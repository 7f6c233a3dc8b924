import { useBridge } from '../stores/bridge.ts'
import { useEnvironments } from '../stores/environments.ts'
import { useHandOver } from '../stores/hand-over.ts'
import { useNotices } from '../stores/notices.ts'
import type { MovedTask, PossibleMove } from '../../../shared/contract/project.ts'
import type { Task } from '../../../shared/task/task.ts'

/** Opens and closes the project folder, and moves stored tasks into it. */
export function useProjectActions() {
  const [bridge, notices, environments, handOver] = [useBridge(), useNotices(), useEnvironments(), useHandOver()]

  /** A task that cannot be moved does not hold up the others. */
  async function move(tasks: readonly Task[]): Promise<void> {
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
    move,
    link: ({ from, to }: PossibleMove, isSame: boolean): void =>
      void bridge.invoke('project.link', { from, to, isSame }).catch(notices.showError),
  }
}
