import { resolve } from 'node:path'
import { warningPrinter } from '../../config/print-warning.ts'
import type { Language } from '../../../shared/messages/message.ts'
import { AppError } from '../../../shared/errors.ts'
import type { RunView } from '../../../shared/results/run.ts'
import type { Point } from '../../../shared/results/summary.ts'
import { extensionOf } from '../../../shared/task/request/file-type.ts'
import { comparisonOf, type ExportSource } from '../../report/exports.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { formatOfFile } from './file-format.ts'
import { OUTPUTS, STDOUT, summaryExportOutput, type Output } from './output-table.ts'
import { withK6Outputs } from '../input/k6-outputs.ts'

/** The outputs of a run. */
export interface Outputs {
  /** Whether an output holds the stored run, besides its results. */
  needsRun: boolean
  /** Whether an output passes on each second while the run lasts. */
  isLive: boolean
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

interface WantedOutput {
  /** A key of {@link OUTPUTS}. */
  name: string
  target: string
}

/** Applies the outputs of k6 to the flags, and prints the warnings about them. */
export function withAllOutputs(given: RunFlags, isScript: boolean): RunFlags {
  const { flags, warnings } = withK6Outputs(given, process.env, isScript)
  warnings.forEach(warningPrinter(flags))
  return flags
}

/** Opens one format on stdout and any number of other outputs. A bad path fails before the first request. */
export function openOutputs(flags: RunFlags): Outputs {
  const wanted = (flags.out ?? []).map(parseOutput)
  refuseFileOfLog(flags, [...wanted.map(({ target }) => target), flags.summaryExport])
  const printed = printedOutput(flags, wanted)
  const others: Output[] = []
  const close = (): void => others.forEach((output) => output.discard?.())
  try {
    for (const { name, target } of wanted) if (target !== STDOUT) others.push(OUTPUTS.get(name)!(target))
    if (flags.summaryExport !== undefined) others.push(summaryExportOutput(flags.summaryExport))
  } catch (error) {
    close()
    throw error
  }
  const all = printed === null ? others : [printed, ...others]
  return {
    needsRun: wanted.some(({ name }) => name === 'stampede'),
    isLive: all.some((output) => output.view !== undefined || output.point !== undefined),
    view: (view) => all.forEach((output) => output.view?.(view)),
    point: (point) => all.forEach((output) => output.point?.(point)),
    async summary(source, language, color, own = null) {
      if (printed === null) process.stdout.write(own ?? (await readableSummary(source, language, color)))
      else await printed.end(source, language)
      return (await Promise.all(others.map((output) => output.end(source, language)))).every(Boolean)
    },
    close,
  }
}

async function readableSummary(source: ExportSource, language: Language, color: boolean): Promise<string> {
  const { renderSummary } = await import('./summary.ts')
  return renderSummary(source.summary, language, color, await comparisonOf(source), source.spec)
}

export function refuseFileOfLog(flags: RunFlags, targets: readonly (string | undefined)[]): void {
  const logs = [flags.requestLog ?? [], (flags.measurementLogs ?? []).map(({ file }) => file)].flat()
  const requestLog = logs.find((log, i) =>
    [...targets, ...logs.slice(0, i)].some((target) => target !== undefined && resolve(target) === resolve(log)),
  )
  if (requestLog !== undefined)
    throw new AppError('bad-input', `The request log and a result cannot both be written to ${requestLog}.`, {
      hint: 'Give each output its own file.',
    })
}

/** The output on stdout; null for the readable summary. */
function printedOutput({ json, ndjson }: RunFlags, wanted: readonly WantedOutput[]): Output | null {
  const forms = [
    ...(json === true ? ['json'] : []),
    ...(ndjson === true ? ['ndjson'] : []),
    ...wanted.filter(({ target }) => target === STDOUT).map(({ name }) => name),
  ]
  if (json === true && ndjson === true)
    throw new AppError('bad-input', '--json and --ndjson cannot be used together.', {
      hint: 'Write one of the formats to a file instead, e.g. -o ndjson=points.ndjson',
    })
  if (forms.length > 1)
    throw new AppError('bad-input', `Only one format can be printed, not ${forms.join(' and ')}.`, {
      hint: 'Write the others to files, e.g. -o json=result.json',
    })
  return forms[0] === undefined ? null : OUTPUTS.get(forms[0])!(STDOUT)
}

/** Reads `name=target`, or the name of a file whose extension shows the format. */
function parseOutput(output: string): WantedOutput {
  const implied = extensionOf(output) === 'ndjson' ? 'ndjson' : formatOfFile(output)
  // `xml=result.xml` is a wrong format, not the name of a file.
  if (implied !== undefined && !output.includes('=')) return { name: implied, target: output }
  const [name = '', ...rest] = output.split('=')
  const target = rest.join('=')
  if (OUTPUTS.has(name) && target !== '') return { name, target }
  throw new AppError('bad-input', `--out: "${output}" is not a valid output.`, {
    hint: `Write a file such as report.html, or format=file, such as k6=summary.json. The formats are ${[...OUTPUTS.keys(), 'k6-json', 'k6-csv'].join(', ')}. To send metrics during the run, write otlp=http://collector:4318.`,
  })
}
