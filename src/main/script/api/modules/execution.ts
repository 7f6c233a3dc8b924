import { withoutColours } from '../../../../shared/control-characters.ts'
import { parseDuration } from '../../../../shared/duration.ts'
import type { ModuleFactory } from '../../user-context.ts'
import type { User } from '../user/virtual-user.ts'
import { FIRST_HERE } from '../../compile/support.ts'

/** `k6/execution`: gives the script information about the run, and lets it abort or fail the run. */
export const createExecution: ModuleFactory = (user) => new Execution(user as User)

class Execution {
  readonly #user: User
  #tags: { values: Record<string, unknown>; scenario: object } | null = null

  constructor(user: User) {
    this.#user = user
  }

  get default(): this {
    return this
  }

  get vu(): object {
    const user = this.#user
    const { scenario } = user.shared
    if (this.#tags?.scenario !== scenario) this.#tags = { values: tagsOf(user), scenario }
    const tags = this.#tags.values
    return {
      idInInstance: user.id,
      idInTest: user.id,
      iterationInInstance: user.iterationHere,
      iterationInScenario: user.iterationInScenario,
      [FIRST_HERE]: user.firstInScenario ?? 0,
      tags,
      metrics: { tags, metadata: (user.metadata ??= {}) },
    }
  }

  get scenario(): object {
    const user = this.#started('exec.scenario')
    const { name, settings } = user.shared.scenario
    return {
      name,
      executor: settings.executor,
      startTime: user.shared.startedAt,
      progress: progressOf(user, settings),
      iterationInInstance: user.iterationOfRun,
      iterationInTest: user.iterationOfRun,
    }
  }

  /** `exec.instance`. Iterations and active users are those of this scenario in this thread. */
  get instance(): object {
    const user = this.#started('exec.instance')
    const { counts, startedAt, plannedUsers, scenario } = user.shared
    const delayMs = parseDuration((scenario.settings.startTime ?? 0) as string) ?? 0
    return {
      currentTestRunDuration: startedAt === 0 ? 0 : delayMs + Date.now() - startedAt,
      iterationsCompleted: counts.completed,
      iterationsInterrupted: counts.interrupted,
      vusActive: user.runsAlone ? 0 : counts.active,
      vusInitialized: Math.max(plannedUsers, counts.users),
    }
  }

  get test(): object {
    const user = this.#user
    return {
      get options() {
        return user.options
      },
      abort: (reason?: unknown) => user.abort(withReason('test aborted', reason)),
      fail: (reason?: unknown) => {
        user.runFailure ??= withReason('test marked as failed', reason)
      },
    }
  }

  #started(name: string): User {
    if (!this.#user.isStarted) throw new Error(`${name} can only be used within functions.`)
    return this.#user
  }
}

/**
 * `exec.vu.tags`: the tags from the options, the scenario and the current group, plus those that the script sets.
 * Values are strings: numbers and booleans are converted, and objects are refused.
 */
function tagsOf(user: User): Record<string, unknown> {
  const { name: scenario, settings } = user.shared.scenario
  const ofScenario = user.runsAlone ? {} : { ...(settings.tags as Settings), scenario }
  const tags: Record<string, unknown> = { ...(user.options.tags as Settings), ...ofScenario, group: user.group }
  return new Proxy(tags, {
    get(target, name) {
      if ('group' in target) target.group = user.tags?.group ?? user.group
      return Reflect.get(target, name) as unknown
    },
    deleteProperty: (target, name) =>
      Reflect.deleteProperty(target, name) && Reflect.deleteProperty(user.tags ?? {}, name),
    set(target, name, value: unknown) {
      if (!['string', 'number', 'boolean'].includes(typeof value)) {
        throw new TypeError(`The tag ${String(name)} must be a text, a number or a boolean.`)
      }
      user.tags ??= {}
      user.tags[String(name)] = target[String(name)] = String(value)
      return true
    },
  })
}

function withReason(text: string, reason: unknown): string {
  return reason === undefined || reason === null ? text : withoutColours(`${text}: ${reason as string}`)
}

type Settings = Readonly<Record<string, unknown>>

/** The scenario's progress from 0 to 1, by iterations if their number is set, otherwise by time. */
function progressOf(user: User, { executor, vus = 1, iterations, stages, duration }: Settings): number {
  const parts = Array.isArray(stages) ? (stages as Settings[]).map((stage) => stage.duration) : [duration]
  const totalMs = parts.reduce<number>((sum, part) => sum + (parseDuration((part ?? 0) as string) ?? 0), 0)
  const done =
    typeof iterations === 'number'
      ? user.iterationOfRun / (executor === 'per-vu-iterations' ? Number(vus) * iterations : iterations)
      : totalMs === 0
        ? 0
        : (Date.now() - user.shared.startedAt) / totalMs
  return Math.min(1, done)
}
