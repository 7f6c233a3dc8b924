import { endsByTime } from '../../../shared/task/steps/with-others.ts'
import { blocksIn, stepsIn, sumOfFlow } from '../../../shared/task/steps/flow.ts'
import { isClosed } from '../../../shared/task/load/load.ts'
import type { FlowPart, LoadSpec, StepSpec, TransportSpec } from '../../../shared/task/task.ts'
import { FoundAuth } from '../common/auth.ts'
import type { FilesBeside } from '../common/files-beside.ts'
import { StepNames } from '../common/names.ts'
import type { ImportOptions } from '../common/notes.ts'
import { affecting, type PlanNotes } from './document/plan-notes.ts'
import { repaired, type Draft } from '../common/repair.ts'
import { PER_ITERATION, PER_USER, type PlanData } from './variables/data.ts'
import { extractedBy, type UsedNames } from './elements/extractors.ts'
import { FlowReader, type WrittenFlow } from './flow/flow.ts'
import type { PlanParts } from './flow/thread-tree.ts'
import type { Sampler } from './samplers/sampler.ts'
import { loadAtLimit, noteRepeated, scheduleEnd, threadGroupLoad, type GroupLoad } from './load/load.ts'
import type { PlanElement } from './document/plan.ts'
import type { PlanLimits } from './load/rates.ts'
import { limitsOf } from '../../../shared/task/steps/rate-limits.ts'
import { onFailureOf, stopsOf } from './samplers/failures.ts'
import { GroupSteps } from './steps.ts'
import { followsRedirects, timeChecks, transportOf } from './samplers/transport.ts'
import type { UnreadParts } from './elements/unread.ts'
import type { Place, PlanValues } from './variables/values.ts'
import { SharedSequences } from './flow/shared-sequences.ts'
import { keepsUsers } from '../../../shared/task/users/user-rows.ts'
import { keptIfMissing } from './missing-values.ts'
import { withRawBodies } from '../common/raw-bodies.ts'
import { isHttp, isTcp } from './document/element-kinds.ts'
import { isOnlyCode, withGroupCode, type GroupCode } from './scripts/group-code.ts'
import type { Survey } from './scripts/survey.ts'
import type { ThreadCode } from './scripts/thread-code.ts'

/** Converts a thread group to a task of its own. */

interface Context {
  plan: PlanElement
  values: PlanValues
  data: PlanData
  files: FilesBeside
  notes: PlanNotes
  options: ImportOptions
  used: UsedNames
  unread: UnreadParts
  parts: PlanParts
  survey: Survey
  limits: PlanLimits
  /** The code for these thread groups, if the plan has code. */
  codeFor: (groups: readonly PlanElement[]) => ThreadCode | undefined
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
}

export interface OpenGroup {
  requests: readonly Selectable[]
  /** Returns null if no request is left. @param steps the names of the selected requests. */
  build: (steps: ReadonlySet<string>) => ReadGroup | null
}

export class GroupReader {
  readonly #context: Context
  readonly #shared: SharedSequences

  constructor(context: Context) {
    this.#context = context
    this.#shared = new SharedSequences(context.plan)
  }

