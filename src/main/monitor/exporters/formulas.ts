import { type MetricSelector, parseMetricSelector } from '../../../shared/task/metric-selector.ts'
import { labelFilter } from './label-filter.ts'
import { groupBy, type Metrics, type RawSeries } from './raw-series.ts'

/** Computes one value from an exporter's series. */
export interface Formula {
  /** The samples that it reads. */
  names: readonly string[]
  /** undefined: the exporter has no such series. NaN: it has, but there is no value at present. */
  of(metrics: Metrics): number | undefined
}

type Selector = string | MetricSelector

function parsed(selector: Selector): MetricSelector {
  const result = typeof selector === 'string' ? parseMetricSelector(selector) : selector
  if (!result) throw new Error(`Invalid selector: ${JSON.stringify(selector)}`)
  return result
}

/** Skips gaps, so that a series that has just appeared does not hide the others. */
function reduceKnown(values: (number | undefined)[], reduce: (a: number, b: number) => number): number | undefined {
  const present = values.filter((value) => value !== undefined)
  if (present.length === 0) return undefined
  const known = present.filter(Number.isFinite)
  return known.length === 0 ? NaN : known.reduce((a, b) => reduce(a, b))
}

const add = (a: number, b: number): number => a + b
const namesOf = (formulas: Formula[]): string[] => formulas.flatMap(({ names }) => names)

function total(selector: Selector, valueOf: (series: RawSeries) => number | undefined): Formula {
  const { name, matchers } = parsed(selector)
  const matches = labelFilter(matchers)
  // This runs for every series in every second, so it creates no lists.
  const of = (metrics: Metrics): number | undefined => {
    let all: number | undefined
    for (const series of metrics.get(name) ?? []) {
      const value = matchers.length === 0 || matches(series.labels) ? valueOf(series) : undefined
      if (value === undefined) continue
      if (Number.isFinite(value)) all = (all || 0) + value
      else all ??= NaN
    }
    return all
  }
  return { names: [name], of }
}

/** The sum of the matching series. */
export const gauge = (selector: Selector): Formula => total(selector, ({ value }) => value)

/** The sum of the increases per second. */
export const rate = (selector: Selector): Formula => total(selector, (series) => series.rate)

/** The number of matching series. */
export const count = (selector: Selector): Formula => total(selector, () => 1)

/** A gauge in which 0, -1, NaN or a huge number means that there is no limit. */
export const limit = (selector: Selector): Formula =>
  total(selector, ({ value }) => (value > 0 && value <= Number.MAX_SAFE_INTEGER ? value : undefined))

export const constant = (value: number): Formula => ({ names: [], of: () => value })

/** Has a value only if both parts have one. */
function combine(left: Formula, right: Formula, compute: (a: number, b: number) => number): Formula {
  return {
    names: namesOf([left, right]),
    of(metrics) {
      const a = left.of(metrics)
      if (a === undefined) return undefined
      const b = right.of(metrics)
      return b === undefined ? undefined : compute(a, b)
    },
  }
}

export const ratio = (part: Formula, whole: Formula): Formula => combine(part, whole, (a, b) => (b > 0 ? a / b : NaN))
export const product = (left: Formula, right: Formula): Formula => combine(left, right, (a, b) => a * b)
export const scaled = (formula: Formula, factor: number): Formula => product(formula, constant(factor))
export const secondsToMs = (formula: Formula): Formula => scaled(formula, 1000)

/** Never negative, although the two parts may be measured at slightly different times. */
export const minus = (left: Formula, right: Formula): Formula => combine(left, right, (a, b) => Math.max(0, a - b))

/** The share that is not free. */
export const usedShare = (free: Formula, whole: Formula): Formula => minus(constant(1), ratio(free, whole))

/** Applies only if the exporter has the series of the condition. */
export const ifKnown = (condition: Formula, formula: Formula): Formula => combine(condition, formula, (_, b) => b)

/** Applies only if a series matches the selector. */
export const ifPresent = (selector: Selector, formula: Formula): Formula => ifKnown(count(selector), formula)

/** The sum of the parts that exist. */
export function sumOfFormulas(...parts: Formula[]): Formula {
  return {
    names: namesOf(parts),
    of: (metrics) =>
      reduceKnown(
        parts.map((part) => part.of(metrics)),
        add,
      ),
  }
}

/** The first that exists, for names that differ between versions. */
export function first(...choices: Formula[]): Formula {
  return {
    names: namesOf(choices),
    of: (metrics) => choices.reduce<number | undefined>((value, choice) => value ?? choice.of(metrics), undefined),
  }
}

/** Computes the formula for each value of a label, such as each disk, and takes the highest result. */
export function highest(label: string, formula: Formula): Formula {
  return {
    names: formula.names,
    of(metrics) {
      const groups = groupBy(metrics, formula.names, (labels) => labels[label] ?? '')
      return reduceKnown(
        Array.from(groups.values(), (group) => formula.of(group)),
        Math.max,
      )
    },
  }
}

function rateOfPart(selector: Selector, suffix: string): Formula {
  const { name, matchers } = parsed(selector)
  return rate({ name: name + suffix, matchers })
}

/** Observations per second of a histogram or summary. */
export const observations = (selector: Selector): Formula => rateOfPart(selector, '_count')

/** The mean of a histogram or summary since the previous sample. */
export const mean = (selector: Selector): Formula => ratio(rateOfPart(selector, '_sum'), observations(selector))

/** {@link mean} of seconds, in ms. */
export const meanMs = (selector: Selector): Formula => secondsToMs(mean(selector))
