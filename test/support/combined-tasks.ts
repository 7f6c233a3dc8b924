import { hash } from 'node:crypto'
import type { LoadPlan } from '../../src/shared/task/load/load.ts'
import type { TaskSpec } from '../../src/shared/task/task.ts'

/**
 * Builds tasks from pieces, in the form in which nodes get them. Answers of releases are recorded for these tasks, so
 * they depend neither on the schema and its defaults nor on another generator.
 */

type Fields = Record<string, unknown>

/** What differs from a plain task that is started without an environment. */
export interface Piece {
  task?: Fields
  /** Fields of the compiled load. */
  plan?: Fields
  environment?: string
}

export interface Start {
  spec: TaskSpec
  plan: LoadPlan
  environment: string | undefined
}

const PLAIN_TASK = {
  schema: 'stampede.task/1',
  name: 'sample',
  load: { connections: 2, duration: '10s' },
  request: { method: 'GET', url: 'http://shop.test/', headers: {} },
  checks: [],
  thresholds: [],
  transport: { protocol: 'auto', timeout: '10s', keepAlive: true, insecure: false, follow: false },
  tags: {},
  vars: { a: '1' },
}
const PLAIN_PLAN = { model: 'open', profile: { startRate: 5, pieces: [{ durationMs: 10_000, target: 5 }] } }
/** A scenario cannot have these. */
const OF_WHOLE_TASK = ['script', 'data', 'env', 'monitors', 'tracing', 'setupValues', 'scenarios']

export function startOfPiece({ task: fields = {}, plan, environment }: Piece): Start {
  const task = fields as Partial<TaskSpec>
  const [first] = Object.values(task.scenarios ?? {})
  const sender = first ?? task
  const request =
    task.script === undefined
      ? (sender.steps?.[0]?.request ?? sender.request ?? PLAIN_TASK.request)
      : { method: 'SCRIPT', url: task.script.file, headers: {} }
  return {
    spec: { ...merged(PLAIN_TASK, fields), load: sender.load ?? PLAIN_TASK.load, request } as TaskSpec,
    plan: merged(PLAIN_PLAN, plan ?? {}) as LoadPlan,
    environment,
  }
}

/** The first tasks have one piece each. Later ones have up to six, and a third of them divide these among scenarios. */
export function combinedStart(pieces: readonly Piece[], seed: number): Start {
  if (seed < pieces.length) return startOfPiece(pieces[seed]!)
  let draws = 0
  const below = (count: number): number => hash('sha256', `${seed} ${draws++}`, 'buffer').readUInt32BE() % count
  const hasScript = below(4) === 0
  const fitting = pieces.filter(({ task = {} }) => !(hasScript ? (task['steps'] ?? task['request']) : task['script']))
  // Neighbours are of the same release, so they compete for being named. New fields are named before all else, so they
  // are at the start of the list, which is drawn less often.
  const from = Math.max(below(fitting.length), below(fitting.length))
  const span = [4, 12, fitting.length][below(3)]!
  const some = (count: number): Piece =>
    Array.from({ length: count }, () => fitting[(from + below(span)) % fitting.length]!).reduce<Piece>(merged, {})
  if (below(3) > 0) return startOfPiece(some(2 + below(3)))
  return startOfPiece(
    ['x', 'y'].map((name) => asScenario(name, some(1 + below(2)))).reduce<Piece>(merged, some(below(3))),
  )
}

function asScenario(name: string, { task = {}, ...piece }: Piece): Piece {
  const [whole, own] = [true, false].map((isOfWhole) =>
    Object.fromEntries(Object.entries(task).filter(([field]) => OF_WHOLE_TASK.includes(field) === isOfWhole)),
  )
  const { load, request, transport } = startOfPiece({ task: own! }).spec
  const scenario = { ...own, load, request, ...('transport' in own! && { transport }) }
  return { ...piece, task: merged({ scenarios: { [name]: scenario } }, whole!) }
}

/** Joins objects and lists. The text of a script is joined too. */
function merged(one: Fields, other: Fields): Fields {
  const joined = (name: string, old: unknown, value: unknown): unknown => {
    if (old === undefined || name === 'auth') return value
    if (Array.isArray(old)) return old.concat(value)
    if (name.endsWith('.js')) return `${old as string}\n${value as string}`
    return typeof old === 'object' && typeof value === 'object' ? merged(old as Fields, value as Fields) : value
  }
  return {
    ...one,
    ...Object.fromEntries(Object.entries(other).map(([name, value]) => [name, joined(name, one[name], value)])),
  }
}
