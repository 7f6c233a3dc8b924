import { MAX_SERVERS } from './reached-servers.ts'
import { serverPlace, urlOrigin } from './servers.ts'
import { problem, type Problem } from '../errors.ts'
import { msg } from '../messages/en/start.ts'
import { hasCode } from '../task/code.ts'
import { isSecureUrl } from '../task/protocol.ts'
import { certificateFor } from '../task/request/host-certificates.ts'
import { withoutBrackets } from '../task/request/url-host.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import { findsServers } from '../task/steps/followed-links.ts'
import { loadsFiles } from '../task/steps/steps.ts'
import type { TaskSpec } from '../task/task.ts'

/**
 * Names the entries of `transport.certificates` that fit no server, unless each server has another one.
 * @param before the task before an environment has replaced its servers.
 */
export function unusedCertificates(spec: TaskSpec, before: TaskSpec): Problem[] {
  const workloads = workloadsIn(spec).map((one) => one.spec)
  const hosts = new Set(workloads.flatMap(({ transport }) => transport.certificates ?? []).map(({ host }) => host))
  if (hosts.size === 0) return []
  const [urls, former] = [urlsOf(spec), urlsOf(before)]
  const lacking = urls.filter((url) => ![...hosts].some((host) => fits(host, url)))
  const isComplete = !workloads.some(findsFurtherServers)
  const unused = [...hosts]
    .filter((host) => !urls.some((url) => fits(host, url)))
    .filter((host) => isComplete || former.some((url) => fits(host, url)))
  if (unused.length === 0 || lacking.length === 0) return []
  const servers = [...new Set(lacking.map(urlOrigin))].slice(0, MAX_SERVERS).join(', ')
  const text = msg('start.unusedCertificate', { hosts: unused.join(', '), servers })
  return [problem('transport.certificates', text, msg('start.certificateHost'))]
}

/** Whether a run may reach servers that its task does not name. */
export function findsFurtherServers(spec: TaskSpec): boolean {
  return hasCode(spec) || findsServers(spec) || loadsFiles(spec) || spec.transport.follow
}

/** The URLs that a task names. Those of a script are only known while it runs. */
export function urlsOf(task: TaskSpec): string[] {
  return workloadsIn(task).flatMap(({ spec }) => [
    ...(spec.script === undefined ? (spec.steps ?? [spec]).map(({ request }) => request.url) : []),
    ...(spec.auth?.type === 'oauth2' ? [spec.auth.tokenUrl] : []),
  ])
}

function fits(pattern: string, url: string): boolean {
  const { host, port } = serverPlace(url)
  return (
    isSecureUrl(url) && certificateFor([{ host: pattern }], withoutBrackets(host), Number(port || 443)) !== undefined
  )
}
