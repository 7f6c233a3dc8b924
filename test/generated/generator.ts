import { LIMIT_MODES } from '../../src/shared/task/steps/rate-limits.ts'
import type { FlowPart, RateLimit, StepSpec } from '../../src/shared/task/task.ts'
import { withLists } from '../../src/shared/task/steps/enabled-steps.ts'
import { diceOf, type Dice } from './dice.ts'
import { withUserValues } from './user-values.ts'

/**
 * Writes a random task, as a user would. Three conventions let the interpreter follow it:
 * - A URL names the scenario and the step, and its query has the iteration, the rows and an extracted value.
 * - Each list of the flow begins with a step of its own that needs no value, so the ledger shows random choices.
 * - A step that sends the value follows each `take`, so the ledger shows what was taken, or that the user gave up.
 * - Parallel steps are named `parallel…`. The server sets no cookies for them, because their order is open.
 */

export interface Step extends Pick<
  StepSpec,
  'name' | 'once' | 'extract' | 'checks' | 'onFailure' | 'thinkTime' | 'rateLimit' | 'retry' | 'cleanup'
> {
  request: { method: 'POST'; url: string; headers?: { authorization: string } }
}

export const RETRIES = 1

/** A scenario, or a task without any. */
export interface Workload {
  load: {
    connections?: number
    rate?: number
    requests?: number
    iterationsPerUser?: number
    userPool?: number
    ramp?: string
    stages?: string[]
  }
  steps: Step[]
  flow?: FlowPart[]
  pacing?: string
  headers?: { authorization?: string; 'x-mark'?: string }
  draw?: object
  cookies?: false | 'user'
  relogin?: { status: number }
  auth?: { type: 'bearer'; token: string }
}

/** It has one column, `id`, with the number of the row. */
export interface DataFile {
  csv: string
  content: string
  rows: number
  mode: 'sequential' | 'random' | 'unique' | 'user'
}

export type Task = (Workload | { scenarios: Record<string, Workload> }) & {
  data: Record<string, DataFile>
  transport: object
  rateLimits?: Record<string, RateLimit>
}

/** Stands for the scenario in the URLs of a task without any. */
export const NO_SCENARIO = 'main'

/** The rows of `codes`, the file of which loops take rows. */
export const CODES = 11

export const CODE_ENDINGS = {
  throws: "throw new Error('no')",
  fails: "pm.test('flag', () => pm.expect.fail())",
  leaves: 'pm.execution.setNextRequest(null)',
}

const MAX_STEPS = 12
const MAX_DEPTH = 3
const LOADS: Workload['load'][] = [
  { connections: 1, requests: 5 },
  { connections: 3, requests: 7 },
  { connections: 3, requests: 7, ramp: '100ms' },
  { connections: 3, iterationsPerUser: 2, ramp: '100ms' },
  { rate: 20, requests: 7, userPool: 4 },
  { rate: 50, requests: 6 },
  { stages: ['300ms:3users', '300ms:0users', '300ms:3users'] },
]

export function generateTask(seed: number, origin: string, protocol: 'http1' | 'http2'): Task {
  const dice = diceOf(`task ${seed}`)
  const data: Task['data'] = { codes: dataFile('codes', 'sequential', CODES) }
  const queueDice = diceOf(`queues ${seed}`)
  const ofQueues = queueDice.chance(0.35) ? queueDice : null
  // Few tasks have code, because each needs a process.
  const ofCode = seed % 16 === 0 ? diceOf(`code ${seed}`) : null
  const workload = (name: string): Workload =>
    withUserValues(
      withCleanups(
        new WorkloadWriter(dice, origin, name, ofQueues, ofCode).write(data),
        diceOf(`cleanup ${seed} ${name}`),
      ),
      diceOf(`values ${seed} ${name}`),
    )
  const scope = dice.chance(0.5) && { connectionScope: dice.pick(['shared', 'iteration']) }
  const task = {
    ...(dice.chance(0.2) ? { scenarios: { one: workload('one'), two: workload('two') } } : workload(NO_SCENARIO)),
    data,
    transport: { follow: true, timeout: '60s', protocol, ...scope },
  }
  return withPacing(task, diceOf(`pacing ${seed}`))
}

/** Ends some lists with a step that cleans up the value of their first step. */
function withCleanups(workload: Workload, { chance, pick }: Dice): Workload {
  if (chance(0.5)) return workload
  const steps = [...workload.steps]
  const ended = (parts: FlowPart[], key = ''): FlowPart[] => {
    const inner = parts.map((part) => (typeof part === 'string' ? part : withLists(part, ended)))
    const first = steps.find(({ name }) => name === parts[0])
    if (first === undefined || key === '.parallel' || chance(0.3)) return inner
    const name = first.name.replace('first', 'cleanup')
    const url = `${first.request.url.replace(first.name, name)}&value={{step.${Object.keys(first.extract!)[0]}}}`
    const onFailure = pick(['stop', 'continue'] as const)
    steps.push({
      name,
      cleanup: true,
      onFailure,
      request: { ...first.request, url },
      ...(first.retry && { retry: first.retry }),
    })
    return [...inner, name]
  }
  const flow = ended(workload.flow ?? steps.flatMap(({ name, once }) => (once === undefined ? name : [])))
  return { ...workload, steps, ...(workload.flow && { flow }) }
}

