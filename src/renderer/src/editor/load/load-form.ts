import { isClosed, rateStages, userStages, writtenUsers } from '../../../../shared/task/load/load.ts'
import type { LoadSpec, StageSpec } from '../../../../shared/task/task.ts'
import { parseDuration } from '../../../../shared/duration.ts'
import { filled } from '../fields/filled.ts'
import { writtenRate } from '../../../../shared/task/load/rate-text.ts'

/** The load as the editor shows it: a shape and its fields, as typed. */
export type LoadShape = 'constant' | 'ramp' | 'steps' | 'spike' | 'custom'

export interface LoadForm {
  /** By rate (open model) or by virtual users (closed model). */
  model: 'open' | 'closed'
  /** How the rate changes over time. */
  shape: LoadShape
  /** How the number of virtual users changes over time. */
  userShape: Extract<LoadShape, 'constant' | 'ramp' | 'custom'>
  rate: string
  duration: string
  ramp: string
  excludeRamp: boolean
  cutOff: boolean
  /** Number of virtual users, if it does not change. */
  users: string
  /** Maximum number of open connections in the open model. Empty means automatic. */
  connections: string
  /** Total number of iterations. Null if the load does not set one. */
  requests: string | null
  iterationsPerUser: string
  steps: { target: string; hold: string }[]
  spike: { base: string; peak: string; before: string; length: string; after: string }
  stages: { duration: string; target: string }[]
  userStages: { duration: string; users: string }[]
  /** Empty: automatic. */
  maxInFlight: string
  /** Empty: each iteration is a new user. */
  userPool: string
  warmup: string
  arrivals: 'uniform' | 'poisson'
}

type RateText = (perSecond: number) => string

export function loadForm(load: LoadSpec): LoadForm {
  const stages = rateStages(load)
  const users = userStages(load)
  const peak = Math.max(load.rate ?? 0, ...stages.map(({ target }) => target)) || 100
  const text: RateText = (rate) => String(writtenRate(rate, load.shownPer))
  return {
    model: isClosed(load) ? 'closed' : 'open',
    shape: shapeOf(load),
    userShape: users.length > 0 ? 'custom' : load.ramp === undefined ? 'constant' : 'ramp',
    rate: text(load.rate ?? peak),
    duration:
      load.duration ?? ((load.requests ?? load.iterationsPerUser) === undefined ? lengthOf(load.stages ?? []) : ''),
    ramp: load.ramp ?? '10s',
    excludeRamp: load.excludeRamp === true,
    cutOff: load.cutOff === true,
    users: String(maxUsers(load)),
    connections: isClosed(load) || load.connections === undefined ? '' : String(load.connections),
    requests: load.requests === undefined ? null : String(load.requests),
    iterationsPerUser: String(load.iterationsPerUser ?? ''),
    steps: stepsOf(stages, text) ?? [1, 2, 3].map((n) => ({ target: text((peak * n) / 2), hold: '10s' })),
    spike: spikeOf(stages, text) ?? {
      base: text(peak),
      peak: text(peak * 4),
      before: '10s',
      length: '5s',
      after: '15s',
    },
    stages:
      stages.length > 0
        ? stages.map(({ duration, target }) => ({ duration, target: text(target) }))
        : customFrom(load, text(peak)),
    userStages:
      users.length > 0
        ? users.map(({ duration, users: count }) => ({ duration, users: String(count) }))
        : customFrom(load, String(maxUsers(load))).map(({ duration, target }) => ({ duration, users: target })),
    maxInFlight: load.maxInFlight === undefined ? '' : String(load.maxInFlight),
    userPool: String(load.userPool ?? ''),
    warmup: load.warmup ?? '',
    arrivals: load.arrivals ?? 'uniform',
  }
}

/** Returns the input for the parser: only the fields of the selected shape. */
export function loadInput(form: LoadForm): Record<string, unknown> {
  return {
    ...shapeInput(form),
    ...(form.excludeRamp && hasRamp(form) && { excludeRamp: true }),
    ...(form.cutOff && { cutOff: true }),
  }
}

/** Steps and spikes begin with a jump. */
export function hasRamp({ model, shape, userShape }: LoadForm): boolean {
  return ['ramp', 'custom'].includes(model === 'open' ? shape : userShape)
}

