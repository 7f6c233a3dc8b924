import { msg } from '../../../shared/messages/en/imports.ts'
import { isRecord } from '../../../shared/records.ts'
import { tracked } from '../common/accounting.ts'
import { list, member, record, text, type Foreign } from '../common/foreign.ts'
import { refusal, type ImportNotes } from '../common/notes.ts'

/** Reads the outline of a test script: its configuration, with the chosen environment, and its scenarios. */

export interface Script {
  /** The whole script with the chosen environment, for `noteUnread`. */
  document: Foreign
  config: Foreign
  scenarios: readonly Scenario[]
  /** Executed once, before and after the test. */
  before: Scenario | null
  after: Scenario | null
  /** The name of the chosen environment. */
  environment: string | undefined
  /** The names of all environments. */
  environments: string[]
  /** The targets of the script and its environments. */
  targets: string[]
}

export interface Scenario {
  /** For a scenario without a name, a default such as `scenario 2`. */
  name: string
  isNamed: boolean
  /** How often it is chosen. It may be a variable. */
  weight: unknown
  flow: readonly unknown[]
  engine: string
  /** Options of Socket.IO that replace those of the script. */
  socketio: Foreign
  /** Names of functions that are executed around the scenario or its requests. */
  hooks: Record<(typeof HOOKS)[number], string[]>
}

/** Settings that belong in `config`, but are often written beside it. */
const OFTEN_BESIDE = ['environments', 'ensure', 'payload', 'phases', 'variables', 'defaults']
const HOOKS = ['beforeScenario', 'afterScenario', 'beforeRequest', 'afterResponse', 'onError'] as const

/** Whether a document is an Artillery script. Its `scenarios` are a list, whereas those of k6 are an object. */
export function isArtillery({ config, scenarios }: Foreign): boolean {
  return (
    list(scenarios).some(
      (one) =>
        Array.isArray(record(one)['flow']) ||
        record(one)['engine'] !== undefined ||
        record(one)['testFunction'] !== undefined,
    ) ||
    Array.isArray(member(config, 'phases')) ||
    (text(member(config, 'target')) !== undefined && Array.isArray(scenarios))
  )
}

/** Throws AppError `bad-input` for an unknown environment. @param chosen the name of the environment to use. */
export function readArtilleryScript(document: unknown, chosen: string | undefined, notes: ImportNotes): Script {
  const { config: own, ...others } = record(document)
  const { beside = [], rest = [] } = Object.groupBy(Object.entries(others), ([name]) =>
    OFTEN_BESIDE.includes(name) && member(own, name) === undefined ? 'beside' : 'rest',
  )
  for (const [name] of beside) notes.skip(name, 'outside-config')
  const written: Foreign = { ...Object.fromEntries(beside), ...record(own) }
  const environments = record(written['environments'])
  const environment = chosen ?? neededEnvironment(written, environments, notes)
  if (environment !== undefined && !Object.hasOwn(environments, environment))
    throw refusal(
      msg('artillery.environmentUnknown', { name: environment }),
      Object.keys(environments).length === 0
        ? msg('artillery.noEnvironments')
        : msg('artillery.environments', { names: Object.keys(environments).join(', ') }),
      'environment',
    )
  const top = tracked<Foreign>({
    ...Object.fromEntries(rest),
    config: environment === undefined ? written : merged(written, environments[environment]),
  })
  const config = record(top['config'])
  const scenarioOf = (value: unknown, otherwise: string): Scenario => readScenario(record(value), config, otherwise)
  return {
    document: top,
    config,
    scenarios: list(top['scenarios']).map((one, i) => scenarioOf(one, `scenario ${i + 1}`)),
    before: top['before'] === undefined ? null : scenarioOf(top['before'], 'before'),
    after: top['after'] === undefined ? null : scenarioOf(top['after'], 'after'),
    environment,
    environments: Object.keys(environments),
    targets: [written, ...Object.values(environments)].flatMap((one) => text(member(one, 'target')) ?? []),
  }
}

/** Without a target, the script can only run in one of its environments. */
function neededEnvironment(config: Foreign, environments: Foreign, notes: ImportNotes): string | undefined {
  if (config['target'] !== undefined) return undefined
  const name = Object.keys(environments).find((one) => member(environments[one], 'target') !== undefined)
  if (name !== undefined) notes.take('environment', { name })
  return name
}

function readScenario(scenario: Foreign, config: Foreign, otherwise: string): Scenario {
  const { flow, testFunction } = scenario
  return {
    name: text(scenario['name'])?.trim() || otherwise,
    isNamed: Boolean(text(scenario['name'])?.trim()),
    weight: scenario['weight'] ?? 1,
    // YAML references may have inserted nested lists.
    flow: Array.isArray(flow) ? (flow as unknown[]).flat(5) : flow === undefined || flow === null ? [] : [flow],
    engine: text(scenario['engine']) ?? (testFunction === undefined ? text(config['engine']) : undefined) ?? 'http',
    socketio: record(scenario['socketio']),
    hooks: Object.fromEntries(HOOKS.map((hook) => [hook, functionNames(scenario[hook])])) as Scenario['hooks'],
  }
}

/** A hook names one function or several. */
export function functionNames(hook: unknown): string[] {
  return [hook].flat().flatMap((name) => text(name) ?? [])
}

/** Merges an environment's settings into the config. As in Artillery, lists are merged element by element. */
export function merged(value: unknown, over: unknown): unknown {
  if (over === undefined) return value
  if (Array.isArray(value) && Array.isArray(over)) {
    const [long, max] = [value as unknown[], Math.max(value.length, over.length)]
    return Array.from({ length: max }, (_, i) => merged(long[i], (over as unknown[])[i]))
  }
  if (!isRecord(value) || !isRecord(over)) return over
  const names = new Set([...Object.keys(value), ...Object.keys(over)])
  return Object.fromEntries([...names].map((name) => [name, merged(value[name], over[name])]))
}
