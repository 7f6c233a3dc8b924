import { AppError, problem, type Problem } from '../../../shared/errors.ts'
import { isExempt } from '../../../shared/task/request/allowed-hosts.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { isRecord } from '../../../shared/records.ts'
import { endpointOf } from '../../../shared/task/request/url-host.ts'
import { certificatesOf } from './credentials.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { parseTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { RawTask } from '../sources/task-source.ts'
import { transportOfFlags } from '../../../shared/task/commands/connection-flags.ts'
import { exampleOf, runServerOf, withServer } from '../../../shared/task/request/run-server.ts'
import type { Workload } from '../../../shared/task/workload.ts'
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

/** Applies `--proxy env`. The choice of the proxy depends on the servers of the task. Throws AppError `bad-input`. */
export function withProxy(spec: TaskSpec, flags: RunFlags | undefined): TaskSpec {
  const found = flags?.proxy === 'env' && spec.transport.proxy === undefined ? proxiesFor(spec, process.env) : []
  const [first] = found
  if (first === undefined) return spec
  const noProxy = exemptIn(process.env)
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

export function hasProxyVariable(env: NodeJS.ProcessEnv): boolean {
  return ['http_proxy', 'https_proxy', 'all_proxy'].some((name) => variable(env, name) !== null)
}

/** Returns the proxies that the environment sets for the task's URLs, leaving out hosts in NO_PROXY. */
function proxiesFor(task: TaskSpec, env: NodeJS.ProcessEnv): Found[] {
  return workloadsIn(task).flatMap(({ spec }) => proxiesOfWorkload(spec, env))
}

function proxiesOfWorkload(spec: Workload, env: NodeJS.ProcessEnv): Found[] {
  const { request, steps, script } = spec
  // The targets of a script are only known while it runs.
  if (script !== undefined) return []
  const exempt = exemptIn(env)
  return (steps?.map((step) => step.request) ?? [request]).flatMap(({ url }) => {
    const server = runServerOf(url)
    const target = new URL(server === null ? url : withServer(url, exampleOf(server).server))
    if (!/^https?:$/.test(target.protocol)) return []
    const scheme = target.protocol.slice(0, -1)
    const found = variable(env, `${scheme}_proxy`) ?? variable(env, 'all_proxy')
    const { host, port } = endpointOf(target)
    return found === null || isExempt(exempt, host, port) ? [] : [found]
  })
}

function exemptIn(env: NodeJS.ProcessEnv): string[] {
  return (variable(env, 'no_proxy')?.proxy ?? '').split(/[\s,]+/).filter((entry) => entry !== '')
}

function variable(env: NodeJS.ProcessEnv, small: string): Found | null {
  const name = [small, small.toUpperCase()].find((one) => env[one] !== undefined)
  const proxy = name === undefined ? '' : env[name]!.trim()
  return name === undefined || proxy === '' ? null : { name, proxy }
}
