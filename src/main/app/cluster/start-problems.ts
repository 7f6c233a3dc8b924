import type { Problem } from '../../../shared/errors.ts'
import { callsGrpc } from '../../../shared/task/protocol.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { selectorProblems } from '../../engine/request/selector-problems.ts'
import { seriesThresholdProblems } from '../../../shared/task/thresholds/series-problems.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'

/**
 * Mistakes in a task that its schema cannot find: thresholds without their monitor, invalid selectors, and gRPC calls
 * that do not fit their service.
 */
export async function startProblems(task: TaskSpec): Promise<Problem[]> {
  const workloads = workloadsIn(task).map(({ name, spec }) => ({ at: name && `scenarios.${name}.`, spec }))
  const found = workloads
    .filter(({ spec }) => callsGrpc(spec))
    .map(async ({ at, spec }) => {
      const { grpcProblems } = await import('../../engine/request/grpc-problems.ts')
      return (await grpcProblems(spec)).map((problem) => ({ ...problem, path: `${at}${problem.path}` }))
    })
  const ofSelectors = workloads.flatMap(({ at, spec }) =>
    selectorProblems(spec).map((problem) => ({ ...problem, path: `${at}${problem.path}` })),
  )
  return [...seriesThresholdProblems(task), ...ofSelectors, ...(await Promise.all(found)).flat()]
}
