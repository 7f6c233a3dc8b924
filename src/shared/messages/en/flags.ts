import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Why a flag has no effect. Each text follows the names of the flags. */
export const flags = {
  'flags.without': 'No effect without {other}.',
  'flags.with': 'No effect together with {other}.',
  'flags.noCluster': 'No effect without --redis or STAMPEDE_REDIS_URL.',
  'flags.searchLength': 'No effect on how a search tests each level. Set the time for each with --hold.',
  'flags.searchStages': 'A search runs no stages, and only starts at their highest load. Use --rate or --users.',
  'flags.searchProfile': 'No effect, because a search chooses its own loads.',
  'flags.searchAbort': 'No effect, because a search decides itself when a level has failed.',
  'flags.searchOutput':
    'No effect on a search. Use --out with an .html or .json file for its result, and stampede report for one of its runs.',
  'flags.searchUsers':
    'This search tests rates. To test numbers of users, add --by users. To limit the connections, add --rate.',
  'flags.demo': 'No effect, because the demo uses its built-in target.',
  'flags.try': 'No effect, because try prints all of one iteration, without thresholds or a summary.',
  'flags.sentinel': 'No effect, because a sentinel sends no load and never becomes master.',
  'flags.noJson': 'No effect, because this command prints only a confirmation. Use its exit code.',
  'flags.oneRun': 'No effect if a run is named.',
  'flags.list': 'No effect on the list of runs.',
  'flags.format': 'No effect on a file of this format.',
  'flags.variable': 'No effect, because the task does not use {names}.',
  'flags.noData': 'No effect, because the task has no data file.',
  'flags.noThresholds': 'No effect, because the task has no thresholds.',
  'flags.noTls': 'No effect, because the request does not use TLS.',
  'flags.authType': 'No effect on authentication of the type {type}.',
  'flags.scriptRedirects': 'No effect, because a script follows redirects itself. Limit them with --max-redirects.',
  'flags.scriptProxy': 'A script does not use the proxy from the environment, so its servers are reached directly.',
} as const

export const msg = messagesOf({ ...common, ...flags })
