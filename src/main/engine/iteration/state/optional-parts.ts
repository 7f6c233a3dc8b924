import { isSame } from '../../../../shared/plain-input.ts'
import { variablesOf } from '../../../../shared/task/expressions/template-text.ts'
import { valuesOfAuth } from '../../../../shared/task/values/used-values.ts'
import { awaitingOfAuth, awaitingOfHeader, type Sending } from '../../../../shared/task/users/awaited-values.ts'
import { codeValues } from '../../../../shared/task/steps/code-values.ts'
import type { CompiledRequest } from '../../transport/common/compiled-request.ts'
import type { UserValues } from './user-values.ts'
import type { StepsWorkload } from '../../../../shared/task/workload.ts'

/** The parts of a request that are left out until a step, the flow or code has provided their values. */

export interface OptionalPart {
  /** Null: the `auth` of the task. */
  header: string | null
  /** Indexes of the values. */
  needs: number[]
  /** Those of them that count only if code has set them. */
  ofCode: number[]
}

export interface RequestVariant {
  request: CompiledRequest
  /** The request as binary text, if it is always the same. */
  text: string
  leftOut?: readonly OptionalPart['header'][]
}

export interface AwaitedParts {
  /** By step. */
  auth: Sending[]
  /** The names of the values that users keep for these parts. */
  kept: string[]
  optionalIn(step: number, placeOf: (name: string) => number): OptionalPart[]
}

/** `spec.headers` has only the headers for all steps that may have to wait. See `withCommonHeaders`. */
export function awaitedParts(spec: StepsWorkload): AwaitedParts {
  const auth = { header: null, names: valuesOfAuth(spec.auth), ...awaitingOfAuth(spec) }
  const headers = Object.entries(spec.headers ?? {}).map(([header, value]) => {
    const { sendings, ...awaiting } = awaitingOfHeader(spec, [header, value], codeValues(spec))
    const names = [value]
      .flat()
      .flatMap(variablesOf)
      .flatMap((one) => (one.kind === 'step' ? one.name : []))
    const has = spec.steps.map(({ request }) => isSame(request.headers[header], value))
    return { header, names, ...awaiting, sendings: sendings.map((sending, i) => (has[i]! ? sending : 'never')) }
  })
  const all = [...headers, auth]
  return {
    auth: auth.sendings,
    kept: all.flatMap(({ kept }) => kept),
    optionalIn: (step, placeOf) =>
      all
        .filter(({ sendings }) => sendings[step] === 'sometimes')
        .map(({ header, names, ofCode }) => ({
          header,
          needs: names.map(placeOf),
          ofCode: ofCode[step]!.map(placeOf),
        })),
  }
}

function isLeftOut({ needs, ofCode }: OptionalPart, values: UserValues): boolean {
  return needs.some((place) => values.get(place) === null) || ofCode.some((place) => !values.isOfCode(place))
}

/** Returns a function that gives the request for the values of an iteration, or undefined if it is complete. */
export function compileVariants(
  parts: readonly OptionalPart[],
  compile: (leftOut: readonly OptionalPart['header'][]) => RequestVariant,
): ((values: UserValues) => RequestVariant | undefined) | undefined {
  if (parts.length === 0) return undefined
  const variants = new Map<string, RequestVariant>()
  return (values) => {
    const isMissing = (part: OptionalPart): boolean => isLeftOut(part, values)
    if (!parts.some(isMissing)) return undefined
    const leftOut = parts.filter(isMissing).map(({ header }) => header)
    const key = `${leftOut.length} ${leftOut.join()}`
    if (!variants.has(key)) variants.set(key, { ...compile(leftOut), leftOut })
    return variants.get(key)
  }
}
