import { Option, type Command } from 'commander'
import { addClusterFlags, addNodeSettings, collect } from './cluster-flags.ts'
import { addK6Flags } from './k6-arguments.ts'
import { CLUSTER_GROUP, FLAG_GROUPS, type FlagRow } from './run-flag-groups.ts'

const ROWS = Object.values(FLAG_GROUPS).flat()

/** Adds the flags to a command. Flags that are neither repeatable nor negated can also be set by `STAMPEDE_<FLAG>`. */
export function addRunFlags(command: Command): Command {
  for (const [heading, rows] of Object.entries(FLAG_GROUPS))
    for (const row of rows) command.addOption(optionOf(row).helpGroup(heading))
  addClusterFlags(command.optionsGroup(CLUSTER_GROUP))
  addNodeSettings(command.optionsGroup('Limits and permissions of this machine:'), '--node-name')
  command.optionsGroup('Options:')
  for (const row of ROWS)
    for (const alias of row.aliases ?? []) addAlias(command, alias, row.key ?? new Option(row.flags).attributeName())
  addK6Flags(command)
  return command
}

const LOAD_GROUPS = new Set(['Common options:', 'Load:', 'Passing and failing:', 'Output and history:', CLUSTER_GROUP])
/** The flags of these groups that apply to a single iteration too. */
const ALSO_FOR_TRY = /--(?:method|header|data|check|lang|no-color)(?: |$)/

/** Adds the flags of `run` that say what to send and how, without those for the load and its results. */
export function addTryFlags(command: Command): Command {
  for (const [heading, rows] of Object.entries(FLAG_GROUPS))
    for (const row of rows.filter(({ flags }) => !LOAD_GROUPS.has(heading) || ALSO_FOR_TRY.test(flags)))
      command.addOption(optionOf(row).helpGroup(LOAD_GROUPS.has(heading) ? 'Options:' : heading))
  addK6Flags(command)
  return command
}

function optionOf(row: FlagRow): Option {
  const option = new Option(row.flags, row.text)
  const { key } = row
  if (key !== undefined) option.attributeName = () => key
  if (row.choices !== undefined) option.choices(row.choices)
  if (row.many) option.argParser(collect)
  else if (!option.negate) withVariable(option)
  return option
}

/**
 * Lets an environment variable set the option: `STAMPEDE_MAX_IN_FLIGHT` for `--max-in-flight`.
 * The variable is ignored where commander would misread it: `false` would turn a switch on, and an empty value would
 * replace a default. Other empty values are refused later, because ignoring an empty target or rate would send a load
 * that the user did not ask for.
 */
export function withVariable(option: Option): Option {
  const name = `STAMPEDE_${option.name().replaceAll('-', '_').toUpperCase()}`
  const value = process.env[name]
  const isOff = value !== undefined && option.isBoolean() && /^(false|0|no|off)?$/i.test(value.trim())
  return isOff || (value === '' && option.defaultValue !== undefined) ? option : option.env(name)
}

/** Adds a hidden flag that sets the same value. */
function addAlias(command: Command, flags: string, attribute: string): void {
  const alias = new Option(flags).hideHelp()
  command.addOption(alias)
  command.on(`option:${alias.name()}`, (value: string) => {
    command.setOptionValueWithSource(
      attribute,
      isMany(attribute) ? collect(value, command.getOptionValue(attribute) as string[] | undefined) : value,
      'cli',
    )
  })
}

function isMany(attribute: string): boolean {
  return ROWS.some((row) => row.many === true && new Option(row.flags).attributeName() === attribute)
}
