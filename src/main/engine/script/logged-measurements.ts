import { cached } from '../../../shared/cached.ts'
import { scenarioName, scenarioOptions, type ScriptSpec } from '../../../shared/task/script.ts'
import type { ScriptMetric, ScriptTags } from '../../script/host.ts'
import type { Tags } from '../measure/log/k6-formats.ts'
import { builtInMetric, builtInValues } from '../measure/log/k6-measurements.ts'
import { cleanUrl } from '../measure/log/log-masking.ts'
import type { RequestLog } from '../measure/log/request-log.ts'
import { scrubberOfScript } from '../request/scrubber.ts'
import type { ScriptUser } from './script-user.ts'

/** Logs what a script measures besides its HTTP requests: checks, groups, iterations, bytes and its own metrics. */
export class LoggedMeasurements {
  readonly #log: RequestLog
  readonly #common: ScriptTags
  readonly #clean: (text: string) => string
  /** As in k6, bytes are logged once per iteration. */
  readonly #bytes = new Map<ScriptUser, { data_sent: number; data_received: number }>()

  constructor(log: RequestLog, script: ScriptSpec) {
    const { stage, scenario } = log.settings
    const scrub = scrubberOfScript(script)
    this.#log = log
    this.#clean = cached((text) => (text.includes('://') ? cleanUrl(text, scrub) : scrub(text)))
    this.#common = {
      ...(script.options?.['tags'] as ScriptTags),
      ...(stage === undefined && {
        ...(scenarioOptions(script)['tags'] as ScriptTags),
        scenario: scenario ?? scenarioName(script),
      }),
    }
    log.thresholds = script.options?.['thresholds']
    log.onClose = () => this.#bytes.forEach((_, user) => this.#logBytes(user, performance.now()))
  }

  /** @param own later ones take precedence. */
  tagsOf(user: ScriptUser, own: readonly (ScriptTags | null)[] = []): Tags {
    const tags: Tags = {}
    for (const source of [this.#common, { group: user.groups.map(({ name }) => `::${name}`).join('') }, ...own])
      for (const [name, value] of Object.entries(source ?? {}))
        if (value !== undefined && value !== null) tags[name] = this.#clean(user.withoutTokens(`${value as string}`))
    return tags
  }

  /** @param metric a name for the metrics of k6. */
  add(
    user: ScriptUser,
    metric: ScriptMetric | string,
    value: number,
    now: number,
    tags: readonly (ScriptTags | null)[],
  ): void {
    // The recorder reports these only if thresholds need them, so the log gets them in other ways.
    if (typeof metric === 'string' && /^(http_req|data_)/.test(metric)) return
    if (metric === 'iterations') {
      this.transferred(user, 0, 0)
      this.#logBytes(user, now)
    }
    const kind = typeof metric === 'string' ? builtInMetric(metric) : metric
    this.#log.measured([[kind, value]], this.tagsOf(user, tags), now)
  }

  transferred(user: ScriptUser, sent: number, received: number): void {
    const bytes = this.#bytes.get(user) ?? { data_sent: 0, data_received: 0 }
    bytes.data_sent += sent
    bytes.data_received += received
    this.#bytes.set(user, bytes)
  }

  #logBytes(user: ScriptUser, now: number): void {
    this.#log.measured(builtInValues(this.#bytes.get(user)!), this.tagsOf(user, [user.program?.tags ?? null]), now)
    this.#bytes.delete(user)
  }
}
