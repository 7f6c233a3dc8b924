import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { needsScriptRights } from '../../../shared/task/code.ts'
import { foreignCodeError, openConsoleError } from '../../../shared/task/running/foreign-code.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { nodeGuard } from '../../api/target-guard.ts'
import type { NodeLimits } from '../../node/common/driver.ts'

export interface NodeRights {
  /** Whether the node executes the code of runs that others have started. */
  allowScripts: boolean
  /** See {@link barsOwnCode}. */
  barsOwnCode?: boolean
  allowedHosts: (runId: string) => Promise<readonly string[]>
  limits?: Pick<NodeLimits, 'ownRunsOnly'>
  /** The runs that this process has started. A worker has none. */
  ownRuns?: { has(runId: string): boolean; hasForeignCode(runId: string): boolean }
}

interface Process {
  options: { isOpenToOthers?: boolean; cluster?: { node: { allowScripts: boolean } } | undefined }
  backend: { mode: 'local' | 'redis' }
}

/** Whether even the code of its own tasks needs `--allow-scripts`: in a cluster, if other machines can open its console. */
export function barsOwnCode({ options, backend }: Process): boolean {
  return options.isOpenToOthers === true && backend.mode === 'redis' && options.cluster?.node.allowScripts !== true
}

/**
 * Returns the check that every node of a cluster makes before it takes a run, whether it is a worker, a console, the app
 * or a command. The check throws AppError for code that the node must not execute, and for a target that it must not load.
 */
export function requiringRights(rights: NodeRights): (spec: TaskSpec, runId: string) => Promise<void> {
  const { allowScripts, allowedHosts, limits, ownRuns } = rights
  return async (spec, runId) => {
    if (ownRuns?.has(runId) === true) {
      if (rights.barsOwnCode === true && needsScriptRights(spec)) throw openConsoleError()
      if (ownRuns.hasForeignCode(runId) && needsScriptRights(spec)) throw foreignCodeError()
    } else if (limits?.ownRunsOnly === true) throw new AppError('conflict', msg('admission.ownRunsOnly'))
    else if (!allowScripts && needsScriptRights(spec)) {
      const reason = msg(spec.script === undefined ? 'admission.noCode' : 'admission.noScripts')
      throw new AppError('conflict', reason, { hint: msg('admission.allowScripts') })
    }
    await nodeGuard(() => allowedHosts(runId))(spec)
  }
}
