import { Option, type Command } from 'commander'
import { holdsJoinCode } from '../../../shared/cluster/holds-join-code.ts'
import { AppError } from '../../../shared/errors.ts'

const CLUSTER: [flags: string, text: string][] = [
  ['--redis <url>', "the cluster's Redis: redis://host:6379, rediss:// for TLS (or STAMPEDE_REDIS_URL)"],
  ['--namespace <name>', 'cluster name in Redis ("default")'],
  ['--secret-file <file>', 'file with the cluster secret (or STAMPEDE_SECRET)'],
  ['--redis-ca <file>', 'CA certificate for Redis (PEM)'],
]

const NODE: [flags: string, text: string][] = [
  ['--priority <n>', 'preference as master, from 0 (never) to 100'],
  ['--max-rate <n>', 'the most requests per second of this node'],
  ['--max-duration <time>', 'longest run that this node accepts'],
  ['--node-max-in-flight <n>', 'maximum iterations waiting or in flight on this node, per run'],
  ['--local-ips <list>', 'source addresses of this node: addresses, ranges (a-b) or CIDR, with commas'],
  ['--stop-at-errors <percent>', 'stop a run if its error rate over five seconds exceeds this, e.g. 50%'],
  ['--rebalance <when>', 'as master: on-join gives new nodes a share of live runs (default: never)'],
  ['--strategy <name>', 'as master: divide the load by capacity (default), cores, or even'],
]

/** Adds the flags of every command that connects to a cluster. */
export function addClusterFlags(command: Command): Command {
  for (const [flags, text] of CLUSTER) command.option(flags, text)
  command.addOption(new Option('--secret <value>').hideHelp().argParser(refuseSecret))
  return command
}

/** Adds the flags of every command that works on stored tasks and runs. */
export function addStoreFlags(command: Command): Command {
  return addClusterFlags(command).option('--local', 'ignore the cluster, use the tasks and runs of this machine')
}

/**
 * Adds the flags of every command that joins a cluster.
 * @param nameFlag the flag for the node's name: `--name`, unless the command uses that for the task.
 */
export function addNodeFlags(command: Command, nameFlag: '--name' | '--node-name' = '--name'): Command {
  return addNodeSettings(addClusterFlags(command), nameFlag)
}

/** Adds the flags for the name, the limits and the permissions of a node. */
export function addNodeSettings(command: Command, nameFlag: '--name' | '--node-name' = '--name'): Command {
  command.option(`${nameFlag} <name>`, 'name of this node (default: host name)')
  for (const [flags, text] of NODE) command.option(flags, text)
  command.addOption(
    new Option('--allow-scripts', 'execute scripts and code started by other machines in the cluster').preset('true'),
  )
  command.option('--allow-host <host>', 'allow load on this public host, * for any; repeatable', collect)
  command.option(
    '--private-host <host>',
    'of the private hosts, load only this name, address or network; repeatable',
    collect,
  )
  return command
}

/** Parser for repeatable flags: appends a value to the earlier ones. */
export function collect(value: string, before: string[] | undefined): string[] {
  return [...(before ?? []), value]
}

/** Refuses `--secret` without echoing its value. Everybody on the machine can read the arguments of a process. */
function refuseSecret(): never {
  throw new AppError(
    'bad-input',
    '--secret: everybody on this machine can read a secret on the command line, so this one is no longer safe.',
    { hint: 'Create a new secret, and pass it with --secret-file FILE or STAMPEDE_SECRET.' },
  )
}

/** Refuses a join code in any argument, before a message about an unknown flag or a missing file can quote it. */
export function refuseJoinCode(argv: readonly string[]): void {
  if (!argv.some(holdsJoinCode)) return
  throw new AppError(
    'bad-input',
    'Everybody on this machine can read a join code on the command line, so this one is no longer safe.',
    {
      hint: 'Replace it on the first host: sudo stampede cluster code --replace. "stampede cluster join" asks for the code, or reads it from a pipe or from STAMPEDE_JOIN_CODE.',
    },
  )
}
