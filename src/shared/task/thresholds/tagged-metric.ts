/** A metric of a script, filtered by tags: `http_req_duration{status:200}`. */
export interface TaggedMetric {
  /** In the form that results show: `http_req_duration{method:POST,status:200}`. */
  name: string
  metric: string
  /** Only values with these tags are counted. If the list is empty, all are. */
  tags: readonly [name: string, value: string][]
}

const TAGGED = /^\s*(\w{1,128})\s*(?:\{([^]*)\}\s*)?$/

/** Parses a metric as k6 writes it in thresholds. Returns null for anything else. */
export function parseTaggedMetric(text: string): TaggedMetric | null {
  const [, metric, written] = TAGGED.exec(text) ?? []
  if (metric === undefined) return null
  if (written === undefined) return { name: metric, metric, tags: [] }
  const tags = written.split(',').map((tag): [string, string] => {
    const colon = tag.indexOf(':')
    return [unquoted(tag.slice(0, Math.max(0, colon))), unquoted(tag.slice(colon + 1))]
  })
  if (tags.some(([name, value]) => name === '' || value === '')) return null
  return { name: `${metric}{${tags.map((tag) => tag.join(':')).join(',')}}`, metric, tags }
}

function unquoted(text: string): string {
  return text.trim().replace(/^["']+|["']+$/g, '')
}
