import { createHash } from 'node:crypto'
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { MAX_MODULE_CHARACTERS } from '../../../shared/task/schema/parts/script-schema.ts'

const TIMEOUT_MS = 30_000

type Fetch = (url: string, options: RequestInit) => Promise<Response>

/** Modules that scripts import from the web. Each is loaded once and then kept in a folder. */
export class RemoteModules {
  readonly #folder: string
  readonly #fetch: Fetch
  readonly #loaded = new Map<string, { text: string } | { problem: string }>()
  readonly #missing = new Set<string>()

  /** @param get loads a URL. */
  constructor(folder: string, get: Fetch = fetch) {
    this.#folder = folder
    this.#fetch = get
  }

  /** Throws if the module has not been loaded, or cannot be loaded. The message says why. */
  read(url: string): string {
    const known = this.#loaded.get(url)
    if (known === undefined) this.#missing.add(url)
    if (known !== undefined && 'text' in known) return known.text
    throw new Error(known?.problem ?? `${url} is being loaded.`)
  }

  /** Loads the modules that {@link read} did not have. Returns false if there are none. */
  async loadMissing(): Promise<boolean> {
    const urls = [...this.#missing]
    this.#missing.clear()
    await Promise.all(
      urls.map(async (url) => {
        const place = join(this.#folder, createHash('sha256').update(url).digest('hex'))
        const kept = await readFile(place, 'utf8').catch(() => null)
        this.#loaded.set(url, kept === null ? await this.#load(url, place) : { text: kept })
      }),
    )
    return urls.length > 0
  }

  async #load(url: string, place: string): Promise<{ text: string } | { problem: string }> {
    try {
      const response = await this.#fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) })
      const text = await response.text()
      if (!response.ok) return { problem: `${url} cannot be loaded: the server responds with ${response.status}.` }
      if (/^text\/html\b/i.test(response.headers.get('content-type') ?? ''))
        return { problem: `${url} is a web page, not a module.` }
      if (text.length > MAX_MODULE_CHARACTERS) return { problem: `${url} is larger than 20 MiB.` }
      await keep(place, text)
      return { text }
    } catch (error) {
      const { message, cause } = error as Error
      const reason = cause instanceof Error ? cause.message : message
      return { problem: `${url} cannot be loaded: ${reason}. Check the network, or save the module beside the script.` }
    }
  }
}

/** Caches a module on disk. Errors are ignored: the module is then downloaded again next time. */
async function keep(place: string, text: string): Promise<void> {
  const unfinished = `${place}.${process.pid}`
  await mkdir(join(place, '..'), { recursive: true })
    .then(() => writeFile(unfinished, text))
    .then(() => rename(unfinished, place))
    .catch(() => undefined)
}
