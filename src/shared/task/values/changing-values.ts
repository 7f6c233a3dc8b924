import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/code.ts'
import { joinPath } from '../../plain-input.ts'
import { hasStepCode } from '../code.ts'
import { adaptersOf, hasWord, settableBy } from '../code/code-mentions.ts'
import { drawTemplates } from '../draw.ts'
import { variablesOf } from '../expressions/template-text.ts'
import { hostPart } from '../request/url-host.ts'
import { scopedName } from './setup-variables.ts'
import { variablesNamed } from './template-problems.ts'
import type { Workload } from '../workload.ts'

/**
 * `{{vars.NAME}}` and `{{env.NAME}}` have the value that code has given that name. So those that code may change are kept
 * for each user, like extracted values. The others stay constants. An import keeps the variables of its own tool.
 */

/** The scopes of code in which a value takes the place of the written one, by precedence. The last one starts with it. */
const SCOPES_OF = { env: ['local', 'environment'], vars: ['local', 'environment', 'collection'] } as const

export interface WrittenValue {
  kind: keyof typeof SCOPES_OF
  name: string
}

/** The name of its place among the values of a user. No name in a task can begin like this. */
export function placeNameOf({ kind, name }: WrittenValue): string {
  return `:${kind}.${name}`
}

/** The inverse of {@link placeNameOf}; null for other names. */
export function writtenValueAt(placeName: string): WrittenValue | null {
  const [, kind, name] = /^:(vars|env)\.(.*)$/s.exec(placeName) ?? []
  return name === undefined ? null : { kind: kind as WrittenValue['kind'], name }
}

/** In a teardown, only the `setupValues` tell of the code of the setup. */
export function changingValues(spec: Workload): WrittenValue[] {
  const { steps = [], setupValues = {} } = spec
  if ((!hasStepCode(spec) && Object.keys(setupValues).length === 0) || adaptersOf(spec).length > 0) return []
  const maySet = settableBy(spec)
  const clears = hasWord(spec, 'environment.clear', 'collectionVariables.clear')
  return variablesNamed({ ...spec, steps: steps.filter(({ postman }) => postman === undefined) }).flatMap((one) => {
    if (one.kind !== 'vars' && one.kind !== 'env') return []
    const { kind, name } = one
    const isOfSetup = SCOPES_OF[kind].some((scope) => Object.hasOwn(setupValues, scopedName(name, scope)))
    return clears || isOfSetup || maySet(name) || hasWord(spec, `changes ${name}`) ? { kind, name } : []
  })
}

/**
 * Reports the values that code changes, although the task needs them before any code runs.
 * @param spec without scenarios, with the variables in its servers.
 */
export function fixedValueProblems(spec: Workload): Problem[] {
  if (adaptersOf(spec).length > 0) return []
  return fixedTexts(spec).flatMap(([path, text]) =>
    variablesOf(text).flatMap((one) => {
      if ((one.kind !== 'vars' && one.kind !== 'env') || !hasWord(spec, `changes ${one.name}`)) return []
      const { kind, name } = one
      const hint = path.endsWith('.url')
        ? msg('code.writeHost', { url: `https://{{step.${name}}}/` })
        : msg('code.rename')
      return problem(path, msg('code.fixedValue', { name, fixed: `{{${kind}.${name}}}` }), hint)
    }),
  )
}

function fixedTexts({ steps = [], draw, auth, transport }: Workload): [path: string, text: string][] {
  const own = [...steps.entries()].filter(([, { postman }]) => postman === undefined)
  const textsIn = (path: string, value: unknown): [string, string][] =>
    typeof value === 'string'
      ? [[path, value]]
      : Object.entries(value ?? {}).flatMap(([name, one]) => textsIn(joinPath(path, name), one))
  if (own.length === 0) return []
  return [
    ...own.map(([i, { request }]): [string, string] => [`steps[${i}].request.url`, hostPart(request.url)]),
    ...textsIn('draw', drawTemplates(draw)),
    ...textsIn('auth', auth?.type === 'oauth2' ? auth : null),
    ...textsIn('transport', transport),
  ]
}
