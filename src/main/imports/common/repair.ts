import { stepsIn } from '../../../shared/task/steps/flow.ts'
import { parseTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { Gap } from '../../../shared/task/import-record.ts'
import type { Problem } from '../../../shared/errors.ts'
import type { FlowPart, StepSpec, TaskSpec } from '../../../shared/task/task.ts'
import { noteRefused } from './assemble.ts'
import { onlySteps } from './flow-parts.ts'
import type { ImportNotes } from './notes.ts'

/** A task before it is validated. */
export type Draft = Omit<Partial<TaskSpec>, 'steps' | 'flow' | 'data' | 'transport'> & {
  steps: StepSpec[]
  flow?: FlowPart[]
  data?: object
  transport?: Partial<TaskSpec['transport']>
}

const MAX_ATTEMPTS = 200
/** Without any other field, the same is written and judged. */
const GAP_OF_FIELD: Record<string, Gap> = {
  thresholds: 'verdict',
  flow: 'write',
  code: 'write',
  data: 'write',
  vars: 'write',
  draw: 'write',
  headers: 'write',
}

/**
 * Leaves out whatever a task cannot hold, and reports it, so that one odd request does not stop an import. Null if no
 * request is left.
 */
export function repaired(draft: Draft, notes: ImportNotes): Draft | null {
  let current = draft
  for (let attempt = 0; attempt < MAX_ATTEMPTS && current.steps.length > 0; attempt += 1) {
    const parsed = parseTaskSpec(written(current))
    if (parsed.ok) return current
    current = without(current, parsed.problems[0]!, notes)
  }
  return null
}

/** Simplifies a draft: a single step becomes a plain request if possible, and a redundant flow is left out. */
export function written({ steps, flow, ...task }: Draft): object {
  const [first, ...others] = steps
  const { name: _, request, checks, onFailure, ...more } = first ?? { name: '', request: undefined }
  const needsUsers =
    onFailure === 'stop-user' ||
    task.cookies === 'user' ||
    task.pacing !== undefined ||
    task.transport?.connectionScope === 'user'
  const isAlone = others.length === 0 && Object.keys(more).length === 0 && !needsUsers && task.code === undefined
  // Only a step can fail without ending its iteration.
  const limitsStops = task.thresholds?.some((one) => one.startsWith('stopped')) === true
  if (isAlone && !limitsStops && (flow === undefined || flow.every((part) => typeof part === 'string'))) {
    const { cookies: __, ...rest } = task
    return { ...rest, request, ...(checks === undefined ? {} : { checks }) }
  }
  const inOrder = steps.flatMap(({ name, once }) => (once === undefined ? [name] : []))
  const isPlain = flow === undefined || JSON.stringify(flow) === JSON.stringify(inOrder)
  return { ...task, steps, ...(isPlain ? {} : { flow }) }
}

function without(draft: Draft, { path, message }: Problem, notes: ImportNotes): Draft {
  const [, index, part, key] =
    /^steps\[(\d+)\](?:\.(extract|checks|thinkTime)(?:\.([\w-]+)|\[(\d+)\])?)?/.exec(path) ?? []
  const step = draft.steps[Number(index ?? 0)]!
  if (index === undefined && !/^(?:request|checks)\b/.test(path)) return withoutField(draft, path, message, notes)
  if (part === undefined) {
    noteRefused(step, message, notes)
    const steps = draft.steps.filter((one) => one !== step)
    const flow = draft.flow && onlySteps(draft.flow, new Set(steps.map(({ name }) => name)))
    return { ...draft, steps, ...(flow === undefined ? {} : { flow }) }
  }
  const gap = part === 'checks' ? 'verdict' : part === 'extract' ? 'write' : undefined
  notes.skip({ what: `${step.name}: ${key ?? part}`, gap, step: step.name }, 'refused', { why: message })
  const { [part as 'checks']: _, ...others } = step
  const extract =
    part === 'extract' && key !== undefined
      ? { extract: Object.fromEntries(Object.entries(step.extract ?? {}).filter(([name]) => name !== key)) }
      : {}
  return { ...draft, steps: draft.steps.map((one) => (one === step ? { ...others, ...extract } : one)) }
}

function withoutField(draft: Draft, path: string, message: Problem['message'], notes: ImportNotes): Draft {
  const [field = ''] = /^\w+/.exec(path) ?? []
  const looser = field === 'flow' && draft.flow !== undefined ? withoutFirstCondition(draft.flow) : null
  if (looser !== null) {
    notes.skip(looser.condition, 'condition')
    return { ...draft, flow: looser.flow }
  }
  notes.skip({ what: path, gap: GAP_OF_FIELD[field] }, 'refused', { why: message })
  if (field === 'load') return { ...draft, load: { connections: 1, requests: 1 } }
  const { [field as 'flow']: _, ...others } = draft
  // Without its flow, a task sends each step once.
  const steps =
    field === 'flow' ? draft.steps.filter(({ name }) => stepsIn(draft.flow ?? []).includes(name)) : draft.steps
  return { ...others, steps }
}

/** Removes the first top-level condition, because an iteration has to send a request. Null if there is none. */
function withoutFirstCondition(flow: readonly FlowPart[]): { flow: FlowPart[]; condition: string } | null {
  const at = flow.findIndex((part) => typeof part === 'object' && ('if' in part || 'choose' in part))
  const block = flow[at]
  if (typeof block !== 'object' || !('if' in block || 'choose' in block)) return null
  const [first] = 'choose' in block ? block.choose.filter((choice) => choice.do.length > 0) : [block]
  return {
    flow: [...flow.slice(0, at), ...(first?.do ?? []), ...flow.slice(at + 1)],
    condition: 'if' in block ? block.if : 'choose',
  }
}
