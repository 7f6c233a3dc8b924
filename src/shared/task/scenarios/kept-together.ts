import { JMETER_ADAPTER } from '../code-modules.ts'
import { adaptersOf, hasWord, usedByCode, type Scripted } from '../code/code-mentions.ts'
import { OPAQUE } from '../code/code-uses.ts'
import { ANY_NAME } from '../code/shared-uses.ts'
import { queueUses } from '../steps/with-others.ts'
import type { TaskSpec } from '../task.ts'
import { workloadsIn } from './scenarios.ts'

/** What of a task has to stay on one node, because its users pass values to each other through that node's memory. */
export interface KeptTogether {
  /** By name; '' for a task without scenarios. */
  scenarios: string[]
  /** The teardown reads what they change, so it has to be the node that executes it. */
  isForTeardown: boolean
}

/** The scenarios that use a queue, change shared values during the load, or read such values. */
export function keptTogether(task: TaskSpec): KeptTogether {
  const workloads = workloadsIn(task).map(({ name, spec }) => {
    const { steps = [], flow: _, ...rest } = spec
    const ofLoad = steps.filter(({ once }) => once !== 'setup' && once !== 'teardown')
    const ofTeardown = steps.filter(({ once }) => once === 'teardown')
    const isJMeter = adaptersOf(spec).includes(JMETER_ADAPTER)
    return {
      name,
      hasQueues: queueUses(spec).length > 0,
      load: sharedUses({ ...spec, steps: ofLoad }, isJMeter),
      teardown: sharedUses({ ...rest, steps: ofTeardown }, isJMeter),
    }
  })
  const changed = workloads.flatMap(({ load }) => load.set)
  const readsChanged = ({ get }: SharedUses): boolean =>
    get.some((one) => changed.some((other) => mayMatch(one, other)))
  return {
    scenarios: workloads
      .filter(({ hasQueues, load }) => hasQueues || load.set.length > 0 || readsChanged(load))
      .map(({ name }) => name),
    isForTeardown: workloads.some(({ teardown }) => readsChanged(teardown)),
  }
}

/** Names as `KIND NAME`. JMeter's properties are values like those of `pm.shared`; its counters are not. */
type SharedUses = Record<'get' | 'set', string[]>

function sharedUses(workload: Scripted, isJMeter: boolean): SharedUses {
  const uses: SharedUses = { get: [], set: [] }
  if (workload.steps?.length === 0 && workload.flow === undefined) return uses
  const reached: Scripted = { ...workload, onlyReached: true }
  for (const use of usedByCode(reached, 'shared')) {
    const [, ofJMeter, does, name] = /^(jmeter )?(get|set) (.*)$/s.exec(use)!
    if (ofJMeter === undefined || isJMeter) uses[does as 'get' | 'set'].push(ofJMeter ? name! : `property ${name}`)
  }
  if (hasWord(reached, OPAQUE)) uses.get.push(`property ${ANY_NAME}`)
  return uses
}

function mayMatch(one: string, other: string): boolean {
  const isAnyOf = (any: string, name: string): boolean => any.endsWith(ANY_NAME) && name.startsWith(any.slice(0, -1))
  return one === other || isAnyOf(one, other) || isAnyOf(other, one)
}