  /** @param beside thread groups that are executed once before or after the run. */
  open(group: PlanElement, beside: readonly PlanElement[], isFirst: boolean): OpenGroup {
    const { plan, values, used, parts, data, notes, options, limits } = this.#context
    const code = this.#context.codeFor([group, ...beside])
    const extractedIn = (elements: readonly PlanElement[]): string[] =>
      extractedBy(code ? [] : elements, values, used).flatMap(({ name, expression }) =>
        expression === null ? [] : [name],
      )
    const tree = { ...parts, data, names: new StepNames(), extractedIn, code }
    const reader = new FlowReader(group, plan, tree)
    const load = this.#loadOf(group, reader)
    const readers = [reader, ...beside.map((other) => new FlowReader(other, plan, tree, true))]
    for (const other of beside) noteRepeated(other, values, notes)
    const samplers = readers.flatMap((one) => one.samplers)
    for (const sampler of samplers) this.#context.unread.addRequest(sampler, false)
    const placeOf = this.#places(group, load, samplers)
    const kept = keptIfMissing(code ? [] : reader.samplers, values, used)
    const settings = {
      ...kept,
      size: load,
      shared: this.#shared,
      placeOf,
      limits,
      hasTimers: options.thinkTime !== false,
    }
    const flows = readers.map((one) => one.write({ ...settings, hasUsers: !load.isOnce && keepsUsers(load.load) }))
    const inGroup = <T>(translate: () => T): T => values.within(reader.values, translate)
    const steps = inGroup(() => new GroupSteps({ ...this.#context, placeOf, code }, samplers))
    const requests = inGroup(() => steps.selectable()).map(({ name: step, method, url }): Selectable => {
      const { origin = '', pathname = '/' } = URL.parse(url.replace(/\{\{[^{}]*\}\}/g, '0')) ?? {}
      return { step, name: step, method, url, path: pathname, origin }
    })
    const build: OpenGroup['build'] = (selected) => {
      const all = flows.map((flowOf) => flowOf(selected))
      const flow = {
        parts: all.flatMap((one) => one.parts),
        once: new Map(all.flatMap(({ once }) => [...once])),
        thinkTimes: new Map(all.flatMap(({ thinkTimes }) => [...thinkTimes])),
      }
      const stages = all.flatMap(({ stage }) => stage ?? [])
      const isOneLoop = reader.isEndless || reader.loops > 1
      const coded = code && {
        thread: code,
        group,
        stages,
        names: tree.names,
        isFirst,
        isOneLoop,
        server: options.server,
      }
      return inGroup(() => this.#build(group, load, steps, samplers, { ...flow, coded }))
    }
    return { requests, build }
  }

  #places(
    group: PlanElement,
    load: GroupLoad,
    samplers: readonly Sampler[],
  ): (variable: Place['variable'], sampler?: string) => Place {
    const { plan, data, notes } = this.#context
    // With `__CSVRead`, a thread keeps its row until it asks for the next.
    const moves = ({ properties }: PlanElement): boolean => /__CSVRead\([^()]*,\s*next/.test(properties.allText())
    const moving = samplers.filter(({ element, scope }) => [element, ...scope].some(moves))
    const order = moving.length > 0 || [...group.all()].some(moves) ? PER_ITERATION : PER_USER
    if (moving.reduce((sum, { perIteration }) => sum + perIteration, 0) > 1)
      notes.skip(affecting(group, '${__CSVRead(…,next)}'), 'row-per-iteration')
    return (variable, sampler = '') => ({
      plan: plan.name,
      group: group.name,
      sampler,
      variable,
      userNumber: () => (load.isOnce ? 'seq' : data.userNumber(load)),
      column: (path, at) => data.column(path, at, order),
      examplesOf: (name) => data.examples.get(name),
    })
  }

  #loadOf(group: PlanElement, reader: FlowReader): GroupLoad {
    const [{ values, notes, limits }, { samplers }] = [this.#context, reader]
    values.within(reader.values, () => limits.read(samplers.filter(isLimited).flatMap(({ scope }) => scope)))
    const endsAfter = scheduleEnd(samplers, limits, group.properties.flag('ThreadGroup.scheduler'))
    const load = threadGroupLoad(group, reader, values, endsAfter, notes)
    const [name] =
      samplers.length === 1 && isTcp(samplers[0]!.element) ? limitsOf(limits.of(samplers[0]!.scope) ?? {}) : []
    return name === undefined ? load : { ...load, load: loadAtLimit(load, limits.all[name]!) }
  }

  #build(
    group: PlanElement,
    { load, delay, isOnce, isOneLoop, isTimed }: GroupLoad,
    groupSteps: GroupSteps,
    samplers: readonly Sampler[],
    written: WrittenFlow & { coded: GroupCode | undefined },
  ): ReadGroup | null {
    const isRepeated = ({ name, once }: Sampler): boolean =>
      once !== 'setup' && once !== 'teardown' && stepsIn(written.parts).includes(name)
    if (!samplers.some(isRepeated) && !(written.coded && isOnlyCode(written.coded))) {
      group.properties.ignore()
      return null
    }
    const { values, notes } = this.#context
    const hasUsers = !isOnce && (isClosed(load) || load.userPool !== undefined)
    const { steps, flow, auths } = groupSteps.build(written)
    const resolved = (text: string): string =>
      text.replace(/\{\{vars\.([\w-]+)\}\}/g, (_, name: string) => values.vars[name] ?? '')
    const found = new FoundAuth(auths, notes, undefined, resolved)
    const sent = samplers.filter(({ name }) => steps.some((step) => step.name === name))
    for (const sampler of sent) this.#context.unread.addRequest(sampler, true)
    noteCaches(sent, steps, flow, (cache) => !isOnce && outlastsIteration(cache, group), notes)
    const transport = transportOf(sent, steps, values, notes)
    const { follow } = transport
    const draft: Draft = {
      load: outlastsDuration(load, steps, flow) && !(isTimed && steps.length === 1) ? { ...load, cutOff: true } : load,
      steps: steps.map((step, i): StepSpec => {
        const sampler = sent.find(({ name }) => name === step.name)!
        const checks = [...(step.checks ?? []), ...timeChecks(sampler, sent, values)]
        return {
          ...withCacheOf(step, sampler, (cache) => hasUsers && outlastsIteration(cache, group)),
          ...found.authorized(step.request, i),
          ...(checks.length === 0 ? {} : { checks }),
          ...onFailureOf(sampler, group, notes),
          ...(isInLoad(sampler) && sampler.waitsInFlow !== true && this.#context.limits.of(sampler.scope)),
          ...(follow && !followsRedirects(sampler) ? { follow: false } : {}),
        }
      }),
      flow,
      ...stopsOf(sent, group, notes, written.coded?.thread.plan.parts.survey),
      ...found.ofTask,
      ...cookiesOf(group, sent, { hasUsers, isOnce, isOneLoop }, notes),
      transport: { ...transport, ...connectionsOf(group, sent, { load, isOnce, isOneLoop }) },
    }
    const task = this.#validated(written.coded === undefined ? draft : withGroupCode(draft, written.coded))
    return task && { group, task, delay }
  }

  #validated(draft: Draft): Draft | null {
    const { values, notes, data, limits } = this.#context
    const { vars, env, draw } = values
    const valuesOf = (variable: string): string | undefined =>
      data.examples.get(variable) ?? { ...vars, ...env }[variable.replace(/^(?:vars|env)\./, '')]
    const task = repaired(
      {
        ...draft,
        steps: withRawBodies(draft.steps, valuesOf),
        vars,
        env,
        draw,
        data: data.data,
        rateLimits: limits.all,
      },
      notes,
    )
    if (task === null) return null
    const { vars: _, env: __, draw: ___, data: ____, rateLimits: _limits, ...own } = task
    return own
  }
}

/** At the end of its duration, a thread of JMeter stops in the middle of its iteration. */
function outlastsDuration(load: LoadSpec, steps: readonly StepSpec[], flow: readonly FlowPart[]): boolean {
  const pauses = steps.some(({ thinkTime }) => thinkTime !== undefined) || blocksIn(flow).some((one) => 'pause' in one)
  return isClosed(load) && endsByTime({ load }) && (sumOfFlow(flow, 'max', () => 1) > 1 || (pauses && flow.length > 1))
}

function isLimited({ once }: Sampler): boolean {
  return once !== 'setup' && once !== 'teardown'
}

function isInLoad(sampler: Sampler): boolean {
  return isLimited(sampler) && !isTcp(sampler.element)
}

/** @param isKept whether a user keeps this cache. With a target rate, there are no virtual users who could. */
function withCacheOf(step: StepSpec, { scope }: Sampler, isKept: (cache: PlanElement) => boolean): StepSpec {
  const { embedded } = step
  const cache = scope.find(({ type }) => type === 'CacheManager')
  return typeof embedded === 'object' && cache !== undefined && !isKept(cache)
    ? { ...step, embedded: { ...embedded, cache: 'iteration' } }
    : step
}

/** A cache manager can leave it to the thread group whether it is cleared. */
function outlastsIteration({ properties }: PlanElement, group: PlanElement): boolean {
  const isCleared = properties.flag('clearEachIteration')
  return properties.flag('CacheManager.controlledByThread') ? isSameUser(group) : !isCleared
}

/** *Same user on each iteration*. The Open Model Thread Group starts a thread for each arrival. */
function isSameUser({ type, properties }: PlanElement): boolean {
  // Taurus writes the name without its prefix, which JMeter does not read.
  properties.ignore('same_user_on_next_iteration')
  return properties.flag('ThreadGroup.same_user_on_next_iteration', true) && type !== 'OpenModelThreadGroup'
}

/** Without a cookie manager, JMeter sends no cookies. @param hasUsers the same users execute several iterations. */
function cookiesOf(
  group: PlanElement,
  samplers: readonly Sampler[],
  { hasUsers, isOnce, isOneLoop }: Record<'hasUsers' | 'isOnce' | 'isOneLoop', boolean>,
  notes: PlanNotes,
): Pick<Draft, 'cookies'> {
  const managerOf = ({ scope }: Sampler): PlanElement | undefined => scope.find(({ type }) => type === 'CookieManager')
  const isLasting = ({ properties }: PlanElement): boolean => {
    const isCleared = properties.flag('CookieManager.clearEachIteration')
    return properties.flag('CookieManager.controlledByThreadGroup') ? isSameUser(group) : !isCleared
  }
  const all = samplers.flatMap((one) => managerOf(one) ?? [])
  const lasting = all.filter(isLasting)
  const own = samplers.filter(({ element, once }) => isHttp(element) && once !== 'setup' && once !== 'teardown')
  const manager = own.map(managerOf).find((one) => one !== undefined) ?? all[0]
  if (manager === undefined) return { cookies: false }
  if (own.some((one) => managerOf(one) !== manager)) notes.skip(manager.place, 'one-jar')
  const isKept = (lasting.includes(manager) || isOneLoop) && !isOnce && group.type !== 'OpenModelThreadGroup'
  if (isKept && !hasUsers) notes.skip(manager.place, 'fresh-cookies')
  return hasUsers && isKept ? { cookies: 'user' } : {}
}

function connectionsOf(
  group: PlanElement,
  samplers: readonly Sampler[],
  { load, isOnce, isOneLoop }: Pick<GroupLoad, 'load' | 'isOnce' | 'isOneLoop'>,
): Pick<TransportSpec, 'connectionScope'> {
  const reconnects = !isSameUser(group) && !isOnce && !isOneLoop
  if (!samplers.some(({ element }) => isHttp(element))) return {}
  if (reconnects) return { connectionScope: 'iteration' }
  // The users of a single request would take over the connections of those that are idle or have finished.
  const areApart = load.userPool !== undefined || (load.iterationsPerUser !== undefined && load.ramp !== undefined)
  return samplers.length === 1 && areApart ? { connectionScope: 'user' } : {}
}

/** Static files. Servers rarely answer "304 Not Modified" for anything else. */
const STATIC_FILE = /\.(?:js|mjs|css|png|jpe?g|gif|svg|ico|woff2?)(?:\?|$)/i

/**
 * Reports cache managers that would affect the plan's own requests, because only the caching of embedded files is
 * imported. A cache has no effect if each virtual user requests a page only once before the cache is cleared.
 * @param isKept whether a user takes this cache into another iteration.
 */
function noteCaches(
  samplers: readonly Sampler[],
  steps: readonly StepSpec[],
  flow: readonly FlowPart[],
  isKept: (cache: PlanElement) => boolean,
  notes: PlanNotes,
): void {
  const pages = new Map(
    steps.filter(({ request }) => request.method === 'GET').map(({ name, request }) => [name, request.url]),
  )
  for (const { name, scope } of samplers) {
    const cache = scope.find(({ type }) => type === 'CacheManager')
    const page = pages.get(name)
    // Taurus always adds a cache, which is meant for embedded files, so it is not reported.
    if (cache === undefined || cache.properties.flag('isDefault') || page === undefined) continue
    // Without `useExpires`, JMeter sends each request, and only asks whether the file has changed.
    const savesRequests = cache.properties.flag('useExpires')
    if (!savesRequests && !STATIC_FILE.test(page)) continue
    if (isKept(cache) || sumOfFlow(flow, 'max', (step) => (pages.get(step) === page ? 1 : 0)) > 1)
      notes.skip(cache.place, 'cache')
  }
}
