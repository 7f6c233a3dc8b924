export interface LabelMatcher {
  label: string
  operator: '=' | '!=' | '=~' | '!~'
  value: string
}

/** Chooses series as in PromQL: `jobs_waiting{queue=~"mail|sms"}`. */
export interface MetricSelector {
  name: string
  matchers: LabelMatcher[]
}

const SELECTOR = /^([a-zA-Z_:][\w:]*)\s*(?:\{(.*)\})?$/s
const MATCHER = /\s*([a-zA-Z_]\w*)\s*(=~|!~|!=|=)\s*("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`)\s*(?:,|$)/gy
const ESCAPES: Record<string, string> = { n: '\n', r: '\r', t: '\t', '\\': '\\', '"': '"', "'": "'" }

/** Returns undefined for anything but a name with optional matchers. Does not check regular expressions. */
export function parseMetricSelector(text: string): MetricSelector | undefined {
  const [, name, inner = ''] = SELECTOR.exec(text.trim()) ?? []
  if (name === undefined) return undefined
  const matchers: LabelMatcher[] = []
  let end = 0
  for (const [whole, label, operator, quoted] of inner.matchAll(MATCHER)) {
    matchers.push({ label: label!, operator: operator as LabelMatcher['operator'], value: unquote(quoted!) })
    end += whole.length
  }
  return inner.slice(end).trim() === '' ? { name, matchers } : undefined
}

/** Other escapes stay as they are, so `"\d+"` works like `"\\d+"`. */
function unquote(quoted: string): string {
  const text = quoted.slice(1, -1)
  return quoted.startsWith('`') ? text : text.replace(/\\(.)/g, (whole, char: string) => ESCAPES[char] ?? whole)
}
