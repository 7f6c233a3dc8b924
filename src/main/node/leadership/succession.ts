import { msg } from '../../../shared/messages/en/cluster.ts'
import type { Message } from '../../../shared/messages/message.ts'
import type { NodeInfo } from '../../../shared/cluster/cluster.ts'
import type { Sighting } from '../../../shared/cluster/membership.ts'
import { releaseOf, isOwnRelease } from '../../../shared/cluster/releases.ts'
import { DOWN_MS, RECENT_MS } from '../../../shared/cluster/timings.ts'
import type { Considered } from '../../backend/cluster-state.ts'

export interface Succession {
  /** Elected nodes, best first; empty: no node can be master. */
  deputies: string[]
  /** All nodes, each with the reasons for its rank. Those that can be elected come first, starting with the best. */
  considered: Considered[]
}

/** Returns why a node cannot be master; null if it meets the requirement. */
type Requirement = (sighting: Sighting) => Message | null

/**
 * A requirement that is dropped if no node meets it. `despite` selects the wording for a node that is ranked although
 * it fails the requirement.
 */
type Preference = (sighting: Sighting, despite?: '' | '.despite') => Message | null

const SUCCESSORS = 3
const MAX_CPU_PERCENT = 80
const MAX_MEMORY_PERCENT = 90

/** A node that fails one of these is never elected, even if no other is left. */
const REQUIREMENTS: readonly Requirement[] = [
  ({ info }) => (info.role === 'auto' ? null : msg(`succession.${info.role}`)),
  ({ info }) => (info.priority > 0 ? null : msg('succession.priority-0')),
  ({ info }) => (isOwnRelease(info) ? null : msg('succession.release', { release: releaseOf(info) })),
  ({ silentMs }) => (silentMs < DOWN_MS ? null : silentFor(silentMs)),
]

const RECENT: Preference = ({ silentMs }, despite = '') => (silentMs <= RECENT_MS ? null : silentFor(silentMs, despite))
const LOW_CPU: Preference = ({ info }, despite = '') =>
  info.cpuPercent <= MAX_CPU_PERCENT
    ? null
    : msg(`succession.cpu${despite}`, { cpu: Math.round(info.cpuPercent), most: MAX_CPU_PERCENT })
const LOW_MEMORY: Preference = ({ info }, despite = '') =>
  info.memoryPercent <= MAX_MEMORY_PERCENT
    ? null
    : msg(`succession.memory${despite}`, { memory: Math.round(info.memoryPercent), most: MAX_MEMORY_PERCENT })

/** If no node meets all of these, they are dropped one by one, starting with the last, until a node qualifies. */
const PREFERENCES: readonly Preference[] = [RECENT, LOW_CPU, LOW_MEMORY]

/**
 * Ranks the nodes that could be the next master: by higher priority, then lower CPU usage (in steps of 10 %), then
 * smaller id. `replacedId` is the master to replace, which is excluded. The result does not depend on the order of the
 * sightings.
 */
export function succession(sightings: readonly Sighting[], replacedId: string | null): Succession {
  const requirements = [
    ...REQUIREMENTS,
    ({ info }: Sighting) => (info.id === replacedId ? msg('succession.deposed') : null),
  ]
  const ordered = sightings.toSorted((a, b) => byScore(a.info, b.info))
  const eligible = ordered.filter((sighting) => firstFailure(requirements, sighting) === null)
  const preferences = satisfiablePreferences(eligible)
  const ranked = eligible.filter((sighting) => firstFailure(preferences, sighting) === null)
  const passedOver = ordered.filter((sighting) => !ranked.includes(sighting))
  return {
    deputies: ranked.slice(0, SUCCESSORS).map(({ info }) => info.id),
    considered: [
      ...ranked.map((sighting, index) => withReasons(sighting, index === 0, placeOf(sighting, index))),
      ...passedOver.map((sighting) =>
        withReasons(sighting, false, [firstFailure([...requirements, ...preferences], sighting)]),
      ),
    ],
  }
}

function satisfiablePreferences(eligible: readonly Sighting[]): readonly Preference[] {
  const kept = [...PREFERENCES]
  while (kept.length > 0 && !eligible.some((sighting) => firstFailure(kept, sighting) === null)) kept.pop()
  return kept
}

function withReasons(
  { info: { id, name } }: Sighting,
  chosen: boolean,
  reasons: readonly (Message | null)[],
): Considered {
  const said = reasons.filter((reason) => reason !== null)
  return { nodeId: id, name, chosen, why: said.map((reason) => reason.text).join(', '), said }
}

/** The first reason that applies. */
function firstFailure(rules: readonly Requirement[], sighting: Sighting): Message | null {
  for (const rule of rules) {
    const why = rule(sighting)
    if (why !== null) return why
  }
  return null
}

/** Sorts better masters first. */
export function byScore(a: Scored, b: Scored): number {
  return b.priority - a.priority || cpuClass(a) - cpuClass(b) || (a.id < b.id ? -1 : a.id > b.id ? 1 : 0)
}

type Scored = Pick<NodeInfo, 'id' | 'priority' | 'cpuPercent'>

function cpuClass(info: Scored): number {
  return Math.floor(info.cpuPercent / 10)
}

function placeOf(sighting: Sighting, index: number): Message[] {
  const key = index === 0 ? 'succession.first' : index < SUCCESSORS ? 'succession.deputy' : 'succession.place'
  // The remark on the CPU refers to the figure with which the score ends.
  const despite = [LOW_CPU, RECENT, LOW_MEMORY].flatMap((rule) => rule(sighting, '.despite') ?? [])
  const score = {
    n: index < SUCCESSORS ? index : index + 1,
    priority: sighting.info.priority,
    cpu: Math.round(sighting.info.cpuPercent),
  }
  return [msg(key, score), ...despite]
}

function silentFor(ms: number, despite: '' | '.despite' = ''): Message {
  return msg(`succession.silent${despite}`, { seconds: (ms / 1000).toFixed(1) })
}
