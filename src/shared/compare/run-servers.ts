import { urlOrigin } from '../environments/servers.ts'
import type { Run } from '../results/run.ts'
import type { Summary } from '../results/summary.ts'
import { mainRequest } from '../task/steps/main-request.ts'

/** Where the load of a run went, to tell runs of the same name apart. */
export interface RunServers {
  /** Empty if they are not known, as for a script that has reached none. */
  servers: readonly string[]
  /** The machine that they belong to, if they are loopback addresses in a cluster. */
  machine?: string | undefined
}

export function serversOfSummary({ run: { servers, target, machine } }: Pick<Summary, 'run'>): RunServers {
  return { servers: servers ?? originOf(target), machine }
}

export function serversOfRun({ servers, spec, machine }: Pick<Run, 'servers' | 'spec' | 'machine'>): RunServers {
  return { servers: servers ?? (spec.script === undefined ? originOf(mainRequest(spec).url) : []), machine }
}

/** For a run that does not list its servers. The target of a script is its file. */
function originOf(target: string): string[] {
  return target.includes('://') ? [urlOrigin(target)] : []
}

/**
 * False only if the servers are known to differ. One run may have further ones, because a redirect or a new step has led
 * there.
 */
export function mayBeSameServers(one: RunServers, other: RunServers): boolean {
  const isAmong = (few: RunServers, all: RunServers): boolean => few.servers.every((own) => all.servers.includes(own))
  const isSameMachine = one.machine === undefined || other.machine === undefined || one.machine === other.machine
  return isSameMachine && (isAmong(one, other) || isAmong(other, one))
}

const MAX_NAMED = 3

/** Names the servers that `other` does not have; if there are none, all of them. */
export function differentServers({ servers, machine }: RunServers, other: RunServers): string {
  const own = servers.filter((server) => !other.servers.includes(server))
  const named = own.length > 0 ? own : servers
  const list = `${named.slice(0, MAX_NAMED).join(', ')}${named.length > MAX_NAMED ? ', …' : ''}`
  return machine === undefined ? list : `${list} (${machine})`
}

/**
 * Numbers runs so that servers which are tested by turns get a number each. All others get 0, because a service may
 * move, and a pipeline may have another port or host in each run.
 * @param runs in the order of their starts.
 */
export function serverGroups(runs: readonly RunServers[]): number[] {
  const known = runs.filter(({ servers }) => servers.length > 0)
  const recurring = known.filter((run, index) => {
    const left = known.findIndex((later, i) => i > index && !mayBeSameServers(run, later))
    return left !== -1 && known.slice(left).some((later) => mayBeSameServers(run, later))
  })
  return runs.map((run) => recurring.findIndex((first) => mayBeSameServers(first, run)) + 1)
}
