import type { FlowBlock, FlowPart, StepSpec } from '../../../../shared/task/task.ts'
import { withLists } from '../../../../shared/task/steps/enabled-steps.ts'
import { blocksIn, isLoop, stepsIn, sumOfFlow } from '../../../../shared/task/steps/flow.ts'
import { nextRowsOf } from '../../../../shared/task/steps/loop-rows.ts'
import { formatThinkTime, MAX_THINK_MS, parseThinkTime } from '../../../../shared/task/steps/steps.ts'
import { onlySteps } from '../../common/flow-parts.ts'
import { controlOf } from './controls.ts'
import type { Sampler } from '../samplers/sampler.ts'
import type { PlanElement } from '../document/plan.ts'
import { allIn, contentOf, controllerOf, TreeReader, type ThreadNode, type TreeParts } from './thread-tree.ts'
import { Usage } from './thread-usage.ts'
import type { ThreadContext } from './thread-context.ts'
import { FlowWriter } from './flow-writer.ts'
import type { ThreadValues } from '../variables/fixed-values.ts'
import { canPause, isTcp } from '../document/element-kinds.ts'
import { loopsOf } from '../elements/loop-ends.ts'
import { sumOfPauses } from '../elements/pauses.ts'
import { hasVariables } from '../../../../shared/task/expressions/template-text.ts'
import { ControlCode } from './control-code.ts'
import type { GroupCode } from '../scripts/group-code.ts'
import { lifecycleCode } from '../scripts/lifecycle-code.ts'
import type { ThreadCode } from '../scripts/thread-code.ts'
import { secondsOfUsers } from '../load/load.ts'

/**
 * Translates the controllers, timers and variables of a thread group. `thread-tree.ts` puts them into the order in which
 * JMeter executes them, `thread-usage.ts` follows the variables, and `flow-writer.ts` writes the flow.
 */

export interface WrittenFlow {
  /** Also names the steps that are executed once. */
  parts: FlowPart[]
  once: Map<string, StepSpec['once']>
  thinkTimes: Map<string, string>
  /** For a setup or a teardown with code. */
  stage?: GroupCode['stages'][number]
}

export interface FlowSettings extends Pick<
  ThreadContext,
  'size' | 'kept' | 'keptInUrls' | 'shared' | 'placeOf' | 'limits'
