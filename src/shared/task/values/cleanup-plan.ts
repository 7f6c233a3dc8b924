import { namesSetBy } from '../code/code-mentions.ts'
import { flowCode } from '../code.ts'
import { fieldOwner } from '../expressions/field-names.ts'
import { parseExtraction } from '../expressions/extraction.ts'
import type { FlowBlock, FlowPart, StepSpec, TaskSpec } from '../task.ts'
import { variablesNamed } from './template-problems.ts'
import { providedValues, stepValueUses } from '../steps/code-values.ts'
import { assignedValues, blocksIn, listName, listsIn, stepsIn } from '../steps/flow.ts'
import { lastingValues } from '../steps/steps.ts'

/** What the steps with `cleanup` depend on. A value is named without its fields: `item` stands for `item.id`. */

export interface CleanupStep {
  /** The values that tell what it removes. */
  uses: string[]
  /** Those of them that each iteration has to provide anew. */
  fresh: string[]
  /** The indexes of the steps in its branch of a random choice, or else of all repeated steps. */
  neighbours: number[]
}

export interface CleanupPlan {
  /** By the index of the step. */
  steps: Map<number, CleanupStep>
  /** The values that each step replaces. The parts of the flow with code follow the steps. */
  replaced: string[][]
  /** The values that cleanup steps use, and those from which the flow makes them. */
  needed: Set<string>
}

type Spec = Pick<TaskSpec, 'flow' | 'code'> & { steps: StepSpec[] }

export function cleanupPlan({ steps, flow, code }: Spec): CleanupPlan {
  const replaced = [
    ...steps.map((step) => (step.once === undefined ? replacedBy(step) : [])),
    ...flowCode({ flow }).map(({ place: _, ...action }) => namesSetBy({ flow: [action] })),
  ]
  const once = steps.filter((step) => step.once !== undefined)
  const lasting = [
    ...lastingValues(steps),
    ...namesSetBy({ steps: once, ...(code?.shared && { code: { shared: code.shared } }) }),
  ]
  const provided = [...replaced.flat(), ...providedValues({ steps, flow })]
  const usedBy = (request: StepSpec['request'], own: readonly string[]): string[] =>
    variablesNamed({ request })
      .flatMap((one) => ('name' in one && (one.kind === 'step' || provided.includes(one.name)) ? one.name : []))
      .map(fieldOwner)
      .filter((name) => !own.includes(name))
  const isFresh = (name: string): boolean => !lasting.includes(name)
  const planned = new Map<number, CleanupStep>()
  for (const [i, step] of steps.entries()) {
    if (step.cleanup !== true) continue
    const own = step.before === undefined ? [] : namesSetBy({ steps: [{ ...step, after: '' }] })
    // Headers hold tokens and ETags, which later steps renew, unless nothing else names the record.
    const outsideHeaders = usedBy({ ...step.request, headers: {} }, own)
    const uses = outsideHeaders.some(isFresh) ? outsideHeaders : usedBy(step.request, own)
    const names = flow && branchesWith(step.name, flow).flatMap(stepsIn)
    const neighbours = steps.flatMap((one, at) => ((names?.includes(one.name) ?? one.once === undefined) ? at : []))
    // A path names the record, also if the login has a value of the same name.
    const inPath = usedBy({ method: 'GET', url: step.request.url.split('?')[0]!, headers: {} }, own)
    const fresh = uses.some(isFresh) ? uses.filter(isFresh) : inPath.filter((name) => replaced.flat().includes(name))
    planned.set(i, { uses, fresh, neighbours })
    replaced[i] = replaced[i]!.filter((name) => !uses.includes(name))
  }
  const needed = new Set([...planned.values()].flatMap(({ uses }) => uses))
  for (const name of needed)
    for (const block of blocksIn(flow))
      if (valueWrittenBy(block) === name) for (const source of valuesReadBy(block)) needed.add(source)
  return { steps: planned, replaced, needed }
}

function replacedBy(step: StepSpec): string[] {
  const extracted = Object.entries(step.extract ?? {}).flatMap(([name, text]) => {
    const parsed = parseExtraction(text)
    return parsed.ok && parsed.extraction.keeps ? [] : fieldOwner(name)
  })
  return [...extracted, ...namesSetBy({ steps: [step] })]
}

/** For each place of a step in a flow: the innermost branch of a random choice around it, or else the flow. */
function branchesWith(name: string, parts: FlowPart[], branch = parts): FlowPart[][] {
  return parts.flatMap((part) => {
    if (typeof part === 'string') return part === name ? [branch] : []
    return listsIn(part).flatMap((list) => branchesWith(name, list, 'choose' in part ? list : branch))
  })
}

/** The values that a block reads itself, without the parts in it. */
export function valuesReadBy(block: FlowBlock): string[] {
  const alone = { ...block, do: [], else: [], choose: [] }
  return stepValueUses({ flow: [alone] }).map(({ name }) => name)
}

/** The value that a block sets, extends or goes through. */
export function valueWrittenBy(block: FlowBlock): string | undefined {
  if ('append' in block) return listName(block.append)
  if ('forEach' in block) return block.as
  return listsIn(block).length === 0 ? assignedValues([block])[0] : undefined
}
