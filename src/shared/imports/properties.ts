import { parseLines } from 'dot-properties'

/** Values that an import needs itself, such as the number of users of a JMeter plan. A variable of the task comes too late. */

/** Reads a file such as JMeter's `user.properties`, with Java's escapes and continued lines. */
export function readProperties(text: string): [name: string, value: string][] {
  return parseLines(text).filter((line) => Array.isArray(line)) as [string, string][]
}

/** Reads lines such as `threads=50` that the user has typed. As in `--env`, a backslash is part of the value. */
export function typedProperties(text: string): [name: string, value: string][] {
  return readProperties(text.replaceAll('\\', '\\\\')).map(([name, value]) => [name, value.trimEnd()])
}

/** An import takes given values as the JSON of a Postman environment. */
export function environmentOf(values: Iterable<readonly [string, string]>): string {
  const entries = [...values].map(([key, value]) => ({ key, value }))
  return JSON.stringify({ name: '--env', _postman_variable_scope: 'environment', values: entries })
}
