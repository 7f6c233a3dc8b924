import { english } from '../../../../shared/messages/message.ts'
import { codePart } from '../../../../shared/task/steps/steps.ts'
import { loggedSink } from '../../measure/log/logged-sink.ts'
import type { RequestLog } from '../../measure/log/request-log.ts'
import { maskTokens } from '../../measure/mask-log.ts'
import { secretsOfHeaders, secretsOfValues } from '../../request/scrubber.ts'
import type { IterationOptions } from '../iteration-lane.ts'
import type { Iteration } from '../state/iteration.ts'
import { originText } from '../../transport/common/compiled-request.ts'

/**
 * Logs the requests of steps, with their redirects, the files of their pages and the requests of their code.
 * @param rowSecrets returns the secrets in the data rows of an iteration.
 */
export function loggedSteps(
  log: RequestLog,
  rowSecrets: (n: number, iteration: Iteration) => string[],
): NonNullable<IterationOptions['watch']> {
  return (sink, { iterations, compiled: { steps }, sink: { metrics } }) => {
    if (metrics !== undefined && log.hasMeasurements) {
      const scenario = log.settings.scenario ?? 'default'
      metrics.onValue = ({ step }, kind, value) =>
        log.measured([[kind, value]], { group: '', name: steps[step]?.name ?? '', scenario }, performance.now())
    }
    const origins = steps.map(({ request }) => originText(request, request.message === null ? undefined : 'ws'))
    /** By slot: when the last response ended. A redirect is due then. */
    const respondedAt: number[] = []
    const secretsOf = (iteration: Iteration): string[] =>
      rowSecrets(iteration.n, iteration).concat(
        secretsOfValues(steps[iteration.step]!.secrets.map((place) => iteration.values.get(place))),
        steps[iteration.step]!.drawnSecrets?.(iteration) ?? [],
        iteration.user.codeSecrets?.all ?? [],
      )
    return loggedSink(sink, log, {
      describe(request, slot) {
        const iteration = iterations[slot]!
        const step = steps[iteration.step]!
        const other = iteration.redirect ?? iteration.own ?? iteration.file?.request
        // A single request that follows redirects is executed as a step without a name.
        request.step = iteration.ofCode === null ? step.name || null : codePart(step.name)
        request.user = step.name === '' ? null : iteration.user.number
        request.iteration = iteration.n
        const isMessage = (other ?? step.request).message !== null && request.sentAt > 0 && request.opening === null
        request.method = isMessage ? null : (other ?? step.request).method
        if (other !== undefined) request.url = originText(other) + other.path
        else if (request.sentAt > 0) request.url = origins[iteration.step]! + iteration.path
        else request.url = step.url || origins[iteration.step]! + step.request.path
        if (other !== undefined || step.request.source !== undefined) request.secrets = secretsOf(iteration)
        if (iteration.redirect !== null) request.dueAt = Math.max(respondedAt[slot] ?? 0, request.dueAt)
      },
      checked(request, slot, now) {
        const iteration = iterations[slot]!
        respondedAt[slot] = now
        if (iteration.failure !== null)
          request.secrets = [...request.secrets, ...secretsOf(iteration), ...secretsOfHeaders(iteration.own?.headers)]
        const { failure } = iteration
        // An assertion can show any part of a response.
        return failure?.isOfCode === true ? { ...failure, message: maskTokens(english(failure.message)) } : failure
      },
      defer(slot, then) {
        const iteration = iterations[slot]!
        if (iteration.awaitsCode) iteration.onJudged = then
        return iteration.awaitsCode
      },
    })
  }
}
