import type { Command } from 'commander'
import type { Entries } from '../../../app/single-run/open-app.ts'
import type { JoinFlags } from './membership.ts'

const DATA_DIR = 'folder for tasks and runs'

/** Adds `stampede cluster`. The code of each command is loaded only when it runs. */
export function addCluster(program: Command, _entries: Entries, done: (code: number) => void): void {
  const cluster = program.command('cluster').description('set up, join or leave a cluster').exitOverride()
  const add = (name: string, text: string): Command => cluster.command(name).description(text).exitOverride()
  add('join', 'use a cluster from this machine; asks for its join code')
    .option('--data-dir <folder>', DATA_DIR)
    .action(async (flags: JoinFlags) => done(await (await import('./membership.ts')).joinCluster(flags)))
  add('leave', 'leave the cluster that this machine has joined')
    .option('--data-dir <folder>', DATA_DIR)
    .action(async (flags: JoinFlags) => done(await (await import('./membership.ts')).leaveCluster(flags)))
}
