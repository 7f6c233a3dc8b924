import type { CompiledRequest } from '../../transport/common/compiled-request.ts'
import type { PageFile } from './page-files.ts'
import { redirectedRequest } from '../targets/redirects.ts'

/** Conditional headers apply to one file only, so the requests for the files that it loads do not inherit them. */
const CONDITION = /^if-/i
/** Limit of files per page, because a page can name any number of them. */
const MAX_FILES = 1000

/** A file that is still to be requested, or is being requested. */
export interface FileRequest extends PageFile {
  request: CompiledRequest
  /** 1 for the files of the page itself. */
  depth: number
  load: PageLoad
}

/** The files of one page while they are loaded. */
export class PageLoad {
  readonly waiting: FileRequest[] = []
  /** Files that are being requested. */
  open = 0
  /** All files are loaded, or the iteration was cancelled. */
  isOver = false
  /** When the latest file would have ended without the waits for `--max-rate`; 0 until one has ended. */
  endedAt = 0
  readonly #known = new Set<string>()

  /** Adds the files that the page has not loaded yet. @param from the request whose response names them. */
  add(files: readonly PageFile[], from: CompiledRequest, depth: number): void {
    const headers = from.headers.filter(([name]) => !CONDITION.test(name))
    for (const file of files) {
      if (this.#known.has(file.url) || this.#known.size >= MAX_FILES) continue
      this.#known.add(file.url)
      this.waiting.push({ ...file, request: redirectedRequest({ ...from, headers }, 303, file.url), depth, load: this })
    }
  }
}
