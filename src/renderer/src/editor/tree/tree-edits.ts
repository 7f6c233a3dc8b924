import { shallowRef } from 'vue'
import { addScenario, makeStepsForCode, needsStepsForCode, removeScenario } from '../scenarios/scenario-form.ts'
import { isActionKind, flowNode, isBlock, type BlockKind, type FlowNode, isSection } from '../steps/flow-form.ts'
import { toSingleRequest, type StepsForm } from '../steps/step-form.ts'
import { addStep, canHaveSteps, makeStepwise } from '../steps/step-order.ts'
import { carryNodes, carryScenario, copyOfPlace, type Place } from './carried-parts.ts'
import {
  canMove,
  canWrap,
  copy,
  cut,
  fits,
  insert,
  kindsOf,
  move,
  paste,
  placedNodes,
  unwrap,
  wrap,
  type CopiedNodes,
  type NodeRange,
  canBeOnce,
  endOf,
  isSequence,
  moveToSection,
  onlySteps,
  type Position,
} from './node-edits.ts'
import { positionAt, positionFor, positionTowards, rangeOf, rangesOf, type Direction, type Side } from './positions.ts'
import { treeRowKey, switchOf, withParents, type TreeRow } from './tree-rows.ts'
import type { TreeState } from './tree-state.ts'

/** An edit that is ready to be carried out, or null if it is not possible for the selected rows. */
export type Edit = (() => void) | null

/** Without `nodes`, the whole scenario of the place. */
interface Copied {
  from: Place
  isScript: boolean
  nodes?: CopiedNodes
}

/**
 * Lasts while the app is open, so that parts can be copied from one task to another. They can contain secrets, so they
 * never get onto the clipboard of the system.
 */
const clipboard = shallowRef<Copied | null>(null)

/** What the user can do with the selected rows. Each edit selects its result. */
export class TreeEdits {
  readonly #tree: TreeState

  constructor(tree: TreeState) {
    this.#tree = tree
  }

