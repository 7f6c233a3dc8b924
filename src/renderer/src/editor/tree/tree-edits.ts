import { shallowRef } from 'vue'
import { codeFor, type CodeForm } from '../code/code-form.ts'
import { deepCopy } from '../fields/deep-copy.ts'
import {
  addScenario,
  insertScenario,
  makeStepsForCode,
  needsStepsForCode,
  removeScenario,
  type ScenarioForm,
} from '../scenarios/scenario-form.ts'
import { carryCode, carryScenarioCode } from '../step-code/carried-code.ts'
import {
  isActionKind,
  flowNode,
  isBlock,
  type BlockKind,
  type FlowNode,
  isSection,
  stepsOf,
} from '../steps/flow-form.ts'
import { toSingleRequest, type StepsForm } from '../steps/step-form.ts'
import { addStep, canHaveSteps, makeStepwise } from '../steps/step-order.ts'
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
import { positionAt, positionFor, positionTowards, rangeOf, type Direction, type Side } from './positions.ts'
import { treeRowKey, switchOf, withParents, type TreeRow } from './tree-rows.ts'
import type { TreeState } from './tree-state.ts'

/** An edit that is ready to be carried out, or null if it is not possible for the selected rows. */
export type Edit = (() => void) | null

/** With the code that applied to the copied steps. */
type Copied = (CopiedNodes | { scenario: ScenarioForm; isScript: boolean }) & { code: CodeForm }

/** Lasts while the app is open, so that parts can be copied from one task to another. */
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
    if (row.kind === 'scenario') return () => this.#insertScenario(row.scenario!, {})
    return range && (() => this.#select(paste(positionAt(row, 'after')!, copy(range))))
  }

  copy(): Edit {
    const [range, { kind, scenario }] = [this.#movable, this.#last]
    if (kind === 'scenario')
      return () => (clipboard.value = { scenario: deepCopy(scenario!), isScript: this.#isScript, code: this.#code })
    return range && (() => (clipboard.value = { ...copy(range), code: this.#code }))
  }

  cut(): Edit {
    const range = this.#movable
    if (range !== null) return () => (clipboard.value = { code: this.#code, ...this.#take(range) })
    const [keep, remove] = [this.copy(), this.remove()]
    return keep && remove && (() => [keep, remove].forEach((edit) => edit()))
  }

  paste(): Edit {
    const copied = clipboard.value
    if (copied === null) return null
    if ('scenario' in copied)
      return copied.isScript === this.#isScript ? () => this.#insertScenario(copied.scenario, copied.code) : null
    const pasted = this.#last.path === '' && isSequence(copied.nodes) ? onlySteps(copied) : copied
    const to = this.#isScript ? null : positionFor(this.#last, kindsOf(pasted))
    return to && (() => this.#select(this.#arrive(copied.code, to, paste(to, pasted))))
  }

  remove(): Edit {
    const [range, { kind, place }, { form }] = [this.#range, this.#last, this.#tree.draft]
    if (kind === 'scenario' && form.scenarios.length > 1)
      return () => {
        removeScenario(form, place)
        this.#selectScenario(Math.max(place - 1, 0))
      }
    if (range?.form.stepwise !== true) return null
    return () => {
      this.#take(range)
      if (form.scenarios.length === 0 && !needsStepsForCode(form)) toSingleRequest(form)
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
    return range.form === to.form ? move(range, to) : this.#arrive(this.#code, to, move(range, to))
  }

  /** Returns the nodes, which have come from a place with this code. */
  #arrive(code: CodeForm, to: Position, nodes: FlowNode[]): FlowNode[] {
    const { form } = this.#tree.draft
    const steps = stepsOf(nodes).map((index) => to.form.steps[index]!)
    carryCode(
      code,
      steps,
      form,
      form.scenarios.find((scenario) => scenario === to.form),
    )
    makeStepsForCode(form)
    return nodes
  }

  /** A copy of the code that applies to the selected rows. */
  get #code(): CodeForm {
    return deepCopy(codeFor(this.#tree.draft.form, this.#last.scenario))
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

  get #isScript(): boolean {
    return this.#tree.draft.form.script !== null
  }

  /** Removes nodes, and selects their neighbour. */
  #take(range: NodeRange): CopiedNodes {
    const { children } = range.parent
    const neighbour = children[range.index + range.nodes.length] ?? children[range.index - 1] ?? range.parent
    const taken = cut(range)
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

  #insertScenario(scenario: ScenarioForm, code: CodeForm): void {
    const { form, place } = this.#tree.draft
    this.#selectScenario(insertScenario(form, place + 1, scenario))
    carryScenarioCode(code, form, form.scenarios[place + 1]!)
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
