import { Option, type Command } from 'commander'
import { AppError } from '../../../shared/errors.ts'
import { isScriptName } from '../../../shared/imports/k6-script.ts'
import { K6_SETTINGS, longFlag, type K6Flags } from '../../task-files/sources/k6-flags.ts'

/** A hidden flag that adds its value to `RunFlags.k6`. */
class K6Option extends Option {
  /** @param preset the value of a flag that takes none. */
  constructor(flags: string, name: string, preset?: string) {
    super(preset === undefined ? `${flags} <value>` : flags)
    // Otherwise commander would read `--no-setup` as the opposite of `--setup`.
    this.negate = false
    this.hideHelp().argParser((value, given: K6Flags = {}) => ({ ...given, [name]: [...(given[name] ?? []), value] }))
    if (preset !== undefined) this.preset(preset)
  }

  override attributeName(): string {
    return 'k6'
  }
}

export function addK6Flags(command: Command): void {
  command.on('option:rps', () => command.setOptionValue('hasRpsFlag', true))
  command.on('option:vus', () => command.setOptionValue('hasVusFlag', true))
  for (const { name, kind, flags } of K6_SETTINGS) {
    if (flags === undefined) continue
    command.addOption(new K6Option(flags, name, kind === 'switch' ? 'true' : undefined))
    // Add `--flag=value` as separate flags. With an optional value, commander would consume the next argument, which is
    // often the script.
    for (const value of kind !== 'switch' ? [] : name === 'httpDebug' ? ['headers', 'full'] : ['true', 'false'])
      command.addOption(new K6Option(`${longFlag(flags)}=${value}`, name, value))
  }
}

const SEGMENTS = [
  'a cluster divides the load, and has one result',
  'Start "stampede worker --exit-after-run" in each job, and "stampede run --workers N" in one more. See "Workers in a matrix" in: stampede docs ci',
] as const

const REFUSED: Record<string, readonly [reason: string, hint: string]> = {
  '--execution-segment <value>': SEGMENTS,
  '--execution-segment-sequence <value>': SEGMENTS,
  '--paused [value]': ['a run cannot be paused', 'Remove it, and start the command when the load should begin.'],
  '--linger [value]': ['the command ends with its run', 'Remove it. "stampede history" shows the results afterwards.'],
}

/** Adds the flags of k6 that are refused with a reason. Otherwise a flag with a similar name would be suggested. */
export function withRefusedK6Flags(command: Command): Command {
  for (const [flags, [reason, hint]] of Object.entries(REFUSED)) {
    const option = new Option(flags).hideHelp()
    command.addOption(option).on(`option:${option.name()}`, () => {
      throw new AppError('bad-input', `${option.long} is not supported: ${reason}.`, { hint })
    })
  }
  return command
}

/** For `run script.js`: rewrites arguments such as `-q` or `-e=A=1`, so that they mean the same as in k6. */
export function withK6Arguments(argv: readonly string[], env: NodeJS.ProcessEnv): string[] {
  const [command, ...words] = argv
  if ((command !== 'run' && command !== 'try') || !words.some(isScriptPath)) return [...argv]
  const split = words.flatMap((word) => /^(-[acdeiosu])=(.*)$/s.exec(word)?.slice(1) ?? [word])
  const exported = command === 'run' && env['K6_SUMMARY_EXPORT']
  // The value of K6_SUMMARY_EXPORT comes first, so that an explicit `--summary-export` overrides it.
  return [command, ...(exported ? ['--summary-export', exported] : []), ...split.map(meaningInK6)]
}

function isScriptPath(word: string): boolean {
  return word === '-' || ((isScriptName(word) || /\.tar$/i.test(word)) && !/^-|=|:\/\//.test(word))
}

/** `-q` and `-c` are followed by a number in Stampede. In k6, they are short for `--quiet` and `--config`. */
function meaningInK6(word: string, index: number, words: readonly string[]): string {
  const next = words[index + 1] ?? ''
  if (word === '-q' && (!/^\d/.test(next) || isScriptName(next))) return '--quiet'
  if (word === '-c' && /\.json$/i.test(next)) return '--config'
  return /^(--quiet|--no-color)=true$/.exec(word)?.[1] ?? word
}
