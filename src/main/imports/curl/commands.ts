import type { Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { copiedCommand, SET_OPTIONS } from '../../../shared/imports/copied-command.ts'
import type { Shell } from '../../../shared/shell-command.ts'
import { refusal, shorten } from '../common/notes.ts'
import { posixWords } from './posix-words.ts'
import { cmdWords, powershellWords } from './windows-words.ts'
import { UnclosedQuote, type WordList } from './word-list.ts'

/** Finds the curl commands in a pasted text: one, or several as in scripts or from "Copy all as cURL" in browsers. */

const MAX_CHARACTERS = 1_048_576
const MAX_WORDS = 10_000
/** More than the steps of a task, because some commands may be left out. */
const MAX_COMMANDS = 500
export const EXAMPLE = msg('curl.example')
/** Words that may precede a command on its line. */
const BEFORE = /^(?:sudo|time|nice|env|exec|&|\w+=.*)$/is
/** Lines that send nothing: `echo off` and comments in batch files, `set -e`, and comments before the first command. */
const SILENT = new RegExp(
  String.raw`^[ \t]*(?:@?echo off|(?:rem[ \t]|::)[^\n]*)$|^(?:[ \t\r]*(?:${SET_OPTIONS}|(?:#[^\n]*)?\n))+(?=[^\n]*curl)`,
  'gim',
)
/** The start of another command after a pipe or a redirection. */
const NEXT = /[;&|\n]\s*(?=(?:[^\s;&|'"]*[\\/])?curl(?:\.exe)?\s)/gi
/** Matches the text before a command that is commented out, or that only runs after an error. */
const NOT_EXECUTED = /(?:\|\|[\s\\]*(?:\{[^}]*|\([^)]*)?|\s#[^\n]*)$/
/** Other commands that are common in scripts. Any other line may be part of a curl command that lost its `\`. */
const OTHER_COMMAND = /^(?:echo|printf|sleep|cat|cd|rm|mkdir|date|exit|export|set|wait|jq|pause)$/

export interface Command extends WordList {
  /** True if the shell skips the next command when this one fails. */
  stopsOnError: boolean
}

/** Returns the words after each `curl`. Throws AppError `bad-input` if the text is something else. */
export function commandsOf(text: string): Command[] {
  if (text.length > MAX_CHARACTERS) throw refusal(msg('curl.tooLarge'), msg('curl.commandOnly'))
  const plain = withoutPrompts(text.replace(/^\ufeff/, ' ').replace(SILENT, blank), text.startsWith('#!'))
  if (plain.trim() === '') throw refusal(msg('curl.missing'), EXAMPLE)
  const shell = shellOf(plain)
  const commands: WordList[] = []
  for (let from = 0; from !== -1;) {
    const list = splitWords(plain, shell, from)
    commands.push(...separated(list, plain))
    if (commands.length > MAX_COMMANDS)
      throw refusal(msg('curl.tooMany', { most: MAX_COMMANDS }), msg('curl.pasteFewer'))
    from = nextCommand(plain, list.tailAt)
    const last = commands.at(-1)!
    if (from !== -1) last.tail = plain.slice(last.tailAt, from).trimEnd()
  }
  let [options, read] = [DEFAULT_OPTIONS, 0]
  return commands.map((command) => {
    options = optionsAfter(text.slice(read, command.words[0]?.at), options)
    read = command.words.at(-1)?.at ?? read
    return { ...command, stopsOnError: stopsOnError(command.tail, options) }
  })
}

/** Replaces text by spaces, so that the positions in messages stay correct. */
function blank(text: string): string {
  return text.replace(/[^\n]/g, ' ')
}

/**
 * Removes prompts such as `$ `, `ada@host:~$ ` and `PS C:\> `. A lone `#` normally begins a comment. It counts as the
 * root prompt only if every command starts with it and the text is not a script.
 */
function withoutPrompts(text: string, isScript: boolean): string {
  const comment = isScript || /^[ \t]*(?:[^#\s][^\n]{0,200}?)?\bcurl(?:\.exe)?\s/im.test(text) ? /^#/ : /^#./
  return text.replace(
    /^([ \t]*)((?:[^\n'"=]{0,200}?[$#%>]|[A-Z]:\\[^>\n]*>)[ \t]*)(?=curl(?:\.exe)?\s)/gim,
    (whole, _, prompt: string) => (comment.test(prompt.trim()) || /^curl\s/i.test(prompt) ? whole : blank(whole)),
  )
}

function nextCommand(text: string, tailAt: number): number {
  NEXT.lastIndex = tailAt
  for (let next = NEXT.exec(text); next !== null; next = NEXT.exec(text)) {
    const before = text.slice(Math.max(tailAt, next.index - 1000), next.index + 1)
    if (!NOT_EXECUTED.test(before.replace(/'[^'\n]*'|"[^"\n]*"/g, ''))) return NEXT.lastIndex
  }
  return -1
}

/** Splits commands that are on separate lines without an operator between them. */
function separated(list: WordList, text: string): WordList[] {
  const first = list.words.findIndex((word) => !BEFORE.test(word.text))
  if (!isCurl(list.words[first]?.text ?? ''))
    throw refusal(
      msg('curl.notCurl', { text: shorten(text) }),
      copiedCommand(text) === null ? EXAMPLE : msg('browser.copyAsCurl'),
    )
  const starts = list.words.flatMap((word, index) =>
    isCurl(word.text) && (index === first || beginsLine(text, word.at)) ? [index] : [],
  )
  return starts.map((start, index) => {
    const all = list.words.slice(start + 1, starts[index + 1])
    const other = all.find((word) => OTHER_COMMAND.test(word.text) && beginsLine(text, word.at))
    const words = other === undefined ? all : all.slice(0, all.indexOf(other))
    if (words.length > MAX_WORDS)
      throw refusal(msg('curl.tooManyWords', { most: MAX_WORDS.toLocaleString('en') }), msg('curl.pasteCommand'))
    const next = list.words[starts[index + 1] ?? -1]
    if (other === undefined) return { ...list, words, ...(next === undefined ? {} : { tail: '' }) }
    const tailAt = text.lastIndexOf('\n', other.at)
    return { ...list, words, tailAt, tail: text.slice(tailAt, next?.at).trimEnd() }
  })
}

function isCurl(word: string): boolean {
  return /^(?:.*[\\/])?curl(?:\.exe)?$/is.test(word)
}

/** Whether the position starts a new line that is not joined to the previous one. */
function beginsLine(text: string, index: number): boolean {
  const before = text.slice(Math.max(0, index - 200), index)
  return /\n[ \t]*$/.test(before) && !/[\\^`][ \t]*\r?\n[ \t]*$/.test(before)
}

/**
 * Splits a pasted command into words like the shell that it was written for. Nothing is executed or expanded. Returns
 * the words of one command. Throws AppError `bad-input` with line and column if a quote is not closed. @param from
 * index at which the command begins.
 */
export function splitWords(text: string, shell: Shell = shellOf(text), from = 0): WordList {
  try {
    return SPLITTERS[shell](text, from)
  } catch (error) {
    if (!(error instanceof UnclosedQuote)) throw error
    throw refusal(msg('curl.quoteOpen', { quote: error.quote, place: place(text, error.at) }), msg('curl.copyAgain'))
  }
}

const SPLITTERS: Record<Shell, (text: string, from: number) => WordList> = {
  posix: posixWords,
  cmd: cmdWords,
  powershell: powershellWords,
}

/**
 * Detects the shell by the sign that joins lines or precedes quotes: `^` for cmd, a backtick for PowerShell, otherwise
 * a POSIX shell. Doubled quotes in JSON, as in `{""a"":1}`, also mean cmd.
 */
export function shellOf(text: string): Shell {
  const unquoted = text.replace(/\\'|'[^']*'/g, "''")
  if (/\s\^(?:"|[ \t]*(?:\r?\n|$))/.test(unquoted) || /[{[,:]\s*""\w|\w""\s*[}\],:]/.test(unquoted)) return 'cmd'
  return /\s`[ \t]*\r?\n/.test(unquoted) || (/^\s*curl\.exe\b/i.test(text) && !text.includes('\\\n'))
    ? 'powershell'
    : 'posix'
}

/** `line 2, column 14`, for messages about the pasted text. */
export function place(text: string, index: number): Text {
  const before = text.slice(0, index)
  return msg('curl.place', { line: before.split('\n').length, column: index - before.lastIndexOf('\n') })
}

/** What a shell does after a command that ends with an error. */
interface ShellOptions {
  /** `set -e` */
  errexit: boolean
  pipefail: boolean
}

const DEFAULT_OPTIONS: ShellOptions = { errexit: false, pipefail: false }

const OPTION_LINES = new RegExp(String.raw`^[ \t]*(?:${SET_OPTIONS}|#![^\n]*)`, 'gm')

/** The options of the shell after lines with `set` or `#!/bin/sh -e`. */
function optionsAfter(lines: string, before: ShellOptions): ShellOptions {
  const options = { ...before }
  for (const [line] of lines.matchAll(OPTION_LINES))
    for (const [, sign, letters = '', name] of line.matchAll(/\s([-+])(\w+)(?:[ \t]+(\w+))?/g)) {
      if (letters.includes('e') || name === 'errexit') options.errexit = sign === '-'
      if (name === 'pipefail') options.pipefail = sign === '-'
    }
  return options
}

/** Whether an error of a command keeps the next one from being executed. @param tail the text after its words. */
function stopsOnError(tail: string, { errexit, pipefail }: ShellOptions): boolean {
  const rest = tail.replace(/'[^']*'|"[^"]*"|\\\r?\n|>&|&>/g, '')
  const [, pipeline = '', operator] = /^([^]*?)(&&|\|\||[;&\n]|$)/.exec(rest) ?? []
  if (pipeline.includes('|') && !pipefail) return false
  if (operator === '||') return /^[^\n]*\bexit\b/.test(rest)
  return operator === '&&' || (operator !== '&' && errexit)
}
