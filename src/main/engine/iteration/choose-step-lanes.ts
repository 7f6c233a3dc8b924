import { messageOfField, texts, type Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import { stepTasks } from '../../../shared/task/steps/steps.ts'
import { withFirstCertificate } from '../request/user-certificates.ts'
import { decideLane } from '../transport/choose-lane.ts'
import type { LaneChoice, LaneName } from '../transport/common/lane-choice.ts'
import { compileSteps } from './compile-steps.ts'
import { stepTarget } from './targets/step-target.ts'
import { NO_SERVER } from './targets/step-links.ts'
import type { StepsWorkload } from '../../../shared/task/workload.ts'

/** The lane of each step, and the explanation shown to the user. */
export interface StepLanes {
  choice: LaneChoice
  steps: LaneName[]
}

/**
 * Chooses one lane per target, so that all steps with the same target share connections. Throws AppError `bad-input`
 * like {@link compileSteps}.
 */
export async function decideStepLanes(spec: StepsWorkload): Promise<StepLanes> {
  const requests = compileSteps(spec, {}, () => '').steps.map(({ request }) => request)
  const tasks = stepTasks(spec)
  const targets = requests.map(stepTarget)
  const decide = async (target: string): Promise<LaneChoice> => {
    const step = targets.indexOf(target)
    if (requests[step]!.host === NO_SERVER && spec.transport.protocol === 'auto')
      return { lane: 'http1', ...texts({ reason: msg('lane.http1RunServer') }) }
    const follow = tasks.some(({ transport }, i) => targets[i] === target && transport.follow)
    const request = await withFirstCertificate(requests[step]!, spec)
    return decideLane({ ...tasks[step]!, transport: { ...spec.transport, follow } }, request)
  }
  const byTarget = new Map([...new Set(targets)].map((target) => [target, decide(target)]))
  const decided = await Promise.all(targets.map((target) => byTarget.get(target)!))
  const first = decided[0]!
  const others = decided.filter(
    ({ lane, reason }, i) =>
      lane !== first.lane && decided.findIndex((other) => other.lane === lane && other.reason === reason) === i,
  )
  const reason = others.reduce<Text>(
    (text, other) =>
      msg('text.list', {
        first: text,
        second: msg('lane.otherTargets', { lane: other.lane, reason: messageOfField(other, 'reason') }),
      }),
    messageOfField(first, 'reason'),
  )
  return { choice: { lane: first.lane, ...texts({ reason }) }, steps: decided.map(({ lane }) => lane) }
}
