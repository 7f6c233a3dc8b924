import { formatDuration, parseDuration } from '../../../shared/duration.ts'
import { count, rate } from '../../../shared/format.ts'
import type { Run } from '../../../shared/results/run.ts'
import {
  compileLoad,
  isClosed,
  plannedIterations,
  profileDuration,
  rateStages,
  totalIterations,
  userStages,
  writtenUsers,
} from '../../../shared/task/load/load.ts'
import { protocolOf } from '../../../shared/task/protocol.ts'
import type { LoadSpec, RequestSpec } from '../../../shared/task/task.ts'
import type { Text } from '../locales/use-text.ts'
import type { Contents, TaskOutline } from '../../../shared/task/lists/listed-task.ts'

/**
 * Returns a short description of a request: `POST /v1/orders`, `WebSocket /room/7`, `TCP 10.0.0.5:6379` or
 * `gRPC shop.Orders/Get`.
 */
export function targetText({ method, url }: Pick<RequestSpec, 'method' | 'url'>): string {
  const [, authority, path = ''] = /^[a-z][a-z0-9+.-]*:\/\/([^/?#]*)([^?#]*)/i.exec(url) ?? []
  if (authority === undefined) return `${method} ${url}`
  const protocol = protocolOf(url)
  switch (protocol) {
    case 'http':
      return `${method} ${path === '' ? '/' : path}`
    case 'websocket':
      return `WebSocket ${path === '' ? '/' : path}`
    case 'tcp':
      return `TCP ${authority}`
    case 'grpc':
      return `gRPC ${path.replace(/^\//, '')}`
    default:
      return protocol satisfies never
  }
}

/** Returns a short description of a task for lists: `3 steps · gRPC · holds`. */
export function taskText({ request, scenarios, steps, hasGrpc, holds }: Contents, t: Text['t']): string {
  if (scenarios !== undefined) return t('tasks.scenarios', { n: scenarios })
  return [
    steps === undefined ? targetText(request) : t('tasks.steps', { n: steps }),
    ...(steps !== undefined && hasGrpc ? ['gRPC'] : []),
    ...(holds ? [t('hold.task')] : []),
  ].join(' · ')
}

/** Returns the tags of a run as `name=value`. */
export function tagTexts({ tags }: Pick<Run, 'tags'>): string[] {
  return Object.entries(tags).map(([name, value]) => `${name}=${value}`)
}

/** Returns a short description of a load: `500 req/s · 30s`. */
export function taskLoadText(load: LoadSpec, unit: TaskOutline['unit'], t: Text['t']): string {
  const amount = t(unit.startsWith('req') ? 'load.requests' : 'load.iterations', {
    n: totalIterations(load) ?? 0,
    count: count(totalIterations(load) ?? 0),
  })
  if (load.stages !== undefined) {
    const totalMs = load.stages.reduce((sum, { duration }) => sum + (parseDuration(duration) ?? 0), 0)
    const duration = formatDuration(totalMs)
    return isClosed(load)
      ? t('load.userStages', { n: Math.max(...userStages(load).map(({ users }) => users)), duration })
      : t('load.stages', { rate: rate(Math.max(...rateStages(load).map(({ target }) => target)), unit), duration })
  }
  if (load.rate !== undefined) {
    const target = rate(load.rate, unit)
    return load.duration === undefined
      ? t('load.count', { rate: target, amount })
      : t('load.constant', { rate: target, duration: load.duration })
  }
  const n = writtenUsers(load) ?? 1
  return load.duration === undefined
    ? t('load.closedCount', { n, amount })
    : t('load.closed', { n, duration: load.duration })
}

/** Returns the length of a run for the Run button: `30 s`, `1 min 30 s`, `1,000×`. */
export function durationLabel(load: LoadSpec): string {
  const plan = compileLoad(load)
  const ms = plan.model === 'open' ? profileDuration(plan.profile) : plan.durationMs
  return ms === null ? `${count(plannedIterations(plan))}×` : durationText(ms)
}

/** Writes a duration with units: `1 min 30 s`. */
export function durationText(ms: number): string {
  if (ms < 1000) return `${String(Math.round(ms))} ms`
  const seconds = Math.round(ms / 100) / 10
  if (seconds < 60) return `${String(seconds)} s`
  const [minutes, rest] = [Math.floor(seconds / 60), Math.round(seconds % 60)]
  const [hours, left] = [Math.floor(minutes / 60), minutes % 60]
  return [
    hours > 0 ? `${String(hours)} h` : '',
    left > 0 ? `${String(left)} min` : '',
    rest > 0 ? `${String(rest)} s` : '',
  ]
    .filter(Boolean)
    .join(' ')
}
