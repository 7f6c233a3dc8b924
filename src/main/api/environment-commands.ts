import type { EnvironmentApi, EnvironmentChange, EnvironmentList } from '../../shared/contract/environments.ts'
import { applyEnvironment } from '../core/environments/apply-environment.ts'
import type { Environment, ResolvedEnvironment } from '../../shared/environments/environment.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { enabledSpec } from '../../shared/task/scenarios/enabled-spec.ts'

/** What the commands for tasks need of environments. */
export interface TaskEnvironments {
  /** Empty if they cannot be read. */
  known(): Promise<Environment[]>
  /**
   * The task as it is executed, without its disabled parts, and the name to record with its run. Warns of thresholds and
   * monitors that are left out. Throws `not-found` and `bad-input`.
   */
  apply(spec: TaskSpec, name?: string): Promise<{ spec: TaskSpec; environment?: string }>
}

export interface EnvironmentStore {
  list(): Promise<EnvironmentList>
  resolve(name: string): Promise<ResolvedEnvironment>
  save(change: EnvironmentChange): Promise<void>
  delete(name: string): Promise<void>
  /** Resolves with the name of the environment. */
  importPostman(text: string): Promise<string>
}

export const NO_ENVIRONMENTS: TaskEnvironments = {
  known: async () => [],
  apply: async (spec) => ({ spec: applyEnvironment(enabledSpec(spec), null) }),
}

export function environmentCommands(store: EnvironmentStore): EnvironmentApi {
  return {
    'environment.list': () => store.list(),
    'environment.save': (change) => store.save(change).then(() => store.list()),
    'environment.delete': ({ name }) => store.delete(name).then(() => store.list()),
    'environment.import': async ({ text }) => ({ name: await store.importPostman(text) }),
  }
}
