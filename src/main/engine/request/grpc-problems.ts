import { AppError, problem, type Problem } from '../../../shared/errors.ts'
import { mapText, messageOfField } from '../../../shared/messages/message.ts'
import { protocolOf } from '../../../shared/task/protocol.ts'
import { stepTasks } from '../../../shared/task/steps/steps.ts'
import { variablesOf } from '../../../shared/task/expressions/template-text.ts'
import { openData } from '../../data/open-data.ts'
import { compileRequest } from './compile-request.ts'
import { describer } from './reflection.ts'
import { scrubberOf } from './scrubber.ts'
import { cursorsOf } from './variables.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** The fields that name the service and the method, and that contain the message. */
const OF_CALL: ReadonlySet<string> = new Set([
  'request.url',
  'request.message',
  'request.messagePause',
  'request.hold',
  'request.expect',
])

/**
 * Compares the gRPC calls of a task with the definitions of their services. Other failures are left to the nodes that
 * send the load, because they may reach a server or have a data file that this machine does not.
 */
export async function grpcProblems(spec: Workload): Promise<Problem[]> {
  const tasks = stepTasks(spec)
  const usesData = tasks.some(({ request }) => variablesOf(request.message ?? '').some(({ kind }) => kind === 'data'))
  const rows = usesData ? await openData(spec).catch(() => []) : []
  const describe = describer()
  const found = tasks.map(async (task, i) => {
    try {
      if (protocolOf(task.request.url) === 'grpc') compileRequest(await describe(task), { data: cursorsOf(rows, 0) })
      return []
    } catch (error) {
      if (!(error instanceof AppError)) throw error
      const message = mapText(messageOfField(error, 'message'), scrubberOf(spec))
      const at = spec.steps === undefined ? '' : `steps[${i}].`
      return error.problems.flatMap(({ path }) =>
        OF_CALL.has(path) ? [problem(at + path, message, messageOfField(error, 'hint'))] : [],
      )
    }
  })
  return (await Promise.all(found)).flat()
}
