import { english } from '../../../../shared/messages/message.ts'
import { codePart } from '../../../../shared/task/steps/steps.ts'
import { loggedSink } from '../../measure/log/logged-sink.ts'
import type { RequestLog } from '../../measure/log/request-log.ts'
import { maskTokens } from '../../measure/mask-log.ts'
import { secretsOfHeaders, secretsOfValues } from '../../request/scrubber.ts'
import type { IterationOptions } from '../lane-parts.ts'
import type { Flight } from '../state/flight.ts'
import { originText } from '../../transport/common/compiled-request.ts'

/**
 * Logs the requests of steps, with their redirects, the files of their pages and the requests of their code.
 * @param rowSecrets returns the secrets in the data rows of an iteration.
 */
export function loggedSteps(
  log: RequestLog,
  rowSecrets: (n: number, flight: Flight) => string[],
): NonNullable<IterationOptions['watch']> {
  return (sink, { flights, compiled: { steps }, sink: { metrics } }) => {
    if (metrics !== undefined && log.hasMeasurements) {
      const scenario = log.settings.scenario ?? 'default'
      metrics.onValue = ({ step }, kind, value) =>
        log.measured([[kind, value]], { group: '', name: steps[step]?.name ?? '', scenario }, performance.now())
    }
    const origins = steps.map(({ request }) => originText(request, request.message === null ? undefined : 'ws'))
    /** By slot: when the last response ended. A redirect is due then. */
    const respondedAt: number[] = []
    const secretsOf = (flight: Flight): string[] =>
      rowSecrets(flight.n, flight).concat(
        secretsOfValues(steps[flight.step]!.secrets.map((place) => flight.values.get(place))),
        steps[flight.step]!.drawnSecrets?.(flight) ?? [],
        flight.user.codeSecrets?.all ?? [],
      )
    return loggedSink(sink, log, {
      describe(request, slot) {
        const flight = flights[slot]!
        const step = steps[flight.step]!
        const other = flight.redirect ?? flight.own
        // A single request that follows redirects is executed as a step without a name.
        request.step = flight.owner.kind === 'code' ? codePart(step.name) : step.name || null
        request.user = step.name === '' ? null : flight.user.number
        request.iteration = flight.n
        const isMessage = (other ?? step.request).message !== null && request.sentAt > 0 && request.opening === null
        request.method = isMessage ? null : (other ?? step.request).method
        if (other?.message === null) request.url = originText(other) + other.path
        // A redirect may have led the WebSocket to another server.
        else if (request.sentAt > 0 && flight.request?.message != null)
          request.url = originText(flight.request, 'ws') + flight.path
        else if (request.sentAt > 0) request.url = origins[flight.step]! + flight.path
        else request.url = step.url || origins[flight.step]! + step.request.path
        if (other !== null || step.request.source !== undefined) request.secrets = secretsOf(flight)
        if (flight.redirect !== null) request.dueAt = Math.max(respondedAt[slot] ?? 0, request.dueAt)
      },
      checked(request, slot, now) {
        const flight = flights[slot]!
        respondedAt[slot] = now
        if (flight.failure !== null)
          request.secrets = [...request.secrets, ...secretsOf(flight), ...secretsOfHeaders(flight.own?.headers)]
        const { failure } = flight
        // An assertion can show any part of a response.
        return failure?.isOfCode === true ? { ...failure, message: maskTokens(english(failure.message)) } : failure
      },
      defer(slot, then) {
        const flight = flights[slot]!
        if (flight.awaitsCode) flight.onJudged = then
        return flight.awaitsCode
      },
    })
  }
}
