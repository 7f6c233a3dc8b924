import type { ScriptSpec } from '../../../shared/task/script.ts'
import type { CompiledScript } from '../../script/compile/compiled-script.ts'
import type { Workload } from '../../../shared/task/workload.ts'

type Plan = { spec: Workload; script?: CompiledScript }

const COMMON: readonly string[] = [
  'modules',
  'files',
  'localFiles',
  'setupData',
  'sharedArrays',
] satisfies (keyof ScriptSpec)[]

/**
 * The large parts of a script are the same in all scenarios of a run. A process or thread gets them with its first plan
 * only, and keeps one copy. The sender and the receiver each have one of these objects.
 */
export class CommonParts {
  #wereSent = false
  #first: Plan | undefined

  leaveOut<T extends Plan>(plan: T): T {
    const wereSent = this.#wereSent
    this.#wereSent = true
    if (!wereSent || plan.spec.script === undefined) return plan
    return { ...plan, script: undefined, spec: { ...plan.spec, script: fieldsOf(plan, false) } }
  }

  putBack<T extends Plan>(plan: T): T {
    const first = (this.#first ??= plan)
    if (first === plan || plan.spec.script === undefined) return plan
    const script = { ...plan.spec.script, ...fieldsOf(first, true) }
    return { ...plan, script: first.script, spec: { ...plan.spec, script } }
  }
}

function fieldsOf({ spec }: Plan, areCommon: boolean): Partial<ScriptSpec> {
  return Object.fromEntries(Object.entries(spec.script ?? {}).filter(([name]) => COMMON.includes(name) === areCommon))
}
