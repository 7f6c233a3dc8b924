import type { NodeInfo } from '../../../shared/cluster/cluster.ts'
import { AppError, problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { keptTogether, type KeptTogether } from '../../../shared/task/scenarios/kept-together.ts'
import { userReuse } from '../../../shared/task/scenarios/scenario-users.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import type { Starter, TaskSpec } from '../../../shared/task/task.ts'
import { compiledOf } from '../../script/load/compiled-scripts.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import { hasScenarios } from '../../../shared/task/parts.ts'

/** Keeps the scenarios that pass values to each other on one node, and says so. Throws AppError if that is impossible. */
export async function starterOf(
  spec: TaskSpec,
  nodeId: string,
  senders: readonly NodeInfo[],
  warnings: Problem[],
): Promise<Starter> {
  const together = spec.script === undefined ? keptTogether(spec) : await keptForUsers(spec, spec.script)
  const { scenarios, isForTeardown } = together
  if (isForTeardown && !senders.some(({ id }) => id === nodeId))
    throw new AppError('cannot-start', msg('start.teardownApart'), { hint: msg('start.teardownApart.hint') })
  if (senders.length > 1 && scenarios.length > 0) {
    const machine = msg(isForTeardown ? 'start.together.here' : 'start.together.any')
    const names = scenarios.join(', ')
    const ofSteps = names === '' ? msg('start.together', { machine }) : msg('start.together.of', { machine, names })
    warnings.push(problem('', spec.script === undefined ? ofSteps : msg('start.together.users', { names })))
  }
  return { nodeId, ...(scenarios.length > 0 && { together }) }
}

/** The scenarios of a script that have the same users, if these keep values. Their variables cannot leave a node. */
async function keptForUsers(spec: TaskSpec, script: ScriptSpec): Promise<KeptTogether> {
  const all = hasScenarios(spec) ? workloadsIn(spec) : []
  const specs = all.map((one) => one.spec)
  const names = all.filter((_, index) => userReuse(specs, index) !== undefined).map(({ name }) => name)
  return { scenarios: names.length > 0 && (await compiledOf(script)).keepsValues ? names : [], isForTeardown: false }
}
