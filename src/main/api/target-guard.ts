import { msg } from '../../shared/messages/en/api.ts'
import { msg as monitorMsg } from '../../shared/messages/en/monitors.ts'
import { monitoredHosts } from '../../shared/task/monitors/filled-monitors.ts'
import { AppError, problem } from '../../shared/errors.ts'
import {
  isAllowed,
  isOutsideOf,
  kindOfHost,
  usedAddresses,
  type HostKind,
  type Resolve,
} from '../../shared/task/request/allowed-hosts.ts'
import { reachedHosts, type ReachedHost } from '../../shared/task/running/route.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { privateHosts } from '../system/private-hosts.ts'
import { hasScenarios } from '../../shared/task/parts.ts'

/**
 * Protects public hosts from accidental load: the user must confirm each one once; loopback and private networks need
 * no permission. On the command line, typing the URL is the confirmation, so this check is used only by the console and
 * the desktop app.
 */
export function guardTargets(
  resolve: Resolve = lookUp,
): (spec: TaskSpec, allowedHosts: readonly string[]) => Promise<void> {
  return async (spec, allowedHosts) => {
    const found = await forbidden([...reachedHosts(spec), ...monitoredHosts(spec)], allowedHosts, resolve)
    if (found === null) return
    const { host, path, kind } = found
    const { load } = spec
    const rate = load.rate === undefined || hasScenarios(spec) ? '' : msg('target.atRate', { rate: load.rate })
    const message =
      kind === 'link-local'
        ? msg('target.linkLocal', { host })
        : path.endsWith('auth.tokenUrl')
          ? msg('target.tokenHost', { host })
          : path.startsWith('monitors')
            ? monitorMsg('monitors.publicHost', { host })
            : msg('target.publicHost', { host, rate })
    const hint = msg('target.allowOnce', { host })
    throw new AppError('target-not-allowed', message, { hint, problems: [problem(path, message, hint, host)] })
  }
}

/**
 * Like `guardTargets`, for a cluster node that executes runs started by others. The allowed hosts, and the private hosts
 * to which it may be limited, are configured on the node's own machine.
 */
export function nodeGuard(
  allowedHosts: () => Promise<readonly string[]>,
  resolve: Resolve = lookUp,
): (spec: TaskSpec) => Promise<void> {
  return async (spec) => {
    const hosts = reachedHosts(spec)
    await requireListed(hosts, resolve)
    const found = await forbidden(hosts, await allowedHosts(), resolve)
    if (found === null) return
    const { host, kind } = found
    throw new AppError(
      'target-not-allowed',
      msg(kind === 'public' ? 'target.notAllowed' : 'target.linkLocal', { host }),
      { hint: msg('target.allowOnNode', { host }) },
    )
  }
}

/** Whether this node is limited to other private hosts. */
export function isUnlisted(host: string, resolve: Resolve = lookUp): Promise<boolean> {
  return isOutsideOf(privateHosts(), host, resolve)
}

/** Throws AppError `conflict` for such a host: unlike with `target-not-allowed`, a screen cannot offer to allow it. */
export async function requireListed(hosts: readonly { host: string }[], resolve: Resolve = lookUp): Promise<void> {
  for (const { host } of hosts)
    if (await isUnlisted(host, resolve))
      throw new AppError('conflict', msg('target.unlisted', { host, listed: privateHosts().join(', ') }), {
        hint: msg('target.listOnNode', { host }),
      })
}

/** The first host that the task connects to without permission, or null if there is none. */
async function forbidden(
  hosts: readonly ReachedHost[],
  allowed: readonly string[],
  resolve: Resolve,
): Promise<(ReachedHost & { kind: HostKind }) | null> {
  for (const reached of hosts.filter(({ host }) => !isAllowed(host, allowed))) {
    const kind = await kindOfHost(reached.host, resolve)
    if (kind !== 'private') return { ...reached, kind }
  }
  return null
}

/** Whether a host is allowed, or needs no permission. */
export async function mayReach(host: string, allowed: readonly string[], resolve: Resolve = lookUp): Promise<boolean> {
  return isAllowed(host, allowed) || (await kindOfHost(host, resolve)) === 'private'
}

export async function lookUp(host: string): Promise<string[]> {
  const { promises: dns } = await import('node:dns')
  return usedAddresses(await dns.lookup(host, { all: true }))
}
