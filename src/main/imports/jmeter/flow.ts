import type { FlowPart, StepSpec } from '../../../shared/task/task.ts'
import { withLists } from '../../../shared/task/workload/enabled-steps.ts'
import { blocksIn, stepsIn, sumOfFlow } from '../../../shared/task/workload/flow.ts'
import { onlySteps } from '../common/flow-parts.ts'
import type { Sampler } from './sampler.ts'
import type { PlanElement } from './plan.ts'
import { isOfType, iterationOf, type ThreadIteration } from './thread-iteration.ts'
import { isPause, tidyFlow } from './tidy-flow.ts'
import { allIn, contentOf, TreeReader, type ThreadNode, type TreeParts } from './thread-tree.ts'
import { Usage } from './thread-usage.ts'
import type { ThreadContext } from './thread-context.ts'
import { FlowWriter } from './flow-writer.ts'
import type { ThreadValues } from './values.ts'
import { isTcp } from './element-kinds.ts'

/**
 * Translates the controllers, timers and variables of a thread group. `thread-tree.ts` puts them into the order in which
 * JMeter executes them, `thread-usage.ts` follows the variables, and `flow-writer.ts` writes the flow.
 */

export interface WrittenFlow {
  /** Also names the steps that are executed once. */
  parts: FlowPart[]
  once: Map<string, StepSpec['once']>
  thinkTimes: Map<string, string>
}

export interface FlowSettings extends Pick<ThreadContext, 'size' | 'kept' | 'keptInUrls' | 'shared' | 'placeOf'> {
  hasTimers: boolean
  /** The same users execute several iterations. */
  hasUsers: boolean
}

export class FlowReader {
  /** Those that are never executed are missing from the flow. */
  readonly samplers: Sampler[]
  readonly values: ThreadValues = { changing: new Map(), constants: new Map() }
  readonly #group: PlanElement
  readonly #parts: TreeParts
  readonly #stage: StepSpec['once']
  readonly #iteration: ThreadIteration

