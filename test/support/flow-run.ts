import { createEngine } from '../../src/main/engine/engine.ts'
import type { LaneChoice } from '../../src/main/engine/transport/common/lane-choice.ts'
import { RunAggregate } from '../../src/shared/results/counting/aggregate.ts'
import type { RunFigures } from '../../src/shared/results/counting/figures/run-figures.ts'
import { steadyNow } from '../../src/shared/clock.ts'
import type { Sample } from '../../src/shared/results/sample.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import { taskLoad } from '../../src/shared/task/workload/task-load.ts'
import { certificates } from './certificates.ts'
import { entries, PATIENT } from './entries.ts'

const engine = createEngine(entries)
type Prepared = Awaited<ReturnType<typeof engine.prepare>>

/**
 * Runs a task with the whole engine, including its threads, and merges the results like a master.
 * @param options `stop` ends the run early: at this time, or when `after` resolves if that is later
 */
export async function runFlow(
  task: Record<string, unknown>,
  {
    threads = 1,
    stop,
  }: { threads?: number; stop?: { atMs: number; graceMs: number; after?: (run: Prepared) => Promise<unknown> } } = {},
): Promise<{ aggregate: RunFigures; lane: LaneChoice; samples: Sample[]; saved: () => string }> {
  const secure = JSON.stringify(task).includes('"https://')
  const spec = requireTaskSpec({
    ...task,
    transport: {
      timeout: PATIENT,
      ...(secure ? { cacert: certificates().ca } : {}),
      ...(task['transport'] as object | undefined),
    },
  })
  const { load } = taskLoad(spec)
  const run = await engine.prepare({ runId: 'run', spec, load, share: [{ from: 0, to: 1 }], threads, seed: 1 })
  const aggregate = new RunAggregate(spec, load)
  // Threads that get the stop only after a stall of this process would have gone past it. The second one is for the
  // watch over code, which exists only after the start.
  if (stop !== undefined && stop.after === undefined && stop.atMs > 0) run.stop(stop.atMs, stop.graceMs)
  const startedAt = steadyNow()
  run.begin(startedAt)
  await stop?.after?.(run)
  const stoppedAt = Math.max(stop?.atMs ?? 0, stop?.after === undefined ? 0 : Math.ceil(steadyNow() - startedAt))
  if (stop !== undefined) run.stop(stoppedAt, stop.graceMs)
  const samples: Sample[] = []
  for await (const sample of run.samples()) {
    samples.push(sample)
    aggregate.add('node', sample)
    aggregate.closeSecond(sample.second)
  }
  if (stop !== undefined) aggregate.stop(stoppedAt)
  aggregate.end(samples.length * 1000)
  return { aggregate: aggregate.figures, lane: run.lane, samples, saved: () => aggregate.serialize() }
}
