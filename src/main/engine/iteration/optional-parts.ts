import { isSame } from '../../../shared/plain-input.ts'
import { variablesOf } from '../../../shared/task/expressions/template-text.ts'
import type { StepSpec, TaskSpec } from '../../../shared/task/task.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'

/** The parts of a request that are left out until a login or code has provided their values. */

export interface OptionalPart {
  /** Null: the `auth` of the task. */
  header: string | null
  /** Indexes of the values. */
  needs: number[]
}

export interface RequestVariant {
  request: CompiledRequest
  /** The request as binary text, if it is always the same. */
  text: string
  leftOut?: readonly OptionalPart['header'][]
}

/** The headers that a step has from those for all steps, and that wait for code. See `withCommonHeaders`. */
export function waitingHeaders(
  { headers = {} }: TaskSpec,
  { request }: StepSpec,
  placeOf: (name: string) => number,
): OptionalPart[] {
  return Object.entries(headers)
    .filter(([name, value]) => isSame(request.headers[name], value))
    .map(([header, value]) => ({
      header,
      needs: [value]
        .flat()
        .flatMap(variablesOf)
        .flatMap((one) => (one.kind === 'step' ? placeOf(one.name) : [])),
    }))
}

/** Returns a function that gives the request for the values of an iteration, or undefined if it is complete. */
export function compileVariants(
  parts: readonly OptionalPart[],
  compile: (leftOut: readonly OptionalPart['header'][]) => RequestVariant,
): ((values: readonly (string | null)[]) => RequestVariant | undefined) | undefined {
  if (parts.length === 0) return undefined
  const variants = new Map<string, RequestVariant>()
  return (values) => {
    const isMissing = ({ needs }: OptionalPart): boolean => needs.some((place) => values[place] === null)
    if (!parts.some(isMissing)) return undefined
    const leftOut = parts.filter(isMissing).map(({ header }) => header)
    const key = `${leftOut.length} ${leftOut.join()}`
    if (!variants.has(key)) variants.set(key, { ...compile(leftOut), leftOut })
    return variants.get(key)
  }
}
