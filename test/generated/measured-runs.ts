import { ThreadMerger } from '../../src/main/engine/threads/thread-merger.ts'
import { RunAggregate } from '../../src/shared/results/counting/aggregate.ts'
import type { Sample } from '../../src/shared/results/sample.ts'
import { ScenarioResults } from '../../src/shared/results/scenarios/scenario-results.ts'
import { summarizeScenarios } from '../../src/shared/results/scenarios/scenario-summary.ts'
import { ParentEvents } from '../../src/shared/results/scenarios/parent-events.ts'
import type { Point, RunEvent } from '../../src/shared/results/summary.ts'
import { resultOf } from '../../src/shared/results/verdict/run-state.ts'
import { endedRun, newRun } from '../../src/shared/results/views/run-view.ts'
import { courseOf } from '../../src/shared/task/load/waiting-load.ts'
import type { LoadPlan } from '../../src/shared/task/load/load.ts'
import { workloadsIn } from '../../src/shared/task/scenarios/scenarios.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import { changedLoad, changeEvent } from '../../src/shared/task/workload/changed-load.ts'
import { taskLoad } from '../../src/shared/task/workload/task-load.ts'
import { randomOf } from '../main/node/virtual-time.ts'
import { histogramOf } from '../shared/samples.ts'
import { simulateUsers, step } from '../support/simulated-users.ts'

/** Generated runs in simulated time. The engine's threads measure them, and their samples are collected as by a master. */

/** The samples of a workload, and how its load was changed. */
export interface Recording {
  fields: { load: object; steps: object[]; flow: unknown[] }
  samples: { nodeId: string; sample: Sample }[]
  load: LoadPlan
  events: RunEvent[]
  stopAtMs: number | null
  /** The highest number of users that was wanted before the end, if no ramp was cut short. */
  users: number | null
}

export interface GeneratedRun {
  nodeIds: string[]
  workloads: Recording[]
}

export async function generateRun(seed: number): Promise<GeneratedRun> {
  const random = randomOf(seed)
  const pick = <T>(...choices: T[]): T => choices[Math.floor(random() * choices.length)]!
  const nodeIds = ['a', 'b', 'c'].slice(0, pick(1, 2, 3))
  const [seconds, warmup] = [pick(6, 8, 11), pick({}, {}, { warmup: '2s' }, { warmup: '1500ms' })]
  const stopAtMs = pick(null, null, 5400)
  const workloads: Recording[] = []
  for (let left = pick(1, 2, 3); left > 0; left--) {
    const amount = pick(4, 6, 9)
    const load = pick<object>({ users: amount }, { users: amount }, { users: amount, ramp: '2s' }, { rate: amount })
    const failure = pick({}, { onFailure: 'continue' })
    const steps = [
      step('login', { ...failure, ...('users' in load && pick({}, { once: 'user' })) }),
      step('list', { ...failure, thinkTime: pick('300ms', '1s', '2s') }),
      step('buy', { ...failure, thinkTime: pick('100ms', '1500ms') }),
    ]
    const flow = ['login', ...pick<unknown[]>(['list', 'buy'], [{ transaction: 'shop', do: ['list', 'buy'] }])]
    const period = workloads.length === 0 ? {} : pick({}, { startAfter: '3s' }, { duration: `${seconds + 3}s` })
    const fields = { load: { ...load, duration: `${seconds}s`, ...warmup, ...period }, steps, flow }
    const changes = [3200, 4300].slice(0, pick(0, 1, 2)).map((atMs) => ({ atMs, to: pick(2, 8, 12, 16) }))
    const recorded = await record(fields, { nodeIds, threads: pick(1, 2), changes, stopAtMs }, random)
    workloads.push({ ...recorded, users: 'users' in load ? Math.max(amount, ...changes.map(({ to }) => to)) : null })
  }
  return { nodeIds, workloads }
}

