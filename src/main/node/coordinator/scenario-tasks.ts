import { decorated } from '../../../shared/decorated.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { executedParts, parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import type { Task } from '../../../shared/task/task.ts'
import type { TaskStore } from '../../backend/task-store.ts'

/**
 * Wraps the task store so that the master can treat each scenario of a task as an ordinary task. Scenario runs are not
 * stored, because their parent run contains their results. Only the parent run reports its state. Stopping one
 * scenario, for example because a threshold failed, stops all of them.
 */
export function withScenarioTasks(store: TaskStore): TaskStore {
  const scenarioTask = async (whole: { id: string; index: number }): Promise<Task | null> => {
    const task = await store.task(whole.id)
    return task === null ? null : (executedParts(task)[whole.index]?.task ?? null)
  }
  const isScenario = (id: string): boolean => parentOfPart(id) !== null
  return decorated(store, {
    task: async (id) => {
      const whole = parentOfPart(id)
      return whole === null ? store.task(id) : scenarioTask(whole)
    },
    change: async (id, event) => {
      const whole = parentOfPart(id)
      if (whole === null) return store.change(id, event)
      const runId = parentOfPart(('runId' in event && event.runId) || '')?.id
      if (event.type === 'stop')
        return store.change(whole.id, { type: 'stop', ...(runId === undefined ? {} : { runId }) })
      const task = await scenarioTask(whole)
      if (task === null) throw new AppError('not-found', msg('task.unknown', { id }))
      return task
    },
    putBack: async (task) => (isScenario(task.id) ? undefined : store.putBack(task)),
    run: async (id) => (isScenario(id) ? null : store.run(id)),
    events: async (id) => (isScenario(id) ? [] : store.events(id)),
    openRun: async (run) => (isScenario(run.id) ? undefined : store.openRun(run)),
    appendPoints: async (id, ...more) => (isScenario(id) ? undefined : store.appendPoints(id, ...more)),
    closeRun: async (id, summary) => (isScenario(id) ? undefined : store.closeRun(id, summary)),
  })
}
