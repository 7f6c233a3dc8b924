import { ofEach } from '../../records.ts'
import { protocolOf } from '../protocol.ts'
import type { RequestSpec, ScenarioSpec, StepSpec, TaskSpec } from '../task.ts'
import { withInheritedCode } from '../code-parts.ts'
import { awaitingOfHeader, valuesOfHeader } from './awaited-values.ts'
import { settableBy } from '../code/code-mentions.ts'
import { codeValues } from '../steps/code-values.ts'
import { extractedNames } from '../values/expression-variables.ts'
import { mergedHeaders } from '../request/header-name.ts'
import { hasScenarios, mapScenarios, taskAndScenarios, withFirstRequest } from '../parts.ts'

/**
 * Moves the `headers` of a task and its scenarios into their requests, where `-H` puts its own. So the engine and the
 * masking of secrets see only ordinary headers. Those that may have to wait for a value
 * also stay in `headers`, which tells the engine to leave them out until they have it.
 */
export function withCommonHeaders(spec: TaskSpec): TaskSpec {
  const parts = taskAndScenarios(spec)
  if (parts.every((part) => part.headers === undefined)) return spec
  const { headers = {}, ...task } = spec
  const ofCode = (part: ScenarioSpec): string[] => {
    const { steps, flow, code } = withInheritedCode(part, spec)
    const whole = { steps, flow, code, headers: mergedHeaders(headers, part.headers) }
    return codeValues(whole).filter(settableBy(whole))
  }
  const extracted = parts.flatMap((part) => [
    ...extractedNames({ steps: part.steps, flow: part.flow }),
    ...ofCode(part),
  ])
  if (!hasScenarios(task)) return inRequests(task, headers, extracted, ofCode(spec))
  const changed = mapScenarios(task, (whole) => {
    const { headers: own, ...scenario } = whole
    return inRequests(scenario, mergedHeaders(inheritedBy(scenario, headers), own), extracted, ofCode(whole))
  })
  return withFirstRequest(changed)
}

type Headers = RequestSpec['headers']

/** Adds the headers that a request lacks, except those that it cannot have or that its kind of body determines. */
export function withDefaultHeaders(request: RequestSpec, headers?: Headers): RequestSpec {
  const protocol = protocolOf(request.url)
  if (headers === undefined || protocol === 'tcp') return request
  const setsType = protocol === 'grpc' || (request.multipart ?? request.form) !== undefined
  const fitting = without(headers, (name) => name === 'content-type' && setsType)
  return { ...request, headers: mergedHeaders(fitting, request.headers) }
}

/**
 * As with `auth`, the steps before a login do not send its token.
 * @param extracted all values of the task. @param ofCode those that the code of this part may set.
 */
function inRequests<Part extends ScenarioSpec>(
  part: Part,
  headers: Headers,
  extracted: readonly string[],
  ofCode: readonly string[],
): Part {
  // A name that nothing provides goes into the requests, where it is reported.
  const awaiting = without(headers, (_, value) => !valuesOfHeader(value).some((name) => extracted.includes(name)))
  if (part.steps === undefined) {
    const fixed = pick(headers, (name) => !Object.hasOwn(awaiting, name))
    return part.request ? { ...part, request: withDefaultHeaders(part.request, fixed) } : part
  }
  const sendings = ofEach(awaiting, (value, name) => awaitingOfHeader(part, [name, value], ofCode).sendings)
  const isUnknown = (name: string): boolean => valuesOfHeader(headers[name]!).some((one) => !extracted.includes(one))
  const steps = part.steps.map((step, i) => {
    const sent = pick(
      headers,
      (name) => !Object.hasOwn(sendings, name) || sendings[name]![i] !== 'never' || isUnknown(name),
    )
    return { ...step, request: withDefaultHeaders(step.request, inheritedBy(step, sent)) }
  })
  const waiting = pick(awaiting, (name) => sendings[name]!.includes('sometimes'))
  return { ...part, steps, request: steps[0]!.request, ...(Object.keys(waiting).length > 0 && { headers: waiting }) }
}

/** A step or scenario with its own `auth` does not get the credentials of the others. */
function inheritedBy({ auth }: Pick<StepSpec, 'auth'>, headers: Headers): Headers {
  return auth === undefined ? headers : without(headers, (name) => name === 'authorization')
}

function pick(headers: Headers, isKept: (name: string) => boolean): Headers {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => isKept(name)))
}

/** @param isLeftOut gets the name in lower case. */
function without(headers: Headers, isLeftOut: (name: string, value: string | string[]) => boolean): Headers {
  return Object.fromEntries(Object.entries(headers).filter(([name, value]) => !isLeftOut(name.toLowerCase(), value)))
}
