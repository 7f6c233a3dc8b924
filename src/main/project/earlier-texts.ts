import { hash } from 'node:crypto'
import { sortedJson } from '../../shared/plain-input.ts'
import { decodeText } from '../../shared/text-encoding.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { stampOf } from './folder-files.ts'
import { openFile, projectFileSource, type OpenedFile, type Reading } from './read-file.ts'
import type { TaskSecrets } from './task-secrets.ts'
import { scenarioNames, scenariosOrTask } from '../../shared/task/parts.ts'

/** A task file as it was before an edit. */
interface Version {
  id: string
  content: Buffer
  /** Hashes of its task: as it was read, and as the editor had sent it, with typed secrets in place of references. */
  tasks: (string | undefined)[]
  /** Hashes of the steps that the edit has removed. */
  removed: string[]
  /** Of the data and body files that it names. */
  stamps: [path: string, stamp: string][]
}

export interface EarlierFile extends OpenedFile {
  content: Buffer
}

const MAX_VERSIONS = 2000
const MAX_BYTES = 32 * 1024 * 1024

/**
 * The texts that edits have replaced. The editor sends only tasks, without comments or notation. If it sends an earlier
 * task again, or a step that it has removed, the edit starts from the earlier text. So Undo and Redo restore the bytes
 * of a file, and a step that is cut and pasted keeps its comments.
 */
export class EarlierTexts {
  #versions: Version[] = []
  /** Hashes of the last edit of each task. If the file has another text, it was edited as a text, which must stay. */
  readonly #latest = new Map<string, { text: string; task: string }>()

  /** Notes that saving `spec` has turned the file `before` into `text`. */
  add(root: string, id: string, before: EarlierFile, spec: TaskSpec, text: string): void {
    const isKnown = this.#isKnown(id, before)
    if (!isKnown) this.#versions = this.#versions.filter((one) => one.id !== id)
    const [former, remaining] = [stepsOf(before.spec), stepsOf(spec)]
    this.#versions.unshift({
      id,
      content: before.content,
      stamps: before.uses.map((path) => [path, stampOf(root, path)]),
      tasks: [taskHash(before.spec), isKnown ? this.#latest.get(id)?.task : undefined],
      removed: remaining.length < former.length ? former.filter((step) => !remaining.includes(step)) : [],
    })
    this.#latest.set(id, { text: hashOf(text), task: taskHash(spec) })
    let bytes = 0
    this.#versions = this.#versions
      .slice(0, MAX_VERSIONS)
      .filter(({ content }) => (bytes += content.length) <= MAX_BYTES)
  }

  /** The earlier version of a file that an edit returns to. Null if there is none, or if it cannot be read any more. */
  async find(
    reading: Reading,
    id: string,
    file: OpenedFile,
    spec: TaskSpec,
    secrets: TaskSecrets,
  ): Promise<EarlierFile | null> {
    if (!this.#isKnown(id, file)) return null
    const [task, present] = [taskHash(spec), new Set(stepsOf(file.spec))]
    const added = new Set(stepsOf(spec).filter((step) => !present.has(step)))
    const versions = this.#versions.filter((one) => one.id === id)
    const { content, stamps = [] } =
      versions.find(({ tasks }) => tasks.includes(task)) ??
      versions.find(({ removed }) => removed.some((step) => added.has(step))) ??
      {}
    if (content === undefined) return null
    // The editor has not seen changes of files that the task no longer names, and would overwrite them.
    if (stamps.some(([path, stamp]) => !file.uses.includes(path) && stampOf(reading.root, path) !== stamp)) return null
    try {
      const source = await projectFileSource(reading.root, file.path, decodeText(content, file.path))
      // Saving does not execute a script. It has no steps, so this version had exactly the wanted settings.
      if (source.script !== null) return { ...source, content, spec: { ...spec, script: file.spec.script! } }
      return { ...(await openFile(reading, source, secrets)), content }
    } catch {
      return null
    }
  }

  #isKnown(id: string, { text }: OpenedFile): boolean {
    return this.#latest.get(id)?.text === hashOf(text)
  }
}

function taskHash(spec: TaskSpec): string {
  return hashOf([spec, scenarioNames(spec)])
}

/** A pasted step may get another name, so it is recognized by its request. */
function stepsOf(spec: TaskSpec): string[] {
  if (spec.script !== undefined) return []
  return scenariosOrTask(spec).flatMap(
    ([, { steps, request }]) => steps?.map((step) => hashOf(step.request)) ?? hashOf(request),
  )
}

function hashOf(value: unknown): string {
  return hash('sha256', sortedJson(value), 'base64url')
}
