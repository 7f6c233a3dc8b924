import { withNamedSecrets } from '../../../shared/task/secrets/secret-columns.ts'
import type { IterationOptions } from '../iteration/lane-parts.ts'
import { loggedSteps } from '../iteration/recorders/logged-steps.ts'
import { loggedLane } from '../measure/log/logged-lane.ts'
import { RequestLog, type LogTarget } from '../measure/log/request-log.ts'
import type { Recorder } from '../measure/recorder.ts'
import { scrubberOf } from '../request/scrubber.ts'
import type { ValueSources } from '../request/variables.ts'
import { loggedScript } from '../script/logged-script.ts'
import type { ScriptWatcher } from '../script/script-recorder.ts'
import type { CreateLane } from '../transport/load-lane.ts'
import type { Flight } from '../iteration/state/flight.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** Connects the request log of an engine thread to each kind of task. Loaded only if there is a log. */
export interface ThreadLog {
  /** For steps, and for a single request that follows redirects. */
  steps: IterationOptions['watch']
  request(create: CreateLane, recorder: Recorder): CreateLane
  script(numberOf?: (id: number) => number): ScriptWatcher
  close(): void
}

export function openThreadLog(
  target: LogTarget,
  spec: Workload,
  data: ValueSources['data'],
  tokens: () => readonly string[],
): ThreadLog {
  const log = new RequestLog(target, scrubberOf(spec, tokens))
  const secretColumns = [...data].flatMap(([name, cursor]) => {
    const file = spec.data?.[name]
    const secret = (file && withNamedSecrets(file).secret) ?? []
    return cursor.columns.flatMap((column, place) => (secret.includes(column) ? [{ name, cursor, place }] : []))
  })
  const rowSecrets = (n: number, flight?: Flight): string[] =>
    secretColumns.map(({ name, cursor, place }) => cursor.row(n, flight?.iteration.roundOf(name))[place] ?? '')
  return {
    steps: loggedSteps(log, rowSecrets),
    request(create, recorder) {
      recorder.onFailure = (kind, message) => (log.refusal = { kind, message })
      return spec.transport.follow ? create : loggedLane(create, log, spec.request.url, rowSecrets)
    },
    script: (numberOf) => loggedScript(log, spec.script!, numberOf),
    close: () => log.close(),
  }
}
