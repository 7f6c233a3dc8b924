import { shareableSpec } from '../../task/secrets/mask-spec.ts'
import { workloadsIn } from '../../task/scenarios/scenarios.ts'
import type { RequestSpec, TaskSpec } from '../../task/task.ts'
import type { RequestBody } from './sample-request.ts'
import type { Summary } from '../summary.ts'

/** Limit for a body, in characters. */
const MAX_CHARACTERS = 4096

export function requestBodies(spec: TaskSpec): RequestBody[] {
  const shared = shareableSpec(spec)
  const tasks = workloadsIn(shared).map((scenario) => scenario.spec)
  return tasks
    .flatMap(
      ({ request, steps }): { name: string | null; request: RequestSpec }[] => steps ?? [{ name: null, request }],
    )
    .map(({ name, request }) => ({
      step: name,
      method: request.method,
      url: request.url,
      body: bodyText(request).slice(0, MAX_CHARACTERS),
    }))
    .filter(({ body }) => body !== '')
}

/** The bodies of those requests for which the run has error samples. */
export function failedRequests(
  spec: TaskSpec,
  { errors, scenarios = [] }: Pick<Summary, 'errors' | 'scenarios'>,
): RequestBody[] {
  const samples = [errors, ...scenarios.map((one) => one.errors)].flat().flatMap((group) => group.samples)
  return requestBodies(spec).filter(({ method, url }) =>
    samples.some((sample) => sample.method === method && sample.url === url),
  )
}

function bodyText({ body, message, form, multipart }: RequestSpec): string {
  if (form !== undefined)
    return Object.entries(form)
      .flatMap(([name, values]) => [values].flat().map((value) => `${name}=${value}`))
      .join('&')
  if (multipart !== undefined) return multipart.map(({ name, value }) => `${name}: ${value ?? '…'}`).join('\n')
  return body ?? message ?? ''
}
