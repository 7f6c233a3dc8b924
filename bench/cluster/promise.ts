/** A guarantee of the cluster with its measurements. */
export interface Promised {
  what: string
  unit: 'ms' | 'requests' | 'MB' | 'points' | 'changes' | 'runs' | '% of the target' | '% of the link'
  /** Highest value that is allowed; null for a value that is only shown to explain another one. */
  bound: number | null
  values: number[]
  /** The same in a smaller cluster. */
  ofFew?: number[]
}

/** Percentile by the nearest-rank method; NaN without values. */
export function percentile(values: readonly number[], percent: number): number {
  const sorted = [...values].sort((a, b) => a - b)
  return sorted[Math.max(0, Math.ceil((sorted.length * percent) / 100) - 1)] ?? NaN
}

export function isKept({ bound, values, ofFew = [] }: Promised): boolean | null {
  return bound === null ? null : values.length > 0 && Math.max(...values, ...ofFew) <= bound
}

/** Rounded to one decimal, with commas; `–` if it was not measured. */
export function figure(value: number): string {
  return Number.isFinite(value) ? (Math.round(value * 10) / 10).toLocaleString('en') : '–'
}

/** A row of the page. */
export function promiseLine({ what, unit, values, ofFew }: Promised): string {
  const cells = [...(ofFew ? [percentile(ofFew, 50)] : []), percentile(values, 50), Math.max(...values)].map(
    (value) => `${figure(value)} ${unit}`,
  )
  return `| ${[what, ...cells, values.length].join(' | ')} |`
}