/** Rate limits and skipped pauses change when requests are sent, but not which. */
function withPacing(task: Task, { chance, pick }: Dice): Task {
  // The end of a duration cuts off those who wait.
  const counted = ('scenarios' in task ? Object.values(task.scenarios) : [task]).filter(({ load }) => !load.stages)
  if (counted.length === 0 || chance(0.6)) return task
  const steps = counted.flatMap((one) => one.steps).filter(({ once }) => once === undefined || once === 'user')
  for (const [i, step] of steps.entries()) {
    if (i === 0 || chance(0.5)) step.rateLimit = 'api'
    if (step.once === undefined && chance(0.5)) step.onFailure ??= 'next-iteration'
  }
  return { ...task, rateLimits: { api: { rate: 200, per: pick(['run', 'scenario']), mode: pick([...LIMIT_MODES]) } } }
}

function dataFile(name: string, mode: DataFile['mode'], rows: number): DataFile {
  const ids = Array.from({ length: rows }, (_, i) => i + 1)
  return { csv: `${name}.csv`, content: ['id', ...ids].join('\n'), rows, mode }
}

class WorkloadWriter {
  readonly #dice: Dice
  /** Null if the workload passes no values. */
  readonly #queueDice: Dice | null
  /** Null if its flow has no code. */
  readonly #codeDice: Dice | null
  readonly #origin: string
  readonly #name: string
  readonly #load: Workload['load']
  readonly #hasUsers: boolean
  /** How the steps send the token of the login; null without a login. */
  readonly #token: 'auth' | 'header' | 'common' | null
  readonly #steps: Step[] = []

  constructor(dice: Dice, origin: string, name: string, queueDice: Dice | null, codeDice: Dice | null) {
    this.#codeDice = codeDice
    this.#queueDice = queueDice
    this.#dice = dice
    this.#origin = origin
    this.#name = name
    this.#load = dice.pick(LOADS)
    this.#hasUsers = this.#load.rate === undefined || this.#load.userPool !== undefined
    this.#token = this.#hasUsers ? dice.pick([null, 'auth', 'header', 'common']) : null
  }

