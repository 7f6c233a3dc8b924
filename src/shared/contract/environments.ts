import type { Environment } from '../environments/environment.ts'
import type { WireError } from '../errors.ts'

/** Commands for the environments of the open project, or of this machine if no project is open. */
export interface EnvironmentApi {
  /** The environments, without the values of their secrets. */
  'environment.list'(input: Record<string, never>): Promise<EnvironmentList>
  /** Adds or changes an environment. Throws `conflict` if its name is taken, and `bad-input` if the file is broken. */
  'environment.save'(input: EnvironmentChange): Promise<EnvironmentList>
  /** Also deletes the stored values of its secrets. Its runs stay. */
  'environment.delete'(input: { name: string }): Promise<EnvironmentList>
  /** Adds an exported Postman environment. If one with its name exists, the values are added to that one. */
  'environment.import'(input: { text: string }): Promise<{ name: string }>
}

export interface EnvironmentList {
  environments: Environment[]
  /** For each environment, the names of the secrets that have a value on this machine. */
  setSecrets: Record<string, string[]>
  /** For each environment, an id for the stored value of each secret. It changes with the value, and tells nothing of it. */
  secretIds: Record<string, Record<string, string>>
  /** The path of the open project; null if there is none. */
  folder: string | null
  /** Name of the project's file; null without a project. */
  file: string | null
  /** Why the file cannot be read. Then there are no environments. */
  error: WireError | null
}

export interface EnvironmentChange {
  environment: Environment
  /** The environment to replace, as it was listed. If it has changed since, nothing is saved. */
  replaces?: Environment
  /** Its `secretIds`, as they were listed. If they have changed since, nothing is saved. */
  replacesSecrets?: Record<string, string>
  /**
   * Which stored value each secret gets, by its id: that of a renamed secret, of another environment, or one that was
   * replaced since Stampede was started. Secrets without an id have no value. By default, each keeps that of its name.
   */
  secretIds?: Record<string, string>
  /** New values of its secrets. They can never be read back. */
  secretValues?: Record<string, string>
}
