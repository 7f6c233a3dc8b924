import { decorated } from '../../shared/decorated.ts'
import { scenarioOptions } from '../../shared/task/script.ts'
import { builtInValues } from '../engine/measure/log/k6-measurements.ts'
import { RequestLog, type LogTarget } from '../engine/measure/log/request-log.ts'
import type { EnginePlan, EngineRun } from '../engine/plan.ts'

interface Users {
  active: number
  most: number
}

/** Logs k6's metrics `vus`, `vus_max` and `dropped_iterations`, which no single thread or scenario knows. */
export class LoggedUsers {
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
    const planned = load.model === 'closed' ? load.connections : Number(options['preAllocatedVUs'] ?? 0)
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
