import type { Command, OptionValues } from 'commander'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import type { Message } from '../../../shared/messages/message.ts'
import { mayHaveCluster } from '../../config/node-flags.ts'
import { K6_SETTINGS } from '../../task-files/sources/k6-flags.ts'

/**
 * Flags that a command does not use. Most are accepted, so that one command line serves several commands.
 * Those whose effect depends on the task are in `task-files/fields/flag-warnings.ts`.
 */

interface UnusedFlags {
  commands: string[]
  flags: string[]
  why: Message
  /** Without this, the commands never use the flags, and `--help` leaves them out. */
  when?: (values: OptionValues, args: string[]) => boolean
}

/** Without these, a gate would pass unjudged, or the load would go to another server. */
const REFUSED = ['--fail-on', '--target', '--environment']

const SEARCHES = ['capacity', 'sweep']
const RUNS = ['run', 'demo', ...SEARCHES]
const CHANGES = ['stop', 'rate', 'users', 'scale', 'task stop', 'task rate', 'task delete']
const RECORDS = ['import', 'record']
const TASKS = ['task list', 'task show', 'task create', 'task start']
const RESULTS = ['history', 'report', 'compare', 'trend']

const OF_REDIS = ['--namespace', '--secret-file', '--redis-ca']
const OF_MASTER = ['--priority', '--rebalance', '--strategy']
const OF_LOAD_NODE = ['--max-rate', '--node-max-in-flight']
const OF_K6_SUMMARY = ['--no-summary', '--summary-mode', '--summary-time-unit', '--summary-trend-stats']
/** Without `--correlate`, these flags of `import` apply only to the chains of an OpenAPI document. */
export const OF_CHAINS: string[] = [
  '--try',
  '--user',
  '--login',
  '--insecure',
  '--name',
  '--users',
  '--ramp',
  '--duration',
  '--threshold',
]
const OF_PASSWORD = ['--password-env', '--password-file']

/** If several rows apply to a flag, the first gives the reason. */
export const UNUSED_FLAGS: readonly UnusedFlags[] = [
  {
    commands: SEARCHES,
    flags: ['--duration', '--iterations', '--iterations-per-user', '--ramp', '--exclude-ramp', '--warmup', '--once'],
    why: msg('flags.searchLength'),
  },
  { commands: SEARCHES, flags: ['--stage'], why: msg('flags.searchStages') },
  { commands: SEARCHES, flags: ['--abort-on-fail'], why: msg('flags.searchAbort') },
  {
    commands: SEARCHES,
    flags: ['--ndjson', '--summary-export', '--baseline', '--fail-on', '--tolerance', ...OF_K6_SUMMARY],
    why: msg('flags.searchOutput'),
  },
  { commands: SEARCHES, flags: ['--profile'], why: msg('flags.searchProfile') },
  { commands: ['sweep'], flags: ['--scale'], why: msg('flags.searchProfile') },
  { commands: ['demo'], flags: ['--target', '--environment'], why: msg('flags.demo') },
  { commands: ['demo'], flags: ['--env', '--curl', '--server', '--select', '--config'], ...beside('--bottleneck') },
  {
    commands: ['try'],
    flags: [...OF_K6_SUMMARY, '--no-thresholds', '--once', '--min-iteration-duration', '--http-debug'],
    why: msg('flags.try'),
  },
  { commands: [...RUNS, 'try'], flags: ['--csv-columns', '--csv-encoding'], ...without('--csv') },
  {
    commands: RUNS,
    flags: ['--workers', '--workers-timeout', '--allow-scripts', ...OF_REDIS, ...OF_MASTER],
    ...beside('--local'),
  },
  {
    commands: RUNS,
    flags: ['--workers-timeout'],
    ...without('--workers'),
    // `--no-local-load` waits for one worker.
    when: ({ workers = 0, localLoad }) => Number(workers) === 0 && localLoad !== false,
  },
  {
    commands: RUNS,
    flags: ['--threads', ...OF_LOAD_NODE],
    ...beside('--no-local-load'),
    when: ({ localLoad }) => localLoad === false,
  },
  { commands: [...RUNS, ...CHANGES, ...TASKS, ...RESULTS, 'serve'], flags: OF_REDIS, ...withoutCluster() },
  // Not for `serve`, which can join a cluster through its settings.
  { commands: RUNS, flags: ['--allow-scripts', ...OF_MASTER], ...withoutCluster() },
  { commands: ['worker'], flags: [...OF_MASTER, '--stop-at-errors'], ...without('--may-lead') },
  {
    commands: ['sentinel'],
    flags: [
      ...OF_MASTER,
      ...OF_LOAD_NODE,
      '--max-duration',
      '--stop-at-errors',
      '--local-ips',
      '--allow-scripts',
      '--allow-host',
      '--private-host',
    ],
    why: msg('flags.sentinel'),
  },
  { commands: ['serve', 'worker', 'sentinel'], flags: ['--health-host'], ...without('--health-port') },
  { commands: ['nodes'], flags: ['--timeout'], ...without('--wait') },
  { commands: CHANGES, flags: ['--json'], why: msg('flags.noJson') },
  { commands: ['stop'], flags: ['--all'], why: msg('flags.oneRun'), when: (_, args) => args.length > 0 },
  {
    commands: ['history'],
    flags: ['--limit', '--environment'],
    why: msg('flags.oneRun'),
    when: (_, args) => args.length > 0,
  },
  { commands: ['history'], flags: ['--lang'], why: msg('flags.list'), when: (_, args) => args.length === 0 },
  { commands: ['history', 'trend'], flags: ['--lang'], ...beside('--json') },
  { commands: ['import'], flags: ['--env', '--csv', '--config', '--lang'], ...beside('--correlate') },
  { commands: ['import'], flags: ['--try', '--single', '--header', '--login'], ...beside('--correlate') },
  {
    commands: ['import'],
    flags: ['--user'],
    ...beside('--csv'),
    when: (flags) => 'csv' in flags && !('correlate' in flags),
  },
  { commands: ['import'], flags: OF_CHAINS, ...beside('--single') },
  { commands: ['import'], flags: ['--csv-encoding'], ...without('--csv') },
  { commands: ['import'], flags: ['--into'], ...without('--correlate') },
  { commands: RECORDS, flags: ['--scenario', '--choose', '--after', '--add-scenario'], ...without('--into') },
  { commands: RECORDS, flags: ['--choose', '--after'], ...beside('--add-scenario') },
  { commands: RECORDS, flags: ['--choose'], ...beside('--after') },
  { commands: RECORDS, flags: ['--name'], ...beside('--into') },
  {
    commands: RECORDS,
    flags: ['--users', '--ramp', '--duration', '--threshold'],
    why: msg('flags.without', { other: '--add-scenario' }),
    when: (values) => values['into'] !== undefined && values['addScenario'] === undefined,
  },
  { commands: RECORDS, flags: ['--login-each-time'], ...without('--users') },
  { commands: RECORDS, flags: OF_PASSWORD, ...without('--user') },
  { commands: RECORDS, flags: ['--password-env'], ...beside('--password-file') },
  { commands: ['doctor'], flags: ['--data-dir', '--redis', ...OF_REDIS], ...beside('--self-test') },
  { commands: ['doctor'], flags: OF_REDIS, ...withoutCluster() },
]

