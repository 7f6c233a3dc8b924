import type { ContentDecoder } from '../measure/content-decoder.ts'
import type { Timers } from '../schedule/pacer.ts'
import type { UserPlan } from '../schedule/user-pool.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import type { Lane, LaneOptions, LaneSink, MayReach } from '../transport/common/lane.ts'
import type { Cleanups } from './cleanups.ts'
import type { CompiledSteps } from './compile-steps.ts'
import type { FlowWaits } from './flow/flow-waits.ts'
import type { Holds } from './holds.ts'
import type { Flight } from './state/flight.ts'
import type { IterationSink } from './state/iteration-sink.ts'
import type { CodeOfLane, LaneOfCode } from './step-code.ts'
import type { StepRequests } from './step-requests.ts'

/**
 * Limits for all steps together. They may change, so they are read on each use. `maxBodyBytes` is left out because the
 * steps determine how much of a response is collected.
 */
export type IterationOptions = Omit<LaneOptions, 'maxBodyBytes'> & {
  /** Whether a page's files may be loaded from a host that no step uses. By default they may not. */
  mayLoadFrom?: MayReach
  /** Wraps the sink that gets the reports about each request, for the request log. */
  watch?: ((sink: LaneSink, parts: IterationLaneParts) => LaneSink) | undefined
}

export interface IterationLaneParts {
  compiled: CompiledSteps
  /** Filled by the lane, and read by `StepRequests`. */
  flights: Flight[]
  options: IterationOptions
  sink: IterationSink
  /** Also pause after the last step. Used for virtual users, whose next iteration would otherwise start at once. */
  pausesUsers: boolean
  /** Close the connections of a user after each iteration. */
  disconnects?: boolean
  userPlan?: UserPlan | undefined
  /** How many parallel requests of an iteration can be sent at once to the server of a step. */
  maxAtOnce?: (step: number) => number
  /** Decodes bodies that steps examine; without it the sink decodes them. */
  decoder?: ContentDecoder
  /**
   * Creates the lane that sends requests to the target of `request`.
   * @param sink receives the lane's reports.
   * @param step the step that the request belongs to.
   * @param isRedirect true if a redirect led to this target during the run.
   */
  createLane(request: CompiledRequest, sink: LaneSink, step: number, isRedirect: boolean): Lane
  /** Only for steps that load the files of their pages. */
  files?: {
    /** Creates the lane that requests files from a server that no step uses. */
    createLane: (request: CompiledRequest, sink: LaneSink) => Lane
  }
  /** Only for steps that follow links, or whose servers come from values. */
  links?: Pick<StepRequests, 'linkedServer' | 'builtFor' | 'homeOf'> | undefined
  /** Only for a task with code. */
  createCode?: ((send: LaneOfCode['send']) => CodeOfLane) | undefined
  waits?: FlowWaits | undefined
  holds?: Holds | undefined
  cleanups?: Cleanups | undefined
  timers?: Timers
  /** Closes the WebSockets of an iteration that has ended or was cancelled. */
  closeSockets?: ((slot: number) => void) | undefined
}
