/** Joins names such as `http1` or `http1, http2` into one list without repetitions. */
export function joinLanes(names: readonly string[]): string {
  return [...new Set(names.flatMap((name) => name.split(', ')))].filter((name) => name !== '').join(', ')
}