function shapeInput(form: LoadForm): Record<string, unknown> {
  if (form.model === 'closed') return { ...usersInput(form), ...filled({ warmup: form.warmup }) }
  const open = filled({
    maxInFlight: form.maxInFlight,
    userPool: form.userPool,
    warmup: form.warmup,
    arrivals: form.arrivals === 'uniform' ? '' : form.arrivals,
    connections: form.connections,
  })
  switch (form.shape) {
    case 'constant':
      return { rate: form.rate, ...ending(form), ...open }
    case 'ramp':
      return { rate: form.rate, duration: form.duration, ramp: form.ramp, ...open }
    case 'steps':
      return {
        stages: form.steps.flatMap(({ target, hold }) => [
          { duration: '0s', target },
          { duration: hold, target },
        ]),
        ...open,
      }
    case 'spike':
      return { stages: spikeStages(form.spike), ...open }
    case 'custom':
      return { stages: form.stages, ...open }
  }
}

function usersInput(form: LoadForm): Record<string, unknown> {
  if (form.userShape === 'custom') return { stages: form.userStages }
  return { connections: form.users, ...ending(form), ...(form.userShape === 'ramp' ? { ramp: form.ramp } : {}) }
}

function ending({ model, duration, requests, iterationsPerUser }: LoadForm): Record<string, unknown> {
  const counts = filled({ requests: requests ?? '', iterationsPerUser: model === 'closed' ? iterationsPerUser : '' })
  return Object.keys(counts).length === 0 ? { duration } : { ...filled({ duration }), ...counts }
}

function spikeStages({ base, peak, before, length, after }: LoadForm['spike']): { duration: string; target: string }[] {
  const hold = (target: string, duration: string) => [
    { duration: '0s', target },
    { duration, target },
  ]
  return [...hold(base, before), ...hold(peak, length), ...hold(base, after)]
}

function shapeOf(load: LoadSpec): LoadShape {
  const stages = rateStages(load)
  if (stages.length === 0) return load.ramp === undefined ? 'constant' : 'ramp'
  if (spikeOf(stages) !== null) return 'spike'
  return stepsOf(stages) === null ? 'custom' : 'steps'
}

/** Reads stages as steps, each a jump to a rate that is then held. Returns null if they are anything else. */
function stepsOf(stages: readonly StageSpec[], text: RateText = String): LoadForm['steps'] | null {
  if (stages.length === 0 || stages.length % 2 !== 0) return null
  const steps: LoadForm['steps'] = []
  for (let i = 0; i < stages.length; i += 2) {
    const [jump, hold] = [stages[i], stages[i + 1]]
    if (jump === undefined || hold === undefined || parseDuration(jump.duration) !== 0 || jump.target !== hold.target)
      return null
    steps.push({ target: text(hold.target), hold: hold.duration })
  }
  return steps
}

/** Reads stages as a spike: three steps, the middle one higher. Returns null if they are anything else. */
function spikeOf(stages: readonly StageSpec[], text: RateText = String): LoadForm['spike'] | null {
  const steps = stepsOf(stages, text)
  const [first, middle, last] = steps ?? []
  if (steps?.length !== 3 || first === undefined || middle === undefined || last === undefined) return null
  if (first.target !== last.target || parseFloat(middle.target) <= parseFloat(first.target)) return null
  return { base: first.target, peak: middle.target, before: first.hold, length: middle.hold, after: last.hold }
}

function customFrom(load: LoadSpec, peak: string): LoadForm['stages'] {
  return [
    { duration: '10s', target: peak },
    { duration: load.duration ?? '20s', target: peak },
    { duration: '10s', target: '0' },
  ]
}

/** The highest number of virtual users, or a default if the load has a rate instead. */
function maxUsers(load: LoadSpec): number {
  if (load.stages !== undefined && isClosed(load)) return Math.max(...userStages(load).map(({ users }) => users))
  return writtenUsers(load) ?? 10
}

function lengthOf(stages: readonly Pick<StageSpec, 'duration'>[]): string {
  const ms = stages.reduce((sum, { duration }) => sum + (parseDuration(duration) ?? 0), 0)
  return ms === 0 ? '30s' : `${String(ms / 1000)}s`
}

/**
 * Maps a path that the parser reports, such as `load.stages[3].target`, to the field that the editor shows for it. Only
 * steps and spikes differ.
 */
export function fieldPath(path: string, load: Pick<LoadForm, 'model' | 'shape'>): string {
  const match = /^load\.stages\[(\d+)\](?:\.(\w+))?$/.exec(path)
  if (match === null || load.model === 'closed') return path
  const [index, key] = [Number(match[1]), match[2] ?? 'target']
  if (load.shape === 'steps')
    return `load.steps[${String(Math.floor(index / 2))}].${key === 'duration' ? 'hold' : 'target'}`
  if (load.shape !== 'spike') return path
  if (key === 'duration') return `load.spike.${['before', 'length', 'after'][Math.floor(index / 2)] ?? 'after'}`
  return index === 2 || index === 3 ? 'load.spike.peak' : 'load.spike.base'
}
