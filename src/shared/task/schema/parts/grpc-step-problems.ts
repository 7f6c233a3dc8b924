import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/request.ts'
import { isGrpcCheck } from '../../expressions/check.ts'
import { callsGrpc } from '../../protocol.ts'
import { withOwnAuth } from '../../request/auth-texts.ts'
import type { StepSpec, TaskSpec } from '../../task.ts'

/** Reports what only a gRPC step can have, and what it cannot have. The fields of its request are checked elsewhere. */
export function grpcStepProblems(spec: TaskSpec, steps: readonly StepSpec[]): Problem[] {
  const ofSteps = steps.flatMap((step, i) => {
    const at = `steps[${i}].`
    return callsGrpc(step) ? callProblems(spec, step, at) : statusChecks(step.checks, at)
  })
  return steps.some(callsGrpc) ? ofSteps : [...statusChecks(spec.checks, ''), ...ofSteps]
}

/** The `auth` of a step is mostly that of its task, so its problems are named at the URL. */
function callProblems(spec: TaskSpec, step: StepSpec, at: string): Problem[] {
  const { auth } = withOwnAuth(spec, step.auth)
  return [
    step.embedded !== undefined &&
      problem(`${at}embedded`, msg('grpc.fieldUnsupported', { field: 'embedded' }), msg('hint.remove')),
    auth?.type === 'aws' && problem(`${at}request.url`, msg('auth.awsGrpc'), msg('auth.useNone')),
    auth?.type === 'api-key' &&
      auth.in === 'query' &&
      problem(`${at}request.url`, msg('grpc.noQuery'), msg('grpc.inHeader')),
  ].filter((found) => found !== false)
}

function statusChecks(checks: readonly string[] | undefined, at: string): Problem[] {
  return (checks ?? []).flatMap((text, i) =>
    isGrpcCheck(text) ? problem(`${at}checks[${i}]`, msg('protocol.grpcStatusOnly'), msg('protocol.checkStatus')) : [],
  )
}