type Condition = Pick<UnusedFlags, 'why' | 'when'>

function beside(other: string): Condition {
  return { why: msg('flags.with', { other }), when: (values) => values[keyOf(other)] !== undefined }
}

function without(other: string): Condition {
  return { why: msg('flags.without', { other }), when: (values) => values[keyOf(other)] === undefined }
}

function withoutCluster(): Condition {
  return { why: msg('flags.noCluster'), when: (values) => !mayHaveCluster(values) }
}

/** `--may-lead` becomes `mayLead`. */
function keyOf(flag: string): string {
  return flag.slice(2).replace(/-(.)/g, (_, letter: string) => letter.toUpperCase())
}

/** Removes the flags that never have an effect from the help of a command and of its subcommands. */
export function hideUnusedFlags(command: Command): void {
  const unused = rowsOf(command).flatMap(({ flags, when }) => (when === undefined ? flags : []))
  for (const option of command.options) if (unused.includes(option.long ?? '')) option.hideHelp()
  command.commands.forEach(hideUnusedFlags)
}

/**
 * One warning for each reason. Only typed flags count, because a variable may be set for other commands. Throws AppError
 * `bad-input` for those that are {@link REFUSED}.
 */
export function unusedFlagWarnings(command: Command): Message[] {
  const named = new Set<string>()
  return rowsOf(command).flatMap(({ flags, why, when }) => {
    const typed = flags.filter((flag) => !named.has(flag) && isTyped(flag, command))
    if (typed.length === 0 || when?.(command.opts(), command.args) === false) return []
    const [refusal] =
      when === undefined
        ? flagWarning(
            typed.filter((flag) => REFUSED.includes(flag)),
            why,
          )
        : []
    if (refusal !== undefined) throw new AppError('bad-input', refusal, { hint: msg('hint.remove') })
    for (const flag of typed) named.add(flag)
    return flagWarning(typed, why)
  })
}

/** Empty if there are no flags. */
export function flagWarning(flags: readonly string[], why: Message): Message[] {
  return flags.length === 0 ? [] : [msg('text.placed', { place: flags.join(', '), problem: why })]
}

function rowsOf(command: Command): UnusedFlags[] {
  const name = command.parent?.parent ? `${command.parent.name()} ${command.name()}` : command.name()
  return UNUSED_FLAGS.filter(({ commands }) => commands.includes(name))
}

function isTyped(flag: string, command: Command): boolean {
  const key = command.options.find(({ long }) => long === flag)?.attributeName() ?? ''
  if (command.getOptionValueSource(key) !== 'cli') return false
  // The flags of k6 share one value.
  return key !== 'k6' || K6_SETTINGS.some(({ name, flags }) => flags === flag && name in command.getOptionValue(key))
}
