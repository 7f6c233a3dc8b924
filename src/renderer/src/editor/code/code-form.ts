import { defined, ofEach } from '../../../../shared/records.ts'
import type {
  Code,
  CodeSpec,
  InitialValue,
  StepCode,
  VALUE_TYPES,
  VariableScope,
} from '../../../../shared/task/code.ts'
import { deepCopy } from '../fields/deep-copy.ts'
import { byName } from '../fields/pairs.ts'

/** The code of a task or scenario as the editor holds it. A scenario has from the task each field that it lacks. */
export interface CodeForm extends Omit<CodeSpec, 'variables'> {
  variables?: Partial<Record<VariableScope, VariableRow[]>>
}

export interface VariableRow {
  name: string
  value: string
  /** `plain`: a text without a type. `literal`: a number, true, false or null without a type. */
  type: 'plain' | 'literal' | (typeof VALUE_TYPES)[number]
}

export const SIDES = ['before', 'after'] as const
export type ScriptField = 'shared' | keyof StepCode
/** A step, a group, or the code of a task or scenario. */
export type ScriptHolder = Pick<CodeSpec, ScriptField>

/** A holder of scripts, or the modules by their paths. */
export type Scripts<Field extends string> = Partial<Record<Field, Code>>

export function codeForm({ variables, ...code }: CodeSpec = {}): CodeForm {
  const rowsOf = (values: Record<string, InitialValue>): VariableRow[] => Object.entries(values).map(variableRow)
  return { ...deepCopy(code), ...(variables && { variables: ofEach(variables, rowsOf) }) }
}

function variableRow([name, value]: [string, InitialValue]): VariableRow {
  if (typeof value === 'string') return { name, value, type: 'plain' }
  return typeof value === 'object' && value !== null
    ? { name, ...value }
    : { name, value: String(value), type: 'literal' }
}

/** @param inherited the code of the task, for a scenario. An empty script switches off that of the task. */
export function codeInput(form: CodeForm, inherited: CodeForm = {}): { code?: CodeSpec } {
  const { modules, groups, variables, asText, servers } = form
  const script = (field: ScriptField): Code | undefined =>
    isWritten(form[field]) || isWritten(inherited[field]) ? form[field] : undefined
  const code = defined<CodeSpec>({
    shared: script('shared'),
    before: script('before'),
    after: script('after'),
    modules,
    groups: groups && ofEach(groups, stepCodeInput),
    variables: variables && ofEach(variables, valuesOf),
    asText,
    servers,
  })
  return Object.keys(code).length === 0 ? {} : { code }
}

function valuesOf(rows: readonly VariableRow[]): Record<string, InitialValue> {
  return byName(rows.filter(({ name }) => name !== '').map((row) => [row.name, initialValue(row)]))
}

function initialValue({ value, type }: VariableRow): InitialValue {
  if (type !== 'plain' && type !== 'literal') return { value, type }
  const isLiteral = type === 'literal' && /^(?:true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?)$/.test(value)
  return isLiteral ? (JSON.parse(value) as InitialValue) : value
}

/** Blank scripts are left out, so that they do not make it a task with code. */
export function stepCodeInput(holder: StepCode): StepCode {
  return Object.fromEntries(SIDES.filter((side) => isWritten(holder[side])).map((side) => [side, holder[side]]))
}

export function isWritten(code: Code | undefined): code is Code {
  return typeof code === 'string' ? code.trim() !== '' : code !== undefined
}

export function scriptText(code: Code | undefined): string {
  return typeof code === 'object' ? (code.text ?? '') : (code ?? '')
}

export function hasScripts(holder: ScriptHolder): boolean {
  return [holder.shared, holder.before, holder.after].some(isWritten)
}

/** The code that applies to the steps of a scenario, or of a task without scenarios. */
export function codeFor(task: { code: CodeForm }, scenario?: { code: CodeForm }): CodeForm {
  return { ...task.code, ...scenario?.code }
}
