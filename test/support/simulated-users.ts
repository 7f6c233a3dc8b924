import { onTestFinished, vi } from 'vitest'
import { RunAggregate } from '../../src/shared/results/counting/aggregate.ts'
import { createRecordedLane } from '../../src/main/engine/iteration/recorders/iteration-recorder.ts'
import { SYSTEM_TIMERS } from '../../src/main/engine/schedule/pacer.ts'
import { RequestTurns } from '../../src/main/engine/schedule/request-turns.ts'
import { ThreadRun, type ThreadRunParts } from '../../src/main/engine/threads/thread-run.ts'
import * as http1 from '../../src/main/engine/transport/http1/http1-lane.ts'
import type { Share } from '../../src/shared/cluster/cluster.ts'
import { mergeLimits } from '../../src/shared/results/limit-counts.ts'
import type { Sample } from '../../src/shared/results/sample.ts'
import { workloadsIn } from '../../src/shared/task/scenarios/scenarios.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import { longestIterationMs } from '../../src/shared/task/steps/steps.ts'
import { taskLoad } from '../../src/shared/task/workload/task-load.ts'
import { FakeTimers } from './fake-timers.ts'
import { StepLane, type Answer } from './step-lane.ts'
import { UserIterations } from '../../src/main/engine/schedule/user-iterations.ts'
import type { QueueAnswer } from '../../src/main/engine/queues/queue-messages.ts'
import { RunLimits } from '../../src/main/engine/queues/run-limits.ts'
import { RunQueues } from '../../src/main/engine/queues/run-queues.ts'
import { ThreadQueues } from '../../src/main/engine/queues/thread-queues.ts'
import { queueUses } from '../../src/shared/task/steps/with-others.ts'

export const ALL: Share = [{ from: 0, to: 1 }]
export const LIMITS = { maxConnections: 1000, maxInFlight: 1000 }
const VITALS = { windowMs: 1000, cpuPercent: 10, busyPercent: 20, loopLagMs: 0, latenessMs: 0 }
const GENERATOR = { processCpuPercent: 10, threadCpuPercent: 10, loopLagMs: 0, scheduleLagMs: 0, threads: 1 }

export interface Seen {
  at: number
  step: string
  user: number
  n: number
  text: string
}

/** A step whose path is its name. */
export const step = (name: string, more: object = {}, query = '') => ({
  name,
  request: { url: `http://127.0.0.1/${name}?n={{seq}}${query}` },
  ...more,
})

/**
 * Executes a task with steps, or its only scenario, on a simulated clock, against a target that answers after 10 ms. Its users keep rows.
 * @param answer returns null to break the connection.
 * @param responseMs another time for each response.
 */
export async function simulateUsers(
  task: object,
  answer: (seen: Seen) => Partial<Answer> | null = () => ({}),
  responseMs = () => 10,
) {
  const timers = new FakeTimers()
  const seen: Seen[] = []
  const whole = requireTaskSpec(task)
  const spec = whole.scenarios === undefined ? whole : workloadsIn(whole)[0]!.spec
  const { load } = taskLoad(spec)
  const aggregate = new RunAggregate(spec, load)
  const samples: Sample[] = []
  const [machine, limits] = [new RunQueues(timers), new RunLimits(timers)]
  onTestFinished(() => void vi.restoreAllMocks())
  for (const name of ['now', 'set', 'clear'] as const)
    vi.spyOn(SYSTEM_TIMERS, name).mockImplementation(timers[name].bind(timers))

  async function addNode(
    share = ALL,
    parts: Partial<ThreadRunParts> = {},
    turns?: SharedArrayBuffer,
  ): Promise<ThreadRun> {
    const userOfIteration = new Map<number, number>()
    vi.spyOn(http1, 'createHttp1Lane').mockImplementation((request, _, sink) => {
      // The time 0 stands for a request that was not sent.
      const lane = new StepLane(Infinity, false, request.source!, sink, () => timers.now() || Number.MIN_VALUE)
      const send = lane.send.bind(lane)
      lane.send = (dueAt, slot) => {
        send(dueAt, slot)
        const sent = lane.wire.at(-1)!
        const [, name, n] = /\/(\w+)\?n=(\d+)/.exec(sent.text)!
        const one = {
          at: timers.now(),
          step: name!,
          n: Number(n),
          user: userOfIteration.get(Number(n))!,
          text: sent.text,
        }
        seen.push(one)
        const given = answer(one)
        const reply = given && { status: 200, fields: [], body: '{}', ...given }
        timers.set(() => lane.wire.includes(sent) && lane.answer(lane.wire.indexOf(sent), () => reply), responseMs())
        return true
      }
      return lane
    })
    const options = {
      ...LIMITS,
      timeoutMs: 10_000,
      keepAlive: true,
      connectsPerTurn: 8,
      turns: new RequestTurns(true, timers),
    }
    const iterations = spec.load.iterationsPerUser ? new UserIterations(load, share, true, parts.lastRow) : undefined
    const names = queueUses(spec).map(({ queue }) => queue)
    const reply = (_: number, one: QueueAnswer) => timers.nextTurn(() => queues.receive([one]))
    const client = machine.join(names, reply)
    const limited = limits.join(JSON.stringify(share), spec.rateLimits ?? {}, reply)
    const queues = new ThreadQueues((requests) => {
      client.request(
        0,
        requests.filter((one) => 'queue' in one),
      )
      limited.request(
        0,
        requests.filter((one) => !('queue' in one)),
      )
    }, timers)
    const recorded = await createRecordedLane(
      { ...spec, steps: spec.steps! },
      {
        load,
        userPlan: { load, share, userPool: spec.load.userPool, userOfIteration, iterations },
        seed: 1,
        stepLanes: spec.steps!.map(() => 'http1'),
        options,
        data: new Map(),
        tokens: () => [''],
        log: () => {},
        queues,
      },
    )
    const run = new ThreadRun({
      ...recorded,
      plan: { load, share, seed: 1 },
      limits: options,
      turns: options.turns,
      ticker: null,
      timers,
      vitals: { tick: () => {}, drain: () => VITALS },
      timeoutMs: longestIterationMs(spec),
      emit: (second) => {
        queues.flush()
        if (names.length > 0) second.tally.queues = client.drain()
        if (spec.rateLimits) second.tally.rateLimits = mergeLimits(second.tally.rateLimits, limited.drain())
        samples.push({ ...second, runId: 'run', vitals: GENERATOR, problems: [] })
        aggregate.add(JSON.stringify(share), samples.at(-1)!)
      },
      ...parts,
    })
    run.limitUsers(turns)
    run.begin(0)
    return run
  }

  const of = (name: string): Seen[] => seen.filter((one) => one.step === name)
  return { timers, seen, of, aggregate, samples, addNode, finish: () => timers.advanceTo(600_000) }
}

/** The same on one node, until the end. */
export async function runUsers(...task: Parameters<typeof simulateUsers>) {
  const simulation = await simulateUsers(...task)
  await simulation.addNode()
  simulation.finish()
  return simulation
}
