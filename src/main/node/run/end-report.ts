import { msg } from '../../../shared/messages/en/cluster.ts'
import { messageOfField, texts, type MessageData, type Text } from '../../../shared/messages/message.ts'
import { hasLostResultsToRedis } from '../../../shared/results/redis-full.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import type { TaskReport } from '../../../shared/task/task.ts'
import {
  hasBegun,
  hasProblem,
  hasSentAllSamples,
  isHeldByRedis,
  type ActiveRunState,
  type Participant,
} from './active-run-state.ts'
import { notReady, reportedProblems, sentences } from './refusals.ts'

/** Turns the summary of a run into the event that ends its task: finished, failed or aborted. */
export function endReportOf({ status, sentence, nodes, events }: Summary): TaskReport {
  switch (status) {
    case 'finished':
      return { type: status }
    case 'failed':
      return { type: status, ...texts({ reason: reasonIn(sentence) }) }
    case 'aborted':
      return { type: status, ...texts({ reason: whyAborted(hasLostResultsToRedis(events), nodes) }) }
    default:
      return status satisfies never
  }
}

function whyAborted(wasRedisFull: boolean, nodes: readonly { name: string }[]): Text {
  return msg(wasRedisFull ? 'node.namedResultsHeld' : 'node.silent', {
    names: nodes.map(({ name }) => name).join(', '),
  })
}

function reasonIn({ params, messages }: MessageData): Text {
  const { reason } = params
  return typeof reason === 'string'
    ? messageOfField({ reason, ...(messages === undefined ? {} : { messages }) }, 'reason')
    : msg('run.failed')
}

export type Outcome = Extract<TaskReport, { type: 'finished' | 'failed' | 'aborted' }>

/** The final state of the run and its task. A run fails only if it was refused, or if no node could execute it. */
export function outcomeOfRun(state: ActiveRunState): Outcome {
  const { participants, phase, refusal } = state
  if (refusal !== undefined) return { type: 'failed', ...refusal }
  const hasEnded = participants.some(({ hasFinalSample }) => hasFinalSample)
  if (hasEnded || (phase === 'stop' && (!hasBegun(state) || participants.some(hasSentAllSamples)))) {
    const failed = participants.filter(
      ({ status, hasFinalSample, report }) => status === 'in' && !hasFinalSample && hasProblem(report),
    )
    return failed.length === 0 ? { type: 'finished' } : failedBy(failed)
  }
  const failed = participants.filter(({ report }) => hasProblem(report))
  if (failed.length > 0) return failedBy(failed)
  const names = participants.map(({ name }) => name).join(', ')
  return hasBegun(state)
    ? { type: 'aborted', ...texts({ reason: whyAborted(participants.some(isHeldByRedis), participants) }) }
    : { type: 'failed', ...texts({ reason: notReady(state, names) }) }
}

function failedBy(participants: readonly Participant[]): Outcome {
  return { type: 'failed', ...texts({ reason: sentences(reportedProblems(participants)) }) }
}
