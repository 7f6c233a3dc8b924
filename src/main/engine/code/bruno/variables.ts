import { randomBytes } from 'node:crypto'
import { PROCESS_ENV } from '../../../../shared/task/bruno-plan.ts'
import type { Pm } from '../pm.ts'
import { refusePromise, type VariableScope } from '../variable-scopes.ts'
import { codeText } from '../variable-texts.ts'

/** Bruno's variables in the scopes of `pm`. Its runtime variables are those of `pm.variables` itself. */

type Values = Readonly<Record<string, unknown>>

const IN_BRACES = /\{\{([^}]+)\}\}/g
const DAY_MS = 86_400_000

export function nanoid(length = 21): string {
  return randomBytes(length).toString('base64url').slice(0, length)
}

const dateWithin = (ms: number): string => new Date(Date.now() + Math.random() * ms).toISOString()

/** The others are Postman's, with the same names. */
const DYNAMIC: Readonly<Record<string, (pm: Pm) => string>> = {
  $randomNanoId: () => nanoid(),
  $randomIPV4: (pm) => pm.variables.replaceIn('{{$randomIP}}'),
  $randomDateFuture: () => dateWithin(365 * DAY_MS),
  $randomDatePast: () => dateWithin(-365 * DAY_MS),
  $randomDateRecent: () => dateWithin(-DAY_MS),
}

/** The variables as one request sees them. */
export class BrunoVariables {
  readonly #pm: Pm
  readonly #folder: Values
  readonly #request: Values

  constructor(pm: Pm, folder: Values = {}, request: Values = {}) {
    this.#pm = pm
    this.#folder = folder
    this.#request = request
  }

  /** From the scope with the highest precedence; undefined if none has it. */
  find(name: string): unknown {
    const { iterationData, variables, environment, collectionVariables, globals } = this.#pm
    // An empty one stands for a variable that the machine does not have.
    if (name.startsWith(PROCESS_ENV)) return environment.get(name) || undefined
    if (iterationData.has(name)) return iterationData.get(name)
    if (variables.hasOwn(name)) return variables.get(name)
    if (Object.hasOwn(this.#request, name)) return this.#request[name]
    if (Object.hasOwn(this.#folder, name)) return this.#folder[name]
    return (environment.has(name) ? environment : collectionVariables.has(name) ? collectionVariables : globals).get(
      name,
    )
  }

  /**
   * Values are inserted as they are, and unknown names stay. Only a text is changed.
   * @param isJson dynamic values are escaped.
   */
  filled<T>(template: T, isJson = false): T {
    if (typeof template !== 'string' || !template.includes('{{')) return template
    const known = new Map<string, string>()
    const fill = (text: string): string =>
      text.replace(IN_BRACES, (written, name: string) => {
        if (/^\$\w+$/.test(name)) return isJson ? JSON.stringify(this.#dynamic(name)).slice(1, -1) : this.#dynamic(name)
        if (known.has(name)) return known.get(name)!
        // A value may name itself.
        known.set(name, written)
        const value = this.#at(name)
        if (value !== undefined)
          known.set(name, fill(typeof value === 'object' ? JSON.stringify(value) : codeText(value)))
        return known.get(name)!
      })
    return fill(template) as T
  }

  /** Also fills in the texts within lists and objects, and returns a copy of them. */
  filledValue(value: unknown): unknown {
    return typeof value === 'object' && value !== null
      ? JSON.parse(this.filled(JSON.stringify(value)))
      : this.filled(value)
  }

  /** The members of `bru` that read and write variables. */
  members(): object {
    const { variables, environment, collectionVariables, globals } = this.#pm
    return {
      ...this.#membersOf('', variables),
      ...this.#membersOf('Env', environment),
      ...this.#membersOf('Collection', collectionVariables),
      ...this.#membersOf('GlobalEnv', globals),
      getFolderVar: (name: string) => this.filledValue(this.#folder[name]),
      getRequestVar: (name: string) => this.filledValue(this.#request[name]),
      getProcessEnv: (name: string) => this.find(PROCESS_ENV + name),
      getOauth2CredentialVar: (name: string) => this.find(name),
      interpolate: (value: unknown) => this.filledValue(value),
    }
  }

  #membersOf(kind: string, scope: VariableScope): object {
    const names = (): string[] =>
      Object.keys(scope.toObject()).filter((one) => scope.hasOwn(one) && !/^(?:\$oauth2|process\.env)\./.test(one))
    return {
      [`has${kind}Var`]: (name: string) => scope.hasOwn(name),
      [`get${kind}Var`]: (name: string) => (scope.hasOwn(name) ? this.filledValue(scope.get(name)) : undefined),
      [`set${kind}Var`]: (name: unknown, value: unknown) => setLikeBruno(scope, name, value),
      [`delete${kind}Var`]: (name: string) => scope.unset(name),
      [`getAll${kind}Vars`]: () => Object.fromEntries(names().map((name) => [name, scope.get(name)])),
      [`deleteAll${kind}Vars`]: () => {
        for (const name of names()) scope.unset(name)
      },
    }
  }

  /** A name can also be a path into a value, such as `user.roles[0]`. */
  #at(name: string): unknown {
    const whole = this.find(name)
    if (whole !== undefined) return whole
    const [first = '', ...keys] = name.match(/[^.[\]'"]+/g) ?? []
    return keys.reduce((value, key) => (value as Values | undefined)?.[key], this.find(first))
  }

  #dynamic(name: string): string {
    return Object.hasOwn(DYNAMIC, name) ? DYNAMIC[name]!(this.#pm) : this.#pm.variables.replaceIn(`{{${name}}}`)
  }
}

/** Values leave Bruno's sandbox as JSON, so `undefined` removes a variable. */
export function setLikeBruno(scope: VariableScope, name: unknown, value: unknown): void {
  if (!name || !/^[\w.-]+$/.test(codeText(name)))
    throw new Error(`"${codeText(name)}" is no name of a variable; use letters, digits, "-", "_" and "."`)
  refusePromise(value, `the variable ${codeText(name)}`)
  if (value === undefined) scope.unset(name)
  else scope.set(name, typeof value === 'object' ? JSON.parse(JSON.stringify(value)) : value)
}
