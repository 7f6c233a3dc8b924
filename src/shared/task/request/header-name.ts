/** Returns the name of a header as it is written in `headers`, ignoring case. Undefined if there is no such header. */
export function writtenHeaderName(headers: object, name: string): string | undefined {
  const wanted = name.toLowerCase()
  return Object.keys(headers).find((written) => written.toLowerCase() === wanted)
}

/**
 * Returns the value of the first header with this name, ignoring case.
 * @param name in lower case.
 */
export function findHeader<T>(headers: readonly (readonly [name: string, value: T])[], name: string): T | undefined {
  return headers.find(([written]) => written.toLowerCase() === name)?.[1]
}

/** A header of `preferred` replaces one of `others`, whatever the case of its name. */
export function mergedHeaders<T>(others: Record<string, T> = {}, preferred: Record<string, T> = {}): Record<string, T> {
  const kept = Object.entries(others).filter(([name]) => writtenHeaderName(preferred, name) === undefined)
  return { ...Object.fromEntries(kept), ...preferred }
}
