import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Why the load of a running task cannot be changed. */
export const loadChange = {
  'change.usersOrScale': 'Give either users or scale.',
  'change.noUsers': '"{name}" has a target rate instead of virtual users.',
  'change.useRate': 'Change the rate or the factor.',
  'change.ended': 'The load of "{name}" has already ended.',
  'change.counted':
    'The iterations of "{name}" were divided among its users at the start, so their number cannot change.',
  'change.giveDuration': 'Give this load a duration instead of a number of iterations.',
  'change.tooHigh': 'This factor is too high.',
  'change.tooMany': 'A load can have at most {most} virtual users.',
  'change.accounts': 'These users need {needed} rows of "{name}", but it has {rows}.',
  'change.addAccounts': 'Choose fewer users, or add rows and start again.',
  'change.sharedRows':
    'Users that were added during the run shared rows of "{name}" with others. It has {rows} rows, and would need {needed}.',
  'change.oldMaster':
    'The master {name} runs an older version of Stampede, which cannot change users or the factor during a run.',
  'change.oldNodes':
    'All nodes that can send this load run an older version of Stampede, which cannot follow this change.',
  'change.addNode': 'Add a worker with this version.',
  'change.inSearch': 'A capacity search sets the load of this run.',
} as const

export const msg = messagesOf({ ...common, ...loadChange })
