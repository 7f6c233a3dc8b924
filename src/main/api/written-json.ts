/** Faster serializers for results that already have some of their parts as JSON text. */
const writers = new WeakMap<object, () => string>()

/** Returns the result of a command as JSON text. */
export function jsonOf(result: unknown): string {
  const write = typeof result === 'object' && result !== null ? writers.get(result) : undefined
  return write === undefined ? JSON.stringify(result) : write()
}

/** Sets how HTTP writes a result: `write` returns the same text as `JSON.stringify`, but faster. Returns the result. */
export function withWriter<Result extends object>(result: Result, write: () => string): Result {
  writers.set(result, write)
  return result
}

/**
 * Returns a result with a field whose value a store delivers as JSON text. HTTP sends this text as it is; the value is
 * parsed only if it is read. For a page of a long run this saves most of the work.
 */
export function withWritten<Result extends object>(
  name: keyof Result & string,
  text: string,
  rest: Partial<Result>,
): Result {
  let value: unknown
  const result = Object.defineProperty({ ...rest }, name, {
    enumerable: true,
    get: (): unknown => (value ??= JSON.parse(text) as unknown),
  })
  const others = Object.entries(rest).map(([key, other]) => `,${JSON.stringify(key)}:${JSON.stringify(other)}`)
  return withWriter(result as Result, () => `{${JSON.stringify(name)}:${text}${others.join('')}}`)
}
