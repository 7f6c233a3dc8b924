import { msg } from '../../../shared/messages/en/engine.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { examinesBody, type Check } from '../../../shared/task/expressions/check.ts'
import { dependsOnEnd } from '../transport/common/pattern.ts'

const MIB = 1_048_576

/** Limit of a body collected for text checks that cannot pass on its beginning alone. */
export const WHOLE_BODY_BYTES: number = 8 * MIB

/** Why a body is not known whole: it was cut off at a limit, or its Content-Encoding could not be undone. */
export type Unread = { afterBytes: number } | 'encoded'

/** Whether a check that passes on the beginning of a body could still fail on all of it. */
export function needsWholeBody(check: Check): boolean {
  if (check.subject !== 'body') return examinesBody(check)
  switch (check.operator) {
    case 'contains':
      return false
    case 'matches':
      return dependsOnEnd(check.text)
    case '==':
    case '!=':
      return Buffer.byteLength(check.text) >= MIB
    case 'not contains':
    case 'not matches':
      return true
  }
}

/** If a part of the body was not read, adds the reason to a failure message. */
export function withBodyLimit(problem: Text, { unread }: { unread?: Unread | null }): Text {
  if (unread == null) return problem
  if (unread === 'encoded') return msg('extract.bodyEncoded', { problem })
  const most = unread.afterBytes / MIB
  return most === 1 ? msg('extract.bodyTooLarge', { problem }) : msg('extract.bodyOverLimit', { problem, most })
}
