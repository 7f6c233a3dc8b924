/** A text may come from the server, so one that a spreadsheet would execute as a formula gets an apostrophe. */
export function cell(text: string | null): string {
  if (text === null) return ''
  if (!/^[=+@\t-]|[",\r\n]/.test(text)) return text
  return `"${text
    .replace(/^[=+@\t-]/, "'$&")
    .replace(/[\r\n]+/g, ' ')
    .replaceAll('"', '""')}"`
}
