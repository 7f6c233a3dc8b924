import { AppError, problem, type Problem } from '../../../shared/errors.ts'
import { proxyTo } from '../../../shared/task/request/allowed-hosts.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { isRecord } from '../../../shared/records.ts'
import { hostPart, serverOf } from '../../../shared/task/request/url-host.ts'
import { certificatesOf } from './credentials.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { parseTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { RawTask } from '../sources/task-source.ts'
import { transportOfFlags } from '../../../shared/task/commands/connection-flags.ts'
import { exampleOf, runServerOf, withServer } from '../../../shared/task/request/run-server.ts'
import { findsFurtherServers, urlsOf } from '../../../shared/environments/unused-certificates.ts'
import { isSecureUrl } from '../../../shared/task/protocol.ts'
import { hasScript } from '../../../shared/task/steps/steps.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'

/** Flags override the connection settings of the task file. Returns the fields that they have set. */
export async function applyConnectionFlags(raw: RawTask, flags: RunFlags, problems: Problem[]): Promise<string[]> {
  const transport = isRecord(raw.transport) ? { ...raw.transport } : {}
  if (flags.http1 === true && flags.http2 === true)
    problems.push({
      path: '--http2',
      message: '--http1 and --http2 cannot be used together.',
      hint: 'Remove one of them.',
    })
  const flagged = transportOfFlags(flags)
  if (flags.proxy === 'env') {
    delete flagged['proxy']
    delete transport['proxy']
  }
  Object.assign(flagged, await certificatesOf({ ...transport, ...flagged }, flags, problems))
  raw.transport = { ...transport, ...flagged }
  return Object.keys(flagged)
}

/** A proxy from HTTP_PROXY, HTTPS_PROXY or ALL_PROXY. As in curl, the lower-case names come first. */
interface Found {
  /** The environment variable that sets it. */
  name: string
  proxy: string
}

/** Applies `--proxy env`. A task has one proxy, which is chosen by its servers. Throws AppError `bad-input`. */
export function withProxy(spec: TaskSpec, flags: RunFlags | undefined): TaskSpec {
  if (flags?.proxy !== 'env' || spec.transport.proxy !== undefined) return spec
  const { env } = process
  const workloads = workloadsIn(spec).map((one) => one.spec)
  const [plain, secure] = [proxyIn(env, false), proxyIn(env, true)]
  const all = [plain ?? [], secure ?? []].flat()
  const named = workloads.some(hasScript) ? all : proxiesFor(spec, env)
  const found = named.length === 0 && workloads.some(findsFurtherServers) ? all.slice(0, 1) : named
  const [first] = found
  if (first === undefined) return spec
  const noProxy = [...exemptIn(env), ...(plain ? [] : ['http://*']), ...(secure ? [] : ['https://*'])]
  const settings = { proxy: first.proxy, ...(noProxy.length === 0 ? {} : { noProxy }) }
  const parsed = parseTaskSpec({ ...spec, transport: { ...spec.transport, ...settings } })
  const problems: Problem[] = parsed.ok ? [] : parsed.problems.map((one) => ({ ...one, path: '--proxy' }))
  const other = found.find(({ proxy }) => proxy !== first.proxy)
  if (other !== undefined)
    problems.push({
      path: '--proxy',
      message: `${first.name} and ${other.name} contain different proxies, but a task can use only one.`,
      hint: 'Choose one, e.g. --proxy http://proxy.example:3128.',
    })
  if (parsed.ok && other === undefined) return parsed.value
  throw new AppError('bad-input', 'Nothing was sent.', { problems })
}

/** Returns a warning if the environment names a proxy. Other HTTP clients would use it, but this run does not. */
export function unusedProxy(spec: TaskSpec, env: NodeJS.ProcessEnv): Problem[] {
  const [first] = spec.transport.proxy === undefined ? proxiesFor(spec, env) : []
  return first === undefined ? [] : [problem(first.name, msg('start.proxyUnused'), msg('start.useProxy'))]
}

/** Returns the proxies that the environment sets for the task's URLs, leaving out hosts in NO_PROXY. */
function proxiesFor(task: TaskSpec, env: NodeJS.ProcessEnv): Found[] {
  const noProxy = exemptIn(env)
  return urlsOf(task).flatMap((url) => {
    const ofRun = runServerOf(url)
    const target = URL.parse(hostPart(ofRun === null ? url : withServer(url, exampleOf(ofRun).server)))
    const found = target && proxyIn(env, isSecureUrl(url))
    return found && proxyTo({ proxy: found.proxy, noProxy }, serverOf(target)) !== null ? [found] : []
  })
}

/** With every protocol, TLS decides which variable applies. */
function proxyIn(env: NodeJS.ProcessEnv, secure: boolean): Found | null {
  return variable(env, secure ? 'https_proxy' : 'http_proxy') ?? variable(env, 'all_proxy')
}

function exemptIn(env: NodeJS.ProcessEnv): string[] {
  return (variable(env, 'no_proxy')?.proxy ?? '').split(/[\s,]+/).filter((entry) => entry !== '')
}

function variable(env: NodeJS.ProcessEnv, small: string): Found | null {
  const name = [small, small.toUpperCase()].find((one) => env[one] !== undefined)
  const proxy = name === undefined ? '' : env[name]!.trim()
  return name === undefined || proxy === '' ? null : { name, proxy }
}
