import { formatJsonPath } from '../../shared/task/expressions/json-path.ts'
import type { JsonKey, Leaf } from './json-leaves.ts'
import type { Answer } from './recorded-request.ts'

/** Fields that say whether a request succeeded. Many APIs report errors with status 200. */

const RESULT = /^(?:ok|success(?:ful)?|succeeded|valid|saved|accepted|routed|result)$/i
/** Longer responses are not checked: in them, fields with these names are data rather than the result. */
const MAX_OF_RESULT = 2000

/** Whether a JSON response contains errors, as in GraphQL (`errors`) and JSON-RPC (`error`). */
export function hasErrors(answer: Answer): boolean {
  // The text search avoids parsing most responses.
  return answer.body.includes('"error') && answer.json.leaves.some(isError)
}

/** Values such as `true` for `success` in a short JSON response. */
export function resultsOf(answer: Answer): boolean[] {
  return resultLeaves(answer).map(({ value }) => value as boolean)
}

/** Builds checks that detect error responses, for a request that succeeded in both the recording and the replay. */
export function resultChecks(recorded: Answer, live: Answer): string[] {
  if (hasErrors(recorded) || hasErrors(live)) return []
  // `not exists` would also fail for an empty list of errors, so neither response may have the field.
  const isWithout = (name: string): boolean => [recorded, live].every(({ body }) => !body.includes(`"${name}"`))
  const has = (name: string): boolean => recorded.json.leaves.some(({ path }) => path[0] === name)
  const [success] = [recorded, live]
    .map((answer) => resultLeaves(answer).flatMap(({ path, value }) => (value === true ? [pathOf(path)] : [])))
    .reduce((paths, others) => paths.filter((path) => others.includes(path)))
  return [
    ...(has('data') && isWithout('errors') ? ['$.errors not exists'] : []),
    ...(has('result') && isWithout('error') ? ['$.error not exists'] : []),
    ...(success === undefined ? [] : [`${success} == true`]),
  ]
}

function pathOf(steps: JsonKey[]): string {
  return formatJsonPath({ steps })
}

function isError({ path: [name], value }: Leaf): boolean {
  return name === 'errors' || (name === 'error' && Boolean(value) && value !== '0')
}

function resultLeaves(answer: Answer): Leaf[] {
  return answer.body.length > MAX_OF_RESULT
    ? []
    : answer.json.leaves.filter(({ path, value }) => typeof value === 'boolean' && RESULT.test(String(path.at(-1))))
}
