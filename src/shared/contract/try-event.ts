import type { ErrorKind } from '../errors.ts'
import type { ModelAnswer } from '../results/model-answer.ts'
import type { OwnMetric } from '../task/metric-types.ts'
import type { Text, Translatable } from '../messages/message.ts'
import type { WithLog } from '../results/run-log.ts'
import type { Preparation } from '../task/preparation.ts'

/** Something that happens while a task is tried, in the order in which it happens. */
export type TryEvent =
  /** `iteration`: as in `TryStep`. */
  | { type: 'stage'; stage: 'setup' | 'iteration' | 'teardown'; scenario?: string | undefined; iteration?: number }
  | { type: 'request'; step: TryStep }
  /** A check of a script. Checks of steps are part of their request. */
  | { type: 'check'; name: string; ok: boolean }
  /** A WebSocket message of a script. */
  | { type: 'message'; isSent: boolean; text: string }
  /** Something to know that is no failure. */
  | { type: 'note'; message: Text }
  | { type: 'error'; message: Text }

export type TryListener = (event: TryEvent) => void

/** What a script did when it was tried. */
export interface TriedScript extends WithLog {
  events: TryEvent[]
  /** Number of the events beyond the limit. */
  droppedEvents: number
}

export interface TryResult {
  /** The servers and warnings that a run would have. */
  preparation?: Preparation
  lane: { lane: string; reason: string } & Translatable
  /** With steps: the setup, the iteration and the teardown have passed, by the rules of a run. */
  ok: boolean
  status: number | null
  /** Only for the response to a gRPC call, such as `5 NOT_FOUND`. */
  grpcStatus?: string
  /** Unparsed response head. */
  head: string
  /** The first 64 KiB of the response body as text. */
  body: string
  bodyBytes: number
  truncated: boolean
  /** Only for an HTML response. */
  page?: TriedPage
  /** Up to 1 MiB of a truncated HTML response. It is replaced by `page` before the result is shown. */
  longBody?: { body: string; truncated: boolean }
  timings: {
    dnsMs: number | null
    connectMs: number | null
    tlsMs: number | null
    firstByteMs: number | null
    totalMs: number
  }
  /** Only if a language model has streamed the response. */
  answer?: ModelAnswer
  /** `isTest`: a `pm.test`, whose `actual` is the reason why it has failed. */
  checks: ({ expression: string; ok: boolean; actual: string; isTest?: true } & Translatable)[]
  error: ({ kind: string; message: string } & Translatable) | null
  /** The last request, after redirects. Missing if none was sent. */
  sent?: SentRequest
  /** The drawn values, data and values of earlier steps that the response shows, by variable, such as `draw.title`. */
  values?: Record<string, string>
  /** For a task with steps: all executed steps, without their pauses. The other fields describe the last of them. */
  steps?: TryStep[]
  /** For a task with a script. Of the other fields, only `ok` and the total time are filled in then. */
  script?: TriedScript
  /** How often each part and list of the flow was entered, by its path among the enabled parts: `flow[1].else`. */
  visits?: Record<string, number>
  /** Set if the flow had more steps than are tried: how many were executed. */
  stoppedAfter?: number
  /** The steps that no iteration has reached, in their written order. Missing if there are none. */
  unreached?: string[]
  /** Set if the user found this queue empty. */
  emptyQueue?: string
}

/** An HTML response as a reader would see it. */
export interface TriedPage {
  text: string
  /** The messages in the text that the page marks as errors. */
  errors: string[]
  /** A document that loads nothing and runs nothing. */
  html: string
  /** The end of the page is missing. */
  truncated: boolean
}

/** A request as it was sent: variables have their values, and secrets are masked. */
export interface SentRequest {
  method: string
  url: string
  /** In the order in which they were sent. */
  headers: [name: string, value: string][]
  /** The first 64 KiB as text; empty if it is binary. */
  body: string
  truncated: boolean
  /** Size of a binary body. */
  binaryBytes?: number
}

/** The whole response to a single request, or why there is none. The names of the headers are in lower case. */
export type Reply =
  | { status: number; headers: [name: string, value: string][]; body: string }
  | { error: string; kind: ErrorKind }

/** Result of one step. */
export interface TryStep extends Omit<TryResult, 'lane' | 'steps'> {
  name: string
  /** As sent, after redirects, with secrets masked. */
  method: string
  url: string
  /** Extracted values by name. */
  extracted: Record<string, string>
  /** The values of custom metrics, in their order. A time is in ms, and a rate is 0 or 1. Missing if there are none. */
  recorded?: RecordedValue[]
  /** Names of the cookies that the iteration has after this step. Missing if there are none. */
  cookieNames?: string[]
  /** Only in a task with code. */
  code?: TriedCode
  /** In a flow: the path of the step, or of its parallel block, as in `visits`. */
  place?: string
  /** From 2, for the further iterations that take the other branches of random choices. */
  iteration?: number
  /** The response is a refusal, and `retry` sends the request again after this wait. */
  retryInMs?: number
}

export interface RecordedValue extends OwnMetric {
  value: number
}

/** What the code of a step has done. Its tests are among the checks of the step, and its values among the extracted ones. */
export interface TriedCode {
  log: { level: 'debug' | 'info' | 'warn' | 'error'; text: string }[]
  /** The requests of `pm.sendRequest`. `status` is null without a response. */
  requests: { method: string; url: string; status: number | null; totalMs: number }[]
  /** The code has skipped the request of the step. */
  isSkipped?: true
  /** The skipped step is only there for its code. */
  isPlaceholder?: true
  /** It is a part of the flow, and has no request. */
  isOfFlow?: true
  /** The script that has thrown an exception, as in `CodePlace`, and its line. */
  thrownAt?: { path: string; line: number | null }
}
