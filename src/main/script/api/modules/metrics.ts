import type { ScriptMetric } from '../../host.ts'
import { createModule } from '../user/create-module.ts'
import { joinedTags } from '../user/tags.ts'
import { inspectValue } from '../user/inspect-value.ts'
import type { User } from '../user/virtual-user.ts'

const NAME = /^[a-zA-Z_][a-zA-Z0-9_]{1,128}$/

/** `k6/metrics`. */
export const createMetrics = createModule<User>({
  Counter: constructorOf('counter'),
  Gauge: constructorOf('gauge'),
  Rate: constructorOf('rate'),
  Trend: constructorOf('trend'),
})

class Metric {
  readonly #user: User
  readonly #metric: ScriptMetric

  constructor(user: User, metric: ScriptMetric) {
    this.#user = user
    this.#metric = metric
  }

  get name(): string {
    return this.#metric.name
  }

  /** Adds a number; `true` counts as 1. Returns false for a value that is not a number. */
  add(value: unknown, tags?: unknown): boolean {
    const user = this.#user
    if (!user.isStarted) throw new Error('Values can only be added to metrics within functions.')
    const number = value === null ? NaN : Number(value)
    if (Number.isNaN(number)) {
      const problem = `"${inspectValue(value).slice(0, 100)}" cannot be added to the metric ${this.name}: it is not a number.`
      if (user.http.throws) throw new Error(problem)
      user.host.log('warn', problem)
      return false
    }
    user.host.record(this.#metric, number, joinedTags(user.tags, tags))
    return true
  }
}

/** Creates the constructor for a type of metric. It is not an arrow function, because scripts call it with `new`. */
function constructorOf(type: ScriptMetric['type']): (user: User, name: string, isTime?: boolean) => Metric {
  return function (user, name, isTime = false) {
    return new Metric(user, metricOf(user, String(name), type, Boolean(isTime)))
  }
}

/** The users of a thread share their metrics, so that the engine recognizes them by identity. */
function metricOf(user: User, name: string, type: ScriptMetric['type'], isTime: boolean): ScriptMetric {
  const { metrics } = user.shared
  const known = metrics.get(name)
  if (known?.type === type && known.isTime === isTime) return known
  if (known !== undefined) throw new Error(`The metric ${name} already exists with the type ${known.type}.`)
  if (user.isStarted) throw new Error(`The metric ${name} must be created outside of functions.`)
  if (!NAME.test(name)) {
    throw new Error(`"${name}" is not a valid metric name: use letters, digits and _, at least two.`)
  }
  const metric: ScriptMetric = { name, type, isTime }
  metrics.set(name, metric)
  return metric
}
