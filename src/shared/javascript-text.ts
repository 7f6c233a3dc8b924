/** Lists that are nested more deeply count as empty, so that no response can overflow the stack. */
const MAX_NESTED = 100

/** Like `String(value)` for a JSON value, but members such as `toString` have no effect. */
export function javaScriptText(value: unknown, depth = 0): string {
  if (Array.isArray(value))
    return value
      .map((one: unknown) => (one == null || depth >= MAX_NESTED ? '' : javaScriptText(one, depth + 1)))
      .join(',')
  return typeof value === 'object' && value !== null ? '[object Object]' : String(value)
}
