import type { MessageData } from '../../../shared/messages/message.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import type { PreparedTask } from '../../../shared/task/running/prepared-task.ts'
import type { App } from '../app.ts'
import { SOCKETS_NOTICE } from '../cluster/socket-check.ts'
import { withSearchPeak } from '../../api/search-peak.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { searchInput } from './search-flags.ts'
import type { SingleTask } from './run-watch.ts'

export interface FollowedSearch {
  /** Also resolves after a stop. Rejects if the search cannot start. */
  ended: Promise<CapacityView>
  stop: () => Promise<unknown>
  close(): void
}

/** Adds the highest load that the flags of a search announce. Throws AppError `bad-input` for wrong ones. */
export function preparedSearch(task: PreparedTask, flags: RunFlags): PreparedTask {
  return withSearchPeak(task, searchInput(task.spec, flags))
}

/** Starts the capacity search or sweep of a command or of the library. */
export function followSearch(
  app: App,
  { id, prepared }: SingleTask,
  flags: RunFlags,
  listener: { view(view: CapacityView): void; warning(sentence: MessageData): void },
): FollowedSearch {
  const { promise, resolve } = Promise.withResolvers<CapacityView>()
  const offViews = app.on('capacity:changed', (view) => {
    listener.view(view)
    if (view.status !== 'running') resolve(view)
  })
  const offNotices = app.on('notice', ({ id, sentence }) => id.startsWith(SOCKETS_NOTICE) && listener.warning(sentence))
  const started = app.runner.search({ ...searchInput(prepared.spec, flags), id }, prepared)
  return {
    ended: started.then(() => promise),
    stop: async () => app.api['capacity.stop']({ id: (await started).id }),
    close() {
      offViews()
      offNotices()
    },
  }
}
