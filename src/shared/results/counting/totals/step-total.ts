import { Histogram, readCells, type Cells } from '../../histogram.ts'
import type { StepTally, Tally } from '../../sample.ts'
import { readStatuses, ResponseTimes, type StatusCells } from './response-times.ts'
import { readStream, StreamTotal, type ReadStream } from './stream-total.ts'

/** Total results of one step. */
export interface StepTotal {
  requests: number
  failed: number
  retried: number
  unsent: number
  rejected: number
  ofWarmup: number
  readonly response: ResponseTimes
  readonly service: Histogram
  stream?: StreamTotal | undefined
}

/** A step tally with decoded histograms. */
export type ReadStep = Pick<StepTally, 'requests' | 'failed'> & {
  retried: number
  unsent: number
  rejected: number
  ofWarmup: number
  response: Cells
  statuses: StatusCells
  service: Cells
  stream?: ReadStream
}

/** Throws AppError `bad-input` for a damaged histogram. */
export function readSteps(steps: readonly StepTally[] | undefined): ReadStep[] {
  return (steps ?? []).map(
    ({
      requests,
      failed,
      retried = 0,
      unsent = 0,
      rejected = 0,
      ofWarmup = 0,
      response,
      statusTimes,
      service,
      stream,
    }) => ({
      requests,
      failed,
      retried,
      unsent,
      rejected,
      ofWarmup,
      response: readCells(response),
      statuses: readStatuses(statusTimes),
      service: readCells(service),
      ...(stream === undefined ? {} : { stream: readStream(stream) }),
    }),
  )
}

/**
 * Adds the tally of each step to its total. Missing totals are created.
 * @param places indexes of the totals. Default: the order of the steps.
 */
export function addSteps(to: StepTotal[], steps: readonly ReadStep[], places?: readonly number[]): void {
  steps.forEach(({ requests, failed, retried, unsent, rejected, ofWarmup, response, statuses, service, stream }, i) => {
    const total = stepAt(to, places?.[i] ?? i)
    total.requests += requests
    total.failed += failed
    total.retried += retried
    total.unsent += unsent
    total.rejected += rejected
    total.ofWarmup += ofWarmup
    total.response.mergeCells(response, statuses)
    total.service.mergeCells(service)
    if (stream !== undefined) (total.stream ??= new StreamTotal()).add(stream)
  })
}

export function newStepTotal(): StepTotal {
  return {
    requests: 0,
    failed: 0,
    retried: 0,
    unsent: 0,
    rejected: 0,
    ofWarmup: 0,
    response: new ResponseTimes('sparse'),
    service: new Histogram('sparse'),
  }
}

/** Returns the total at an index, and creates it and those before it if they are missing. */
export function stepAt(totals: StepTotal[], place: number): StepTotal {
  while (totals.length <= place) totals.push(newStepTotal())
  return totals[place]!
}

/** Encodes the totals in the format of a tally; returns an empty object without steps. */
export function encodedSteps(steps: readonly StepTotal[]): Pick<Tally, 'steps'> {
  return steps.length === 0
    ? {}
    : {
        steps: steps.map(({ requests, failed, retried, unsent, rejected, ofWarmup, response, service, stream }) => ({
          requests,
          failed,
          ...(retried > 0 && { retried }),
          ...(unsent > 0 && { unsent }),
          ...(rejected > 0 && { rejected }),
          ...(ofWarmup > 0 && { ofWarmup }),
          response: response.encode(),
          statusTimes: response.encodeStatuses(),
          service: service.encode(),
          ...(stream === undefined ? {} : { stream: stream.encode() }),
        })),
      }
}

/** Resets the totals. The histograms are reused, because creating them takes longer than filling them. */
export function clearSteps(steps: readonly StepTotal[]): void {
  for (const step of steps) {
    step.requests = step.failed = step.retried = step.unsent = step.rejected = step.ofWarmup = 0
    if (step.response.count > 0) step.response.clear()
    if (step.service.count > 0) step.service.clear()
    step.stream = undefined
  }
}
