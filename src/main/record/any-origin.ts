/** Links often contain the address of their server. Expressions must also find values in other environments. */

/** JSON can have a backslash before each slash. */
const ORIGIN = /https?:(?:\\?\/){2}[\w.:-]+(?=\\?\/)/g
const ANY_ORIGIN = 'https?:[\\\\/]+[\\w.:-]+'
const MAX_ORIGIN = 300

/** The end of a text from `start` on. If `start` is within an origin, the whole origin is included. */
export function withWholeOrigin(text: string, start: number): string {
  const offset = Math.max(0, start - MAX_ORIGIN)
  const around = [...text.slice(offset).matchAll(ORIGIN)].find(
    ({ 0: origin, index }) => offset + index < start && start < offset + index + origin.length,
  )
  return text.slice(around === undefined ? start : offset + around.index)
}

/** A pattern for a text, in which each origin matches any other. @param patternOf converts the other parts. */
export function forAnyOrigin(text: string, patternOf: (part: string) => string): string {
  return text.split(ORIGIN).map(patternOf).join(ANY_ORIGIN)
}
