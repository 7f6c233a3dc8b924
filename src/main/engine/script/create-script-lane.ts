import { BlockList, isIP, isIPv6 } from 'node:net'
import type { Share } from '../../../shared/cluster/cluster.ts'
import { msg } from '../../../shared/messages/en/lanes.ts'
import { FoundNames, namedInThresholds } from '../../../shared/results/counting/totals/found-names.ts'
import type { LoadPlan } from '../../../shared/task/load/load.ts'
import { millisecondsOf } from '../../script/api/user/milliseconds.ts'
import { Checks } from '../measure/checks.ts'
import { Recorder } from '../measure/recorder.ts'
import { scrubberOf, scrubberOfScript } from '../request/scrubber.ts'
import type { LaneUsers } from '../schedule/user-pool.ts'
import { ScriptLane } from './script-lane.ts'
import type { ScriptLaneParts } from './script-lane.ts'
import { ThresholdMetrics, withoutScenarioTags } from './threshold-metrics.ts'
import { UserIterations } from '../schedule/user-iterations.ts'
import { countsPerUser, preAllocatedOf, rpsOf } from '../../../shared/task/load/script-load.ts'
import { RequestLimit } from '../schedule/request-limit.ts'
import { OF_SCRIPT } from '../../../shared/task/scenarios/user-numbers.ts'
import { LaneFailure } from '../transport/common/failure.ts'
import type { MayReach } from '../transport/common/lane.ts'
import type { Workload } from '../../../shared/task/workload.ts'

export interface RecordedScriptParts extends Pick<
  ScriptLaneParts,
  'options' | 'mayReach' | 'createUser' | 'resumeUser' | 'group' | 'log' | 'timers' | 'watcher'
> {
  load: LoadPlan
  share: Share
  /** The limit that this thread shares with others. Without it, the lane has all of `rps` to itself. */
  requestLimit?: SharedArrayBuffer | undefined
}

/**
 * Maximum connections from a virtual user to one server. k6 has no such limit, so this one is high and only guards
 * against mistakes in a script. `http.batch()` has its own limits, the options `batch` and `batchPerHost`.
 */
const CONNECTIONS_PER_USER = 100

/** Creates a thread's lane for a script, and its recorder. */
export function createScriptLane(
  spec: Workload,
  { load, share, requestLimit, ...parts }: RecordedScriptParts,
): { lane: ScriptLane; recorder: Recorder; users: LaneUsers } {
  const scrubMessage = scrubberOfScript(spec.script ?? {})
  const names = new FoundNames(namedInThresholds(spec), scrubMessage)
  const { method, url } = spec.request
  const options = spec.script?.options ?? {}
  const recorder = new Recorder({
    checks: new Checks([]),
    names,
    droppedMetrics: new ThresholdMetrics(withoutScenarioTags(spec)).of('dropped_iterations'),
    method,
    url,
    warmupMs: load.warmupMs,
    scrub: scrubberOf(spec),
    scrubMessage,
  })
  const lane = new ScriptLane({
    ...parts,
    mayReach: withBlockedHosts(parts.mayReach, options),
    minIterationMs: millisecondsOf(options['minIterationDuration']) ?? 0,
    requestLimit: limitOf(spec, requestLimit),
    isScheduled: load.model === 'open',
    spec,
    recorder,
    names,
    numbering: load.numberings?.[OF_SCRIPT],
    userPlan: {
      load,
      share,
      iterations: new UserIterations(load, share, countsPerUser(spec)),
      preAllocated: preAllocatedOf(spec, load),
      staysConnected: !load.isSearch && load.change === undefined,
      keepsLowest: true,
    },
    perUser: load.model === 'closed' ? CONNECTIONS_PER_USER : null,
  })
  return { lane, recorder, users: lane.users }
}

function limitOf({ script }: Workload, shared: SharedArrayBuffer | undefined): RequestLimit | null {
  if (shared !== undefined) return new RequestLimit(shared)
  const rps = rpsOf(script)
  return rps === null ? null : new RequestLimit().setRate(rps)
}

/**
 * Adds the k6 options `blockHostnames` and `blacklistIPs` to the permissions of a machine. The result rejects with a
 * LaneFailure for a host that the script blocks.
 */
function withBlockedHosts(mayReach: MayReach, options: Readonly<Record<string, unknown>>): MayReach {
  const names = textsIn(options['blockHostnames']).map((name) => name.toLowerCase())
  const networks = textsIn(options['blacklistIPs'])
  if (names.length + networks.length === 0) return mayReach
  const blocked = new BlockList()
  for (const network of networks) {
    const [address = '', bits] = network.split('/')
    blocked.addSubnet(address, Number(bits), familyOf(address))
  }
  return async (host, resolve) => {
    if (names.some((name) => (name.startsWith('*') ? host.endsWith(name.slice(1)) : host === name)))
      throw new LaneFailure('other', msg('failure.hostBlocked', { host, option: 'blockHostnames' }))
    const addresses = networks.length === 0 ? [] : isIP(host) === 0 ? await resolve(host).catch(() => []) : [host]
    if (addresses.some((address) => blocked.check(address, familyOf(address))))
      throw new LaneFailure('other', msg('failure.hostBlocked', { host, option: 'blacklistIPs' }))
    return mayReach(host, resolve)
  }
}

function textsIn(list: unknown): string[] {
  return Array.isArray(list) ? list.map(String) : []
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIPv6(address) ? 'ipv6' : 'ipv4'
}
