import { joinPath } from '../plain-input.ts'
import { isRecord, ofEach } from '../records.ts'
import { hasScenarios, mapScenarios, mapWrittenParts, type PartPlace } from './parts.ts'
import { hasStepCode, mapFlowCode, type CodeSpec, type WithCode } from './code.ts'

/** Finds and replaces the scripts and the variables of code in a task, which need not be valid yet. */

/** Applies a change to every script of a task and its scenarios. Each is a text or a file, if it is valid. */
export function mapScripts<T extends object>(task: T, change: (code: unknown, place: PartPlace) => unknown): T {
  return mapWrittenParts(task, (part, scenario) => {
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
    const { code, steps, flow } = part
    return {
      ...part,
      ...(code !== undefined && { code: ofTask(code) }),
      ...(Array.isArray(steps) && { steps: steps.map((step, i) => sides(step, `steps[${i}]`)) }),
      ...(flow !== undefined && { flow: mapFlowCode(flow, (action, path) => sides(action, path, ['code'])) }),
    }
  })
}

export function scriptsIn(task: object): (PartPlace & { code: unknown })[] {
  const found: (PartPlace & { code: unknown })[] = []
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
  return mapWrittenParts(task, (part, scenario) => {
    const { code } = part
    if (!isRecord(code) || !isRecord(code['variables'])) return part
    const ofScope = (values: unknown, scope: string): unknown =>
      isRecord(values)
        ? ofEach(values, (one, name) => {
            const at = { path: joinPath(`${scenario.path}code.variables.${scope}`, name), scope, name }
            return isRecord(one) ? { ...one, value: change(one['value'], at) } : change(one, at)
          })
        : values
    return { ...part, code: { ...code, variables: ofEach(code['variables'], ofScope) } }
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
  return hasScenarios(task) ? mapScenarios<T, WithCode>(task, changed) : changed(task)
}
