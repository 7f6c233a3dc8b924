import { decorated } from '../../../shared/decorated.ts'
import { plannedUserCount } from '../../../shared/task/load/load.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import { scenarioOptions } from '../../../shared/task/script.ts'
import type { TaskStore } from '../../backend/task-store.ts'
import { LOG_FORMATS, type LogFormatName } from '../../engine/measure/log/formats.ts'
import { builtInValues } from '../../engine/measure/log/k6-measurements.ts'
import { batchFor, fileOfBatch } from '../../engine/measure/log/log-batch.ts'
import { RequestLog, type LogSettings, type LogTarget } from '../../engine/measure/log/request-log.ts'
import type { Engine, EnginePlan, EngineRun } from '../../engine/run/plan.ts'
import { scenarioNames } from '../../../shared/task/parts.ts'

/**
 * Returns a function that makes an engine log its runs, in addition to any log that their plans have.
 * @param onPrepared is called when a run is ready to send.
 */
export function loggingEngine(
  targetOf: (of: Pick<LogSettings, 'run' | 'scenario'>) => LogTarget,
  onPrepared?: () => void,
): (engine: Engine, tasks: Pick<TaskStore, 'run'>) => Engine {
  const users = new LoggedUsers()
  return (engine, tasks) => ({
    async prepare(plan, ...rest) {
      const { run: runId, scenario } = plan.requestLog?.settings ?? (await runOf(plan, tasks))
      const target = targetOf({ run: runId, scenario })
      const run = await engine.prepare({ ...plan, requestLog: joined(target, plan.requestLog) }, ...rest)
      onPrepared?.()
      return users.watch(run, plan, target)
    },
  })
}

export function isLogFormat(name: string): name is LogFormatName {
  return Object.hasOwn(LOG_FORMATS, name)
}

/** One target with the files of both. */
function joined(first: LogTarget, second: LogTarget | undefined): LogTarget {
  if (second === undefined) return first
  const { further: own = [] } = first.settings
  const { format, failedOnly, node, further = [] } = second.settings
  return {
    settings: { ...first.settings, further: [...own, { format, failedOnly, node }, ...further] },
    write(batch: unknown) {
      // The lines may come from the process of a script, which can send anything.
      if (typeof batch !== 'string') return
      const { file, lines } = fileOfBatch(batch)
      if (file <= own.length) first.write(batch)
      else second.write(batchFor(file - own.length - 1, lines))
    },
  }
}

/** A node executes a scenario as an ordinary task. Only the whole run has its name. */
async function runOf(
  { runId, spec }: EnginePlan,
  tasks: Pick<TaskStore, 'run'>,
): Promise<Pick<LogSettings, 'run' | 'scenario'>> {
  const whole = parentOfPart(runId)
  if (whole === null) return { run: runId, scenario: spec.script?.scenario ?? null }
  const run = await tasks.run(whole.id).catch(() => null)
  return { run: whole.id, scenario: scenarioNames(run?.spec ?? {})[whole.index] ?? spec.name }
}

interface Users {
  active: number
  most: number
}

/** Logs k6's metrics `vus`, `vus_max` and `dropped_iterations`, which no single thread or scenario knows. */
class LoggedUsers {
  /** Of the runs that are sending. The first one logs the sum. */
  readonly #running = new Set<Users>()

  watch(run: EngineRun, plan: EnginePlan, target: LogTarget): EngineRun {
    const log = new RequestLog(target, (text) => text)
    return log.hasMeasurements ? decorated(run, { samples: () => this.#samples(run, plan, log) }) : run
  }

  async *#samples(
    run: EngineRun,
    { spec, load, share }: EnginePlan,
    log: RequestLog,
  ): ReturnType<EngineRun['samples']> {
    const options = spec.script === undefined ? {} : scenarioOptions(spec.script)
    const planned = load.model === 'closed' ? plannedUserCount(load) : Number(options['preAllocatedVUs'] ?? 0)
    const own = { active: 0, most: Math.round(planned * share.reduce((sum, { from, to }) => sum + to - from, 0)) }
    const tags = Object.fromEntries(Object.entries(spec.tags).filter(([name]) => !(name in Object(options['tags']))))
    log.thresholds = spec.script?.options?.['thresholds']
    try {
      for await (const sample of run.samples()) {
        const now = performance.now()
        own.active = sample.activeUsers ?? sample.inFlight + sample.queued
        own.most = Math.max(own.most, own.active)
        const all = [...this.#running.add(own)]
        const sum = (name: keyof Users): number => all.reduce((total, users) => total + users[name], 0)
        if (all[0] === own && !sample.last)
          log.measured(builtInValues({ vus: sum('active'), vus_max: sum('most') }), tags, now)
        const { dropped } = sample.tally
        const scenario = log.settings.scenario ?? 'default'
        if (dropped > 0) log.measured(builtInValues({ dropped_iterations: dropped }), { ...spec.tags, scenario }, now)
        log.flush()
        yield sample
      }
    } finally {
      this.#running.delete(own)
    }
  }
}