  /** @param isStage the thread group is executed before or after all others. */
  constructor(group: PlanElement, plan: PlanElement, parts: TreeParts, isStage = false) {
    this.#group = group
    this.#parts = parts
    this.#stage = !isStage ? undefined : group.type === 'PostThreadGroup' ? 'teardown' : 'setup'
    const nodes = new TreeReader(parts, isStage).read(group, plan)
    const requests = [...new Set(allIn(nodes))].filter((node) => node.kind === 'request')
    this.samplers = requests.map(({ sampler }) => sampler)
    this.#iteration = parts.values.within(this.values, () => {
      this.#findValues(nodes)
      const iteration = isStage ? { nodes, loops: 1, isEndless: false } : iterationOf(group, nodes, parts)
      const { reach } = new Usage(iteration.nodes, parts)
      for (const node of requests) {
        node.sampler.perIteration = reach.get(node)?.mean ?? 0
        node.sampler.once = this.#stage ?? (reach.get(node)?.once && 'user')
      }
      return iteration
    })
  }

  /** Whether a thread group ends with an endless loop. */
  get isEndless(): boolean {
    return this.#iteration.isEndless
  }

  /** How often a loop around all requests of the thread group repeats them. */
  get loops(): number {
    return this.#iteration.loops
  }

  /** Whether a loop repeats as often as the responses demand. */
  get hasOpenLoop(): boolean {
    return allIn(this.#iteration.nodes).some((node) => isOfType(node, /^(?:While|Foreach)Controller$/))
  }

  /** Returns a function that gives the flow for the selected steps. */
  write(settings: FlowSettings): (selected: ReadonlySet<string>) => WrittenFlow {
    const isStage = this.#stage !== undefined
    const hasOnlyTcp = this.samplers.length === 1 && isTcp(this.samplers[0]!.element)
    const isOnce = isStage || settings.size.iterations === settings.size.users
    const nodes = this.#iteration.nodes.flatMap((node) =>
      isOnce && isOfType(node, /^OnceOnly/) ? contentOf(node) : [node],
    )
    return this.#parts.values.within(this.values, () => {
      const usage = new Usage(nodes, this.#parts)
      const writer = new FlowWriter(
        { ...this.#parts, ...settings, usage, isStage, isTcp: hasOnlyTcp },
        settings.hasTimers,
      )
      const idle = (part: FlowPart): boolean =>
        [...writer.onceOnly.values()].some((one) => one.block === part && one.parts.length === 0)
      const written = writer.write(nodes).filter((part) => !idle(part))
      const login = settings.hasUsers && !isStage ? loginIn(written, writer, usage) : undefined
      const { block, parts: once = [] } = isStage ? { parts: written } : (login && writer.onceOnly.get(login)) || {}
      const start = isStage
        ? []
        : [...writer.variables.firstValues(login), ...writer.variables.restarts(allIn(nodes), 'group')]
      const repeated = isStage ? [] : [...start, ...written.filter((part) => part !== block)]
      for (const [name, text] of Object.entries(this.#parts.values.draw))
        this.#parts.data.addExample(`draw.${name}`, text)
      for (const one of blocksIn(repeated)) if ('set' in one) this.#parts.data.addExample(`step.${one.set}`, one.value)
      if (isStage && !isSequence(once)) this.#parts.notes.skip(this.#group.name, 'plain-setup')
      if (hasOnlyTcp && blocksIn(repeated).length > 0) this.#parts.notes.skip(this.#group.name, 'only-request')
      const lists = [once, hasOnlyTcp ? stepsIn(repeated) : repeated]
      return (selected) => selectedFlow(lists, selected, writer, this.#stage ?? 'user')
    })
  }

  /** A variable that always gets the same text before it is read is as good as a user defined one. */
  #findValues(nodes: readonly ThreadNode[]): void {
    const { changing, constants } = this.values
    const { values, extractedIn } = this.#parts
    for (const name of this.samplers.flatMap(({ scope }) => extractedIn(scope))) changing.set(name, 'extracted')
    for (const node of allIn(nodes)) {
      if (node.kind === 'set') for (const name of node.setter.names) changing.set(name, 'set')
      if (isOfType(node, /^Foreach/))
        changing.set(node.element.properties.text('ForeachController.returnVal').trim(), 'set')
    }
    const usage = new Usage(nodes, this.#parts)
    for (const [name, { setters, writes, isExtracted, isReadEarly }] of usage.variables) {
      const texts = new Set(
        setters.flatMap((one) => (one.source === 'text' ? one.texts.map((text) => values.fixed(text)) : [null])),
      )
      const [text = null] = texts
      if (text !== null && texts.size === 1 && !isExtracted && !isReadEarly) constants.set(name, text)
      if (constants.has(name) || writes.length === 0) changing.delete(name)
    }
  }
}

/** @param lists what is executed once, and what is repeated. */
function selectedFlow(
  lists: FlowPart[][],
  selected: ReadonlySet<string>,
  { pauses }: FlowWriter,
  once: StepSpec['once'],
): WrittenFlow {
  const thinkTimes = new Map<string, string>()
  const withOwnPauses = (parts: readonly FlowPart[]): FlowPart[] =>
    parts
      .filter((part) => !pauses.has(part) || selected.has(pauses.get(part)!))
      .map((part) => (typeof part === 'string' ? part : withLists(part, withOwnPauses)))
  const [first = [], flow = []] = lists.map((parts) => tidyFlow(onlySteps(withOwnPauses(parts), selected), thinkTimes))
  // With a pause, a task accepts an iteration that sends nothing.
  const mayBeEmpty =
    stepsIn(flow).length > 0 &&
    sumOfFlow(
      flow,
      'min',
      () => 1,
      0,
      (one) => Number(isPause(one)),
    ) === 0
  const parts = [...stepsIn(first), ...flow, ...(mayBeEmpty ? [{ pause: '0s' }] : [])]
  return { parts, thinkTimes, once: new Map(stepsIn(first).map((name) => [name, once])) }
}

/** The Once Only controller at the start, if steps with `once: user` can replace it. They run before the flow. */
function loginIn(flow: readonly FlowPart[], { onceOnly, variables }: FlowWriter, usage: Usage): ThreadNode | undefined {
  const first = flow.find((part) => stepsIn([part]).length > 0 || blocksIn([part]).some(isPause))
  const [node, { parts = [] } = {}] = [...onceOnly].find(([, { block }]) => block === first) ?? []
  const bindings = variables.bindings()
  const needsFlow = [...usage.variables].some(([name, { reads, writes, setters, isReadEarly }]) => {
    const isOfFlow = bindings.get(name)?.startsWith('step.') === true && (setters.length > 0 || isReadEarly)
    return isOfFlow && [...reads, ...writes].some(({ once }) => once === node)
  })
  const steps = stepsIn(parts)
  const isPlain =
    isSequence(parts) && new Set(steps).size === steps.length && !blocksIn(tidyFlow(parts, new Map())).some(isPause)
  return isPlain && !needsFlow && steps.length < stepsIn(flow).length ? node : undefined
}

function isSequence(parts: readonly FlowPart[]): boolean {
  return blocksIn(parts).every((block) => 'transaction' in block || 'pause' in block)
}
