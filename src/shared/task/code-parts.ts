import { joinPath } from '../plain-input.ts'
import { isRecord, ofEach } from '../records.ts'
import { hasStepCode, mapFlowCode, type CodeSpec, type WithCode } from './code.ts'

/** Finds and replaces the scripts and the variables of code in a task, which need not be valid yet. */

type Fields = Record<string, unknown>

export interface ScriptPlace {
  /** As in problems: `scenarios.buy.steps[2].before`. */
  path: string
  /** Like `path`, but a scenario has its index, as in `large-texts.ts`. */
  indexed: string
}

/** Applies a change to every script of a task and its scenarios. Each is a text or a file, if it is valid. */
export function mapScripts<T extends object>(task: T, change: (code: unknown, place: ScriptPlace) => unknown): T {
  return mapWorkloads(task, (workload, scenario) => {
    const changed = (code: unknown, path: string): unknown =>
      change(code, { path: scenario.path + path, indexed: scenario.indexed + path })
    const sides = (holder: unknown, path: string, names = ['before', 'after']): unknown =>
      isRecord(holder)
        ? ofEach(holder, (code, name) =>
            names.includes(name) && code !== undefined ? changed(code, `${path}.${name}`) : code,
          )
        : holder
    const ofTask = (code: unknown): unknown => {
      if (!isRecord(code) || 'file' in code) return changed(code, 'code.shared')
      const groups = isRecord(code['groups'])
        ? { groups: ofEach(code['groups'], (group, name) => sides(group, joinPath('code.groups', name))) }
        : {}
      const modules = isRecord(code['modules'])
        ? { modules: ofEach(code['modules'], (one, name) => changed(one, joinPath('code.modules', name))) }
        : {}
      return sides({ ...code, ...groups, ...modules }, 'code', ['shared', 'before', 'after'])
    }
    const { code, steps, flow } = workload
    return {
      ...workload,
      ...(code !== undefined && { code: ofTask(code) }),
      ...(Array.isArray(steps) && { steps: steps.map((step, i) => sides(step, `steps[${i}]`)) }),
      ...(flow !== undefined && { flow: mapFlowCode(flow, (action, path) => sides(action, path, ['code'])) }),
    }
  })
}

export function scriptsIn(task: object): (ScriptPlace & { code: unknown })[] {
  const found: (ScriptPlace & { code: unknown })[] = []
  mapScripts(task, (code, place) => found.push({ ...place, code }))
  return found
}

/** Undefined for a file that is not read, and for a text that is stored apart. */
export function textOfCode(code: unknown): string | undefined {
  const text = isRecord(code) ? code['text'] : code
  return typeof text === 'string' ? text : undefined
}

/** Applies a change to the JavaScript of every script. */
export function mapScriptTexts<T extends object>(task: T, change: (text: string) => string): T {
  return mapScripts(task, (code) => {
    const text = textOfCode(code)
    return text === undefined ? code : isRecord(code) ? { ...code, text: change(text) } : change(text)
  })
}

/** The name of a file of code that still has to be read. */
export function unreadFileOf(code: unknown): string | undefined {
  return isRecord(code) && typeof code['file'] === 'string' && code['text'] === undefined ? code['file'] : undefined
}

export interface VariablePlace {
  path: string
  scope: string
  name: string
}

/** Applies a change to the value of every entry in `code.variables`. Its type stays. */
export function mapCodeVariables<T extends object>(task: T, change: (value: unknown, at: VariablePlace) => unknown): T {
  return mapWorkloads(task, (workload, scenario) => {
    const { code } = workload
    if (!isRecord(code) || !isRecord(code['variables'])) return workload
    const ofScope = (values: unknown, scope: string): unknown =>
      isRecord(values)
        ? ofEach(values, (one, name) => {
            const at = { path: joinPath(`${scenario.path}code.variables.${scope}`, name), scope, name }
            return isRecord(one) ? { ...one, value: change(one['value'], at) } : change(one, at)
          })
        : values
    return { ...workload, code: { ...code, variables: ofEach(code['variables'], ofScope) } }
  })
}

/** The entries of `code.variables` that are texts. They are templates. */
export function variableTextsIn(task: object): (VariablePlace & { text: string })[] {
  const found: (VariablePlace & { text: string })[] = []
  mapCodeVariables(task, (text, at) => typeof text === 'string' && found.push({ ...at, text }))
  return found
}

/** A scenario with the code that it inherits from its task. */
export function withInheritedCode<T extends WithCode>(scenario: T, { code }: WithCode): T {
  return code === undefined ? scenario : { ...scenario, code: { ...code, ...scenario.code } }
}

/** Sets fields of `code` in a task, or in those of its scenarios that have code. */
export function withCodeFields<T extends WithCode>(task: T, fieldsOf: (code: CodeSpec) => CodeSpec): T {
  const changed = <Part extends WithCode>(part: Part): Part => {
    const whole = withInheritedCode(part, task)
    const fields = hasStepCode(whole) ? fieldsOf(whole.code ?? {}) : {}
    return Object.keys(fields).length === 0 ? part : { ...part, code: { ...part.code, ...fields } }
  }
  return task.scenarios === undefined ? changed(task) : { ...task, scenarios: ofEach(task.scenarios, changed) }
}

/** @param change gets the start of the paths in a scenario. */
function mapWorkloads<T extends object>(task: T, change: (workload: Fields, scenario: ScriptPlace) => Fields): T {
  const changed = change(task as Fields, { path: '', indexed: '' })
  const { scenarios } = changed
  if (!isRecord(scenarios)) return changed as T
  const entries = Object.entries(scenarios).map(([name, one], i): [string, unknown] => [
    name,
    isRecord(one) ? change(one, { path: `${joinPath('scenarios', name)}.`, indexed: `scenarios.${i}.` }) : one,
  ])
  return { ...changed, scenarios: Object.fromEntries(entries) } as T
}
