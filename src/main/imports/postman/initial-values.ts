import type { InitialValue } from '../../../shared/task/code.ts'
import { secretVariableName } from '../../../shared/task/secrets/system-variables.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { taskVariableName, type DeclaredValue } from './declared.ts'
import { free } from '../common/names.ts'

/** Within the limits of `vars` and `env`. A longer text, such as a library that scripts evaluate, takes several values. */
const MAX_CHARACTERS = 32_000
const MAX_VALUES = 900

/** Puts the values that executed scripts start with into `vars`, or into `env` if they are secret or empty. */
export class InitialValues {
  readonly vars: Record<string, string> = {}
  readonly env: Record<string, string> = {}
  readonly empty: string[] = []
  readonly defaults: Record<string, string> = {}
  readonly #seen = new Set<string>()

  /** Scopes must come in the order of their precedence: the value that applies gets the plain name. */
  of(name: string, scope: string, { text, value, type, isSecret }: DeclaredValue, isSetLater: boolean): InitialValue {
    const label = this.#seen.has(name) ? `${name}_${scope}` : name
    this.#seen.add(name)
    if (value === null || (type === undefined && typeof value === 'boolean')) return value
    const isJson = typeof value === 'object'
    const template =
      text === '' && isSetLater && !isJson ? '' : this.#template(label, isJson ? JSON.stringify(value) : text, isSecret)
    const kind = type ?? (isJson ? 'json' : typeof value === 'number' ? 'auto' : undefined)
    return kind === undefined ? template : { value: template, type: kind }
  }

  #template(name: string, text: string, isSecret: boolean): string {
    const place = isSecret || text === '' || URL.parse(text)?.password ? 'env' : 'vars'
    if (Object.keys(this[place]).length >= MAX_VALUES && !isSecret) return literally(text)
    const pieces = text.toWellFormed().match(new RegExp(`[^]{1,${MAX_CHARACTERS}}`, 'gu')) ?? ['']
    const names = pieces.map((piece) => this.add(place, name, piece, isSecret))
    if (text === '') this.empty.push(...names)
    return names.map((ours) => `{{${place}.${ours}}}`).join('')
  }

  nameOf(name: string, isSecret: boolean): string {
    return isSecret ? secretVariableName(taskVariableName(name)) : taskVariableName(name)
  }

  add(place: 'vars' | 'env', name: string, text: string, isSecret: boolean): string {
    const ours = free(this.nameOf(name, isSecret), (one) => one in this.vars || one in this.env)
    this[place][ours] = text
    return ours
  }
}
