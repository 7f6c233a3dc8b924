import { loopsIn, stepsIn, sumOfFlow } from '../../../shared/task/workload/flow.ts'
import { totalIterations, isClosed } from '../../../shared/task/load/load.ts'
import { parseThinkTime } from '../../../shared/task/workload/steps.ts'
import type { FlowPart, StepSpec } from '../../../shared/task/task.ts'
import { FoundAuth } from '../common/auth.ts'
import type { FilesBeside } from '../common/files-beside.ts'
import { onlySteps } from '../common/flow-parts.ts'
import type { ImportNotes, ImportOptions } from '../common/notes.ts'
import { repaired, type Draft } from '../common/repair.ts'
import { noteCaches } from './caches.ts'
import type { PlanData } from './data.ts'
import { extractedBy, type UsedNames } from './extractors.ts'
import { appliedIn } from './element-kinds.ts'
import { FlowReader, type PlanParts, type Sampler } from './flow.ts'
import { loadOf, noteRepeated, type GroupLoad } from './load.ts'
import type { PlanElement } from './plan.ts'
import { noteSpacing, pacingOf, timedRate } from './rates.ts'
import { onFailureOf, stopsOf } from './failures.ts'
import { connectionsOf, cookiesOf } from './sessions.ts'
import { GroupSteps } from './steps.ts'
import { followsRedirects, timeChecks, transportOf } from './transport.ts'
import type { UnreadParts } from './unread.ts'
import type { PlanValues } from './values.ts'
import { ConditionColumns } from './condition-columns.ts'

/** Converts a thread group to a task of its own. */

/** For an estimate of how long a thread group takes. */
const SECONDS_PER_REQUEST = 0.5
const ESTIMATED_REPETITIONS = 10
const LONGEST_ESTIMATE = 600

interface Context {
  plan: PlanElement
  values: PlanValues
  data: PlanData
  files: FilesBeside
  notes: ImportNotes
  options: ImportOptions
  used: UsedNames
  unread: UnreadParts
  parts: Omit<PlanParts, 'isExtracted' | 'columnOf'>
}

/** A request that can be selected. */
interface Selectable {
  step: string
  name: string
  method: string
  /** Without query. */
  url: string
  path: string
  origin: string
}

export interface ReadGroup {
  group: PlanElement
  task: Draft
  /** Time until the group starts, s. */
  delay: number
  /** Length of its load, s. */
  seconds: number
  /** The length depends on the responses. */
  isEstimated: boolean
}

export interface OpenGroup {
  requests: readonly Selectable[]
  /** Returns null if no request is left. @param steps the names of the selected requests. */
  build: (steps: ReadonlySet<string>) => ReadGroup | null
}

export class GroupReader {
  readonly #context: Context

  constructor(context: Context) {
    this.#context = context
  }

