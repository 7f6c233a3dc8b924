import { LOG_FORMATS, type LogFormat, type LogFormatName } from './formats.ts'
import type { Measurement } from './k6-formats.ts'

/** Lines are passed on when they have this many characters. */
const BATCH_CHARACTERS = 100_000
/** Batches for any file but the first begin with its number between these characters, which begin no line. */
const MARK = '\f'

export interface LogFileSettings {
  format: LogFormatName
  failedOnly: boolean
  /** The name of this node, if the file has the lines of several. */
  node?: string | undefined
}

/** Collects the lines for one file of the request log. */
export class LogBatch {
  readonly format: LogFormat
  readonly failedOnly: boolean
  readonly node: string | undefined
  readonly #write: (lines: string) => void
  readonly #declared = new Set<string>()
  #lines = ''

  /** @param write is shared by all files, see {@link fileOfBatch}. */
  constructor(file: number, { format, failedOnly, node }: LogFileSettings, write: (lines: string) => void) {
    this.format = LOG_FORMATS[format]
    this.failedOnly = failedOnly
    this.node = node
    this.#write = (lines) => write(batchFor(file, lines))
  }

  add(lines: string): void {
    this.#lines += lines
    if (this.#lines.length >= BATCH_CHARACTERS) this.flush()
  }

  /** A declaration is a batch of its own, so that the node can drop it if another thread was first. */
  measure(measurement: Measurement, thresholds: unknown): void {
    const { write, declare } = this.format.measurements!
    for (const [metric] of measurement.values) {
      if (declare === undefined || this.#declared.has(metric.name)) continue
      this.#declared.add(metric.name)
      this.#write(declare(metric, thresholds))
    }
    const { node } = this
    this.add(write(node === undefined ? measurement : { ...measurement, tags: { node, ...measurement.tags } }))
  }

  flush(): void {
    if (this.#lines !== '') this.#write(this.#lines)
    this.#lines = ''
  }
}

export function batchFor(file: number, lines: string): string {
  return file === 0 ? lines : MARK + file + MARK + lines
}

export function fileOfBatch(batch: string): { file: number; lines: string } {
  if (!batch.startsWith(MARK)) return { file: 0, lines: batch }
  const end = batch.indexOf(MARK, 1)
  return { file: Number(batch.slice(1, end)), lines: batch.slice(end + 1) }
}