  addStep(): Edit {
    const to = this.#isScript ? null : positionFor(this.#last, ['step'])
    return to && (() => this.#select([addStep(to.form, to.parent, to.index)]))
  }

  addBlock(kind: BlockKind): Edit {
    const to = this.#isScript ? null : positionFor(this.#last, [kind])
    return to && (() => this.#select(wrap({ ...to, nodes: [] }, kind)))
  }

  /** Adds a branch to the nearest condition or random choice. */
  addBranch(kind: 'else' | 'choice'): Edit {
    const block = withParents(this.#last).find((row) => row.kind === (kind === 'else' ? 'if' : 'choose'))
    if (block === undefined || block.children.at(-1)?.kind === 'else') return null
    return () =>
      this.#select(insert({ form: block.form, parent: block.node, index: block.children.length }, [flowNode(kind)]))
  }

  addScenario(): Edit {
    return () => this.#selectScenario(addScenario(this.#tree.draft.form))
  }

  /** Gives the selected step a further place in the flow. */
  useAgain(): Edit {
    const row = this.#last
    const { form, node, path, parent } = row
    if (node.kind !== 'step' || !canHaveSteps(form) || (path === '' && parent?.kind !== 'user')) return null
    const to = path === '' ? { form, parent: form.flow.iterations, index: 0 } : positionAt(row, 'after')!
    return () => this.#select(insert(to, [flowNode('step', { step: node.step })]))
  }

  oncePerUser(): Edit {
    const { form } = this.#last
    return this.#toSection(endOf(form, form.flow.user))
  }

  wrap(kind: BlockKind): Edit {
    const range = this.#range
    return range !== null && canWrap(range, kind) ? () => this.#select(wrap(range, kind)) : null
  }

  unwrap(): Edit {
    const range = this.#range
    return range !== null && kindsOf(range).every((kind) => isBlock(kind) && !isActionKind(kind))
      ? () => this.#select(unwrap(range))
      : null
  }

  /** The name is typed in the form. A single request must become a step to have one. */
  rename(): Edit {
    const { kind, form } = this.#last
    if (kind === 'step') return canHaveSteps(form) ? () => makeStepwise(form) : null
    return kind === 'scenario' || kind === 'transaction' ? () => {} : null
  }

  toggle(): Edit {
    const switches = this.#tree.selection.value.flatMap((row) => switchOf(row) ?? [])
    const disabled = !switches.every((one) => one.disabled)
    return switches.length === 0 ? null : () => switches.forEach((one) => (one.disabled = disabled))
  }

  duplicate(): Edit {
    const [range, row] = [this.#movable, this.#last]
    if (row.kind === 'scenario') return () => this.#insertScenario(this.#place(row.form))
    return range && (() => this.#select(paste(positionAt(row, 'after')!, copy(range))))
  }

  copy(): Edit {
    const ranges = this.#copyable
    if (this.#last.kind === 'scenario') return () => (clipboard.value = this.#origin())
    return ranges && (() => (clipboard.value = { ...this.#origin(), nodes: copy(...ranges) }))
  }

  cut(): Edit {
    const ranges = this.#copyable
    if (ranges !== null) return () => (clipboard.value = { ...this.#origin(), nodes: this.#take(ranges) })
    const [keep, remove] = [this.copy(), this.remove()]
    return keep && remove && (() => [keep, remove].forEach((edit) => edit()))
  }

  paste(): Edit {
    if (clipboard.value === null) return null
    const [{ from, isScript, nodes: copied }, row] = [clipboard.value, this.#last]
    if (copied === undefined) return isScript === this.#isScript ? () => this.#insertScenario(from) : null
    if (this.#isScript) return null
    const pasted = row.path === '' && isSequence(copied.nodes) ? onlySteps(copied) : copied
    const to =
      row.path === '' && isSection(pasted.nodes[0]?.kind ?? '')
        ? endOf(row.form, row.form.flow.iterations)
        : positionFor(row, kindsOf({ nodes: placedNodes(pasted.nodes) }))
    return to && (() => this.#select(this.#arrive(pasted, from, to)))
  }

  remove(): Edit {
    const [ranges, { kind, place }, { form }] = [rangesOf(this.#tree.selection.value), this.#last, this.#tree.draft]
    if (kind === 'scenario' && form.scenarios.length > 1)
      return () => {
        removeScenario(form, place)
        this.#selectScenario(Math.max(place - 1, 0))
      }
    if (ranges[0]?.form.stepwise !== true) return null
    return () => {
      const { thresholds } = this.#take(ranges)
      if (thresholds.length === 0 && form.scenarios.length === 0 && !needsStepsForCode(form)) toSingleRequest(form)
    }
  }

  move(direction: Direction): Edit {
    const [range, { kind, place }] = [this.#range, this.#last]
    if (kind === 'scenario') return this.#moveScenario(place + { up: -1, down: 1, in: 0, out: 0 }[direction])
    const to = positionTowards(this.#tree.selection.value, direction, this.#tree.rows.value)
    return range && to && (() => this.#select(this.#move(range, to)))
  }

  drop(row: TreeRow, side: Side): Edit {
    const [range, { kind, place }] = [this.#range, this.#last]
    if (kind === 'scenario')
      return row.kind === 'scenario' && side === (row.place < place ? 'before' : 'after')
        ? this.#moveScenario(row.place)
        : null
    const to = positionAt(row, side)
    if (range === null || to === null) return null
    if (canMove(range, to)) return () => this.#select(this.#move(range, to), to.form)
    return row.path === '' && isSection(to.parent.kind) ? this.#toSection(to) : null
  }

  #move(range: NodeRange, to: Position): FlowNode[] {
    return range.form === to.form ? move(range, to) : this.#arrive(cut(range), this.#place(range.form), to)
  }

  #arrive(copied: CopiedNodes, from: Place, to: Position): FlowNode[] {
    const { nodes, arrivals } = carryNodes(copied, from, this.#place(to.form))
    const pasted = paste(to, nodes)
    makeStepsForCode(this.#tree.draft.form)
    this.#tree.arrivals.value = arrivals
    return pasted
  }

  #place(workload: StepsForm): Place {
    const { id, form } = this.#tree.draft
    return { task: id ?? form.flow, form, scenario: form.scenarios.find((scenario) => scenario === workload) }
  }

  #origin(): Copied {
    return { from: copyOfPlace(this.#place(this.#last.form)), isScript: this.#isScript }
  }

  #toSection(to: Position): Edit {
    const range = this.#range
    if (range?.form !== to.form || range.parent === to.parent || !canBeOnce(to.form, range.nodes)) return null
    return () => this.#select(moveToSection(range.parent, range.nodes, to))
  }

  get #last(): TreeRow {
    return this.#tree.selection.value.at(-1)!
  }

  get #range(): NodeRange | null {
    return rangeOf(this.#tree.selection.value)
  }

  /** The selected nodes, if they could also be in another place. */
  get #movable(): NodeRange | null {
    const range = this.#range
    return range !== null && fits(range, kindsOf(range)) ? range : null
  }

  /** Like `#movable`, but they can be in several sections. */
  get #copyable(): NodeRange[] | null {
    const ranges = rangesOf(this.#tree.selection.value)
    return ranges.length > 0 && ranges.every((range) => fits(range, kindsOf(range))) ? ranges : null
  }

  get #isScript(): boolean {
    return this.#tree.draft.form.script !== null
  }

  /** Removes nodes, and selects their neighbour. */
  #take(ranges: NodeRange[]): CopiedNodes {
    const range = ranges.at(-1)!
    const { children } = range.parent
    const neighbour = children[range.index + range.nodes.length] ?? children[range.index - 1] ?? range.parent
    const taken = cut(...ranges)
    // The tree stays, so that a successor can be pasted into it.
    if (taken.thresholds.length > 0) makeStepwise(range.form)
    makeStepsForCode(this.#tree.draft.form)
    this.#select([neighbour])
    return taken
  }

  #moveScenario(to: number): Edit {
    const { form, place } = this.#tree.draft
    if (to === place || form.scenarios[to] === undefined) return null
    return () => {
      form.scenarios.splice(to, 0, ...form.scenarios.splice(place, 1))
      this.#selectScenario(to)
    }
  }

  #insertScenario(from: Place): void {
    const { place } = this.#tree.draft
    this.#tree.arrivals.value = carryScenario(from, this.#place(this.#last.form), place + 1)
    this.#selectScenario(place + 1)
  }

  #selectScenario(place: number): void {
    // The keys of rows contain the index of their scenario, which may have changed.
    this.#tree.collapsed.clear()
    this.#tree.draft.selectScenario(place)
    this.#tree.select(treeRowKey(place, null))
  }

  #select(nodes: readonly FlowNode[], form?: StepsForm): void {
    const { place } = this.#tree.rows.value.find((row) => row.form === form) ?? this.#tree.draft
    if (nodes.length > 0) this.#tree.select(treeRowKey(place, nodes[0]!), treeRowKey(place, nodes.at(-1)!))
  }
}
