/**
 * Whether a text contains a join code or the first line of one, and therefore must not be shown. Every command checks
 * its arguments with this, so it does not load the parser.
 */
export function holdsJoinCode(text: string): boolean {
  return /stampede[1-9][0-9A-Za-z]{48}/.test(text)
}
