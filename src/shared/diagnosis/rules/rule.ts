import { msg } from '../../messages/en/findings.ts'
import type { Message } from '../../messages/message.ts'
import type { Overload, Watched } from '../evidence/overload.ts'

export interface Cause {
  sentence: Message
  /** The series that show it. */
  evidence: Watched[]
}

export interface Rule {
  name: string
  /** The earlier rules beside which it is a cause of its own. After any other it is taken for an effect. */
  independentOf?: string[]
  /** Whether it can tell a limit without healthy seconds to compare with. */
  worksFromStart?: true
  /** All matches, the strongest first. */
  find: (overload: Overload) => Cause[]
}

export function joined(first: Message, ...others: Message[]): Message {
  return others.reduce((all, second) => msg('finding.sentences', { first: all, second }), first)
}
