import type { Api, Settings } from '../../../shared/contract/contract.ts'
import { SerialQueue } from '../../../shared/serial-queue.ts'
import type { NodeConfig } from '../../config/cluster.ts'
import type { NodeLimits } from '../../node/common/driver.ts'

type Given = Pick<NodeConfig, Exclude<keyof NodeLimits, 'threads' | 'ownRunsOnly'>>

/**
 * The limits of this node. Flags, environment and configuration take precedence over the settings, which may change at
 * any time.
 */
export class Limits implements NodeLimits {
  readonly #given: Given | undefined
  readonly #isPersonal: (settings: Settings | null) => boolean
  readonly #read: () => Promise<Settings | null>
  readonly #reads = new SerialQueue()
  #settings: Settings | null = null

  /**
   * @param read resolves with null in a process that ignores the settings.
   * @param isPersonal whether the node sends only the runs that it has started.
   */
  constructor(
    given: Given | undefined,
    read: () => Promise<Settings | null>,
    isPersonal: (settings: Settings | null) => boolean,
  ) {
    this.#given = given
    this.#read = read
    this.#isPersonal = isPersonal
  }

  get maxRate(): number | null {
    return this.#of('maxRate')
  }

  get maxDurationMs(): number | null {
    return this.#of('maxDurationMs')
  }

  get maxInFlight(): number | null {
    return this.#of('maxInFlight')
  }

  get stopAtErrors(): number | null {
    return this.#of('stopAtErrors')
  }

  get threads(): number | null {
    return this.#settings?.limits.threads ?? null
  }

  get ownRunsOnly(): boolean {
    return this.#isPersonal(this.#settings)
  }

  /** Reads the settings. Reads never overlap, because a slow one would bring back limits that have since changed. */
  refresh(): Promise<void> {
    return this.#reads.run(async () => void (this.#settings = await this.#read()))
  }

  /** Wraps the api so that changed settings take effect at once. */
  following(api: Api): Api {
    return {
      ...api,
      'settings.set': async (wanted) => {
        const settings = await api['settings.set'](wanted)
        await this.refresh()
        return settings
      },
    }
  }

  #of(name: keyof Given): number | null {
    return this.#given?.[name] ?? this.#settings?.limits[name] ?? null
  }
}
