/** A script in the language of k6 with everything that it reads, so that every node can run it. */
export interface ScriptSpec {
  /** Path of the script, with `/`, relative to the working directory. Only its name if it is outside that directory. */
  file: string
  /** Source texts by path or URL: the script and the modules that it imports. */
  modules: Record<string, string>
  /** Files that the script opens, in base64, by path. */
  files?: Record<string, string>
  /** Instead of `files`, if these are too large for a task: their hash. */
  withheldFiles?: string
  /** The size of the bundle in which these files travel to other nodes. */
  withheldBytes?: number
  /** The contents of these files. Set only on the way to a script process. */
  localFiles?: Record<string, Uint8Array>
  /** Values of `__ENV`. */
  env?: Record<string, string>
  /**
   * For a script that computes the names of variables: hashes of the names of those that were set, but are not in `env`.
   * With them, a node notices that it lacks a variable.
   */
  withheldEnv?: string
  /** The values of these variables. Set only on the way to a script process, by the process that has read the script. */
  localEnv?: Record<string, string>
  /** The options of the run: those that the script exports, changed by flags. */
  options?: Record<string, unknown>
  /** The fields that a task file has set, so that the options do not change them in an environment. Never executed. */
  overridden?: string[]
  /** Which of `options.scenarios` is executed. */
  scenario?: string
  /** Name of the exported function that an iteration calls. Default: `default`. */
  exec?: string
  /** What `setup()` returned, as JSON text. */
  setupData?: string
  /** The shared arrays that were generated for this run, as JSON texts by name. */
  sharedArrays?: Record<string, string>
  /** `exec.instance.vusInitialized`: the users of all scenarios. Set when the run starts, if the script reads it. */
  plannedUsers?: number
  /** Only while a scenario of a task runs: thresholds of the whole task, whose metrics must be measured as well. */
  wholeThresholds?: string[]
  /** Set only while a scenario runs. It is added to `__VU`, so that scenarios do not share numbers. */
  userOffset?: number
  /** Set only while a scenario runs: the part of the option `rps` that it brings to its nodes, 0–1. */
  rpsShare?: number
}

/** The fields of a task that come from the options of its script. */
export const FROM_OPTIONS = ['load', 'scenarios', 'thresholds', 'abortOnFail', 'transport', 'tags'] as const

/** Removes the values that were created for one run. They often contain tokens and passwords. */
export function withoutRunData({
  setupData: _,
  sharedArrays: __,
  plannedUsers: ___,
  ...script
}: ScriptSpec): ScriptSpec {
  return script
}

/** Name of the scenario that a script executes: the chosen or the only one, or `default` as in k6. */
export function scenarioName({
  options = {},
  scenario,
}: {
  options?: Record<string, unknown>
  scenario?: string | undefined
}): string {
  const [only = 'default', ...others] = Object.keys(Object(options['scenarios']) as object)
  return scenario ?? (others.length === 0 ? only : 'default')
}

/** Whether a word or pattern occurs in a script. This is a cheap way to rule out that the script uses a feature. */
export function mentions({ modules }: ScriptSpec, word: string | RegExp): boolean {
  const pattern = typeof word === 'string' ? new RegExp(`\\b${word}\\b`) : word
  return Object.values(modules).some((text) => pattern.test(text))
}

/** The settings of the scenario that a script executes; empty if its options have none. */
export function scenarioOptions(script: ScriptSpec): Record<string, unknown> {
  const scenarios = script.options?.['scenarios'] as Record<string, Record<string, unknown>> | undefined
  return scenarios?.[scenarioName(script)] ?? {}
}

/** The placeholder HTTP method in tasks and results of scripts, see `scriptRequest`. */
export const SCRIPT_METHOD = 'SCRIPT'

/** Limit for the number of modules, of files and of variables in a task. */
export const MAX_SCRIPT_ENTRIES = 1000
/** Limit for all files that a script opens. */
export const MAX_LOCAL_FILE_BYTES: number = 200 * 1024 * 1024
/** Up to this total size, the files are part of the task. */
export const MAX_FILE_BYTES: number = 6 * 1024 * 1024
/** Limit for all `sharedArrays` of a script together. */
export const MAX_ARRAYS_CHARACTERS: number = 4 * 1024 * 1024

/** Whether a script can open WebSockets or make gRPC calls. */
export function usesOtherProtocols(script: ScriptSpec | undefined): boolean {
  return (
    script !== undefined &&
    mentions(script, /['"`]k6\/(?:ws|(?:experimental\/)?websockets|(?:net|experimental)\/grpc)['"`]/)
  )
}
