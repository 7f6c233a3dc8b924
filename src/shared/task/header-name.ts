/** Returns the name of a header as it is written in `headers`, ignoring case. Undefined if there is no such header. */
export function writtenHeaderName(headers: object, name: string): string | undefined {
  const wanted = name.toLowerCase()
  return Object.keys(headers).find((written) => written.toLowerCase() === wanted)
}
