import { AppError, problem, type Problem } from '../../../shared/errors.ts'
import { mapText, messageOfField } from '../../../shared/messages/message.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { variablesOf } from '../../../shared/task/expressions/template-text.ts'
import { openData } from '../../data/open-data.ts'
import { compileRequest } from './compile-request.ts'
import { withDescriptor } from './reflection.ts'
import { scrubberOf } from './scrubber.ts'
import { cursorsOf } from './variables.ts'

/** The fields that name the service and the method, and that contain the message. */
const OF_CALL: ReadonlySet<string> = new Set(['request.url', 'request.message'])

/**
 * Compares a gRPC call with the definition of its service. Other failures are left to the nodes that send the load,
 * because they may reach a server or have a data file that this machine does not.
 */
export async function grpcProblems(spec: TaskSpec): Promise<Problem[]> {
  try {
    const usesData = variablesOf(spec.request.message ?? '').some(({ kind }) => kind === 'data')
    const rows = usesData ? await openData(spec).catch(() => []) : []
    compileRequest(await withDescriptor(spec), { data: cursorsOf(rows, 0) })
    return []
  } catch (error) {
    if (!(error instanceof AppError)) throw error
    const message = mapText(messageOfField(error, 'message'), scrubberOf(spec))
    return error.problems.flatMap(({ path }) =>
      OF_CALL.has(path) ? [problem(path, message, messageOfField(error, 'hint'))] : [],
    )
  }
}
