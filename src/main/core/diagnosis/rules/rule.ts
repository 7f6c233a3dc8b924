import type { Message } from '../../../../shared/messages/message.ts'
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
  /** All matches, the strongest first. */
  find: (overload: Overload) => Cause[]
}
