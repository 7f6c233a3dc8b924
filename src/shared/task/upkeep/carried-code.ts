import { isSame } from '../../plain-input.ts'
import { defined } from '../../records.ts'
import { textOfCode } from '../code-parts.ts'
import {
  flowCode,
  textOfInitial,
  VARIABLE_SCOPES,
  type Code,
  type CodeSpec,
  type StepCode,
  type WithCode,
} from '../code.ts'
import { nextName } from '../next-name.ts'

type Step = NonNullable<WithCode['steps']>[number]
type Variables = NonNullable<CodeSpec['variables']>

interface CarriedCode {
  /** With the new names of their groups. */
  steps: Step[]
  /** What they execute of the code that they come from. */
  used: CodeSpec | undefined
  /** The fields that change in the new place. @param adapt is applied to the variables that come along. */
  added: (adapt: <T>(values: T) => T) => CodeSpec
  values: { group: 'code'; name: string; outcome: 'added' | 'kept' }[]
}

/**
 * What the code of some steps needs in a new place: their groups, the variables that they mention, and the shared
 * functions and modules. Code for every step stays behind, like common headers.
 */
export function codeToCarry({ steps = [], flow }: WithCode, from: CodeSpec, to: CodeSpec): CarriedCode {
  const used = usedCode({ steps, flow }, from)
  const values: CarriedCode['values'] = []
  /** Those that the new place lacks. Scripts name them, so they cannot get other names. */
  const lacking = <T>(wanted: Record<string, T> = {}, there: Record<string, T | undefined> = {}): Record<string, T> => {
    const differing = Object.entries(wanted).filter(([name, one]) => !isSame(one, there[name]))
    for (const [name] of differing)
      values.push({ group: 'code', name, outcome: there[name] === undefined ? 'added' : 'kept' })
    return Object.fromEntries(differing.filter(([name]) => there[name] === undefined))
  }
  const { shared } = lacking(defined<Record<string, Code>>({ shared: used?.shared }), { shared: to.shared })
  const modules = lacking(used?.modules, to.modules)
  const scopes = VARIABLE_SCOPES.map(
    (scope) => [scope, lacking(used?.variables?.[scope], to.variables?.[scope])] as const,
  )
  const groups = { ...to.groups }
  const names = new Map(Object.entries(used?.groups ?? {}).map(([name, code]) => [name, groupWith(code, name, groups)]))
  return {
    steps: steps.map((step) => ({
      ...step,
      ...(step.groups && { groups: step.groups.map((one) => names.get(one) ?? one) }),
    })),
    used,
    values,
    added: (adapt) => {
      const more = scopes.filter(([, some]) => hasAny(some))
      const variables = more.map(([scope, some]) => [scope, { ...to.variables?.[scope], ...adapt(some) }] as const)
      return {
        ...(shared !== undefined && { shared }),
        ...(hasAny(modules) && { modules: { ...to.modules, ...modules } }),
        ...(!isSame(groups, to.groups ?? {}) && { groups }),
        ...(more.length > 0 && { variables: { ...to.variables, ...Object.fromEntries(variables) } }),
      }
    },
  }
}

function usedCode({ steps = [], flow }: WithCode, from: CodeSpec): CodeSpec | undefined {
  const groups = Object.entries(from.groups ?? {}).filter(([name]) => steps.some((step) => step.groups?.includes(name)))
  const holders: StepCode[] = [
    ...steps,
    ...groups.map(([, code]) => code),
    ...flowCode({ flow }).map(({ code }) => ({ before: code })),
  ]
  const isScripted = holders.some(({ before, after }) => isWritten(before) || isWritten(after))
  if (!isScripted && groups.length === 0 && steps.every(({ postman }) => postman === undefined)) return undefined
  return defined<CodeSpec>({
    groups: Object.fromEntries(groups),
    shared: isScripted && isWritten(from.shared) ? from.shared : undefined,
    modules: isScripted ? from.modules : undefined,
    variables: mentioned(from.variables ?? {}, JSON.stringify([holders, from.shared])),
  })
}

function mentioned(variables: Variables, text: string): Variables {
  const all = Object.values(variables).flatMap((scope) => Object.entries(scope))
  const found = new Set(all.filter(([name]) => text.includes(JSON.stringify(name).slice(1, -1))))
  // A value can name further variables.
  for (const [, value] of found) for (const other of all) if (textOfInitial(value).includes(other[0])) found.add(other)
  const names = new Set([...found].map(([name]) => name))
  return Object.fromEntries(
    Object.entries(variables).map(([scope, values]) => [
      scope,
      Object.fromEntries(Object.entries(values).filter(([name]) => names.has(name))),
    ]),
  )
}

/** The name of a group with this code, which is added if need be. One of the same name with other code stays as it is. */
function groupWith(code: StepCode, wanted: string, groups: Record<string, StepCode>): string {
  const known = Object.keys(groups).filter((name) => isSame(groups[name], code))
  const same = known.find((name) => name === wanted) ?? known.find((name) => name.startsWith(`${wanted} `))
  const name = same ?? (Object.hasOwn(groups, wanted) ? nextName(wanted, Object.keys(groups)) : wanted)
  groups[name] = code
  return name
}

function isWritten(code: Code | undefined): boolean {
  return code !== undefined && textOfCode(code)?.trim() !== ''
}

function hasAny(values: object): boolean {
  return Object.keys(values).length > 0
}