async function record(
  fields: Recording['fields'],
  course: { nodeIds: string[]; threads: number; changes: { atMs: number; to: number }[]; stopAtMs: number | null },
  random: () => number,
): Promise<Omit<Recording, 'users'>> {
  const { nodeIds, threads, changes, stopAtMs } = course
  const [failing, streams] = [random() < 0.3 ? 0 : 0.2, random() < 0.3]
  const answer = () => (random() >= failing ? {} : random() < 0.5 ? null : { status: 500 })
  const task = { scenarios: { only: fields } }
  const { addNode, timers, finish } = await simulateUsers(task, answer, () => 5 + Math.floor(300 * random() ** 3))
  const samples: Recording['samples'] = []
  const runs = []
  const width = 1 / (nodeIds.length * threads)
  for (const nodeId of nodeIds) {
    const merger = new ThreadMerger('run', threads, () => 10)
    for (let thread = 0; thread < threads; thread++) {
      const share = [{ from: runs.length * width, to: Math.min(1, (runs.length + 1) * width) }]
      const emit = (second) => {
        if (streams && second.tally.completed > 0) second.tally.stream = streamOf(second.tally.completed, random)
        samples.push(...merger.add(thread, second).map((sample) => ({ nodeId, sample })))
      }
      runs.push(await addNode(share, { emit }))
    }
  }
  const { spec } = workloadsIn(requireTaskSpec(task))[0]!
  let { load } = taskLoad(spec)
  const events: RunEvent[] = []
  for (const { atMs, to } of changes) {
    timers.advanceTo(atMs - 100)
    const changed = changedLoad(spec, load, atMs, load.model === 'closed' ? { users: to } : { rate: to })
    events.push(changeEvent(load, changed)!)
    load = changed
    for (const run of runs) run.setProfile(courseOf(load)!)
  }
  if (stopAtMs !== null) {
    timers.advanceTo(stopAtMs - 100)
    for (const run of runs) run.stop(stopAtMs, 30_000)
    events.push({ atMs: stopAtMs, kind: 'stop-requested', detail: {} })
  }
  finish()
  return { fields, samples, load, events, stopAtMs }
}

function streamOf(responses: number, random: () => number) {
  const times = () => histogramOf(Array.from({ length: responses }, () => 1000 + 90_000 * random())).encode()
  const [chunks, tokens] = [3 * responses, 7 * responses]
  return { chunks, tokens, firstChunk: times(), gap: times(), firstText: times(), tokensPerSecond: times() }
}

const STARTED_AT = 1_700_000_000_000

/** The result of a workload as a task without scenarios. */
export function asTask(nodeIds: string[], recording: Recording, thresholds: string[]) {
  const run = newRun({ id: 'T', spec: requireTaskSpec({ ...recording.fields, thresholds }) }, 'R', STARTED_AT)
  const { aggregate, closeSecond, end } = collector(run, nodeIds, recording)
  const points: Point[] = []
  while (aggregate.nextSecond < secondsOf(recording)) points.push(closeSecond())
  const summary = end(points)
  return { run: endedRun(run, summary), summary }
}

/** The result of workloads as the scenarios `s0`, `s1` … of a task. */
export function asScenarios(nodeIds: string[], recordings: Recording[], thresholds: string[]) {
  const scenarios = Object.fromEntries(recordings.map(({ fields }, i) => [`s${i}`, fields]))
  const run = newRun({ id: 'T', spec: requireTaskSpec({ scenarios, thresholds }) }, 'R', STARTED_AT)
  const parts = workloadsIn(run.spec).map(({ name, spec }, i) => {
    const own = { ...newRun({ id: `T.${i}`, spec }, `R.${i}`, STARTED_AT), scenarioOf: { runId: 'R', name } }
    return { name, ...recordings[i]!, ...collector(own, nodeIds, recordings[i]!) }
  })
  const results = new ScenarioResults(run.spec, parts)
  const points: Point[] = []
  const summaries = new Map()
  while (summaries.size < parts.length) {
    for (const part of parts.filter(({ name }) => !summaries.has(name))) {
      part.closeSecond()
      if (part.aggregate.nextSecond === secondsOf(part)) summaries.set(part.name, part.end([]))
    }
    points.push(...results.closeSeconds())
  }
  const meta = { version: '1.0.0', run, points, events: new ParentEvents().add(parts) }
  const ended = parts.map(({ name }) => ({ name, summary: summaries.get(name) }))
  const summary = summarizeScenarios(results, meta, ended)
  return { run: endedRun(run, summary), summary }
}

function collector(run, nodeIds: string[], recording: Recording) {
  const { load, events, samples, stopAtMs } = recording
  const aggregate = new RunAggregate(run.spec, load)
  if (stopAtMs !== null) aggregate.stop(stopAtMs)
  const nodes = nodeIds.map((id) => ({ id, name: id, share: 1 / nodeIds.length }))
  return {
    aggregate,
    closeSecond() {
      const second = aggregate.nextSecond
      for (const { nodeId, sample } of samples) if (sample.second === second) aggregate.add(nodeId, sample)
      return aggregate.closeSecond(second)
    },
    end(points: Point[]) {
      aggregate.end(1000 * secondsOf(recording))
      const state = { version: '1.0.0', run, load, lane: 'http1', nodes, events }
      return resultOf(state, aggregate, points, { status: 'finished' })
    },
  }
}

function secondsOf({ samples }: Recording): number {
  return 1 + Math.max(...samples.map(({ sample }) => sample.second))
}
