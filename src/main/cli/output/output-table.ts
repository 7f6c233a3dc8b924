import { EXPORT_FORMATS } from '../../../shared/contract/contract.ts'
import { AppError, explanationOf } from '../../../shared/errors.ts'
import { english, type Language } from '../../../shared/messages/message.ts'
import type { RunView } from '../../../shared/results/run.ts'
import type { Point } from '../../../shared/results/summary.ts'
import { exportPieces, type ExportSource } from '../../report/exports.ts'
import { jsonPieces, type Pieces } from '../../report/json-pieces.ts'
import type { MetricsSender } from './otlp.ts'
import { printPieces } from './print-pieces.ts'
import { ResultFile } from './result-file.ts'
import { collectorOfK6, type Collector } from './otlp-settings.ts'

/** A place that the results of a run go to. */
export interface Output {
  /** Receives each new state of the run. */
  view?(view: RunView): void
  /** Receives each complete second. */
  point?(point: Point): void
  /** Receives the result. Prints its own problems, and resolves with false if they must fail the command. */
  end(source: ExportSource, language: Language): Promise<boolean>
  /** Called last, also if the run did not finish. Removes what is incomplete. */
  discard?(): void
}

/** Throws AppError `bad-input` for a target that cannot be used, so that it fails before the first request. */
type OpenOutput = (target: string) => Output

/** The target that stands for stdout. */
export const STDOUT = '-'

/** The outputs of `--out NAME=TARGET`, by name. */
export const OUTPUTS: ReadonlyMap<string, OpenOutput> = new Map([
  ['ndjson', textOutput({ point: jsonLine, end: async ({ summary }) => jsonPieces(summary) })],
  ...EXPORT_FORMATS.map((format): [string, OpenOutput] => [
    format,
    textOutput({ end: async (source, language) => exportPieces(format, source, { language }) }),
  ]),
  ['otlp', (address) => collectorOutput({ address })],
  ['opentelemetry', () => collectorOutput(collectorOfK6(process.env))],
])

/** `--summary-export`, as in k6. */
export function summaryExportOutput(path: string): Output {
  return fileOutput(path, {
    end: async ({ summary, spec }) => (await import('../../report/k6-data.ts')).k6ExportOf(summary, spec),
  })
}

interface TextFormat {
  point?: (point: Point) => string
  end: (source: ExportSource, language: Language) => Promise<string | Pieces>
}

function jsonLine(value: unknown): string {
  return `${JSON.stringify(value)}\n`
}

function textOutput(format: TextFormat): OpenOutput {
  return (target) => (target === STDOUT ? printedOutput(format) : fileOutput(target, format))
}

function printedOutput(format: TextFormat): Output {
  const line = format.point
  return {
    ...(line && { point: (point) => process.stdout.write(line(point)) }),
    async end(source, language) {
      await printPieces(await format.end(source, language))
      return true
    },
  }
}

function fileOutput(path: string, format: TextFormat): Output {
  const file = new ResultFile(path)
  const line = format.point
  return {
    ...(line && { point: (point) => file.write(line(point)) }),
    async end(source, language) {
      try {
        await file.end(await format.end(source, language))
        return true
      } catch (error) {
        file.discard()
        const reason = error instanceof AppError ? english(explanationOf(error)) : (error as Error).message
        process.stderr.write(`cannot write ${path}: ${reason}\n`)
        return false
      }
    },
    discard: () => file.discard(),
  }
}

/** Sends the metrics over OTLP while the run goes on. If that fails, the exit code does not change. */
function collectorOutput(collector: Collector): Output {
  const { address } = collector
  if (!/^https?:$/.test(URL.parse(address)?.protocol ?? ''))
    throw new AppError('bad-input', `--out: "${address}" is not a valid OpenTelemetry collector address.`, {
      hint: 'For example, write otlp=http://collector:4318.',
    })
  let sender: Promise<MetricsSender> | undefined
  return {
    view(view) {
      // Loaded after the start, so that it does not delay the first request.
      sender ??= import('./otlp.ts').then(({ sendMetrics }) => sendMetrics(address, collector))
      void sender.then((loaded) => loaded.show(view))
    },
    async end() {
      const problem = await (await sender)?.close()
      if (problem != null) process.stderr.write(`cannot send metrics to ${new URL(address).host}: ${problem}\n`)
      return true
    },
  }
}
