/** Whether a text is a Locust or Gatling test. Those are programs, so they are recognized but cannot be imported. */
export function isForeignCode(text: string): boolean {
  return /^(?:from\s+locust\b|import\s+(?:locust\b|(?:static\s+)?io\.gatling\.))/m.test(text.slice(0, 65_536))
}
