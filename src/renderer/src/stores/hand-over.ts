import { defineStore } from 'pinia'
import { shallowRef } from 'vue'
import type { MovedTask } from '../../../shared/contract/project.ts'
import type { ListedTask } from '../../../shared/task/lists/listed-task.ts'

export interface AskedMove {
  own: readonly ListedTask[]
  ofOthers: readonly ListedTask[]
}

/** The dialogs that say what a task needs on another machine. They outlive the row that has opened them. */
export const useHandOver = defineStore('handOver', () => ({
  /** The id of the task that is being handed over. */
  taskId: shallowRef<string | null>(null),
  /** The tasks that wait for the user's consent to their move to the project folder. */
  asked: shallowRef<AskedMove | null>(null),
  /** The tasks that have just been moved to the project folder. */
  moved: shallowRef<readonly MovedTask[]>([]),
}))
