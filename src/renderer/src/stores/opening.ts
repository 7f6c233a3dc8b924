import { defineStore } from 'pinia'
import { reactive, ref, shallowRef } from 'vue'
import type { ListedTask } from '../../../shared/task/lists/listed-task.ts'
import type { Pasted } from './tasks.ts'

/** The progress is shown only if opening takes longer than this. */
const SHOWN_AFTER_MS = 300

/** The progress of opening files. `read` and `size` are bytes of the current file; `read` is null during conversion. */
export interface Opening {
  name: string
  read: number | null
  size: number
  cancel: () => void
}

/** Passed to the code that opens files, so that it can report progress and stop when the user cancels. */
export interface Progress {
  signal: AbortSignal
  /** Wraps a file so that streaming it updates the progress, and fails once the user has cancelled. */
  reading: (file: File) => Blob
  /** The files have been read, and are being converted now. */
  converting: () => void
}

/** A question for the properties of an import. */
export interface PropertiesAsked {
  /** Lines `name=value`. */
  text: string
  /** Why the import cannot do without them, or what it would replace. */
  reason?: string
  /** Imports the file with them. Returns what is wrong, or an empty text. */
  apply: (text: string) => Promise<string>
}

/** The files that the window is opening. Large ones take seconds. */
export const useOpening = defineStore('opening', () => {
  const shown = ref<Opening[]>([])
  /** Imports whose task exists already. They wait for the user's choice. */
  const repeated = shallowRef<{ imported: Pasted; task: ListedTask }[]>([])
  /** The collections in a folder, of which the user has to choose one. */
  const collections = shallowRef<{ name: string; paths: string[]; choose: (path: string) => Promise<void> } | null>(
    null,
  )
  const properties = shallowRef<PropertiesAsked[]>([])

  /**
   * Runs `work` and shows its progress, unless it finishes quickly. Errors are ignored after the user has cancelled.
   * @param name the file names, shown in the title.
   */
  async function follow(name: string, work: (progress: Progress) => Promise<void>): Promise<void> {
    const controller = new AbortController()
    const { signal } = controller
    const opening: Opening = reactive({ name, read: null, size: 0, cancel: () => controller.abort() })
    const timer = setTimeout(() => shown.value.push(opening), SHOWN_AFTER_MS)
    const hide = (): void => {
      clearTimeout(timer)
      shown.value = shown.value.filter((other) => other !== opening)
    }
    signal.addEventListener('abort', hide)
    try {
      await work({
        signal,
        reading(file) {
          Object.assign(opening, { name: file.name, read: 0, size: file.size })
          return new CountedBlob(file, signal, (bytes) => (opening.read = (opening.read ?? 0) + bytes))
        },
        converting: () => void Object.assign(opening, { name, read: null }),
      })
    } catch (error) {
      if (!signal.aborted) throw error
    } finally {
      hide()
    }
  }

  return { shown, repeated, collections, properties, follow }
})

/** Counts the bytes that are read from its streams, and ends them when the signal is aborted. */
class CountedBlob extends Blob {
  readonly #signal: AbortSignal
  readonly #count: (bytes: number) => void

  constructor(content: Blob, signal: AbortSignal, count: (bytes: number) => void) {
    super([content])
    this.#signal = signal
    this.#count = count
  }

  override stream(): ReadableStream<Uint8Array<ArrayBuffer>> {
    const counter = new TransformStream<Uint8Array<ArrayBuffer>, Uint8Array<ArrayBuffer>>({
      transform: (piece, controller) => {
        this.#count(piece.length)
        controller.enqueue(piece)
      },
    })
    return super.stream().pipeThrough(counter, { signal: this.#signal })
  }

  /** Files in an archive are read as slices, whose bytes must be counted too. */
  override slice(start?: number, end?: number, type?: string): Blob {
    return new CountedBlob(super.slice(start, end, type), this.#signal, this.#count)
  }
}
