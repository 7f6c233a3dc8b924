import type { Translatable } from '../../../../shared/messages/message.ts'

export type LaneName = 'http1' | 'http2' | 'websocket' | 'tcp' | 'grpc'

/** The lane of a task, and the reason, shown to the user. */
export interface LaneChoice extends Translatable {
  lane: LaneName
  reason: string
}
