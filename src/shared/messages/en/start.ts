import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** What is said about a task before it runs. */
export const start = {
  'start.more': '{n} more warnings are not stored. stampede run --explain lists all.',
  'start.servers': 'Requests go to {servers}.',
  'start.scriptServers': 'The script names {servers}. The result lists the servers that it reaches.',
  'start.scriptDecides': 'The script computes its servers. The result lists them.',
  'start.environment': 'Environment: {name}.',
  'start.noChange': 'Nothing in this task is changed by {source}: the task uses none of its variables and servers.',
  'start.serversStay': 'Requests stay on {servers}, which {source} does not mention.',
  'start.serversReached': 'The script sent requests to {servers}, which {source} does not mention.',
  'start.needsEnvironment':
    'The script is stored without its options, because it fails without an environment. {reason}',
  'start.serversNamed': 'The script also names {servers}, which {source} does not replace.',
  'start.onlyCopy': 'The file of this task is not on this machine, so a copy from an earlier start is executed.',
  'start.varInScript': 'A script cannot read this variable.',
  'start.useEnv': 'Use --env instead.',
  'start.noScenarios': 'The task has no scenarios, so all of it is executed.',
  'start.dataIsText': '"{data}" is sent as text.',
  'start.useDataFile': 'To send the content of a file, use --data-file {file}.',
  'start.proxyOnlyHttp':
    'The proxy from the environment applies only to HTTP requests, so the target is reached directly.',
  'start.nameProxy': 'To use a proxy, name it, e.g. --proxy http://proxy.example:3128.',
  'start.proxyUnused': 'This proxy is not used: requests are sent directly to the target.',
  'start.useProxy': 'To use it, add --proxy env.',
  'start.taskValueWins': 'The value in the task overrides the environment variable.',
  'start.removeValue': 'Remove it from the task, or add --env {name}=VALUE.',
  'start.emptySecret': '{name} is empty, so an empty secret is used.',
  'start.lengthReplaced': "This also replaces the task's length, so the run lasts {duration}.",
  'start.keepLength': 'To keep its length, add {flag} {length}.',
  'start.newUsers': 'With a rate, each iteration is a new user, without cookies or cached files.',
  'start.newLogins':
    'With a rate, each iteration is a new user, without cookies or cached files. It also executes the steps with "once: user".',
  'start.usePool': 'To keep users logged in, set their number with --users.',
  'start.thresholdOfAll': 'This threshold counts all scenarios together, so it is left out.',
  'start.thresholdOfRate': 'This threshold is left out, because virtual users have no target rate.',
  'start.thresholdOfOther': 'This threshold is left out, because its scenario does not run.',
  'start.k6Feature': 'This experimental feature of k6 has no effect here.',
} as const

export const msg = messagesOf({ ...common, ...start })
