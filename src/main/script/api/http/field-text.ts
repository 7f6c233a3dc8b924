/** Returns the text of a form field. k6 prints values in the default format of Go, such as `<nil>` or `map[a:1]`. */
export function fieldText(value: unknown): string {
  if (value === null || value === undefined) return '<nil>'
  if (typeof value === 'number') return numberText(value)
  if (typeof value !== 'object') return `${value as string}`
  if (Array.isArray(value)) return `[${Array.from(value, fieldText).join(' ')}]`
  const names = Object.keys(value).sort()
  return `map[${names.map((name) => `${name}:${fieldText(Reflect.get(value, name))}`).join(' ')}]`
}

function numberText(value: number): string {
  if (Object.is(value, -0)) return '-0'
  const size = Math.abs(value)
  if (size === Infinity) return value > 0 ? '+Inf' : '-Inf'
  const isPlain = Number.isInteger(value) ? size <= 2 ** 53 : size >= 1e-4 && size < 1e6
  return isPlain ? String(value) : value.toExponential().replace(/(?<=e[+-])\d$/, '0$&')
}
