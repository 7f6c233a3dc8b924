import type { LoginOutcome } from '../../shared/contract/recording.ts'
import type { TryStep } from '../../shared/contract/try-event.ts'
import { withDataFiles } from '../../shared/imports/data-files.ts'
import { fieldOwner } from '../../shared/task/expressions/field-names.ts'
import { requireTaskSpec } from '../../shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { logInOnce } from '../../shared/task/upkeep/login-once.ts'
import { mayWrite, NO_REPLAY, type Reloads } from '../../shared/task/upkeep/login-values.ts'
import { executeIterations } from '../engine/try/try-once.ts'
import { taskOf, USERS, type Correlated } from './recorded-task.ts'

/**
 * The first replay logs in and repeats the visit once. Only a second iteration of the same user shows which values are new
 * with each load of their page, and whether the site accepts the others again.
 */

export interface FinishedReplay extends Reloads {
  failure?: LoginOutcome['failure']
}

export interface ReplayOptions {
  insecure: boolean
  /** Called before anything is sent. */
  onStart: () => void
  signal?: AbortSignal
}

/** Runs two iterations of a user who logs in once. Sends nothing if the visit has no such login, or repeats no write. */
export async function replayFinished(
  correlated: Correlated,
  { insecure, onStart, signal }: ReplayOptions,
): Promise<FinishedReplay> {
  const { spec, data } = taskOf(correlated, { accounts: correlated.users.slice(-1), insecure })
  const withData = data === null ? spec : withDataFiles(spec, [{ name: USERS, text: data }])
  const finished = logInOnce(requireTaskSpec({ ...withData, load: { users: 1, duration: '1m' } }))
  if (finished?.task.steps!.some((step) => step.once === undefined && mayWrite(step)) !== true) return NO_REPLAY
  onStart()
  const sent = await executeIterations(finished.task, { count: 2, signal })
  signal?.throwIfAborted()
  const results = Map.groupBy(sent, ({ name }) => name)
  const lasting = [...results.values()].flatMap(([first, second]) => (second?.ok ? equalValues(first!, second) : []))
  const failed = sent.find(({ ok }) => !ok)
  if (failed === undefined) return { lasting, unrepeatable: [] }
  const iteration = results.get(failed.name)!.indexOf(failed) + 1
  return iteration === 2 && finished.repeatedPages.includes(failed.name)
    ? { lasting, unrepeatable: [failed.name] }
    : { lasting, unrepeatable: [], failure: { step: failed.name, iteration, status: failed.status } }
}

function equalValues(first: TryStep, second: TryStep): string[] {
  const fields = Map.groupBy(Object.keys(first.extracted), fieldOwner)
  return [...fields].flatMap(([name, all]) =>
    all.every((one) => first.extracted[one] === second.extracted[one]) ? [name] : [],
  )
}

/** What logging in once does to a recorded task; undefined if it has no login that can run once. */
export function loginOutcome(recorded: TaskSpec, replay: FinishedReplay): LoginOutcome | undefined {
  const once = logInOnce(recorded, undefined, replay)
  if (once === null) return undefined
  const { failure } = replay
  return { repeatedPages: once.repeatedPages, reusedValues: once.reusedValues, ...(failure && { failure }) }
}
