import { formatDuration } from '../../duration.ts'
import { changingResult, problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/flow.ts'
import { joinPath } from '../../plain-input.ts'
import { sendingEndMs } from '../load/run-rates.ts'
import { workloadsIn } from '../scenarios/scenarios.ts'
import type { TaskSpec } from '../task.ts'
import { taskLoad } from '../workload/task-load.ts'
import { endsByTime, momentsIn, queueUses, timesOfMoment } from '../steps/with-others.ts'

/** Names the queues that lack one side, and the moments that the run does not measure. @param spec as it is executed. */
export function waitingWarnings(spec: TaskSpec): Problem[] {
  const workloads = workloadsIn(spec).map(({ name, spec: own }) => ({
    own,
    path: joinPath(name === '' ? '' : joinPath('scenarios', name), own.flow === undefined ? 'steps' : 'flow'),
  }))
  const uses = workloads.flatMap(({ own, path }) => queueUses(own).map((use) => ({ ...use, path })))
  const ofQueues = uses
    .filter(({ queue, does }) => uses.every((other) => other.queue !== queue || other.does === does))
    .map(({ queue, does, path }) =>
      does === 'take'
        ? changingResult(problem(path, msg('queue.neverFilled', { queue })))
        : problem(path, msg('queue.neverTaken', { queue })),
    )
  return [...ofQueues, ...workloads.flatMap(({ own, path }) => momentWarnings(own, path))]
}

function momentWarnings(spec: TaskSpec, path: string): Problem[] {
  return momentsIn(spec.flow).flatMap((moment) => {
    const { load } = taskLoad(spec)
    const { atMs, everyMs } = timesOfMoment(moment)
    const [at, endMs] = [moment.pauseUntil, endsByTime(spec) && !spec.load.after ? sendingEndMs(load, null) : Infinity]
    if (atMs >= endMs) return changingResult(problem(path, msg('moment.afterEnd', { at, end: formatDuration(endMs) })))
    return atMs < load.warmupMs && everyMs === Infinity
      ? changingResult(problem(path, msg('moment.notMeasured', { at, start: formatDuration(load.warmupMs) })))
      : []
  })
}
