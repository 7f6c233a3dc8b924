import { messagesOf } from '../message.ts'

/** The sentences that say why the target got slow. */
export const findings = {
  'finding.sentences': '{first} {second}',
  'finding.list': '{first}, {second}',
  'finding.fullStop': '{state}.',
  'finding.users': '{count} virtual users',
  'finding.firstIn': '{load}, first in "{step}"',
  'finding.alsoIn': '{load}, in "{step}" among other steps',
  'finding.knee.slow': 'Response times rise from {load} ({percentile} from {before} to {after}).',
  'finding.knee.errors': 'Requests fail from {load} ({share} at the highest load).',
  'finding.knee.silence': 'The target stops answering from {load}.',
  'finding.generator': 'From {load} the run does not show what the target can do. {reason}',
  'finding.generator.cpu': 'The load generator was short of CPU. Give it more cores or more nodes.',
  'finding.generator.sockets': 'The load generator ran out of ports or open files.',
  'finding.generator.waited':
    'Requests waited before they were sent, and were then answered about as fast as before. Check connections and users in the load, and the time to connect.',
  'finding.generator.dropped':
    'The load generator dropped iterations although the target did not get slower. Check maxInFlight and users in the load, and the CPU of the generator.',
  'finding.refusals': 'The target refused {share} of the requests from then on, with status {status}.',
  'finding.throttled': '"{source}" was throttled by its CPU limit in {share} of the periods.',
  'finding.cpuLimit': '"{source}" was at its CPU limit: it used {used} cores of {limit}.',
  'finding.busiestCore':
    'One CPU core of "{source}" was fully used, up from {before}, while the whole host was at {whole}.',
  'finding.oneCore': '"{source}" was limited by one CPU core: its usage went from {before} to {after} of a core.',
  'finding.hostCpu': 'The host "{source}" ran out of CPU: its usage rose from {before} to {after}.',
  'finding.disk': 'A disk of "{source}" was busy {after} of the time, up from {before}.',
  'finding.eventLoop':
    'The event loop of "{source}" lagged by {after}, up from {before}: a call blocked it, or it got too little CPU.',
  'finding.gc': '"{source}" spent {after} of its time on garbage collection, up from {before}.',
  'finding.swapping': 'The host "{source}" was short of memory, and swapped {pages} pages per second.',
  'finding.memoryLimit': '"{source}" was at its memory limit: it used {used} of {limit}.',
  'finding.openFiles': '"{source}" had {used} open files and sockets, with a limit of {limit}.',
  'finding.locks': 'Sessions of the database "{source}" waited for locks, at least {count} at the peak.',
  'finding.locksOften':
    'Up to {count} sessions piled up in the database "{source}", and {share} of its readings showed waits for locks.',
  'finding.database': 'The database queries of "{source}" took {after}, up from {before}.',
  'finding.databaseBusy': 'Queries piled up in the database "{source}": {after} ran at a time, up from {before}.',
  'finding.connectionLimit': 'The database "{source}" had {used} connections, with a limit of {limit}.',
  'finding.connectionsRefused': '"{source}" turned away new connections, {count} per second.',
  'finding.pool': 'All connections of the pool "{source}" ({count}) were in use',
  'finding.poolOfUnknownSize': 'The pool "{source}" had no free connection',
  'finding.poolWait': 'The wait for a connection of the pool "{source}" took {after}, up from {before}.',
  'finding.andWaited': '{full} and up to {count} requests waited',
  'finding.queriesStayed': '{state}, while queries stayed at {time}.',
  'finding.workers': 'All workers of "{source}" ({count}) were busy',
  'finding.workersOfUnknownNumber': '"{source}" had no free worker',
  'finding.queue': 'The queue "{source}" grew from {before} to {after} entries.',
  'finding.downstream': 'The downstream calls "{source}" took {after}, up from {before}.',
  'finding.serverTiming': 'According to Server-Timing, "{name}" took {after}, up from {before}.',
  'finding.unknown': 'The cause is unknown.',
  'finding.inside': 'The time is spent inside the service, which measured {after}, up from {before}.',
  'finding.outside': 'The service itself measured only {time}, so requests wait before it handles them.',
  'finding.ruledOut': 'Ruled out, as far as monitored: {list}.',
  'finding.notRuledOut': 'Not ruled out: {list}.',
  'finding.watchNext': 'Monitor next: {list}.',
  'finding.area.hostCpu': 'host CPU',
  'finding.area.processCpu': 'process CPU',
  'finding.area.pool': 'connection pools',
  'finding.area.workers': 'server workers',
  'finding.area.database': 'query times',
  'finding.area.locks': 'database locks',
  'finding.area.downstream': 'downstream calls',
  'finding.area.disk': 'disks',
  'finding.area.gc': 'garbage collection',
  'finding.memoryGrowth':
    'The memory of "{source}" kept growing under constant load, from {before} to {after} in {duration}.',
  'finding.filesGrowth':
    'The open files and sockets of "{source}" kept growing under constant load, from {before} to {after} in {duration}.',
} as const

export const msg = messagesOf(findings)
