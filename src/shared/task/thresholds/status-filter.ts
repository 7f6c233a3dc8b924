/** Parses an HTTP status such as `429`, or a class such as `2xx`. Returns its canonical form; null for other texts. */
export function parseStatusFilter(text: string): string | null {
  const filter = text.trim().toLowerCase()
  return /^[1-9](?:\d\d|xx)$/.test(filter) ? filter : null
}

export function isStatusClass(filter: string): boolean {
  return filter.endsWith('xx')
}

export function matchesStatus(filter: string, status: number): boolean {
  return isStatusClass(filter) ? Math.floor(status / 100) === Number(filter[0]) : status === Number(filter)
}

/** Writes the filter as it follows a metric in a threshold: `{status:200}`. Empty without one. */
export function formatStatusFilter(filter: string | undefined): string {
  return filter === undefined ? '' : `{status:${filter}}`
}
