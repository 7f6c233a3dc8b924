import { msg } from '../../../shared/messages/en/start.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import { terminalLanguage } from '../../config/language.ts'
import { warningPrinter } from '../../config/print-warning.ts'
import { exportSearch } from '../../report/exports.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { VERSION } from '../../../shared/version.ts'
import { formatOfFile } from './file-format.ts'
import { STDOUT } from './output-table.ts'
import { refuseFileOfLog } from './outputs.ts'
import { ResultFile } from './result-file.ts'
import { capacityText } from './search-text.ts'

type Format = 'html' | 'md' | 'json'

/** Where the result of a capacity search goes: to stdout, and into the files of `--out`. */
export class SearchOutputs {
  readonly #flags: RunFlags
  readonly #files: { format: Format; path: string; file: ResultFile }[] = []
  #printed: Format | null

  constructor(flags: RunFlags) {
    this.#flags = flags
    this.#printed = flags.json === true ? 'json' : null
  }

  /** Throws AppError `bad-input` for a bad path, so that it fails before the first request. */
  open(): void {
    for (const output of this.#flags.out ?? []) {
      const [, format = formatOfFile(output), path = output] = /^([^=]*)=(.+)$/.exec(output) ?? []
      if (format !== 'html' && format !== 'md' && format !== 'json')
        warningPrinter(this.#flags)(
          msg('text.placed', { place: `--out ${format ?? output}`, problem: msg('flags.searchOutput') }),
        )
      else if (path === STDOUT) this.#printed ??= format
      else {
        refuseFileOfLog(this.#flags, [path])
        this.#files.push({ format, path, file: new ResultFile(path) })
      }
    }
  }

  /** Resolves with whether all files were written. */
  async write(view: CapacityView): Promise<boolean> {
    const language = terminalLanguage(this.#flags.lang)
    const text = async (format: Format): Promise<string> =>
      format === 'json' ? `${JSON.stringify(view)}\n` : exportSearch(view, VERSION, { language, format })
    process.stdout.write(
      this.#printed === null ? capacityText(view, language, this.#flags.color) : await text(this.#printed),
    )
    let isWritten = true
    for (const { format, path, file } of this.#files)
      await file.end(await text(format)).catch((error: unknown) => {
        process.stderr.write(`cannot write ${path}: ${(error as Error).message}\n`)
        isWritten = false
      })
    return isWritten
  }

  /** Discards the files that were not written. Existing files with the same names are kept. */
  close(): void {
    for (const { file } of this.#files) file.discard()
  }
}