  /** Adds the files that it reads to `data`: one with the name of the scenario, and `users`, which scenarios share. */
  write(data: Task['data']): Workload {
    const { chance, pick } = this.#dice
    const mode = pick(['sequential', 'random', 'unique'])
    data[this.#name] = dataFile(this.#name, mode, mode === 'unique' ? pick([4, 30]) : 4)
    if (this.#hasUsers) data['users'] = dataFile('users', 'user', 8)
    const known = [...(chance(0.25) ? this.#stages() : []), ...(this.#token === null ? [] : this.#login())]
    const flow = this.#list(0, known)
    if (chance(0.4)) this.#add({ name: 'logout', once: 'leave' }, this.#token === null ? undefined : 'token')
    const logsInAgain = this.#token !== null && chance(0.7)
    if (logsInAgain && chance(0.5))
      this.#add({ name: 'refresh', once: 'refresh', extract: { token: '$.value' } }, 'token')
    return {
      load: this.#load,
      steps: this.#steps,
      ...(flow.some((part) => typeof part !== 'string') && { flow }),
      ...(this.#load.stages && { pacing: '200ms' }),
      ...(chance(0.4) && { cookies: this.#hasUsers && pick([false, 'user']) }),
      ...(logsInAgain && { relogin: { status: 401 } }),
      ...(this.#token === 'common' && { headers: { authorization: 'Bearer {{step.token}}' } }),
      ...(this.#token === 'auth' && { auth: { type: 'bearer', token: '{{step.token}}' } }),
    }
  }

  /** Adds a setup and a teardown. Returns the values that other steps can use. */
  #stages(): string[] {
    this.#add({ name: 'setup', once: 'setup', extract: { account: '$.value' } })
    this.#add({ name: 'teardown', once: 'teardown' }, 'account')
    return ['account']
  }

  /** Adds a login of one or two steps. Returns the values that other steps can use. */
  #login(): string[] {
    const hasForm = this.#dice.chance(0.5)
    if (hasForm) this.#add({ name: 'form', once: 'user', extract: { csrf: '$.value' } })
    this.#add({ name: 'login', once: 'user', extract: { token: '$.value' } }, hasForm ? 'csrf' : undefined)
    return hasForm ? ['csrf'] : []
  }

  /** @param outer the values that every path to this list extracts. @param more for its first step to extract. */
  #list(depth: number, outer: readonly string[], more: Step['extract'] = {}): FlowPart[] {
    const { chance, pick } = this.#dice
    const id = this.#steps.length
    const extract = {
      [`value${id}`]: pick(['$.value', '$.value', '$.value or keep', '$.value or "none"']),
      [`flag${id}`]: '$.flag',
      [`list${id}`]: pick(['$.list', '$.list or "[]"']),
      ...more,
    }
    const parts: FlowPart[] = [this.#step('first', [], extract)]
    const known = [...outer, `value${id}`]
    parts.push(...this.#passing(known), ...this.#code(id))
    for (let left = pick(depth === 0 ? [2, 3] : [0, 1, 1, 2]); left > 0 && this.#steps.length < MAX_STEPS; left--) {
      if (depth < MAX_DEPTH && chance(0.65)) {
        parts.push(this.#block(depth + 1, known, id))
      } else {
        const name = known.includes('csrf') && chance(0.3) ? 'csrf' : `value${this.#steps.length}`
        parts.push(this.#step('step', known, { [name]: '$.value' }))
        known.push(name)
      }
    }
    return parts
  }

  /** Code that computes a value for a further step. By the flag of step `id`, it also fails or ends the iteration. */
  #code(id: number): FlowPart[] {
    const dice = this.#codeDice
    if (dice === null) return []
    const name = `computed${id}`
    this.#add({ name, onFailure: 'continue' }, name)
    const ending = dice.pick(['', ...Object.values(CODE_ENDINGS)])
    const code = `const ends = pm.variables.get('flag${id}') !== 'yes'; pm.variables.set('${name}', ends); if (ends) { ${ending} }`
    return [{ code, onFailure: dice.pick(['stop', 'continue', 'fail-at-end'] as const) }, name]
  }

  /** Puts a value into the queue that all scenarios share, takes one, or does both. */
  #passing(known: readonly string[]): FlowPart[] {
    const dice = this.#queueDice
    if (dice === null) return []
    const parts: FlowPart[] = dice.chance(0.7) ? [{ put: 'values', value: `{{step.${dice.pick(known)}}}` }] : []
    if (dice.chance(0.5)) return parts
    const as = `taken${this.#steps.length}`
    this.#add({ name: as, onFailure: 'continue' }, as)
    return [...parts, { take: 'values', as, wait: '0s' }, as]
  }

  /** @param id of the step whose flag or list the block depends on. */
  #block(depth: number, known: readonly string[], id: number): FlowPart {
    const { chance, pick } = this.#dice
    const next = this.#steps.length
    const list = (more?: Step['extract']): FlowPart[] => this.#list(depth, known, more)
    const as = `item${next}`
    const rows = chance(0.5) && { nextRow: ['codes'] }
    return pick<() => FlowPart>([
      () => ({ ...rows, repeat: pick([2, '1-3', '0-2']), do: list() }),
      () => ({ if: `step.flag${id} ${pick(['==', '!='])} "yes"`, do: list(), ...(chance(0.5) && { else: list() }) }),
      () => ({ choose: [{ do: list() }, { do: chance(0.7) ? list() : [] }] }),
      () => ({
        transaction: `transaction${next}`,
        ...(next % 2 === 0 ? { do: list() } : { includePauses: true, do: [...list(), { pause: '40ms' }] }),
      }),
      () => ({ parallel: Array.from({ length: pick([2, 3]) }, () => this.#step('parallel', known)) }),
      () => ({ ...rows, until: `step.flag${next} == "yes"`, limit: pick([2, 4]), do: list() }),
      () => ({ ...rows, while: `step.flag${id} == "yes"`, limit: 3, do: list({ [`flag${id}`]: '$.flag' }) }),
      () => ({ ...rows, forEach: `step.list${id}`, as, limit: pick([2, 5]), do: this.#list(depth, [...known, as]) }),
    ])()
  }

  /** Adds a step of the iterations, and returns its name. */
  #step(kind: string, known: readonly string[], extract?: Step['extract']): string {
    const { chance, pick } = this.#dice
    const step: Omit<Step, 'request'> = {
      name: `${kind}${this.#steps.length}`,
      ...(extract && { extract }),
      ...(chance(0.1) && { checks: ['$.flag == "yes"'] }),
      ...(chance(0.75) && { onFailure: pick(['continue', 'continue', 'fail-at-end']) }),
      ...(chance(0.2) && { thinkTime: '1ms-10ms' }),
    }
    this.#add(step, pick([undefined, known.at(-1), pick(known)]))
    return step.name
  }

  #add(step: Omit<Step, 'request'>, value?: string): void {
    const { name, once } = step
    const ofIteration = once !== 'setup' && once !== 'teardown'
    const query = [
      ofIteration ? 'iteration={{seq}}' : 'stage',
      ofIteration && this.#hasUsers && 'user={{users.id}}',
      once === undefined && `row={{${this.#name}.id}}`,
      ofIteration && 'code={{codes.id}}',
      value !== undefined && `value={{step.${value}}}`,
    ]
    const url = `${this.#origin}/${this.#name}/${name}?${query.filter(Boolean).join('&')}`
    const headers = this.#token === 'header' &&
      ofIteration &&
      once !== 'user' &&
      once !== 'refresh' && { authorization: 'Bearer {{step.token}}' }
    const retry = ofIteration && this.#steps.length % 2 === 1 && { retry: { times: RETRIES, backoff: '1ms' } }
    this.#steps.push({ ...step, ...retry, request: { method: 'POST', url, ...(headers && { headers }) } })
  }
}
