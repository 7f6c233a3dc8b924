/** Writes the scripts that call the adapter for processors, `engine/code/artillery/artillery.ts`. */

/** JavaScript that is written as it is. */
export class Source {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

/** `artillery.NAME(…)`, without empty arguments at the end. */
export function adapterCall(name: string, ...values: readonly unknown[]): string {
  const written = values.map(sourceOf)
  const used = written.slice(0, written.findLastIndex((one) => one !== '{}' && one !== '[]') + 1)
  return `artillery.${name}(${used.join(', ')})`
}

/** A value as a programmer would write it. Members that are undefined are left out. */
export function sourceOf(value: unknown): string {
  if (value instanceof Source) return value.text
  if (typeof value === 'string') return /^[^'\\\p{C}]*$/u.test(value) ? `'${value}'` : JSON.stringify(value)
  if (Array.isArray(value)) return `[${value.map(sourceOf).join(', ')}]`
  if (typeof value !== 'object' || value === null) return String(value)
  const members = Object.entries(value)
    .filter(([, inner]) => inner !== undefined)
    .map(([name, inner]) => `${/^[A-Za-z_$][\w$]*$/.test(name) ? name : sourceOf(name)}: ${sourceOf(inner)}`)
  return members.length === 0 ? '{}' : `{ ${members.join(', ')} }`
}
