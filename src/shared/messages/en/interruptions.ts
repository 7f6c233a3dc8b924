import { messagesOf } from '../message.ts'

/** What has ended a run, or has taken load from it. */
export const interruptions = {
  'interruption.stopped-by-other': '{machine} stopped the run at {at}.',
  'interruption.stopped-by-other.more': 'Another machine had started it.',
  'interruption.lowered-by-other': '{machine} lowered the load at {at}.',
  'interruption.lowered-by-other.more': 'Another machine had started the run.',
  'interruption.shut-down': 'The run was aborted at {at}, because the console or app on {machine} was shut down.',
  'interruption.shut-down.more': 'This is the result until then.',
  'interruption.secret-replaced': 'The run was aborted at {at}, because the join code of the cluster was replaced.',
  'interruption.secret-replaced.more': 'Later requests are not counted.',
  'interruption.release-changed':
    'The run was aborted at {at}, because the cluster changed to another release of Stampede.',
  'interruption.release-changed.more': 'Later requests are not counted. Run it again with the release of the cluster.',
  'interruption.endless-code': 'The run was aborted at {at} by code on {machine}.',
  'interruption.endless-code.more': '{reason}',
  'interruption.cluster-lost': '{machine} lost its cluster at {at}, so this is the result until then.',
  'interruption.cluster-lost.more':
    '{reason} Later requests are not counted. Workers that reach Redis continue to the end of the run.',
  'interruption.teardownWaits':
    'The cluster is still away, but workers may be sending for another {time}. The teardown follows then, or as soon as you stop the run.',
  'interruption.not-stored': 'The result could not be stored, because the disk was full or failed.',
  'interruption.not-stored.more': 'This is what was stored until {at}. The run itself went on.',
  'interruption.redis-full': 'Results from {at} on were lost, because Redis was full.',
  'interruption.redis-full.more': 'Raise its maxmemory.',
  'interruption.redis-disk': 'The load stopped at {at}, because Redis could not write to its disk.',
  'interruption.redis-disk.more': 'Free up space on that disk.',
  'interruption.cut-off': 'The load stopped at {at}, because {machine} could not reach Redis.',
  'interruption.cut-off.more': 'Check Redis and the network.',
  'interruption.node-failed': '{machine} failed at {at}.',
  'interruption.node-failed.more': '{reason}',
  'interruption.node-lost': '{machine} stopped responding at {at}.',
  'interruption.node-lost.more': 'Check that machine and its network.',
  'interruption.lostAtEnd':
    'The last results of {nodes} never arrived. Requests and failures from the end of the run may be missing.',
  'interruption.node-left': '{machine} left the cluster or was drained at {at}.',
  'interruption.node-left.more': 'No other node was ready to take its load.',
  'interruption.no-node-left': 'The load ended early at {at}, because no node was left to send it.',
  'interruption.no-node-left.more': '{reason}',
  'interruption.lastLeft': '{machine} left the cluster or was drained.',
  'interruption.lastLost': '{machine} stopped responding.',
  'interruption.othersRun': '"{name}" was started on {machine}, so tell its user that you have stopped it.',
} as const

export const msg = messagesOf(interruptions)
