import type { Command, Option } from 'commander'
import type { Entries } from '../../src/main/app/single-run/open-app.ts'
import { FLAG_GROUPS } from '../../src/main/cli/input/run-flag-groups.ts'
import { buildProgram } from '../../src/main/cli/program.ts'
import { SETTING_NAMES } from '../../src/main/config/sources.ts'
import { code, described, table } from './markdown.ts'

/** The commands with their flags and variables, from the parser of the command line. */
export function commandsPage(): string[] {
  const commands = buildProgram({} as Entries, () => undefined).commands.flatMap((command) =>
    command.commands.length === 0 ? [command] : command.commands,
  )
  const run = commands.find((command) => command.name() === 'run')!
  return [
    '# Commands and flags',
    '[The command line](command-line.md) explains how flags, variables and files combine.',
    'For a k6 script, `-u`, `-q`, `-c` and `-s` have [the meanings of k6](scripts.md#flags-and-environment-variables): virtual users, quiet, a file with options, and a stage of users.',
    commands.map(linkOf).join(', '),
    ...commands.flatMap((command, i) => [
      ...usageOf(command),
      ...(command === run ? groupedFlags(run) : flagsBeside(commands.slice(0, i), command)),
    ]),
    '## Settings of a machine',
    'They can stand in the [configuration file](command-line.md#environment-variables-and-configuration-file).',
    table(
      ['setting', 'variable', 'see'],
      Object.entries(SETTING_NAMES).map(([key, { env, flag }]) => [
        code(key),
        code(env),
        flag === '--redis' && key !== 'redis' ? '[Redis](redis.md#passwords-and-certificates)' : code(flag),
      ]),
    ),
  ]
}

function nameOf(command: Command): string {
  return command.parent?.parent ? `${command.parent.name()} ${command.name()}` : command.name()
}

function linkOf(command: Command): string {
  return `[${code(nameOf(command))}](#${nameOf(command).replace(' ', '-')})`
}

function usageOf(command: Command): string[] {
  const name = nameOf(command)
  const usage = `stampede ${name}${command.usage().replace('[options]', '')}`
  const explained = command.registeredArguments.filter(({ description }) => description !== '')
  return [
    `## ${name}`,
    `${code(usage)}: ${described(name, command.description())}`,
    ...explained.map((argument) => `${code(argument.name())}: ${described(name, argument.description)}`),
  ]
}

const shownFlags = (command: Command): Option[] => command.options.filter(({ hidden }) => !hidden)

function groupedFlags(command: Command): string[] {
  return [...Map.groupBy(shownFlags(command), ({ helpGroupHeading = 'Options:' }) => helpGroupHeading)].flatMap(
    ([heading, options]) => [`### ${heading.slice(0, -1)}`, flagTable(options)],
  )
}

/** A flag that means the same in an earlier command is only named. */
function flagsBeside(earlier: readonly Command[], command: Command): string[] {
  const keyOf = ({ flags, description, defaultValue, envVar }: Option): string =>
    JSON.stringify([flags, description, defaultValue, envVar])
  const byHome = Map.groupBy(shownFlags(command), (option) =>
    earlier.find((other) => shownFlags(other).map(keyOf).includes(keyOf(option))),
  )
  const names = (options: Option[]): string => options.map(({ long }) => code(long)).join(', ')
  const shared = earlier.flatMap((home) => {
    const same = byHome.get(home)
    if (same === undefined) return []
    const lacking = shownFlags(home).filter(({ long }) => !shownFlags(command).some((option) => option.long === long))
    return home.name() === 'run' && lacking.length < same.length
      ? `Also the flags of ${linkOf(home)}, except ${names(lacking)}.`
      : `As for ${linkOf(home)}: ${names(same)}.`
  })
  const own = byHome.get(undefined)
  return [...(own === undefined ? [] : [flagTable(own)]), ...(shared.length > 0 ? [shared.join(' ')] : [])]
}

function flagTable(options: readonly Option[]): string {
  const rows = Object.values(FLAG_GROUPS).flat()
  return table(
    ['flag, variable', 'meaning'],
    options.map((option) => {
      const aliases = rows.find(({ flags, text }) => flags === option.flags && text === option.description)?.aliases
      const meaning = [
        described(option.flags, option.description),
        typeof option.defaultValue === 'string' ? ` (default: ${option.defaultValue})` : '',
        aliases === undefined ? '' : `. Also ${aliases.map((alias) => code(alias.replace(/ <.*/, ''))).join(', ')}`,
      ]
      return [[option.flags, option.envVar].filter(Boolean).map(code).join('<br>'), meaning.join('')]
    }),
  )
}
