import { english, type Language } from '../../../shared/messages/message.ts'
import { EXPORT_FORMATS } from '../../../shared/contract/contract.ts'
import { AppError, explanationOf } from '../../../shared/errors.ts'
import type { RunView } from '../../../shared/results/run.ts'
import type { Point } from '../../../shared/results/summary.ts'
import { extensionOf } from '../../../shared/task/request/file-type.ts'
import { comparisonOf, exportRun, type ExportSource } from '../../report/exports.ts'
import type { RunFlags } from '../input/run-flags.ts'
import { formatOfFile } from './file-format.ts'
import type { MetricsSender } from './otlp.ts'
import { ResultFile } from './result-file.ts'

const FORMATS = ['ndjson', ...EXPORT_FORMATS] as const
/** Prefix of an output that sends metrics during the run instead of writing a file: `otlp=http://collector:4318`. */
const OTLP = 'otlp='
type Format = (typeof FORMATS)[number] | typeof SUMMARY_EXPORT
/** The format that `--summary-export` writes, as in k6. */
const SUMMARY_EXPORT = 'summary-export' as const

/** The outputs of a run. */
export interface Outputs {
  /** Receives each new state of the run. */
  view(view: RunView): void
  point(point: Point): void
  /**
   * Resolves with whether all files were written.
   * @param printed text to print instead of the readable summary; null: print the summary.
   */
  summary(source: ExportSource, language: Language, color: boolean, printed?: string | null): Promise<boolean>
  /** Discards the output files if the run did not finish. Existing files with the same names are kept. */
  close(): void
}

interface FileOutput {
  format: Format
  path: string
  file: ResultFile
}

/** Opens one format on stdout and any number of files. A bad path fails before the first request. */
export function openOutputs(flags: RunFlags): Outputs {
  const all = flags.out ?? []
  const metrics = new MetricsOutput(all.filter((output) => output.startsWith(OTLP)).map(parseCollector))
  const wanted = all.filter((output) => !output.startsWith(OTLP)).map(parseOutput)
  const printed = printedFormat(flags, wanted)
  const files = openFiles([
    ...wanted.filter(({ path }) => path !== '-'),
    ...(flags.summaryExport === undefined ? [] : [{ format: SUMMARY_EXPORT, path: flags.summaryExport }]),
  ])
  const lines = files.filter(({ format }) => format === 'ndjson')
  return {
    view: (view) => metrics.show(view),
    point(point) {
      const line = `${JSON.stringify(point)}\n`
      if (printed === 'ndjson') process.stdout.write(line)
      for (const { file } of lines) file.write(line)
    },
    async summary(source, language, color, own = null) {
      process.stdout.write(
        printed === null
          ? (own ??
              (await import('./summary.ts')).renderSummary(
                source.summary,
                language,
                color,
                await comparisonOf(source),
                source.spec ?? {},
              ))
          : await textOf(printed, source, language),
      )
      const [, ...written] = await Promise.all([
        metrics.close(),
        ...files.map((output) => finish(output, source, language)),
      ])
      return written.every(Boolean)
    },
    close() {
      for (const { file } of files) file.discard()
    },
  }
}

/** The format on stdout; null for the readable summary. */
function printedFormat({ json, ndjson }: RunFlags, wanted: readonly { format: Format; path: string }[]): Format | null {
  const forms = [
    ...(json === true ? ['json' as const] : []),
    ...(ndjson === true ? ['ndjson' as const] : []),
    ...wanted.filter(({ path }) => path === '-').map(({ format }) => format),
  ]
  if (json === true && ndjson === true)
    throw new AppError('bad-input', '--json and --ndjson cannot be used together.', {
      hint: 'Write one of the formats to a file instead, e.g. -o ndjson=points.ndjson',
    })
  if (forms.length > 1)
    throw new AppError('bad-input', `Only one format can be printed, not ${forms.join(' and ')}.`, {
      hint: 'Write the others to files, e.g. -o json=result.json',
    })
  return forms[0] ?? null
}

/** Reads `format=file`, or the name of a file whose extension shows the format. */
function parseOutput(output: string): { format: Format; path: string } {
  const implied = extensionOf(output) === 'ndjson' ? 'ndjson' : formatOfFile(output)
  // `xml=result.xml` is a wrong format, not the name of a file.
  if (implied !== undefined && !output.includes('=')) return { format: implied, path: output }
  const [format = '', ...rest] = output.split('=')
  const path = rest.join('=')
  if ((FORMATS as readonly string[]).includes(format) && path !== '') return { format: format as Format, path }
  throw new AppError('bad-input', `--out: "${output}" is not a valid output.`, {
    hint: `Write a file such as report.html, or format=file, such as k6=summary.json. The formats are ${FORMATS.join(', ')}. To send metrics during the run, write otlp=http://collector:4318.`,
  })
}

function parseCollector(output: string): string {
  const address = output.slice(OTLP.length)
  if (/^https?:$/.test(URL.parse(address)?.protocol ?? '')) return address
  throw new AppError('bad-input', `--out: "${address}" is not a valid OpenTelemetry collector address.`, {
    hint: 'For example, write otlp=http://collector:4318.',
  })
}

/** Sends the metrics of the run while it is running. Its modules are loaded only if they are needed. */
class MetricsOutput {
  readonly #addresses: readonly string[]
  #senders: Promise<MetricsSender[]> | null = null

  constructor(addresses: readonly string[]) {
    this.#addresses = addresses
  }

  show(view: RunView): void {
    if (this.#addresses.length === 0) return
    this.#senders ??= import('./otlp.ts').then(({ sendMetrics }) => this.#addresses.map(sendMetrics))
    void this.#senders.then((senders) => senders.forEach((sender) => sender.show(view)))
  }

  /** If the metrics cannot be sent, the reason is printed, and the exit code does not change. */
  async close(): Promise<void> {
    const problems = await Promise.all((await this.#senders)?.map((sender) => sender.close()) ?? [])
    for (const [index, problem] of problems.entries())
      if (problem !== null)
        process.stderr.write(`cannot send metrics to ${new URL(this.#addresses[index]!).host}: ${problem}\n`)
  }
}

/** Opens all files. If one fails, the others are discarded. */
function openFiles(wanted: readonly { format: Format; path: string }[]): FileOutput[] {
  const files: FileOutput[] = []
  try {
    for (const { format, path } of wanted) files.push({ format, path, file: new ResultFile(path) })
    return files
  } catch (error) {
    for (const { file } of files) file.discard()
    throw error
  }
}

/** Writes a file after the result was printed. If that fails, prints the error and resolves with false. */
async function finish({ format, path, file }: FileOutput, source: ExportSource, language: Language): Promise<boolean> {
  try {
    await file.end(await textOf(format, source, language))
    return true
  } catch (error) {
    file.discard()
    process.stderr.write(
      `cannot write ${path}: ${error instanceof AppError ? english(explanationOf(error)) : (error as Error).message}\n`,
    )
    return false
  }
}

async function textOf(format: Format, source: ExportSource, language: Language): Promise<string> {
  if (format === SUMMARY_EXPORT) return (await import('../../report/k6-data.ts')).k6ExportOf(source.summary)
  return format === 'ndjson' ? `${JSON.stringify(source.summary)}\n` : exportRun(format, source, { language })
}