> {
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

  /** How long each user runs, if a Runtime controller is all that it executes. */
  get seconds(): number | undefined {
    return this.#iteration.seconds
  }

  /** How often a loop around all requests of the thread group repeats them. */
  get loops(): number {
    return this.#iteration.loops
  }

  /** Returns a function that gives the flow for the selected steps. */
  write(settings: FlowSettings): (selected: ReadonlySet<string>) => WrittenFlow {
    const isStage = this.#stage !== undefined
    const { code } = this.#parts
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
        code && new ControlCode(code, this.#group),
      )
      const idle = (part: FlowPart): boolean =>
        [...writer.onceOnly.values()].some((one) => one.block === part && one.parts.length === 0)
      const written = writer.round(nodes).filter((part) => !idle(part))
      if (code !== undefined) return this.#withCode(written, nodes, writer, code)
      const login = settings.hasUsers && !isStage ? loginIn(written, writer, usage) : undefined
      const { block, parts: once = [] } = isStage ? { parts: written } : (login && writer.onceOnly.get(login)) || {}
      const start = isStage
        ? []
        : [...writer.variables.firstValues(login), ...writer.variables.restarts(allIn(nodes), 'group')]
      const repeated = isStage ? [] : [...start, ...written.filter((part) => part !== block)]
      for (const [name, text] of Object.entries(this.#parts.values.draw))
        this.#parts.data.addExample(`draw.${name}`, text)
      for (const one of blocksIn(repeated)) if ('set' in one) this.#parts.data.addExample(`step.${one.set}`, one.value)
      const hasOwnPause = [...this.#group.all()].some(canPause)
      // The steps of a setup have neither a flow nor pauses.
      if (isStage && (!isSequence(once) || (hasOwnPause && blocksIn(once).some(isPause))))
        this.#parts.notes.needsCode(this.#group.name)
      if (hasOnlyTcp && blocksIn(repeated).length > 0) this.#parts.notes.skip(this.#group.name, 'only-request')
      const lists = [once, hasOnlyTcp ? stepsIn(repeated) : repeated]
      return (selected) => selectedFlow(lists, selected, writer, this.#stage ?? 'user')
    })
  }

  #withCode(
    written: FlowPart[],
    nodes: readonly ThreadNode[],
    writer: FlowWriter,
    code: ThreadCode,
  ): (selected: ReadonlySet<string>) => WrittenFlow {
    const [once, group] = [this.#stage, this.#group]
    const restarts = writer.variables.restarts(allIn(nodes), 'group')
    if (once === undefined) return (selected) => selectedFlow([[], [...restarts, ...written]], selected, writer, once)
    const stage = { ...lifecycleCode(written, code.start(group), code.plan), group, once }
    return (selected) => ({ ...selectedFlow([stepsIn(written), []], selected, writer, once), stage })
  }

  /** A variable that always gets the same text before it is read is as good as a user defined one. */
  #findValues(nodes: readonly ThreadNode[]): void {
    const { changing, constants } = this.values
    const { values, extractedIn, code } = this.#parts
    if (code !== undefined) {
      for (const name of code.changing) changing.set(name, 'set')
      for (const name of code.changing) {
        const constant = code.constant(name)
        if (constant !== null) constants.set(name, constant)
      }
      return
    }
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
  const [first = [], flow = []] = lists.map((parts, i) =>
    tidyFlow(onlySteps(withOwnPauses(parts), selected), thinkTimes, i > 0),
  )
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

/** What becomes one iteration of the task. */
interface ThreadIteration {
  nodes: ThreadNode[]
  /** How many of them one iteration of the thread group has. */
  loops: number
  isEndless: boolean
  seconds?: number
}

/**
 * The rounds of an endless loop, or of a loop around all requests, become the iterations. What precedes the loop is then
 * executed once per user.
 */
function iterationOf(group: PlanElement, all: readonly ThreadNode[], parts: TreeParts): ThreadIteration {
  const { values, notes } = parts
  const usage = new Usage(all, parts)
  const isIdle = (node: ThreadNode): boolean =>
    node.kind === 'set' && node.setter.names.every((name) => usage.of(name).reads.length === 0)
  const opened = (nodes: readonly ThreadNode[]): ThreadNode[] =>
    nodes.flatMap((node) =>
      isOfType(node, /^(?:Generic|Recording|TestFragment|Include)Controller$/) ? opened(contentOf(node)) : [node],
    )
  const nodes = opened(all)
  const isOneLoop = values.fixed(loopsOf(group))?.trim() === '1'
  for (const [at, node] of nodes.entries()) {
    if (node.kind !== 'controller') continue
    const control = controlOf(node, values)
    const before = nodes.slice(0, at)
    const once = before.flatMap((one) => (isOfType(one, /^OnceOnly/) ? contentOf(one) : [one]))
    const rounds = [controllerOf('OnceOnlyController', once), ...opened(contentOf(node))]
    if (
      control.does === 'endless' ||
      (control.does === 'while' && control.text.includes('<EOF>') && node.start.some(stopsThread))
    ) {
      if ('note' in control) notes.skip(node.element.place, control.note)
      return { nodes: rounds, loops: 1, isEndless: true }
    }
    const isOnly = at === nodes.length - 1 && before.every(({ kind }) => kind === 'set')
    const seconds = control.does === 'timed' && isOnly ? secondsOfUsers(group, control.text, values) : null
    if (seconds !== null && (isOneLoop || before.every(isIdle)))
      return { nodes: rounds, loops: 1, isEndless: true, seconds }
    if (control.does !== 'repeat' || control.min !== control.max || control.max === 1) continue
    const hasState = allIn(nodes).some((one) => (one.kind === 'set' && !isIdle(one)) || isOfType(one, /^OnceOnly/))
    if (isOnly && (isOneLoop || !(hasState || values.hasCode)))
      return { nodes: rounds, loops: control.max, isEndless: false }
  }
  return { nodes, loops: 1, isEndless: false }
}

function isOfType(node: ThreadNode, types: RegExp): node is Extract<ThreadNode, { kind: 'controller' }> {
  return node.kind === 'controller' && types.test(node.element.type) && node.branches.length > 0
}

function stopsThread(node: ThreadNode): boolean {
  if (node.kind !== 'set' || node.setter.source !== 'file') return false
  const { properties } = node.setter.element
  return !properties.flag('recycle', true) && properties.flag('stopThread')
}

/**
 * Shortens a flow without changing what it does. A pause after a step becomes its think time. @param thinkTimes
 * receives them, by step. @param hasTransactions false for steps that are executed once, which lose theirs.
 */
function tidyFlow(flow: readonly FlowPart[], thinkTimes: Map<string, string>, hasTransactions = false): FlowPart[] {
  const steps = stepsIn(flow)
  const addTo = (last: FlowPart | undefined, pause: string): boolean => {
    if (typeof last === 'object' && 'transaction' in last) return addTo(last.do.at(-1), pause)
    if (typeof last !== 'string' || steps.indexOf(last) !== steps.lastIndexOf(last)) return false
    if (hasVariables(pause)) return false
    const sum = sumOfPauses([parseThinkTime(thinkTimes.get(last) ?? '0s')!, parseThinkTime(pause)!])
    if (sum.maxMs <= MAX_THINK_MS) thinkTimes.set(last, formatThinkTime(sum))
    return sum.maxMs <= MAX_THINK_MS
  }
  /** @param isTimed a transaction around the parts measures their pauses, so these stay where they are. */
  const tidy = (parts: readonly FlowPart[], isTimed: boolean): FlowPart[] => {
    const tidied = (block: FlowBlock): FlowPart[] =>
      hasTransactions && 'includePauses' in block
        ? [withLists(block, (list) => tidy(list, true))]
        : lifted(withLists(block, (list) => tidy(list, isTimed)))
    const kept: FlowPart[] = []
    for (const part of parts.flatMap((one) => (typeof one === 'string' ? [one] : tidied(one))))
      if (isTimed || !isPause(part) || !addTo(kept.at(-1), part.pause)) kept.push(part)
    return kept
  }
  return tidy(flow, false)
}

function isPause(part: FlowPart | undefined): part is { pause: string } {
  return typeof part === 'object' && 'pause' in part
}

/** Moves a pause out of the start of a transaction, and `nextRow` up to its loop. */
function lifted(block: FlowBlock): FlowPart[] {
  const [first, ...others] = 'do' in block ? block.do : []
  if ('transaction' in block && isPause(first) && others.length > 0) return [first, ...lifted({ ...block, do: others })]
  const isWhole = typeof first === 'object' && 'repeat' in first && first.repeat === 1 && others.length === 0
  if (!isWhole || !('repeat' in block || isLoop(block))) return [block]
  const nextRow = [...nextRowsOf(block), ...nextRowsOf(first)]
  return new Set(nextRow).size < nextRow.length ? [block] : [{ ...block, nextRow, do: first.do }]
}
