/** Faster serializers for results that already have some of their parts as JSON text. */
const writers = new WeakMap<object, () => string>()

/** Returns the result of a command as JSON text. */
export function jsonOf(result: unknown): string {
  const write = typeof result === 'object' && result !== null ? writers.get(result) : undefined
  return write === undefined ? JSON.stringify(result) : write()
}

/**
 * Builds a result whose field `name` is already JSON text from a store. The HTTP API sends that text as it is; it is
 * parsed only if the field is read. This saves most of the work for a page of a long run's points.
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
  writers.set(result, () => `{${JSON.stringify(name)}:${text}${others.join('')}}`)
  return result as Result
}
