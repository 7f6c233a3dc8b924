import { count } from '../../format.ts'
import { msg } from '../../messages/en/flow.ts'
import type { Message } from '../../messages/message.ts'
import { sum } from '../../sum.ts'
import type { Warning } from '../ending.ts'
import { noQueueCounts, type QueueCounts } from '../queue-counts.ts'
import type { Summary } from '../summary.ts'
import { warning } from './decide-ending.ts'
import { SIGNIFICANT_SHARE } from './verdict.ts'

type Results = Pick<Summary, 'requests' | 'nodes' | 'events'>

/** Says where values have not reached a user, or users have not got a value. Only for a whole run. */
export function queueWarnings(results: Results): Warning[] {
  return (results.requests.queues ?? [])
    .flatMap((counts) => [...ofMachines(counts, results), ...ofQueue(counts)])
    .map((text) => warning('queue', text))
}

function ofQueue(counts: QueueCounts): Message[] {
  const { name: queue, put, taken, givenUp, didNotFit } = counts
  const found: Message[] = []
  if (put + taken === 0 && takesOf(counts) > 0) found.push(msg('queue.stayedEmpty', { queue }))
  else if (givenUp > SIGNIFICANT_SHARE * (taken + givenUp))
    found.push(msg('queue.givenUp', { queue, n: count(givenUp), tries: count(taken + givenUp) }))
  if (didNotFit > 0) found.push(msg('queue.full', { queue, n: count(didNotFit), tries: count(put + didNotFit) }))
  return found
}

function ofMachines(all: QueueCounts, { nodes, events }: Results): Message[] {
  // A part of a run, such as a level of a search, does not know what was put before it.
  if (all.left === undefined) return []
  const gone = events.flatMap(({ kind, detail }) => (kind === 'node-drained' ? [detail['node']] : []))
  const machines = nodes.map(({ name, queues, lostAtMs }) => ({
    ...(queues?.find((one) => one.name === all.name) ?? noQueueCounts(all.name)),
    name,
    isGone: lostAtMs !== null || gone.includes(name),
  }))
  const rules = {
    'queue.lost': machines.filter(({ isGone, put, taken }) => isGone && put > taken),
    'queue.noGivers': machines.filter((one) => all.put > 0 && one.put === 0 && takesOf(one) > 0),
    'queue.noTakers': machines.filter((one) => takesOf(all) > 0 && !one.isGone && one.put > 0 && takesOf(one) === 0),
  }
  return (Object.keys(rules) as (keyof typeof rules)[]).flatMap((key) => {
    const names = rules[key].map(({ name }) => name)
    const n = count(sum(rules[key].map(({ put, taken }) => put - taken)))
    return names.length === 0 ? [] : msg(key, { queue: all.name, nodes: names.join(', '), n })
  })
}

function takesOf({ taken, givenUp, stillWaiting }: QueueCounts): number {
  return taken + givenUp + stillWaiting
}
