import { cpus } from 'node:os'
import { texts } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import { problem } from '../../../shared/errors.ts'
import { callsGrpc } from '../../../shared/task/protocol.ts'
import { hasScript, hasSteps, iterationSpec } from '../../../shared/task/steps/steps.ts'
import type { SharedRows } from '../../data/row-table.ts'
import type { Engine, EnginePlan } from './plan.ts'
import type { TokenRenewer } from '../request/access-token.ts'
import { compileRequest } from '../request/compile-request.ts'
import { plannedUsersOf } from './thread-plans.ts'
import { ThreadCoordinator, type Lanes } from './thread-coordinator.ts'
import type { Machine } from '../threads/thread-merger.ts'
import type { ThreadSource } from '../threads/thread-supply.ts'
import { otherProgramsMeter } from '../threads/vitals.ts'
import { decideLane } from '../transport/choose-lane.ts'
import { withScopeOfRequest } from '../../../shared/task/running/connection-scope.ts'
import { uploadsOf } from '../../../shared/task/data/uploads.ts'
import { compiledOf } from '../../script/load/compiled-scripts.ts'
import { growDescriptorTable } from '../../system/descriptor-table.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/**
 * Executes every run in threads of this process. See `createEngine`.
 * @param newMachine is called for each run.
 */
export function createThreadEngine(
  supply: ThreadSource,
  allowedHosts: (runId: string) => Promise<readonly string[]>,
  newMachine: () => Machine,
): Engine {
  /** Of all runs that are being prepared, such as the scenarios of a task. */
  let comingUsers = 0
  return {
    async prepare(plan, onNote) {
      const spec = await complete(withScopeOfRequest(plan.spec))
      if (spec.script?.localFiles !== undefined)
        (await import('../../script/load/share-files.ts')).shareFiles(spec.script)
      const lanes = await lanesOf(spec)
      const allowed = await allowedHosts(plan.runId)
      const [data, tokens] = [await dataOf(spec), await tokensOf(spec, plan.requestLog, allowed)]
      const users = plannedUsersOf(plan)
      growDescriptorTable(comingUsers + users)
      const run = new ThreadCoordinator(
        { ...plan, spec },
        lanes,
        { data, allowedHosts: allowed, ...(hasScript(spec) ? { script: await compiledOf(spec.script) } : {}) },
        tokens,
        supply,
        newMachine(),
      )
      run.onLog = (text) => onNote?.(problem(spec.script?.file ?? '', text))
      comingUsers += users
      await run.ready().finally(() => (comingUsers -= users))
      return run
    },
  }
}

/** @param cores that this process may use. @param siblingsPercent see {@link otherProgramsMeter}. */
export function machineOf(cores: number, siblingsPercent: () => number): Machine {
  return { cores, hostCores: () => cpus().length, othersCpu: otherProgramsMeter(siblingsPercent) }
}

/** Leaves out the steps that run once per run. For gRPC without a descriptor, asks the server for one. */
async function complete(spec: Workload): Promise<Workload> {
  const repeated = iterationSpec(spec)
  return callsGrpc(repeated) ? (await import('../request/reflection.ts')).withDescriptor(repeated) : repeated
}

/** Few tasks have steps, so the code for them is loaded on demand. */
async function lanesOf(spec: Workload): Promise<Lanes> {
  if (hasScript(spec)) return { choice: { lane: 'http1', ...texts({ reason: msg('lane.script') }) } }
  if (hasSteps(spec)) return (await import('../iteration/choose-step-lanes.ts')).decideStepLanes(spec)
  return { choice: await decideLane(spec, compileRequest(spec)) }
}

/** Few tasks have data files, so the code for them is loaded on demand. */
async function dataOf(spec: Workload): Promise<SharedRows[]> {
  return spec.data === undefined && uploadsOf(spec).length === 0
    ? []
    : (await import('../../data/open-data.ts')).openData(spec)
}

/** Resolves when the first access token has arrived; null for other authentication. */
async function tokensOf(
  spec: Workload,
  logTo: EnginePlan['requestLog'],
  allowedHosts: readonly string[],
): Promise<TokenRenewer | null> {
  const { auth } = spec
  if (auth?.type !== 'oauth2') return null
  const { fetchToken, TokenRenewer } = await import('../request/access-token.ts')
  const watch = logTo && (await import('../measure/log/logged-tokens.ts')).loggedTokens(logTo, spec)
  const renewer = new TokenRenewer({ fetch: () => fetchToken(spec, auth, watch, allowedHosts) })
  await renewer.begin()
  return renewer
}
