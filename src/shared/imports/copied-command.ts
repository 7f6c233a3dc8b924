/** Recognizes requests copied from browsers and terminals by the start of the text. */

/** Regular expression source that matches a command that sets shell options, such as `set -euo pipefail`. */
export const SET_OPTIONS = String.raw`set[ \t]+[-+]\w+(?:[ \t]+[-+]?\w+)*(?:[ \t]*;|(?=[ \t\r]*[#\n]))`
/** Leading empty lines, comments of shells and of cmd, `set -e` and `@echo off`. */
const BEFORE = new RegExp(
  String.raw`^(?:[ \t\r\ufeff]*(?:${SET_OPTIONS}|(?:(?:#|//|::|rem\s)[^\n]*|@echo off[ \t\r]*)?\n))*`,
  'i',
)
/**
 * Text before a command on the same line: a prompt such as `$`, `ada@host:~$` or `PS C:\>`, `sudo`, or variables such
 * as `TOKEN=x`.
 */
const PROMPT = /^(?:[^\n'"=]{0,200}?[$#%>][ \t]*(?=\S*curl))?(?:&\s*|(?:sudo|time|nice|env|exec)\s+|\w+=\S*\s+)*/i

export type CopiedCommand = 'curl' | 'fetch' | 'powershell'

/** Null if the text starts with none of these commands. */
export function copiedCommand(text: string): CopiedCommand | null {
  const start = text.slice(0, 65_536).replace(/^\s+/, '').replace(BEFORE, '').trimStart()
  if (/^(?:[\w./\\:-]*[\\/])?curl(?:\.exe)?\s/i.test(start.replace(PROMPT, ''))) return 'curl'
  if (/^(?:(?:const|let|var)\s+\w+\s*=\s*)?(?:await\s+)?fetch\s*\(/.test(start)) return 'fetch'
  return /^(?:\$session\s*=\s*New-Object\s|(?:\$\w+\s*=\s*)?(?:Invoke-WebRequest|Invoke-RestMethod|iwr|irm)\s)/i.test(
    start,
  )
    ? 'powershell'
    : null
}
