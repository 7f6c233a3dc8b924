import type { Api, Settings } from '../../shared/contract/contract.ts'
import type { NodeConfig } from '../config/cluster.ts'
import type { NodeLimits } from '../node/common/driver.ts'

type Given = Pick<NodeConfig, Exclude<keyof NodeLimits, 'threads'>>
type NumericLimit = Exclude<keyof Given, 'allowScripts'>

/**
 * The limits of this node. Flags, environment and configuration take precedence over the settings, which may change at
 * any time.
 */
export class Limits implements NodeLimits {
  readonly allowScripts: boolean
  readonly #given: Given | undefined
  #settings: Settings['limits'] | null

  /**
   * @param settings null for a process that ignores the settings.
   * @param hasOwnScripts whether the user of this machine may start scripts on it.
   */
  constructor(given: Given | undefined, settings: Settings['limits'] | null, hasOwnScripts: boolean) {
    this.allowScripts = hasOwnScripts || given?.allowScripts === true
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
    return this.#settings?.threads ?? null
  }

  update({ limits }: Settings): void {
    if (this.#settings !== null) this.#settings = limits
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

  #of(name: NumericLimit): number | null {
    return this.#given?.[name] ?? this.#settings?.[name] ?? null
  }
}
