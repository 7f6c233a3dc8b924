import { english } from '../../../shared/messages/message.ts'
import type { NodeNotice } from './driver.ts'

/** A notice that comes again within this time is about the same problem, ms. */
const SAME_PROBLEM_MS = 3000

/**
 * A notice that repeats, such as an error each second, is passed on once. That includes notices that take turns, like
 * those of worker and master while Redis is down.
 */
export function withoutRepeatedNotices(
  notify: (notice: NodeNotice) => void,
  monotonic: () => number,
): (notice: NodeNotice) => void {
  let last = ''
  const recent = new Map<string, { text: string; at: number }>()
  return (notice) => {
    const text = `${notice.id} ${english(notice.text)}`
    const at = monotonic()
    for (const [id, known] of recent) if (at - known.at > SAME_PROBLEM_MS) recent.delete(id)
    if (text !== last && text !== recent.get(notice.id)?.text) notify(notice)
    recent.set(notice.id, { text, at })
    last = text
  }
}
