import { readWrittenCondition } from './written-thresholds.ts'

/**
 * Divides the thresholds of a k6 script among its scenarios. In k6 the measurements of a scenario have its name as a tag,
 * so `http_req_duration{scenario:buy}` limits only that scenario.
 */

/** The conditions of each metric, as in the options of k6. */
export type Thresholds = Record<string, unknown[]>

export interface DividedThresholds {
  whole: Thresholds
  ofScenarios: Record<string, Thresholds>
}

/** @param areSeveral whether several scenarios run. Their rates per second then refer to the whole run, as in k6. */
export function divideThresholds(
  thresholds: unknown,
  scenarios: readonly string[],
  areSeveral = false,
): DividedThresholds {
  const divided: DividedThresholds = { whole: {}, ofScenarios: {} }
  for (const [written, value] of Object.entries(Object(thresholds) as Record<string, unknown>)) {
    const { metric, scenario } = withoutScenario(written)
    for (const condition of [value ?? []].flat()) {
      const isOwn =
        scenario !== null && scenarios.includes(scenario) && !(areSeveral && mayBePerSecond(metric, condition))
      const place = isOwn ? (divided.ofScenarios[scenario] ??= {}) : divided.whole
      const name = isOwn ? metric : written
      place[name] = [...(place[name] ?? []), condition]
    }
  }
  return divided
}

function mayBePerSecond(metric: string, condition: unknown): boolean {
  return /^\s*rate/.test(readWrittenCondition(condition).expression) && !/^(checks|http_req_failed)\b/.test(metric)
}

export function withScenario(metric: string, scenario: string): string {
  return metric.endsWith('}') ? `${metric.slice(0, -1)},scenario:${scenario}}` : `${metric}{scenario:${scenario}}`
}

/** Merges two sets of thresholds. */
export function joinThresholds(one: Thresholds, other: Thresholds = {}): Thresholds {
  const joined = { ...one }
  for (const [metric, conditions] of Object.entries(other)) joined[metric] = [...(joined[metric] ?? []), ...conditions]
  return joined
}

/** Splits the `scenario` tag off a metric name: `m{scenario:buy,a:b}` gives `m{a:b}` and `buy`. */
export function withoutScenario(written: string): { metric: string; scenario: string | null } {
  const [, name = '', list = ''] = /^([^{]*)\{([^]*)\}\s*$/.exec(written) ?? []
  const tags = list.split(',')
  const own = tags.find((tag) => /^\s*["']?scenario["']?\s*:/.test(tag))
  if (own === undefined) return { metric: written, scenario: null }
  const others = tags.filter((tag) => tag !== own)
  return {
    metric: others.length === 0 ? name.trim() : `${name.trim()}{${others.join(',')}}`,
    scenario: own
      .slice(own.indexOf(':') + 1)
      .trim()
      .replace(/^(["'])([^]*)\1$/, '$2'),
  }
}
