import type { ScriptMetric } from '../../host.ts'
import type { ModuleFactory, UserContext } from '../../user-context.ts'
import type { HttpSettings } from './http-settings.ts'
import type { FindSource } from './source-maps.ts'

/** What the virtual users of a thread have in common. */
export interface SharedState {
  readonly options: Readonly<Record<string, unknown>>
  readonly env: Readonly<Record<string, string>>
  readonly http: HttpSettings
  /** `noCookiesReset`: users keep their cookies for the next iteration. */
  readonly keepsCookies: boolean
  /** The script has async functions or promises of its own, so it can start work without awaiting it. */
  readonly usesPromises: boolean
  /** Paths of the script and its imports, the script last. */
  readonly files: readonly string[]
  readonly findSource?: FindSource
  /** Modules that the script can import, by specifier. */
  readonly modules: Map<string, ModuleFactory>
  readonly metrics: Map<string, ScriptMetric>
  readonly arrays: Map<string, readonly unknown[]>
  /** When the scenario started, ms since the epoch; 0 before its first iteration. */
  startedAt: number
  /** The scenario with its settings from the options. */
  readonly scenario: { name: string; settings: Readonly<Record<string, unknown>> }
  /** How many users the whole test starts with; 0: unknown. */
  readonly plannedUsers: number
  /** Users and iterations of this thread. */
  readonly counts: { users: number; active: number; completed: number; interrupted: number }
  /** Returns the bytes of a file; the path is relative to the script. */
  readFile(path: string): Uint8Array
  /** See `ModuleContext`. */
  findModule(user: UserContext, specifier: string, from: string): unknown
  /** The values of global names for a user in one file. */
  globalsOf(user: UserContext, file: string): Readonly<Record<string, unknown>>
}
