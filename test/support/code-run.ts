import { decideStepLanes } from '../../src/main/engine/iteration/choose-step-lanes.ts'
import { prepareCode } from '../../src/main/engine/code/lane/coded-steps.ts'
import { createIterationLane, prepareSteps } from '../../src/main/engine/iteration/create-iteration-lane.ts'
import type { IterationSink } from '../../src/main/engine/iteration/state/iteration-sink.ts'
import { MetricValues } from '../../src/main/engine/iteration/recorders/metric-values.ts'
import { mayReachFor } from '../../src/main/engine/request/destination.ts'
import { cursorsOf } from '../../src/main/engine/request/variables.ts'
import { openData } from '../../src/main/data/open-data.ts'
import { english } from '../../src/shared/messages/message.ts'
import { hasStepCode } from '../../src/shared/task/code.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import { withCommonHeaders } from '../../src/shared/task/users/common-headers.ts'
import { iterationSpec } from '../../src/shared/task/steps/steps.ts'
import { SharedStore } from '../../src/main/engine/shared-values/shared-store.ts'

/** What the engine has reported, in order. */
export interface CodeRun {
  /** The times are what a run would record. */
  steps: { name: string; user: number; failure: string | null; responseMs: number; serviceMs: number }[]
  tests: [name: string, problem: string | null][]
  flowCode: [name: string, failure: string | null][]
  skipped: string[]
  log: string[]
  thrown: [path: string, line: number | null][]
  /** The values of custom metrics. Missing if there are none. */
  recorded?: [name: string, value: number][]
  /** Whether each iteration has passed, or why a loop has stopped it. */
  iterations: (boolean | string)[]
}

/**
 * Executes a task with code in this process, which is not restricted: only for code that the test itself has written.
 * All users begin at once, and each executes its iterations one after the other.
 */
export async function runCode(
  task: object,
  { users = 1, iterations = 1, summary = undefined, mayReach = undefined } = {},
): Promise<CodeRun> {
  const load = { users, iterationsPerUser: iterations }
  const spec = iterationSpec(withCommonHeaders(requireTaskSpec({ load, ...task })))
  const prepared = prepareSteps(spec, { seed: 1, data: cursorsOf(await openData(spec), 1) })
  const run: CodeRun = { steps: [], tests: [], flowCode: [], skipped: [], log: [], thrown: [], iterations: [] }
  let ended = () => {}
  const sink: IterationSink = {
    metrics: new MetricValues(spec, { record: (_, { name }, value) => void (run.recorded ??= []).push([name, value]) }),
    wantsContent: () => false,
    sent: () => {},
    judge: ({ step }, exchange) => {
      const { checks } = prepared.compiled.steps[step]
      return checks.judge(exchange, new Float64Array(checks.count), new Float64Array(checks.count))
    },
    responded: () => {},
    stepEnded: ({ step, user, failure, dueAt, sentAt }, now) => {
      const { name } = spec.steps[step]
      run.steps.push({
        name,
        user: user.number,
        failure: failure && english(failure.message),
        responseMs: now - dueAt,
        serviceMs: now - sentAt,
      })
    },
    flowCodeEnded: ({ step, failure }) =>
      void run.flowCode.push([prepared.compiled.steps[step].name, failure && english(failure.message)]),
    tested: (_, name, problem) => void run.tests.push([name, problem]),
    threw: (_, path, line) => void run.thrown.push([path, line]),
    skipped: ({ step }) => void run.skipped.push(spec.steps[step].name),
    ended: ({ failed, loopFailure }) => {
      run.iterations.push(loopFailure === null ? !failed : english(loopFailure))
      ended()
    },
    cancelled: () => {},
    dropped: () => {},
    connected: () => {},
    idle: () => {},
  }
  const limits = { maxConnections: users, maxInFlight: users, timeoutMs: 60_000, keepAlive: true, connectsPerTurn: 8 }
  const lane = await createIterationLane(prepared, {
    lanes: (await decideStepLanes(spec)).steps,
    options: { ...limits, mayReach: mayReach ?? mayReachFor(spec, []) },
    pausesUsers: false,
    connectionScope: 'user',
    sink,
    code: !hasStepCode(spec)
      ? undefined
      : await prepareCode(spec, {
          log: (level, text) => void run.log.push(level === 'info' ? text : `${level}: ${text}`),
          summary,
          store: new SharedStore(),
        }),
  })
  const timer = setInterval(() => lane.tick(performance.now()), 20)
  try {
    for (let round = 0; round < iterations; round++) {
      const { promise, resolve } = Promise.withResolvers()
      ended = () => run.iterations.length === (round + 1) * users && resolve()
      for (let user = 1; user <= users; user++) lane.send(performance.now(), round * users + user)
      await promise
    }
  } finally {
    clearInterval(timer)
    lane.close()
  }
  return run
}
