// Runs the users of a task on the engine's lanes, with real connections and pauses. A whole run also starts a node and
// threads, which costs ten times as much.
import { openData } from '../../../src/main/data/open-data.ts'
import { connectionScopeOf } from '../../../src/shared/task/running/connection-scope.ts'
import { createIterationLane, prepareSteps } from '../../../src/main/engine/iteration/create-iteration-lane.ts'
import { cursorsOf } from '../../../src/main/engine/request/variables.ts'
import { UserIterations } from '../../../src/main/engine/schedule/user-iterations.ts'
import { withRunValues } from '../../../src/main/task-files/prepare-run.ts'
import { ofEach } from '../../../src/shared/records.ts'
import { totalIterations } from '../../../src/shared/task/load/load.ts'
import { workloadsIn } from '../../../src/shared/task/scenarios/scenarios.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { taskLoad } from '../../../src/shared/task/workload/task-load.ts'
import { withRowOffsets } from '../../../src/shared/task/users/user-rows.ts'
import type { Report } from './visits.ts'
import { prepareCode } from '../../../src/main/engine/code/lane/coded-steps.ts'
import { SharedStore } from '../../../src/main/engine/shared-values/shared-store.ts'
import { hasStepCode } from '../../../src/shared/task/code.ts'
import { iterationSpec } from '../../../src/shared/task/steps/steps.ts'

/** Only for users that all begin at once, with a number of iterations. */
export async function runInProcess(task: TaskSpec, files: Record<string, string>): Promise<Report> {
  const data = ofEach(task.data ?? {}, (file) => ({ content: files[file.csv], ...file }))
  const specs = workloadsIn(withRunValues(requireTaskSpec({ ...task, data }))).map(({ spec }) => spec)
  const report = { failed: 0, failedIterations: 0, pauses: [] }
  const store = new SharedStore()
  await Promise.all(specs.map((spec, i) => runUsers(iterationSpec(withRowOffsets(spec, specs, i)), report, store)))
  return report
}

async function runUsers(spec: TaskSpec, report: Report, store: SharedStore): Promise<void> {
  const [{ load }, share, total] = [taskLoad(spec), [{ from: 0, to: 1 }], totalIterations(spec.load)]
  const iterations = spec.load.iterationsPerUser && new UserIterations(load, share, true, Infinity)
  const userPlan = { load, share, iterations, userOfIteration: new Map() }
  const seed = Math.floor(Math.random() * 2 ** 32)
  const data = cursorsOf(await openData(spec), seed, userPlan.userOfIteration)
  const prepared = prepareSteps({ steps: [{ name: 'only', request: spec.request }], ...spec }, { seed, data })
  const { promise: over, resolve, reject } = Promise.withResolvers<void>()
  const pausesAtEnd = new Map<object, number>()
  let [begun, ended] = [0, 0]
  const fill = (): void => {
    while (begun < total && lane.send(performance.now(), begun + 1)) begun++
  }
  const lost = (): void => reject(new Error('An iteration was not executed.'))
  const lane = await createIterationLane(prepared, {
    lanes: prepared.compiled.steps.map(() => 'http1'),
    options: {
      maxConnections: 100,
      maxInFlight: 100,
      timeoutMs: 60_000,
      keepAlive: spec.transport.keepAlive,
      connectsPerTurn: 8,
    },
    userPlan,
    pausesUsers: true,
    connectionScope: connectionScopeOf(spec),
    code: hasStepCode(spec) ? await prepareCode(spec, { store }) : undefined,
    sink: {
      wantsContent: () => false,
      sent({ user, text, pauseMs }) {
        report.pauses.push({ user: /X-User: (\S+)/i.exec(text)?.[1], ms: pauseMs + (pausesAtEnd.get(user) ?? 0) })
        pausesAtEnd.delete(user)
      },
      flowCodeEnded: ({ user, pauseMs }) => void pausesAtEnd.set(user, pauseMs + (pausesAtEnd.get(user) ?? 0)),
      responded() {},
      connected() {},
      judge: ({ step }, exchange) => prepared.compiled.steps[step].checks.judge(exchange, [], []),
      stepEnded: ({ failure }) => void (report.failed += Number(failure !== null)),
      ended({ failed, user, pauseMs }) {
        pausesAtEnd.set(user, pauseMs + (pausesAtEnd.get(user) ?? 0))
        report.failedIterations += Number(failed)
        if (++ended === total) resolve()
      },
      cancelled: lost,
      dropped: lost,
      idle: () => queueMicrotask(fill),
    },
  })
  fill()
  await over.finally(() => lane.close())
}
