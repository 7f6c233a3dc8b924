import type { Command } from 'commander'
import type { Entries } from '../../../app/single-run/open-app.ts'
import { addClusterFlags } from '../../input/cluster-flags.ts'
import { addCode, addForegroundHost, addInitCluster, leaveAnyCluster, orAsWorker } from './add-host-commands.ts'
import type { SecretFlags } from './change-secret.ts'
import type { JoinFlags } from './membership.ts'

const DATA_DIR = 'folder for tasks and runs'

const SECRET = `
Give the new secret with --secret-file or STAMPEDE_SECRET. Stop all nodes first. The Redis user needs all commands
for this. If it is interrupted, repeat it before you start a node.`

/** Adds `stampede cluster`. The code of each command is loaded only when it runs. */
export function addCluster(program: Command, entries: Entries, done: (code: number) => void): void {
  const cluster = program.command('cluster').description('set up, join or leave a cluster').exitOverride()
  const add = (name: string, text: string): Command => cluster.command(name).description(text).exitOverride()
  cluster
    .command('status', { isDefault: true })
    .description('show which cluster this machine uses, and its nodes')
    .exitOverride()
    .option('--data-dir <folder>', DATA_DIR)
    .action(async (flags: JoinFlags) => done(await (await import('./membership.ts')).showMembership(flags)))
  addInitCluster(add('init', 'make this Linux host the first of a cluster, and print its join code'), entries, done)
  addForegroundHost(add('host', 'run the Redis of a cluster in the foreground, as in a container'), done)
  orAsWorker(
    add('join', 'use a cluster from this machine; asks for its join code').option('--data-dir <folder>', DATA_DIR),
    entries,
    done,
    async (flags: JoinFlags) => (await import('./membership.ts')).joinCluster(flags),
  )
  leaveAnyCluster(
    add('leave', 'leave the cluster; on its first host, end it').option('--data-dir <folder>', DATA_DIR),
    entries,
    done,
    async (flags: JoinFlags) => (await import('./membership.ts')).leaveCluster(flags),
  )
  addCode(add('code', 'on the first host: print the join code again, or replace it'), entries, done)
  addClusterFlags(add('secret', 'with your own Redis: set or change the secret, and keep tasks and runs'))
    .option('--former-secret-file <file>', 'file with the secret so far (default: the cluster has none)')
    .addHelpText('after', SECRET)
    .action(async (flags: SecretFlags) => done(await (await import('./change-secret.ts')).changeSecretCommand(flags)))
}
