import { msg } from '../../../shared/messages/en/results.ts'
import type { MonitoredSeries } from '../../../shared/results/counting/series/monitored-series.ts'
import type { Run } from '../../../shared/results/run.ts'
import type { Watching } from '../../monitor/readings.ts'
import type { MasterDeps } from '../common/driver.ts'
import { hasBegun } from '../run/active-run-state.ts'
import type { RunManager } from '../run/run-manager.ts'
import type { ParentRun } from '../run/parent-run.ts'

/** Monitors are read this far into a second of the run, so that their answers are there when it is closed, ms. */
const READ_AT_MS = 700

/** Watches the monitors of the active runs during one term as master. */
export class RunMonitors {
  readonly #deps: MasterDeps
  readonly #runs: ReadonlyMap<string, RunManager>
  readonly #wholes: ReadonlyMap<string, ParentRun>
  readonly #watched = new Map<MonitoredSeries, { watching: Watching | null; isAligned: boolean }>()
  readonly #onFirstReadings: () => void
  #isClosed = false

  /** @param onFirstReadings is called when all monitors of a run have been read, which its start waits for. */
  constructor(
    deps: MasterDeps,
    runs: ReadonlyMap<string, RunManager>,
    wholes: ReadonlyMap<string, ParentRun>,
    onFirstReadings: () => void,
  ) {
    this.#deps = deps
    this.#runs = runs
    this.#wholes = wholes
    this.#onFirstReadings = onFirstReadings
  }

  /** Starts to watch new runs, and stops for those that have ended. It waits for nothing. */
  follow(): void {
    if (this.#isClosed) return
    const active = new Map([
      ...[...this.#runs.values()].map(({ run, aggregate }) => [aggregate.gauges.monitored, run.state.run] as const),
      ...[...this.#wholes.values()].map(({ run, monitored }) => [monitored, run] as const),
    ])
    for (const series of this.#watched.keys()) if (!active.has(series)) this.#stop(series)
    for (const [series, run] of active) {
      if (series === null) continue
      const watched = this.#watched.get(series) ?? { watching: this.#start(run, series), isAligned: false }
      this.#watched.set(series, watched)
      const startedAt = watched.isAligned ? null : this.#startOf(run.id)
      if (startedAt === null) continue
      watched.watching?.align(startedAt + READ_AT_MS)
      watched.isAligned = true
    }
  }

  close(): void {
    this.#isClosed = true
    for (const series of this.#watched.keys()) this.#stop(series)
  }

  #start({ id, spec }: Run, series: MonitoredSeries): Watching | null {
    const { watchMonitors } = this.#deps
    if (watchMonitors !== undefined)
      return watchMonitors(spec, id, (reading) => {
        const { wereRead } = series
        series.add(reading, reading.at - (this.#startOf(id) ?? reading.at))
        if (!wereRead && series.wereRead) this.#onFirstReadings()
      })
    for (const { name } of spec.monitors ?? []) {
      const problem = msg('monitored.notStarted', { name, reason: msg('monitored.notWatched') })
      series.add({ monitor: name, values: [], recognized: [], failed: true, problem, text: problem.text }, 0)
    }
    this.#onFirstReadings()
    return null
  }

  #stop(series: MonitoredSeries): void {
    void this.#watched.get(series)?.watching?.stop()
    this.#watched.delete(series)
  }

  /** The start of a run on this machine's clock, which readings use; null if it is not known yet. */
  #startOf(runId: string): number | null {
    const begun = [...this.#runs.values()]
      .map(({ run }) => run.state)
      .find((state) => (state.run.scenarioOf?.runId ?? state.run.id) === runId && hasBegun(state))
    return begun === undefined ? null : Date.now() - (this.#deps.workDriver.clusterNow() - begun.startAt)
  }
}
