import { isIpAddress, isLoopbackAddress, proxyTo, type Resolve } from '../task/request/allowed-hosts.ts'
import { serverOf, withoutBrackets } from '../task/request/url-host.ts'
import { routeTo } from '../task/running/route.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import type { TaskSpec } from '../task/task.ts'
import { isLifecycleStep } from '../task/steps/steps.ts'
import { reachedByCode } from './code-environment.ts'
import { MAX_SERVERS } from './reached-servers.ts'
import { scriptUrls } from './script-servers.ts'
import { urlOrigin } from './servers.ts'
import { requestUrls } from './task-urls.ts'
import { knownUrl } from '../task/request/run-server.ts'

/** The hosts of a task that mean another machine on each node that sends its load. */
export interface LoopbackHosts {
  hosts: string[]
  /** False if a script or code only names them beside other hosts, as it may do with a default that it does not use. */
  isCertain: boolean
}

/** The setup and the teardown do not count, because the machine that starts the run executes them. */
export async function loopbackHosts(task: TaskSpec, resolve: Resolve): Promise<LoopbackHosts> {
  const workloads = workloadsIn(task).map(({ spec }) => spec)
  const hostsAt = (urlsOf: (spec: TaskSpec) => string[]): string[] => [
    ...new Set(workloads.flatMap((spec) => urlsOf(spec).flatMap((url) => connectedHosts(url, spec)))),
  ]
  const used = await loopbackAmong(hostsAt(usedUrls), resolve)
  if (used.length > 0) return { hosts: used, isCertain: true }
  const named = hostsAt((spec) => (spec.script === undefined ? reachedByCode(spec) : scriptUrls(spec.script)))
  const hosts = await loopbackAmong(named.slice(0, MAX_SERVERS), resolve)
  return { hosts, isCertain: hosts.length === named.length && workloads.every(({ script }) => script !== undefined) }
}

/** The hosts whose addresses, as this machine looks them up, are all loopback addresses. */
export async function loopbackAmong(hosts: readonly string[], resolve: Resolve): Promise<string[]> {
  const found = await Promise.all(
    hosts.map(async (host) => {
      if (/^(.+\.)?localhost\.?$/i.test(host)) return true
      const addresses = isIpAddress(host) ? [host] : await resolve(host).catch(() => [])
      return addresses.length > 0 && addresses.every(isLoopbackAddress)
    }),
  )
  return hosts.filter((_, index) => found[index])
}

function usedUrls(spec: TaskSpec): string[] {
  const { script, auth, transport } = spec
  // Whatever a script requests goes to its proxy.
  if (script !== undefined) return transport.proxy === undefined ? [] : [transport.proxy]
  return [
    ...requestUrls({ ...spec }, (step) => !isLifecycleStep(step)),
    ...(auth?.type === 'oauth2' ? [auth.tokenUrl] : []),
  ]
}

/** Where the connections for a URL go. Behind a proxy, the target is the same for all nodes. */
function connectedHosts(written: string, { transport }: TaskSpec): string[] {
  const known = knownUrl(written)
  const url = known === null ? null : URL.parse(urlOrigin(known))
  if (url === null) return []
  const { secure, host, port } = serverOf(url)
  const proxy = proxyTo(transport, { secure, host, port })
  if (proxy !== null) return [withoutBrackets(new URL(proxy).hostname)]
  const route = routeTo(transport, host, port)
  // Only in web addresses are spellings such as 127.1 normalized.
  return (route.addresses ?? [route.host]).map((one) => URL.parse(`http://${one}`)?.hostname ?? one)
}
