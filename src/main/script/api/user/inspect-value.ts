import { isTypedArray } from 'node:util/types'

/** Formats a value like k6's `console.log()`: strings as they are, objects with their fields. */
export function inspectValue(value: unknown): string {
  return typeof value === 'object' && value !== null ? inspect(value, []) : inspectPlain(value)
}

/** @param outer the objects that contain the value. */
function inspect(value: unknown, outer: readonly object[]): string {
  if (value === null || value === undefined) return 'null'
  if (typeof value === 'string') return `"${value}"`
  if (typeof value !== 'object') return inspectPlain(value)
  if (outer.includes(value)) return '[Circular]'
  if (value instanceof Error) return String(value)
  if (value instanceof Date) return Number.isNaN(value.getTime()) ? 'Invalid Date' : `"${value.toISOString()}"`
  if (value instanceof ArrayBuffer) return inspectBuffer(value)
  if (isTypedArray(value))
    return `${value.constructor.name}(${value.length}) ${value.length === 0 ? '[]' : `[ ${value.join(', ')} ]`}`
  const inner = [...outer, value]
  if (Array.isArray(value)) {
    return value.length === 0 ? '[]' : `[ ${Array.from(value, (one) => inspect(one, inner)).join(', ')} ]`
  }
  // Responses have their fields in toJSON().
  const { toJSON } = value as { toJSON?: unknown }
  const fields = typeof toJSON === 'function' ? (toJSON.call(value) as unknown) : value
  if (typeof fields !== 'object' || fields === null) return inspect(fields, inner)
  const entries = Object.entries(fields).map(([name, field]) => `${name}: ${inspect(field, inner)}`)
  return entries.length === 0 ? '{}' : `{ ${entries.join(', ')} }`
}

function inspectBuffer(buffer: ArrayBuffer): string {
  const bytes = new Uint8Array(buffer).toHex().replace(/..(?!$)/g, '$& ')
  return `ArrayBuffer { [Uint8Contents]: <${bytes}>, byteLength: ${buffer.byteLength} }`
}

function inspectPlain(value: unknown): string {
  return typeof value === 'function' ? '[object Function]' : String(value)
}
