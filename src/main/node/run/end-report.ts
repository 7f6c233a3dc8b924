import { msg } from '../../../shared/messages/en/cluster.ts'
import { messageOfField, texts, type MessageData, type Text } from '../../../shared/messages/message.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import type { TaskReport } from '../../../shared/task/task.ts'

/** Turns the summary of a run into the event that ends its task: finished, failed or aborted. */
export function endReportOf({ status, sentence, nodes }: Summary): TaskReport {
  switch (status) {
    case 'finished':
      return { type: status }
    case 'failed':
      return { type: status, ...texts({ reason: reasonIn(sentence) }) }
    case 'aborted':
      return {
        type: status,
        ...texts({ reason: msg('node.silent', { names: nodes.map(({ name }) => name).join(', ') }) }),
      }
    default:
      return status satisfies never
  }
}

function reasonIn({ params, messages }: MessageData): Text {
  const { reason } = params
  return typeof reason === 'string'
    ? messageOfField({ reason, ...(messages === undefined ? {} : { messages }) }, 'reason')
    : msg('run.failed')
}
