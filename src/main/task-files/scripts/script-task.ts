import { AppError, inputError, problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import { didYouMean } from '../../../shared/suggest.ts'
import { withMaskedTags } from '../../../shared/task/secrets/mask-script.ts'
import { scenarioName, type ScriptSpec } from '../../../shared/task/script.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { scrubberOfScript } from '../../engine/request/scrubber.ts'
import { ImportNotes } from '../../imports/common/notes.ts'
import {
  hasLoad,
  isSet,
  k6Load,
  k6Tags,
  k6Thresholds,
  k6Transport,
  noteThresholds,
  withIterations,
} from '../../imports/formats/k6-options.ts'
import type { ReadScript } from './read-script.ts'
import { lineFinder, optionProblems } from './script-options.ts'
import { divideThresholds, joinThresholds } from '../../../shared/task/thresholds/scenario-thresholds.ts'
import { k6Duration } from '../../../shared/task/k6-duration.ts'
import { isUnknownOption } from '../../../shared/task/k6-option-names.ts'
import { totalIterations } from '../../../shared/task/load/load.ts'
import { hasScenarios } from '../../../shared/task/parts.ts'

/** Turns a k6 script into a task. Its options become the load, thresholds, connection settings and tags. */

type Fields = Record<string, unknown>

/** The default timeout of a request in k6. */
const TIMEOUT = '60s'

/** Throws AppError `bad-input` with the places of wrong options. */
export function checkOptions({ script, options, metrics }: ReadScript): void {
  const problems = optionProblems(options, lineFinder(script.file, script.modules[script.file] ?? ''), metrics)
  if (problems.length > 0)
    throw new AppError('bad-input', msg('script.optionsWrong'), { problems }).mapMessages(scrubberOfScript(script))
}

export interface ScriptChoice {
  name: string
  /** Which of `options.scenarios` is executed. Default: all of them. */
  scenario?: string | undefined
  /** Replaces the load and the scenarios in the script's options. */
  load?: Fields | null
  /** Scenarios of a task file, which replace those of the options. */
  scenarios?: Fields | null
}

/** Returns the fields of the task, and notes on options that have no effect. Throws AppError `bad-input`. */
export function taskOfScript(
  read: ReadScript,
  { name, scenario, load = null, scenarios: given = null }: ScriptChoice,
): { task: Fields & { transport: Fields }; notes: ImportNotes } {
  const notes = new ImportNotes()
  const { options } = read
  if (isSet(options['executionSegment']))
    throw inputError([problem('options.executionSegment', msg('script.noSegments'), msg('script.useWorkers'))])
  const scenarios = scenariosOf(options)
  const names = scenario === undefined ? Object.keys(scenarios) : [scenario]
  if (given === null && load === null) for (const one of names) refuseBrowser(one, scenarios[one])
  const workload =
    given !== null
      ? withScenarios(read, given, notes)
      : load !== null
        ? withLoad(read, load, notes)
        : names.length > 1
          ? severalScenarios(read, scenarios, notes)
          : singleScenario(read, scenarios, names[0], notes)
  for (const [option, value] of Object.entries(options))
    // k6 takes `localIPs` only from a flag or a variable.
    if (isSet(value) && (option === 'localIPs' || isUnknownOption(option))) notes.skip(option, 'unsupported')
  const transport = { timeout: TIMEOUT, ...k6Transport(options, notes), follow: false }
  return { task: { name, ...workload, transport }, notes }
}

/** Like {@link taskOfScript}, with the options that were last read from a script. Executes nothing. */
export function taskOfOptions(script: ScriptSpec): ReturnType<typeof taskOfScript> {
  const { options = {}, file } = script
  const scenarios = scenariosOf(options)
  const functions = ['default', ...Object.values(scenarios).map((one) => String(one['exec']))]
  const scenario = Object.keys(scenarios).find((name) => name === script.scenario)
  return taskOfScript({ script, options, functions, metrics: [] }, { name: file.split('/').at(-1)!, scenario })
}

function refuseBrowser(name: string, scenario: Fields | undefined): void {
  if (!(Object(scenario?.['options']) as Fields)['browser']) return
  throw new AppError('bad-input', msg('compile.noBrowser'), { hint: msg('compile.chooseScenario', { name }) })
}

function withScenarios({ script, options, functions }: ReadScript, scenarios: Fields, notes: ImportNotes): Fields {
  for (const scenario of Object.values(scenarios)) {
    const { script: part } = Object(scenario) as Fields
    const { exec = 'default' } = Object(part) as Fields
    exportedFunction(String(exec), functions, script.file)
  }
  return {
    script: { ...script, options },
    ...thresholdsOf(options['thresholds'], script, notes),
    tags: shownTags(options['tags'], script),
  }
}

function withLoad({ script, options, functions }: ReadScript, load: Fields, notes: ImportNotes): Fields {
  const { scenarios: _, ...others } = options
  return {
    script: { ...script, options: others, exec: exportedFunction('default', functions, script.file) },
    load,
    ...thresholdsOf(options['thresholds'], script, notes),
    tags: shownTags(options['tags'], script),
  }
}

/** @param name of the scenario; undefined if the script has none. */
function singleScenario(
  { script, options: written, functions }: ReadScript,
  scenarios: Record<string, Fields>,
  name: string | undefined,
  notes: ImportNotes,
): Fields {
  const options = withIterations(written)
  const {
    exec = 'default',
    env,
    tags,
    gracefulStop: _,
    gracefulRampDown: __,
    ...own
  } = name === undefined ? {} : scenarios[name]!
  const isOneOfSeveral = Object.keys(scenarios).length > 1
  // Only a scenario that is chosen from several ignores its `startTime` and gets a note, see `startTimeOf`.
  if (!isOneOfSeveral) delete own['startTime']
  const used = name === undefined ? options : { ...options, scenarios: { [name]: own } }
  const { whole, ofScenarios } = divideThresholds(options['thresholds'], Object.keys(scenarios))
  return {
    script: {
      ...script,
      options,
      ...(isOneOfSeveral ? { scenario: name } : {}),
      env: { ...script.env, ...textsOf(env) },
      exec: exportedFunction(String(exec), functions, script.file),
    },
    load: hasLoad(options) ? scriptLoad({ ...used, rps: null }, notes) : { connections: 1, requests: 1 },
    ...thresholdsOf(joinThresholds(whole, name === undefined ? {} : ofScenarios[name]), script, notes),
    tags: { ...shownTags(options['tags'], script), ...shownTags(tags, script) },
  }
}

/** For a task with a single scenario: the thresholds that the script sets only with this scenario's tag. */
export function thresholdsOfScenario(spec: TaskSpec & { script: ScriptSpec }): string[] {
  if (hasScenarios(spec)) return []
  const { script } = spec
  const { options = {} } = script
  const { whole, ofScenarios } = divideThresholds(options['thresholds'], Object.keys(scenariosOf(options)))
  const converted = (written: unknown): string[] => k6Thresholds(written, new ImportNotes(), script).thresholds
  const ofWhole = converted(whole)
  return converted(ofScenarios[scenarioName(script)]).filter((threshold) => !ofWhole.includes(threshold))
}

function severalScenarios(
  { script, options, functions }: ReadScript,
  scenarios: Record<string, Fields>,
  notes: ImportNotes,
): Fields {
  const { whole, ofScenarios } = divideThresholds(options['thresholds'], Object.keys(scenarios), true)
  const ofWhole = thresholdsOf(whole, script, notes)
  const scenarioOf = ([name, scenario]: [string, Fields]): [string, Fields] => {
    const { exec = 'default', env, tags, startTime, gracefulStop: _, gracefulRampDown: __, ...own } = scenario
    const startAfter = k6Duration(startTime)
    const thresholds = thresholdsOf(ofScenarios[name], script, notes)
    return [
      name,
      {
        load: {
          ...scriptLoad({ scenarios: { [name]: own } }, notes),
          ...(startAfter === undefined ? {} : { startAfter }),
        },
        script: {
          exec: exportedFunction(String(exec), functions, script.file),
          ...(env === undefined ? {} : { env: textsOf(env) }),
        },
        // Without this, the scenario's thresholds would inherit `abortOnFail` from the task.
        ...(ofWhole['abortOnFail'] === true && thresholds['thresholds'] !== undefined ? { abortOnFail: false } : {}),
        ...thresholds,
        tags: shownTags(tags, script),
      },
    ]
  }
  return {
    script: { ...script, options },
    scenarios: Object.fromEntries(Object.entries(scenarios).map(scenarioOf)),
    ...ofWhole,
    tags: shownTags(options['tags'], script),
  }
}

/** The tags of a task appear in reports and in the history, so secrets in them are masked. */
function shownTags(tags: unknown, script: ScriptSpec): Record<string, string> {
  return k6Tags(withMaskedTags({ tags }, script)['tags'])
}

function thresholdsOf(written: unknown, script: ScriptSpec, notes: ImportNotes): Fields {
  const judged = k6Thresholds(written, notes, script)
  noteThresholds(judged.thresholds.length, notes)
  return judged.thresholds.length === 0 ? {} : { ...judged }
}

function scenariosOf(options: Fields): Record<string, Fields> {
  return Object(options['scenarios']) as Record<string, Fields>
}

function exportedFunction(name: string, functions: readonly string[], file: string): string {
  if (functions.includes(name)) return name
  throw new AppError('bad-input', msg('script.noFunction', { file, name }), {
    hint: functions.length === 0 ? msg('script.exportFunction') : didYouMean(name, functions),
  })
}

function textsOf(values: unknown): Record<string, string> {
  return Object.fromEntries(
    Object.entries(Object(values) as Fields).map(([name, value]) => [
      name,
      typeof value === 'string' ? value : JSON.stringify(value),
    ]),
  )
}

/** The iterations per user stay in the options of the script, see `countsPerUser`. */
function scriptLoad(...given: Parameters<typeof k6Load>): ReturnType<typeof k6Load> {
  const load = k6Load(...given)
  if (load?.iterationsPerUser === undefined) return load
  const { iterationsPerUser: _, ...others } = load
  return { ...others, requests: totalIterations(load)! }
}
