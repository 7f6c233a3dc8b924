import { visibleLines } from '../../../../shared/control-characters.ts'

/**
 * A text may come from the server. So one that a spreadsheet would execute as a formula gets an apostrophe, and control
 * characters, which `cat` would pass to the terminal, are replaced.
 */
export function cell(text: string | null): string {
  if (text === null) return ''
  if (!/^[=+@-]|[",\0-\x1f\x7f-\x9f]/.test(text)) return text
  const visible = visibleLines(text.replace(/[\r\n]+/g, ' '))
  return `"${visible.replace(/^[=+@\t-]/, "'$&").replaceAll('"', '""')}"`
}
