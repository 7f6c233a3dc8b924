import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/expressions.ts'
import { joinPath } from '../../plain-input.ts'
import { isRecord } from '../../records.ts'

/** The fields that hold expressions, and those that lead to them. */
const EXPRESSIONS = new Set(['checks', 'extract', 'expect', 'if', 'until', 'while'])
const HOLDERS = new Set(['steps', 'request', 'flow', 'do', 'else', 'choose'])
const SINGLE_QUOTED = /(?:^\s*(?:body|header\s+\S+|css)|\bmatches)\s*'((?:[^'\\]|\\[^])*)'/gi

/**
 * Beside an escape such as `\d`, two backslashes stay two in double quotes, but become one in single quotes. Released tasks
 * rely on both, so this is the only pattern that depends on its quotes.
 * @param written a task or scenario before its expressions got their canonical form.
 */
export function quoteWarnings(written: unknown, path = '', isExpression = false): Problem[] {
  if (typeof written === 'string')
    return isExpression && [...written.matchAll(SINGLE_QUOTED)].some(([, pattern]) => isMixed(pattern!))
      ? [problem(path, msg('expression.twoBackslashes'), msg('expression.writeBackslash'))]
      : []
  if (Array.isArray(written)) return written.flatMap((one, i) => quoteWarnings(one, joinPath(path, i), isExpression))
  return Object.entries(isRecord(written) ? written : {}).flatMap(([key, value]) =>
    isExpression || EXPRESSIONS.has(key) || HOLDERS.has(key)
      ? quoteWarnings(value, joinPath(path, key), isExpression || EXPRESSIONS.has(key))
      : [],
  )
}

function isMixed(pattern: string): boolean {
  const escapes: string[] = pattern.match(/\\[^]/g) ?? []
  return escapes.includes('\\\\') && escapes.some((escape) => !/[\\"'/bfnrtu]$/.test(escape))
}
