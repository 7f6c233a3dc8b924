import { TranslatableError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/scrape.ts'
import type { Message } from '../../shared/messages/message.ts'
import type { MonitorSpec } from '../../shared/task/monitor.ts'
import { exporterSource } from './exporter-source.ts'
import { TIMEOUT_MS, TooLarge } from './limits.ts'
import { MonitorClient } from './monitor-client.ts'
import { failedReading, type Reading } from './readings.ts'
import { failedReadReason } from './reason.ts'
import type { Source, SourceValues } from './source.ts'
import { intervalOf } from '../../shared/task/monitors/monitor-interval.ts'

/** A response that is too large costs both sides much CPU time, so it is not requested again at once. */
const TOO_LARGE_PAUSE_MS = 30_000

/** Reads one monitor, and turns every failure into a reading. */
export class Monitor {
  readonly #spec: MonitorSpec
  readonly #timeoutMs: number
  readonly #client: MonitorClient
  #source: Source | undefined
  #wasEmpty = false
  #wasTooLarge = false

  constructor(spec: MonitorSpec, timeoutMs = TIMEOUT_MS) {
    this.#spec = spec
    this.#timeoutMs = timeoutMs
    this.#client = new MonitorClient(spec)
  }

  /** The time from the start of the last read to that of the next. */
  get intervalMs(): number {
    const usual = intervalOf(this.#spec)
    return this.#wasTooLarge ? Math.max(usual, TOO_LARGE_PAUSE_MS) : usual
  }

  async read(): Promise<Reading> {
    const monitor = this.#spec.name
    const timeout = new AbortController()
    const seconds = this.#timeoutMs / 1000
    const timer = setTimeout(
      () => timeout.abort(new TranslatableError(msg('scrape.slow', { seconds }))),
      this.#timeoutMs,
    )
    try {
      this.#source ??= await this.#createSource()
      const found = await this.#source(timeout.signal)
      const { at, values, recognized, others } = found
      const problem = this.#problemOf(found)
      this.#wasTooLarge = false
      return { monitor, at, values, recognized, others, failed: false, ...(problem && { problem, text: problem.text }) }
    } catch (error) {
      this.#wasTooLarge = error instanceof TooLarge
      return failedReading(monitor, failedReadReason(error, timeout.signal))
    } finally {
      clearTimeout(timer)
    }
  }

  close(): void {
    this.#client.close()
  }

  async #createSource(): Promise<Source> {
    if (this.#spec.type !== 'prometheus') return exporterSource(this.#spec, this.#client)
    return (await import('./prometheus-source.ts')).prometheusSource(this.#spec, this.#client)
  }

  #problemOf({ values, others, down, problem }: SourceValues): Message | undefined {
    const { name: monitor, type } = this.#spec
    // Counters need two reads.
    const isEmpty = values.length === 0 && !others.hasSeries
    const staysEmpty = this.#wasEmpty && isEmpty
    this.#wasEmpty = isEmpty
    if (problem !== undefined) return problem
    if (down.length > 0) return msg('scrape.down', { monitor, service: down.join(', ') })
    return staysEmpty ? msg(type === 'prometheus' ? 'scrape.noneCurrent' : 'scrape.noneKnown', { monitor }) : undefined
  }
}
