import { EXAMPLE_SERVER } from '../../shared/examples.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import type { TaskStore } from '../backend/task-store.ts'
import type { DemoTarget } from '../demo/start.ts'

type Settings = Pick<TaskStore, 'setting' | 'setSetting'>

const keyOf = (url: string): string => `demo-target ${url}`

/** Records that this URL belongs to a demo target, so that the target can be restarted for tasks that use it. */
export async function rememberDemoTarget(settings: Settings, url: string): Promise<void> {
  await settings.setSetting(keyOf(url), 'true')
}

/** The demo targets of this process. Each is started on first use. */
export class DemoTargets {
  readonly #cli: URL
  readonly #settings: Settings
  /** By port. The target for new tasks takes any free port, and is also stored under 0. */
  readonly #targets = new Map<number, Promise<DemoTarget>>()

  /** @param cli the entry file of the command line. */
  constructor(cli: URL, settings: Settings) {
    this.#cli = cli
    this.#settings = settings
  }

  /** The target for a new task, or the one at the address that the files of the examples have. */
  async target(forExamples: boolean): Promise<{ url: string }> {
    const target = this.#start(forExamples ? portOf(EXAMPLE_SERVER) : 0)
    const { url } = await target
    this.#targets.set(portOf(url), target)
    await rememberDemoTarget(this.#settings, url).catch(() => undefined) // the target also works without a store
    return { url }
  }

  /** If the task sends to the port of an earlier demo target, starts one there again. Waits for one that is starting. */
  async restart({ request, script }: TaskSpec): Promise<void> {
    const origin = /http:\/\/127\.0\.0\.1:\d+/.exec(script?.modules[script.file] ?? request.url)?.[0]
    if (origin === undefined) return
    const url = `${origin}/demo`
    try {
      const port = portOf(url)
      if (this.#targets.has(port) || (await this.#settings.setting(keyOf(url))) !== null) await this.#start(port)
    } catch {
      // Usually, another process still runs the target on that port.
    }
  }

  async close(): Promise<void> {
    for (const target of this.#targets.values()) (await target.catch(() => null))?.close()
  }

  #start(port: number): Promise<DemoTarget> {
    const target = this.#targets.getOrInsertComputed(port, () =>
      import('../demo/start.ts').then(({ startDemoTarget }) => startDemoTarget(this.#cli, port)),
    )
    // After a failed start, the next call tries again.
    target.catch(() => this.#targets.delete(port))
    return target
  }
}

function portOf(url: string): number {
  return Number(new URL(url).port)
}
