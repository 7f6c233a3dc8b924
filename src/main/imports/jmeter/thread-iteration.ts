import type { PlanElement } from './plan.ts'
import { controlOf } from './controls.ts'
import { allIn, contentOf, controllerOf, type ThreadNode, type TreeParts } from './thread-tree.ts'
import { Usage } from './thread-usage.ts'

/** What becomes one iteration of the task. */
export interface ThreadIteration {
  nodes: ThreadNode[]
  /** How many of them one iteration of the thread group has. */
  loops: number
  isEndless: boolean
}

/**
 * The rounds of an endless loop, or of a loop around all requests, become the iterations. What precedes the loop is then
 * executed once per user.
 */
export function iterationOf(group: PlanElement, all: readonly ThreadNode[], parts: TreeParts): ThreadIteration {
  const { values, notes } = parts
  const usage = new Usage(all, parts)
  const isIdle = (node: ThreadNode): boolean =>
    node.kind === 'set' && node.setter.names.every((name) => usage.of(name).reads.length === 0)
  const opened = (nodes: readonly ThreadNode[]): ThreadNode[] =>
    nodes.flatMap((node) =>
      isOfType(node, /^(?:Generic|Recording|TestFragment|Include)Controller$/) ? opened(contentOf(node)) : [node],
    )
  const nodes = opened(all)
  const loops = group.properties.inner('ThreadGroup.main_controller')?.text('LoopController.loops') ?? ''
  const isOneLoop = values.fixed(loops)?.trim() === '1'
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
    if (control.does !== 'repeat' || control.min !== control.max || control.max === 1) continue
    const isOnly = at === nodes.length - 1 && before.every(({ kind }) => kind === 'set')
    const hasState = allIn(nodes).some((one) => (one.kind === 'set' && !isIdle(one)) || isOfType(one, /^OnceOnly/))
    if (isOnly && (isOneLoop || !hasState)) return { nodes: rounds, loops: control.max, isEndless: false }
  }
  return { nodes, loops: 1, isEndless: false }
}

export function isOfType(node: ThreadNode, types: RegExp): node is Extract<ThreadNode, { kind: 'controller' }> {
  return node.kind === 'controller' && types.test(node.element.type) && node.branches.length > 0
}

function stopsThread(node: ThreadNode): boolean {
  if (node.kind !== 'set' || node.setter.source !== 'file') return false
  const { properties } = node.setter.element
  return !properties.flag('recycle', true) && properties.flag('stopThread')
}
