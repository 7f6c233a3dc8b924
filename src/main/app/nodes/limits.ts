import type { Api, Settings } from '../../../shared/contract/contract.ts'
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
  #settings: Settings | null

  /**
   * @param settings null for a process that ignores the settings.
   * @param isPersonal whether the node sends only the runs that it has started.
   */
  constructor(
    given: Given | undefined,
    settings: Settings | null,
    isPersonal: (settings: Settings | null) => boolean = () => false,
  ) {
    this.#isPersonal = isPersonal
    this.#given = given
    this.#settings = settings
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

  update(settings: Settings): void {
    if (this.#settings !== null) this.#settings = settings
  }

  /** Wraps the api so that changed settings take effect at once. */
  following(api: Api): Api {
    return {
      ...api,
      'settings.set': async (wanted) => {
        const settings = await api['settings.set'](wanted)
        this.update(settings)
        return settings
      },
    }
  }

  #of(name: keyof Given): number | null {
    return this.#given?.[name] ?? this.#settings?.limits[name] ?? null
  }
}
