import { createProcessEngine } from '../../src/main/engine/process/node-engine.ts'
import type { EnginePlan } from '../../src/main/engine/run/plan.ts'
import { steadyNow } from '../../src/shared/clock.ts'
import { entries } from './entries.ts'

/** A program with a run in a restricted process. It gets its plan as a message, and reports when the run has begun. */
process.once('message', async (plan: EnginePlan) => {
  const run = await createProcessEngine(entries, async () => []).prepare(plan)
  run.begin(steadyNow())
  process.send!('begun')
})
