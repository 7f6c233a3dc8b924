import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** What is said about a task and its flags before it runs. */
export const start = {
  'start.more': '{n} more warnings are not stored. stampede run --explain lists all.',
  'start.servers': 'Requests go to {servers}.',
  'start.codeServers': 'Requests go to {servers}. The code also names {others}.',
  'start.scriptServers': 'The script names {servers}. The result lists the servers that it reaches.',
  'start.scriptDecides': 'The script computes its servers. The result lists them.',
  'start.environment': 'Environment: {name}.',
  'variant.invalid': 'The load cannot be changed in this way:',
  'variant.unknown': 'There is no profile {value}.',
  'variant.badScale': '{value} is not a factor from 0.001 to 10,000.',
  'variant.scaleExample': 'Write for example 2, 0.5 or 85%.',
  'variant.needsProfile': 'This is the length of a profile, but none is chosen.',
  'variant.refused': '{name}: the task cannot run with this load.',
  'variant.tooShort': 'A visit takes longer than this test holds a load. Give it at least {duration}.',
  'variant.steadyLimit':
    'The scenarios that share the rate limit {name} begin at different times, so it stays at the peak of this test.',
  'variant.thresholds': 'These count what the planned load sends, so they are left out: {thresholds}.',
  'variant.otherBaseline': '--baseline: that run was "{its}", but this one is "{own}".',
  'variant.ownBaseline': 'Keep one baseline per profile and factor.',
  'plan.title': '{title} ({duration})',
  'plan.next': '{first}, {second}',
  'plan.user': '1 user',
  'plan.users': '{n} users',
  'plan.after': 'after the end of {names}',
  'plan.wait': 'wait {duration}',
  'plan.warmup': 'warm up for {duration}',
  'plan.steady': '{load} for {duration}',
  'plan.once': '{load}, {n} iteration',
  'plan.counted': '{load}, {n} iterations',
  'plan.withRamp': 'with a ramp of {duration}',
  'plan.limit': 'limited to {rate} at {name}',
  'plan.userLimit': 'each limited to {rate} at {name}',
  'plan.pool': 'with a pool of {n} users',
  'plan.stages': '{n} stages up to {load}',
  'plan.ramp': 'to {load} in {duration}',
  'plan.jump': 'to {load} at once',
  'plan.hold': 'hold {duration}',
  'start.noChange': 'Nothing in this task is changed by {source}: the task uses none of its variables and servers.',
  'gaps.refused': 'Nothing was sent. The import has left out what decides the verdict or changes a write.',
  'gaps.drop': 'To run without it, add {flags}',
  'gaps.refusesRun': 'A run is refused without {flags}',
  'gaps.ofImport': 'A run is refused until you delete the gaps from imported.leftOut, or add {flags}',
  'gaps.unknown': 'No effect, because the import has no gap "{name}".',
  'madeUp.heldOne': '1 request is not sent, because it would change a record with a made-up id ({ids}).',
  'madeUp.held': '{n} requests are not sent, because they would change records with made-up ids ({ids}).',
  'madeUp.refused': 'Nothing was sent. The task would change records with made-up ids ({ids}).',
  'madeUp.refuses': 'A run is refused, because it would change records with made-up ids ({ids}).',
  'madeUp.noNumber': 'A JSON body has this id as a number, so its value would make the body invalid.',
  'madeUp.giveNumber': 'Give a number without leading zeros, such as 7.',
  'madeUp.give': 'Give or confirm each id: --var {name}=VALUE',
  'start.fixedProperty':
    'The variable {name} of this run does not reach the property of the plan: the import has inserted its value. Run the plan itself, or edit the task and remove the name from imported.fixed.',
  'start.secretProperty':
    'The secret {name} of the environment does not reach the property of the plan. Read it with __P, without a default.',
  'start.serversStay': 'Requests stay on {servers}, which {source} does not mention.',
  'start.serversReached': 'Requests went to {servers}, which {source} does not mention.',
  'start.valuesMove': 'The run finds the server of {servers}. Of its values, {source} replaces only these: {moves}.',
  'start.valuesStay': 'The run finds the server of {servers}, and {source} replaces none of its values.',
  'start.unusedCertificate': 'The client certificate for {hosts} is not sent: it fits none of {servers}.',
  'start.certificateHost': 'Set its host to a server that the run reaches with TLS.',
  'start.onlyEnvironment': 'The environment {name} of the collection is used. To run without it, add --env "".',
  'start.needsEnvironment':
    'The script is stored without its options, because it fails without an environment. {reason}',
  'start.serversNamed': 'The script also names {servers}, which {source} does not replace.',
  'start.onlyCopy': 'The file of this task is not on this machine, so a copy from an earlier start is executed.',
  'start.varInScript': 'A script cannot read this variable.',
  'start.useEnv': 'Use --env instead.',
  'start.noScenarios': 'The task has no scenarios.',
  'start.dataIsText': '"{data}" would be sent as text.',
  'start.unusedName': 'The task does not use {name}.',
  'start.nameServer': "List the task's server under servers in the environment, or run without it.",
  'start.useDataFile': 'To send the content of a file, use --data-file {file}.',
  'start.proxyUnused': 'This proxy is not used: requests are sent directly to the target.',
  'start.useProxy': 'To use it, add --proxy env.',
  'start.taskValueWins': 'The value in the task overrides the environment variable.',
  'start.removeValue': 'Remove it from the task, or add --env {name}=VALUE.',
  'start.emptySecret': '{name} is empty, so an empty secret is used.',
  'start.lengthReplaced': "This also replaces the task's length, so the run lasts {duration}.",
  'start.keepLength': 'To keep its length, add {flag} {length}.',
  'start.rateStays': "The task's rate still applies, so these users only take turns with its iterations.",
  'start.removeRate': 'For users who all work at once, replace the rate in the task: users: 10.',
  'start.numberAsUser': '-u sets the name of a login here, not the number of users as for a k6 script.',
  'start.useUsers': 'For that, write --users {users}. To log in as "{users}", add --auth basic or the password.',
  'start.stageIsRate': "{stage} is a rate, which replaces the task's users. Only for a k6 script does it count users.",
  'start.addUnit': 'Write {stage}users or {stage}/s.',
  'start.newUsers': 'With a rate, each iteration is a new user, without cookies or cached files.',
  'start.newLogins':
    'With a rate, each iteration is a new user, without cookies or cached files. It also executes the steps with "once: user".',
  'start.usePool': 'To keep users logged in, set their number with --users.',
  'start.thresholdOfAll': 'This threshold counts all scenarios together, so it is left out.',
  'start.keptHere': 'As chosen for this run, only this machine sends the load.',
  'start.together': 'The users pass values to each other, so {machine} sends the whole load.',
  'start.together.of': 'The users of {names} pass values to each other, so {machine} sends all of their load.',
  'start.together.users':
    'The scenarios {names} have the same users, who keep variables, so one machine sends all of their load.',
  'start.together.any': 'one machine',
  'start.together.here': 'this machine, whose teardown reads them,',
  'start.teardownApart':
    'The teardown reads shared values that users change, so this machine has to send their load, but it sends none.',
  'start.teardownApart.hint': 'Leave out --no-local-load, or resume this machine.',
  'start.aboveMaxRate.ofMachine':
    'The planned load needs {needed} requests per second, but its machine may send only {limit} (--max-rate).',
  'start.aboveMaxRate.ofCluster':
    'The planned load needs {needed} requests per second, but the machines together may send only {limit} (--max-rate).',
  'start.aboveMaxRate.hint': 'Lower the rate of the task, or raise that limit.',
  'start.noNodeHere': 'This machine cannot send the load alone, because its node is drained or not connected.',
  'start.thresholdOfRate': 'This threshold is left out, because virtual users have no target rate.',
  'start.staysHere':
    'Only this machine sends the load, because {names} cannot reach it at {hosts}. To use the workers, name an address that they can reach, with --target or an environment.',
  'start.loopbackTarget':
    'On each machine, {hosts} is that machine itself, so the requests of {names} do not reach this one. Name an address that they can reach, with --target or an environment, or run without the cluster: --local.',
  'start.loopbackNamed':
    'The code names {hosts}. If it sends requests there, those of {names} go to their own machines. In that case, name an address that they can reach, or run without the cluster: --local.',
  'start.loopbackMonitor':
    'The master {name} reads the monitors, so {hosts} is its machine and not this one. Name an address that it can reach, or run without the cluster: --local.',
  'start.redisHere':
    'Redis is on this machine ({address}). If this machine sleeps or loses its network, the load of {names} stops within 10 s. Put Redis on a host that stays on: stampede cluster init.',
  'start.openFiles':
    'At its peak, the load needs about {need} open files on {machine}{condition}, but the limit is {limit}.{others} {remedy}',
  'start.ports':
    'At its peak, the load needs about {need} local ports on {machine}{condition}, but there are only {limit}.{others} {remedy}',
  'sockets.thisMachine': 'this machine',
  'sockets.ifHttp1': ' if the target does not offer HTTP/2',
  'sockets.ifNamed': ' if each user reaches all servers that the code names',
  'sockets.ifBoth': ' if each user reaches all servers that the code names, over HTTP/1.1',
  'sockets.others': ' There are also too few on {names}.',
  'sockets.moreFiles':
    'Raise it (ulimit -n {n} as root, LimitNOFILE in systemd, --ulimit nofile in Docker), or add a worker.',
  'sockets.moreFilesOnMac':
    'Raise it (sudo sysctl -w kern.maxfiles={n} kern.maxfilesperproc={n}, then ulimit -n {n}), or add a worker.',
  'sockets.morePorts':
    'Allow more as administrator ({command}), add source addresses with --local-ips, or add a worker.',
  'sockets.reuse':
    'A closed connection keeps its port for up to {seconds} s. Reuse connections, allow more ports as administrator ({command}), add source addresses with --local-ips, or add a worker.',
  'start.sharedWorkers':
    'The run "{name}" ({runId}) was using {names} at the same time. The runs shared their CPU and network.',
  'start.sharingWorkers': 'The run "{name}" ({runId}) is using {names} too. The runs share their CPU and network.',
  'start.furtherUsers':
    '__VU goes up to {users} here, and to about {inK6} in k6, which moves users between scenarios that overlap.',
  'start.limitUserNumber': 'Keep the number within your accounts, as in (__VU - 1) % {inK6} + 1.',
  'start.thresholdOfLogin':
    '{expression} would have no values, because users log in during the ramp, which is not measured.',
  'start.thresholdOfSetup': '{expression} would have no values, because setup and teardown are not measured.',
  'start.checkSetup': 'Remove the threshold. To limit the time of that step, give it a check such as duration < 1s.',
  'start.measureRamp': 'Remove the threshold, or measure the ramp too.',
  'start.thresholdOfOther': 'This threshold is left out, because its scenario does not run.',
  'start.vusBesideScenarios':
    'No effect beside the scenarios. k6 would replace them by one iteration of the default function for each user.',
  'start.vusAlone': '{name} alone does not say what becomes of the scenarios of the script.',
  'start.replaceScenarios':
    'Remove it, or add --duration or --iterations to replace the scenarios. To change the users of one scenario, write --users instead.',
  'start.k6Feature': 'This experimental feature of k6 has no effect here.',

  // Why a flag has no effect. Each text follows the names of the flags.
  'flags.without': 'No effect without {other}.',
  'flags.with': 'No effect together with {other}.',
  'flags.noCluster': 'No effect without --redis or STAMPEDE_REDIS_URL.',
  'flags.searchLength': 'No effect on how a search tests each level. Set the time for each with --hold.',
  'flags.searchStages': 'A search runs no stages, and only starts at their highest load. Use --rate or --users.',
  'flags.searchProfile': 'No effect, because a search or sweep sets its own loads.',
  'flags.searchAbort': 'No effect, because a search decides itself when a level has failed.',
  'flags.searchOutput':
    'No effect on a search. Use --out with an .html, .md or .json file for its result, and stampede report for one of its runs.',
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
} as const

export const msg = messagesOf({ ...common, ...start })
