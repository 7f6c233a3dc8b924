import type { MonitorSpec } from '../task/monitor.ts'

/** The file in which a project has its environments. */
export const ENVIRONMENTS_FILE = 'stampede.environments.yaml'
export const ENVIRONMENTS_SCHEMA = 'stampede.environments/1'

/** Addresses and variables with which a task is executed, such as those of a staging system. */
export interface Environment {
  name: string
  /** Replaces the main server of a task, and is the value of the variable `TARGET`. */
  target?: string
  /** Maps the address of a server in the task to its address in this environment. */
  servers?: Record<string, string>
  /** Values of `{{vars.name}}`, `{{env.name}}` and `__ENV.name`. They replace those of the task. */
  variables?: Record<string, string>
  /** Names of variables whose values are stored elsewhere. */
  secrets?: string[]
  /** Added to the monitors of a task. They replace those with the same name. */
  monitors?: MonitorSpec[]
}

/** An environment with the values of its secrets, as far as they are set. It is never stored or shown. */
export interface ResolvedEnvironment extends Environment {
  secretValues?: Record<string, string>
}

/** All variables that have a value. */
export function valuesOf({ target, variables, secretValues }: ResolvedEnvironment): Record<string, string> {
  return { ...variables, ...secretValues, ...(target === undefined ? {} : { TARGET: target }) }
}
