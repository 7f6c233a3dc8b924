import { peek } from '../common/accounting.ts'
import { list, record, text, type Foreign } from '../common/foreign.ts'
import type { ImportNotes, ReadCode } from '../common/notes.ts'
import { capturesIn } from './captures.ts'
import type { ScriptData } from './data.ts'
import { splitName } from './expressions.ts'
import type { Processor } from './processor.ts'
import { ProcessorValues } from './processor-values.ts'
import { functionNames, type Scenario, type Script } from './script.ts'
import { isSocketEngine } from './socket-flow.ts'
import type { ScriptValues } from './values.ts'

/** Decides whether the processor of a script is executed. A task without code is cheaper, and every worker accepts it. */

export interface Executed {
  processor: Processor
  ofProcessor: ProcessorValues
}

interface Context {
  script: Script
  values: ScriptValues
  data: ScriptData
  given: Readonly<Record<string, string>>
  notes: ImportNotes
}

/** Returns null if no scenario calls the processor, or if it cannot be executed. */
export async function executedProcessor(context: Context, readCode: ReadCode | undefined): Promise<Executed | null> {
  const { script, values, data, notes } = context
  const written = text(script.config['processor'])
  if (written === undefined) return null
  const { functions, conditions, assigned } = peek(() => namesOf(script, values))
  const isVariable = (name: string): boolean =>
    assigned.has(name) || Object.hasOwn(record(script.config['variables']), name) || peek(() => data.has(name))
  if (functions.length === 0 && conditions.every(isVariable)) return null
  const { readProcessor } = await import('./processor.ts')
  const processor = readProcessor(values.fixed(written) ?? written, readCode, notes)
  if (processor === null) return null
  notes.take('processor', { name: processor.entry })
  for (const name of functions)
    if (!name.includes('{{') && !processor.mentions(name)) notes.skip(name, 'processor-function')
  for (const name of data.wholeFiles) notes.skip({ what: `payload: ${name} (loadAll)`, gap: 'write' }, 'unsupported')
  return { processor, ofProcessor: new ProcessorValues({ ...context, config: script.config, processor, assigned }) }
}

/**
 * The functions that the scenarios call, the conditions that may name a function, and the variables that captures and
 * loops set.
 */
function namesOf(
  { scenarios, before, after }: Script,
  values: ScriptValues,
): { functions: string[]; conditions: string[]; assigned: Set<string> } {
  const isExecuted = (one: Scenario | null): one is Scenario =>
    one !== null && (one.engine === 'http' || isSocketEngine(one.engine)) && (values.number(one.weight) ?? 1) >= 1
  const executed = [before, ...scenarios, after].filter(isExecuted)
  const ofScenarios = executed
    .filter(({ engine }) => engine === 'http')
    .flatMap(({ hooks: { onError: _, ...hooks } }) => Object.values(hooks).flat())
  const parts = executed.flatMap(({ flow }) => partsOf(flow))
  const named = (...keys: string[]): string[] =>
    parts.flatMap((part) => keys.flatMap((key) => functionNames(part[key])))
  const captured = parts.flatMap(capturesIn).map((one) => splitName(text(one['as']) ?? '').base)
  return {
    functions: [...ofScenarios, ...named('function', 'whileTrue', 'beforeRequest', 'afterResponse')],
    conditions: named('ifTrue').filter((one) => /^[A-Za-z_$][\w$]*$/.test(one)),
    assigned: new Set([...captured, ...named('loopValue', 'loopElement'), '$loopCount', '$loopElement']),
  }
}

/** The steps of a flow at any depth, and their requests, messages and responses. */
function partsOf(flow: readonly unknown[]): Foreign[] {
  return flow.flat(5).flatMap((one) => {
    const step = record(one)
    const inner = Object.values(step).map(record)
    const replies = inner.flatMap((part) => [record(part['response']), record(part['acknowledge'])])
    return [step, ...inner, ...replies, ...partsOf([...list(step['loop']), ...list(step['parallel'])])]
  })
}
