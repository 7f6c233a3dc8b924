import type { Js } from './js-text.ts'
import type { FreshNames, Needs } from './needs.ts'
import { shownNodes } from './shown-values.ts'
import { allNodes, type NodeOf, type Statement } from './syntax.ts'

export interface Local extends Js {
  /** The type to which assigned values are converted. */
  declared?: string | undefined
  /** It is assigned without a declaration, so it may not exist yet. */
  isLoose?: boolean
  /** An assignment to it stands above the place that is being written. */
  isAssigned?: boolean
  isOfLoop?: boolean
  isFinal?: boolean | undefined
  isCaught?: boolean
}

/** The names that are assigned in a part of a script, once for each assignment. */
export function assignedNames(part: object): string[] {
  return allNodes(part).flatMap((node) =>
    (node.kind === 'assign' || node.kind === 'update') && node.target.kind === 'name' ? [node.target.name] : [],
  )
}

function capturedNames(closure: NodeOf<'closure'>): string[] {
  const nodes = allNodes(closure)
  const own = [
    ...(closure.parameters ?? []),
    ...nodes.flatMap((node) => (node.kind === 'declare' ? node.variables : [])),
  ]
  return nodes.flatMap((node) =>
    node.kind === 'name' && !own.some(({ name }) => name === node.name) ? [node.name] : [],
  )
}

/** The variables of a script at the place that is being written. */
export class Scopes {
  /** The loose variables that certainly have a value here. */
  certain = new Set<Local>()
  /** Whether the script can end well without having executed this place. */
  isOptional = false
  /** The names that closures use from outside. */
  readonly captured: ReadonlySet<string>
  /** The nodes whose values are only shown, in a log or as the message of a failure. */
  readonly shown: ReadonlySet<object>
  readonly methodNames = new Set<string>()
  /** The first has the loose variables of the script. */
  private frames = [new Map<string, Local>()]
  private readonly assignments: Map<string, string[]>
  private readonly needs: Needs
  private readonly names: FreshNames

  constructor(body: Statement[], needs: Needs, names: FreshNames) {
    this.assignments = Map.groupBy(assignedNames(body), (name) => name)
    this.captured = new Set(
      allNodes(body)
        .filter((node) => node.kind === 'closure')
        .flatMap(capturedNames),
    )
    this.shown = shownNodes(body)
    this.needs = needs
    this.names = names
  }

  /** Counts for all variables of that name, without their declarations. */
  timesAssigned(name: string): number {
    return this.assignments.get(name)?.length ?? 0
  }

  find(name: string): Local | undefined {
    return this.frames.findLast((frame) => frame.has(name))?.get(name)
  }

  isOutermost(): boolean {
    return this.frames.length === 2
  }

  inThisBlock(name: string): Local | undefined {
    return this.frames.at(-1)!.get(name)
  }

  /** A variable that hides another is renamed, because in JavaScript it would do so from the start of its block. */
  declare(name: string, facts: Partial<Local>, isParameter = false): Local {
    const collides =
      this.needs.reserved.has(name) || this.methodNames.has(name) || (!isParameter && this.find(name) !== undefined)
    const local = { ...facts, operator: undefined, code: collides ? this.names.like(name) : name }
    this.frames.at(-1)!.set(name, local)
    return local
  }

  block<Result>(write: () => Result, seesDeclared = true): Result {
    const outer = this.frames
    this.frames = [...(seesDeclared ? outer : outer.slice(0, 1)), new Map<string, Local>()]
    const result = write()
    this.frames = outer
    return result
  }

  /** For code that may not be executed. */
  branch<Result>(write: () => Result): Result {
    const { certain, isOptional } = this
    this.certain = new Set(certain)
    this.isOptional = true
    try {
      return write()
    } finally {
      this.certain = certain
      this.isOptional = isOptional
    }
  }
}