  /** @param beside thread groups that are executed once before or after the run. */
  open(group: PlanElement, beside: readonly PlanElement[]): OpenGroup {
    const { plan, values, used, parts } = this.#context
    const extracted = new Set(
      extractedBy([...plan.all()], values, used).flatMap(({ name, expression }) => (expression === null ? [] : [name])),
    )
    const around = group === plan ? [] : appliedIn(plan)
    const columns = new ConditionColumns(this.#context.data, [...appliedIn(group), ...around])
    const reader = new FlowReader({
      ...parts,
      isExtracted: (name) => extracted.has(name),
      columnOf: (name) => columns.mark(name),
    })
    const flow = reader.read(group, around)
    const load = this.#loadOf(group, reader, flow)
    const once = beside.flatMap((other) => reader.readOnce(other, around))
    for (const other of beside) noteRepeated(other, values, this.#context.notes)
    for (const sampler of reader.samplers) this.#context.unread.addRequest(sampler, false)
    const userNumber = (): string => this.#context.data.userNumber(load, load.isOnce)
    const steps = new GroupSteps({ ...this.#context, plan: plan.name, group, size: load, userNumber }, reader.samplers)
    const requests = steps.selectable().map(({ name: step, method, url }): Selectable => {
      const { origin = '', pathname = '/' } = URL.parse(url.replace(/\{\{[^{}]*\}\}/g, '0')) ?? {}
      return { step, name: step, method, url, path: pathname, origin }
    })
    return {
      requests,
      build: (selected) =>
        this.#build(
          group,
          load,
          steps,
          reader.samplers,
          columns.resolve(onlySteps([...flow, ...once], selected), load),
        ),
    }
  }

  #loadOf(group: PlanElement, reader: FlowReader, flow: readonly FlowPart[]): GroupLoad {
    const { plan, values, notes } = this.#context
    const timed = timedRate(reader.samplers, flow, plan, values)
    if (timed !== null && loopsIn(flow).length > 0) notes.skip(group.name, 'rate-with-loop')
    noteSpacing(reader.samplers, flow, notes)
    const pacing = pacingOf(group, reader.samplers, flow, values)
    const untimed = pacing === undefined ? null : loadOf(group, reader, values, null, notes)
    return pacing !== undefined && untimed?.isOnce === false && isClosed(untimed.load)
      ? { ...untimed, pacing }
      : loadOf(group, reader, values, timed, notes)
  }

  #build(
    group: PlanElement,
    { load, pacing, delay, users, isOnce, isOneLoop }: GroupLoad,
    groupSteps: GroupSteps,
    samplers: readonly Sampler[],
    parts: readonly FlowPart[],
  ): ReadGroup | null {
    const isRepeated = ({ name, once }: Sampler): boolean =>
      once !== 'setup' && once !== 'teardown' && stepsIn(parts).includes(name)
    if (!samplers.some(isRepeated)) {
      group.properties.ignore()
      return null
    }
    const { values, notes, data } = this.#context
    const hasUsers = !isOnce && (isClosed(load) || load.userPool !== undefined)
    const { steps, flow, auths } = groupSteps.build(parts, this.#onceOf(samplers, parts, isOnce, hasUsers))
    const resolved = (text: string): string =>
      text.replace(/\{\{vars\.([\w-]+)\}\}/g, (_, name: string) => values.vars[name] ?? '')
    const found = new FoundAuth(auths, notes, undefined, resolved)
    const sent = samplers.filter(({ name }) => steps.some((step) => step.name === name))
    for (const sampler of sent) this.#context.unread.addRequest(sampler, true)
    noteCaches(sent, steps, flow, isOnce, notes)
    const transport = transportOf(sent, steps, values, notes)
    const { follow } = transport
    const draft: Draft = {
      load,
      steps: steps.map((step, i): StepSpec => {
        const sampler = sent.find(({ name }) => name === step.name)!
        const checks = [...(step.checks ?? []), ...timeChecks(sampler, sent, values)]
        return {
          ...(hasUsers ? step : withoutUsers(step)),
          ...found.authorized(step.request, i),
          ...(checks.length === 0 ? {} : { checks }),
          ...onFailureOf(sampler, group, notes),
          ...(follow && !followsRedirects(sampler) ? { follow: false } : {}),
        }
      }),
      flow,
      ...(pacing === undefined ? {} : { pacing }),
      ...stopsOf(sent, group, { users, isOnce }, notes),
      ...found.ofTask,
      ...cookiesOf(group, sent, { hasUsers, isOneLoop }, notes),
      transport: { ...transport, ...connectionsOf(group, sent, { load, isOnce, isOneLoop }) },
    }
    const { vars, env, draw } = values
    const task = repaired({ ...draft, vars, env, draw, data: data.data }, notes)
    if (task === null) return null
    const { vars: _, env: __, draw: ___, data: ____, ...own } = task
    const seconds = secondsOf(own.load!)
    return { group, task: own, delay, seconds: seconds ?? estimatedSeconds(own, users), isEstimated: seconds === null }
  }

  /** Finds the requests that are sent only once per run or per user. A load with a target rate has no users. */
  #onceOf(
    samplers: readonly Sampler[],
    parts: readonly FlowPart[],
    isOnce: boolean,
    hasUsers: boolean,
  ): Map<string, StepSpec['once']> {
    const sent = new Set(stepsIn(parts))
    const once = samplers.filter((sampler) => sampler.once !== undefined && sent.has(sampler.name))
    const ofUsers = once.filter((sampler) => sampler.once === 'user')
    const areSeparate = hasUsers && once.length < sent.size
    if (!areSeparate && !isOnce)
      for (const { element } of ofUsers) this.#context.notes.skip(element.place, 'every-iteration')
    const separate = areSeparate ? once : once.filter((sampler) => !ofUsers.includes(sampler))
    return new Map(separate.map((sampler) => [sampler.name, sampler.once]))
  }
}

/** With a target rate, there are no virtual users, so files are cached per iteration. */
function withoutUsers(step: StepSpec): StepSpec {
  const { embedded } = step
  return typeof embedded === 'object' && embedded.cache === 'user'
    ? { ...step, embedded: { ...embedded, cache: 'iteration' } }
    : step
}

function secondsOf(load: NonNullable<Draft['load']>): number | null {
  const { stages, duration, rate } = load
  const requests = totalIterations(load)
  if (stages !== undefined) return stages.reduce((sum, stage) => sum + parseFloat(stage.duration), 0)
  if (requests !== undefined && rate !== undefined) return Math.round((requests / rate) * 10) / 10
  return requests === undefined && duration !== undefined ? parseFloat(duration) : null
}

/** Estimates the duration of a load that is given as a number of iterations. */
function estimatedSeconds({ load = {}, steps, flow, pacing = '0s' }: Draft, users: number): number {
  const secondsFor = (name: string): number => {
    const pause = parseThinkTime(steps.find((step) => step.name === name)?.thinkTime ?? '0s')
    return (pause?.maxMs ?? 0) / 1000 + SECONDS_PER_REQUEST
  }
  const ofIteration = Math.max(
    parseFloat(pacing),
    sumOfFlow(flow ?? steps.map(({ name }) => name), 'max', secondsFor, ESTIMATED_REPETITIONS),
  )
  const seconds = parseFloat(load.ramp ?? '0') + ((totalIterations(load) ?? users) / users) * ofIteration
  return Math.min(LONGEST_ESTIMATE, Math.ceil(seconds))
}
