import { AppError, problem, errorReason, TranslatableError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import { scenarioName } from '../../../shared/task/script.ts'
import type { CompiledScript } from '../compile/compiled-script.ts'
import { prepareScript, type ModuleExports } from '../compile/run-modules.ts'
import type { IterationEnd, ScriptHost, VirtualUser } from '../host.ts'
import { moduleFinder } from './find-module.ts'
import { globalNames, resolvePath, type FileWatcher, type GlobalSource } from './global-names.ts'
import { frozenArray } from './modules/data.ts'
import { isBuiltInModule, loadModules } from './modules/registry.ts'
import { withUsualNames } from '../../../shared/task/k6-option-names.ts'
import { httpSettings } from './user/http-settings.ts'
import { showOnlyScriptInStacks } from './user/script-stacks.ts'
import { describeError } from './user/script-error.ts'
import { RunAborted } from '../user-context.ts'
import type { SharedState } from './user/shared-state.ts'
import { User } from './user/virtual-user.ts'
import { resetEnv, type EnvSource } from './environment.ts'
import { sourceFinder } from './user/source-maps.ts'
import { nextTurn } from '../waiting/event-loop.ts'

/** A script that was compiled for a thread. Its virtual users share the code, opened files and shared arrays. */
export interface ScriptProgram {
  /** Executes the script's init code once, to read what it exports. Throws AppError if the code throws. */
  readExports(log: ScriptHost['log']): Promise<ScriptExports>
  /** Executes the init code once, and returns its shared arrays as JSON texts by name. */
  readArrays(): Promise<Map<string, string>>
  /** Executes the init code for a new user with its own variables. Throws AppError if the code throws. */
  createUser(id: number, host: ScriptHost): Promise<VirtualUser>
  /** Takes over a user of another scenario, or one whose iteration was cancelled. */
  resumeUser(user: VirtualUser, host: ScriptHost): Promise<void>
  /** Calls an exported function once, as a user of its own: `setup`, `teardown` or `handleSummary`. */
  call(name: string, host: ScriptHost, value?: unknown): Promise<CallEnd>
}

export interface ScriptExports {
  /** `export const options`, as the script wrote it. */
  options: Record<string, unknown>
  /** Names of the exported functions, e.g. `default` and `setup`. */
  functions: string[]
  /** Names of the metrics that the script creates. */
  metrics: string[]
}

export interface CallEnd extends IterationEnd {
  /** What the function returned. */
  value: unknown
}

/** The inputs of a {@link ScriptProgram}, apart from the script itself. */
export interface ProgramInput extends EnvSource {
  /** Returns the bytes of a file that the script opens. The path has the same base folder as the script's own path. */
  readFile(path: string): Uint8Array
  watcher?: FileWatcher
  /** Timeout of HTTP requests that do not set their own. The default is that of k6. */
  timeoutMs?: number
  /** Name of the exported function that an iteration calls. Default: `default`. */
  exec?: string
  /** What `setup()` returned, as JSON text. */
  setupData?: string
  /** Precomputed shared arrays as JSON, keyed by name. The script's functions for these arrays are not called. */
  sharedArrays?: Record<string, string>
  /** Opened files and shared arrays, if other scenarios use the same ones. */
  data?: (GlobalSource['data'] & { files: Map<string, Uint8Array>; arrays: SharedState['arrays'] }) | undefined
  /** The options of the run: those of the script, changed by flags. */
  options: Record<string, unknown>
  /** Name of the scenario in `options.scenarios`. Default: the only one, or `default`. */
  scenario?: string
  /** See {@link SharedState.plannedUsers}. */
  plannedUsers?: number | undefined
  /** See {@link SharedState.usesPromises}. */
  usesPromises?: boolean
}

/** Prepares a script for the users of this thread. */
export async function createProgram(script: CompiledScript, input: ProgramInput): Promise<ScriptProgram> {
  const files = script.modules.map(({ file }) => file)
  showOnlyScriptInStacks(files)
  const file = files.at(-1) ?? ''
  const globals = globalNames(input)
  // Only names that the script uses: each one costs time and memory for every user.
  const used = Object.keys(globals).filter((name) => isUsed(name, script))
  const prepared = prepareScript(script, used)
  const shared: SharedState = {
    ...stateOf(input),
    files,
    findSource: sourceFinder(script.modules, (path) => input.readFile(path)),
    readFile: fileReader(file, input),
    modules: await loadModules(usedModules(script)),
    findModule: moduleFinder(script, input),
    globalsOf: (user, from) => Object.fromEntries(used.map((name) => [name, globals[name]!(user as User, from)])),
  }

  const load = async (id: number, host: ScriptHost): Promise<[User, ModuleExports]> => {
    const user = new User(id, host, shared)
    try {
      const exports = (user.exports = await user.initialize(() => prepared.start(user)))
      updateOptions(exports.options, input.options)
      return [user, exports]
    } catch (error) {
      user.stop()
      throw initFailure(error, file, user)
    }
  }

  return {
    async readExports(log) {
      const [user, exports] = await load(0, initHost(log))
      user.stop()
      const names = Object.keys(exports).filter((name) => typeof exports[name] === 'function')
      return {
        options: withUsualNames(JSON.parse(JSON.stringify(exports.options ?? {})) as ScriptExports['options']),
        functions: names,
        metrics: [...shared.metrics.keys()],
      }
    },
    async readArrays() {
      const [user] = await load(0, initHost())
      user.stop()
      return new Map([...shared.arrays].map(([name, values]) => [name, JSON.stringify(values)]))
    },
    async createUser(id, host) {
      const [user, exports] = await load(id, host)
      user.main = functionOf(exports, input.exec ?? 'default', file)
      if (input.setupData !== undefined) user.setupData = JSON.parse(input.setupData)
      shared.counts.users++
      return user
    },
    resumeUser: (user, host) => resume(user as User, host, shared, input),
    async call(name, host, value) {
      const [user, exports] = await load(0, host)
      user.group = `::${name}`
      const end = await user.call(functionOf(exports, name, file), value)
      user.stop()
      return end
    },
  }
}

/** Instances of the built-in modules of a script, for a user that executes nothing. Null if it may load further ones. */
export async function builtInModulesOf(script: CompiledScript): Promise<object[] | null> {
  if (script.computesRequire === true) return null
  const names = usedModules(script)
  const shared = { ...stateOf({ env: {}, options: {} }), modules: await loadModules(names) } as SharedState
  const user = new User(0, initHost(), shared)
  return names.map((name) => user.builtIn(name))
}

async function resume(user: User, host: ScriptHost, shared: SharedState, input: ProgramInput): Promise<void> {
  // The sockets of a cancelled iteration must have reported their end.
  await nextTurn()
  if (user.shared !== shared) {
    user.main = functionOf(user.exports, input.exec ?? 'default', shared.files.at(-1)!)
    if (user.ownEnv !== null) resetEnv(user.ownEnv, input)
    shared.counts.users++
  }
  user.resume(host, shared)
}

/** Reads each file once. Paths are relative to the script. */
function fileReader(file: string, input: ProgramInput): SharedState['readFile'] {
  const opened = input.data?.files ?? new Map<string, Uint8Array>()
  return (path) => {
    const place = resolvePath(file, path)
    try {
      return opened.getOrInsertComputed(place, () => input.readFile(place))
    } catch (error) {
      // A gRPC client tries several folders.
      if (!place.endsWith('.proto')) input.watcher?.lacks(place)
      throw error
    }
  }
}

/** The error for a script whose init code has thrown or has aborted the run. */
function initFailure(error: unknown, file: string, { shared, host }: User): AppError {
  const { place, message, stack } = describeError(error, shared)
  // The error itself names the first frame.
  if (stack.lastIndexOf('\n') > 0 && !(error instanceof RunAborted)) host.log('error', message + stack, 'stacktrace')
  const reason = error instanceof TranslatableError ? errorReason(error) : message
  const problems = [problem(place, reason)]
  return error instanceof RunAborted
    ? new AppError('script-aborted', msg('script.abortsAtStart', { file }), { problems })
    : new AppError('script-failed', msg('script.throwsAtStart', { file }), { problems })
}

/** Users need their own `Math` and `JSON` only if the script changes them. */
const CHANGED_BY: Readonly<Record<string, RegExp>> = {
  Math: /\brandomSeed\b|\bMath\.random\s*=[^=]/,
  JSON: /\bJSON\.(parse|stringify)\s*=[^=]/,
}

function isUsed(name: string, { modules }: CompiledScript): boolean {
  const pattern = CHANGED_BY[name] ?? new RegExp(`\\b${name}\\b`)
  return modules.some(({ code }) => pattern.test(code))
}

/**
 * Returns the built-in modules that the script imports, plus `k6/html` if it may call `response.html()` or the like.
 */
function usedModules({ modules }: CompiledScript): string[] {
  const imported = modules.flatMap(({ dependencies }) => dependencies.flatMap(({ builtIn }) => builtIn ?? []))
  const readsPages = modules.some(({ code }) => /\b(html|submitForm|clickLink)\b/.test(code))
  return readsPages && isBuiltInModule('k6/html') ? [...imported, 'k6/html'] : imported
}

function stateOf({
  env,
  options,
  scenario: chosen,
  sharedArrays = {},
  plannedUsers = 0,
  data,
  timeoutMs,
  usesPromises = false,
}: Omit<ProgramInput, 'readFile'>): Omit<SharedState, 'files' | 'modules' | 'readFile' | 'findModule' | 'globalsOf'> {
  const arrays = data?.arrays ?? new Map<string, readonly unknown[]>()
  for (const [name, json] of Object.entries(sharedArrays)) arrays.getOrInsertComputed(name, () => frozenArray(json))
  const seen = testOptions(options)
  const scenarios = seen.scenarios as Record<string, Record<string, unknown>>
  const scenario = scenarioName({ options, scenario: chosen })
  return {
    env,
    options: seen,
    http: httpSettings(options, timeoutMs),
    keepsCookies: options.noCookiesReset === true,
    usesPromises,
    metrics: new Map(),
    arrays,
    startedAt: 0,
    plannedUsers,
    scenario: { name: scenario, settings: scenarios[scenario] ?? {} },
    counts: { users: 0, active: 0, completed: 0, interrupted: 0 },
  }
}

/** Writes the options of the run into the script's `options` object, as k6 does: with `--vus 5`, `options.vus` is 5. */
function updateOptions(exported: unknown, options: ProgramInput['options']): void {
  if (typeof exported !== 'object' || exported === null) return
  for (const [name, value] of Object.entries(options))
    if (typeof value !== 'object' || name === 'stages' || !(name in exported)) Reflect.set(exported, name, value)
}

function functionOf(exports: ModuleExports, name: string, file: string): (...args: unknown[]) => unknown {
  const found = exports[name]
  if (typeof found === 'function') return found as (...args: unknown[]) => unknown
  throw new AppError('bad-input', msg('script.noFunction', { file, name }), { hint: msg('script.exportFunction') })
}

/** The host for init code, which may only declare things. It refuses requests, checks and metric values. */
function initHost(log: ScriptHost['log'] = () => {}): ScriptHost {
  const refuse = (): never => {
    throw new Error('This is only possible within functions.')
  }
  return {
    send: refuse,
    connect: refuse,
    openChannel: refuse,
    pause: () => Promise.resolve(),
    check: refuse,
    record: refuse,
    enter: refuse,
    leave: refuse,
    log,
  }
}

type Options = Readonly<Record<string, unknown>>

/**
 * The options as a script sees them in `exec.test.options`. The shorthand options `vus`, `duration`, `iterations` and
 * `stages` become a scenario called `default`.
 */
function testOptions(options: Options): Options {
  const { vus, duration, iterations, stages, ...others } = options
  return { scenarios: { default: defaultScenario({ vus, duration, iterations, stages }) }, ...others }
}

function defaultScenario({ vus = 1, duration, iterations, stages }: Options): Options {
  if (iterations !== undefined) {
    return {
      executor: 'shared-iterations',
      vus,
      iterations,
      ...(duration === undefined ? {} : { maxDuration: duration }),
    }
  }
  if (stages !== undefined) return { executor: 'ramping-vus', startVUs: vus, stages }
  if (duration !== undefined) return { executor: 'constant-vus', vus, duration }
  return { executor: 'per-vu-iterations', vus: 1, iterations: 1 }
}
