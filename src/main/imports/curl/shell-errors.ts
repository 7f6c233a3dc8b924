import { SET_OPTIONS } from '../../../shared/imports/copied-command.ts'

/** What a shell does after a command that ends with an error. */

export interface ShellOptions {
  /** `set -e` */
  errexit: boolean
  pipefail: boolean
}

export const DEFAULT_OPTIONS: ShellOptions = { errexit: false, pipefail: false }

const OPTIONS = new RegExp(String.raw`^[ \t]*(?:${SET_OPTIONS}|#![^\n]*)`, 'gm')

/** The options after lines with `set` or `#!/bin/sh -e`. */
export function optionsAfter(lines: string, before: ShellOptions): ShellOptions {
  const options = { ...before }
  for (const [line] of lines.matchAll(OPTIONS))
    for (const [, sign, letters = '', name] of line.matchAll(/\s([-+])(\w+)(?:[ \t]+(\w+))?/g)) {
      if (letters.includes('e') || name === 'errexit') options.errexit = sign === '-'
      if (name === 'pipefail') options.pipefail = sign === '-'
    }
  return options
}

/** Whether an error of a command keeps the next one from being executed. @param tail the text after its words. */
export function stopsOnError(tail: string, { errexit, pipefail }: ShellOptions): boolean {
  const rest = tail.replace(/'[^']*'|"[^"]*"|\\\r?\n|>&|&>/g, '')
  const [, pipeline = '', operator] = /^([^]*?)(&&|\|\||[;&\n]|$)/.exec(rest) ?? []
  if (pipeline.includes('|') && !pipefail) return false
  if (operator === '||') return /^[^\n]*\bexit\b/.test(rest)
  return operator === '&&' || (operator !== '&' && errexit)
}
