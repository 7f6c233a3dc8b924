import type { EnvironmentApi, EnvironmentChange, EnvironmentList } from '../../shared/contract/environments.ts'
import type { CopiedEnvironments } from '../../shared/contract/project.ts'
import type { ResolvedEnvironment } from '../../shared/environments/environment.ts'

export interface EnvironmentStore {
  list(): Promise<EnvironmentList>
  resolve(name: string): Promise<ResolvedEnvironment>
  save(change: EnvironmentChange): Promise<void>
  delete(name: string): Promise<void>
  /** Adds the environments of this machine to the open project, with the values of their secrets. */
  copyToFolder(): Promise<CopiedEnvironments>
  /** Resolves with the name of the environment. */
  importPostman(text: string): Promise<string>
}

export function environmentCommands(store: EnvironmentStore): EnvironmentApi {
  return {
    'environment.list': () => store.list(),
    'environment.save': (change) => store.save(change).then(() => store.list()),
    'environment.delete': ({ name }) => store.delete(name).then(() => store.list()),
    'environment.import': async ({ text }) => ({ name: await store.importPostman(text) }),
  }
}
