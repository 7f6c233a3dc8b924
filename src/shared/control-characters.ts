/** Replaces the control characters with which a response could move the cursor of a terminal. Lines and tabs stay. */
export function visibleLines(text: string): string {
  return text.replace(/(?![\t\n]|\r\n)\p{Cc}/gu, '\ufffd')
}
