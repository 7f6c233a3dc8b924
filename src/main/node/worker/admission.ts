import { messageOfField } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import type { Assignment, Share } from '../../../shared/cluster/cluster.ts'
import { measure } from '../../../shared/cluster/split.ts'
import { formatDuration } from '../../../shared/duration.ts'
import { AppError, errorReason } from '../../../shared/errors.ts'
import { hashesIn } from '../../../shared/task/stored/large-texts.ts'
import { AWAITED_START_MS, profileDuration, type LoadPlan } from '../../../shared/task/load/load.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import type { NodeLimits } from '../common/driver.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import { plannedCount } from '../../../shared/cluster/added-users.ts'
import { awaitsStart } from '../../../shared/task/load/waiting-load.ts'
import { onlyWorkload } from '../../../shared/task/workload.ts'
import type { Workload } from '../../../shared/task/workload.ts'

export interface Admission {
  /** Display name of the node. */
  name: string
  limits: NodeLimits
  /** Throws AppError for a target that this node must not load, and for code that it must not execute. */
  admit: (spec: TaskSpec, runId: string) => Promise<void>
}

/**
 * Checks whether this node accepts a run. Each node decides for itself. Throws AppError with the name of the node,
 * because other nodes show the message.
 */
export async function admitRun(
  { name, limits, admit }: Admission,
  { runId, spec, load, share }: Pick<Assignment, 'runId' | 'spec' | 'load' | 'share'>,
): Promise<void> {
  try {
    checkDuration(limits, load)
    checkUsers(limits, load, share)
    await admit(spec, runId)
  } catch (error) {
    if (!(error instanceof AppError)) throw error
    const hint = messageOfField(error, 'hint')
    throw new AppError(
      error.code,
      msg('node.refuses', { name, reason: errorReason(error) }),
      hint === undefined ? {} : { hint },
    )
  }
}

function checkDuration({ maxDurationMs }: NodeLimits, load: LoadPlan): void {
  if (maxDurationMs === null) return
  const endMs = load.model === 'closed' ? load.durationMs : profileDuration(load.profile)
  const plannedMs = endMs !== null && awaitsStart(load) ? endMs - AWAITED_START_MS : endMs
  if (plannedMs !== null && plannedMs <= maxDurationMs) return
  const asked =
    plannedMs === null ? msg('admission.endless') : msg('admission.lasts', { duration: formatDuration(plannedMs) })
  throw new AppError('conflict', msg('admission.tooLong', { most: formatDuration(maxDurationMs), asked }), {
    hint: msg('admission.shorten'),
  })
}

/**
 * In the open model, iterations beyond the limit are dropped and counted. In the closed model, fewer virtual users
 * would be a different load, so the run is refused.
 */
function checkUsers({ maxInFlight }: NodeLimits, load: LoadPlan, share: Share): void {
  if (maxInFlight === null || load.model === 'open') return
  const users = Math.ceil(plannedCount(load) * measure(share))
  if (users > maxInFlight)
    throw new AppError('conflict', msg('admission.tooManyUsers', { most: maxInFlight, users }), {
      hint: msg('admission.raiseLimit'),
    })
}

/** Pause between attempts to reach the store, ms. All attempts together must fit into a run's wait for its nodes. */
const RETRY_MS = 250
const ATTEMPTS = 80

/** Adds the large parts that an assignment leaves out. Throws AppError if one of them cannot be read. */
export async function fetchLargeTexts(spec: Workload, whole: (spec: TaskSpec) => Promise<TaskSpec>): Promise<Workload> {
  if (hashesIn(spec).length === 0) return spec
  const found = await (spec.script === undefined
    ? withRetries(() => whole(spec))
    : wholeScript(spec, spec.script, whole))
  if (hashesIn(found).length === 0) return onlyWorkload(found)
  throw new AppError('not-found', msg('task.partMissing'), { hint: msg('task.saveAgain') })
}

/** The large parts of scripts that are being read, by the `data` that lists their hashes. */
const reading = new Map<string, Promise<{ data: TaskSpec['data']; parts: object }>>()

/** The scenarios of a script are prepared at the same time, and get the same copy of its modules and files. */
async function wholeScript(
  spec: TaskSpec,
  script: ScriptSpec,
  whole: (spec: TaskSpec) => Promise<TaskSpec>,
): Promise<TaskSpec> {
  const { data: listed, ...rest } = spec
  const key = JSON.stringify(listed)
  const read = reading.getOrInsertComputed(key, () =>
    withRetries(() => whole(spec))
      .then((found) => ({
        data: found.data,
        parts: Object.fromEntries(Object.entries(found.script ?? {}).filter(([name]) => !(name in script))),
      }))
      .finally(() => reading.delete(key)),
  )
  const { data, parts } = await read
  return { ...rest, ...(data === undefined ? {} : { data }), script: { ...script, ...parts } }
}

async function withRetries<T>(ask: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await ask()
    } catch (error) {
      if (attempt === ATTEMPTS || !(error instanceof AppError) || error.code !== 'store-unavailable') throw error
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS))
    }
  }
}
