import type { GroupSize } from '../variables/data.ts'
import type { PlanLimits } from '../load/rates.ts'
import type { SharedSequences } from './shared-sequences.ts'
import type { Usage } from './thread-usage.ts'
import type { Place } from '../variables/values.ts'
import type { TreeParts } from './thread-tree.ts'

/** What is known of a thread group when its flow is written. */
export interface ThreadContext extends TreeParts {
  usage: Usage
  size: GroupSize
  /** The variables that an extractor may leave as they are. */
  kept: readonly string[]
  /** Like `kept`, but without a first value: until they have one, their requests fail unsent. */
  keptInUrls: readonly string[]
  shared: SharedSequences
  limits: PlanLimits
  /** The thread group becomes the setup or the teardown, which have no flow. */
  isStage: boolean
  /** It becomes a task over TCP, which has a single request and no flow. */
  isTcp: boolean
  placeOf: (variable: Place['variable']) => Place
}
