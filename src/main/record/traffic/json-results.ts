import { formatJsonPath } from '../../../shared/task/expressions/json-path.ts'
import type { JsonKey, Leaf } from './json-leaves.ts'
import type { Answer } from './recorded-request.ts'

/** Fields that say whether a request succeeded. Many APIs report errors with status 200. */

const SUCCESS = /^(?:is_?)?(?:ok|success(?:ful)?|succeeded)$/i
/** These can also be fields of an object, so they count only in a short response to a call. */
const RESULT = /^(?:valid|saved|accepted|routed|result)$/i
const MAX_OF_RESULT = 2000
/** Other fields at the top of a response, and their values on success. */
const OUTCOMES: [name: RegExp, value: RegExp][] = [
  [/^(?:status|stat|result|outcome|code)$/i, /^(?:ok|success|true)$/i],
  [/^(?:(?:err(?:or)?|ret|result|status)?_?code|errno|ret)$/i, /^(?:0+|200)$/],
  [/^(?:is_?|has_?)?error$/i, /^(?:false|0)$/],
]

/** Whether a JSON response contains errors, as in GraphQL (`errors`) and JSON-RPC (`error`). */
export function hasErrors(answer: Answer): boolean {
  // The text search avoids parsing most responses.
  return answer.body.includes('"error') && answer.json.leaves.some(isError)
}

/** Whether a field that reported success in the recording has another value in the replay. */
export function reportsFailure(recorded: Answer, live: Answer): boolean {
  // The text search avoids parsing most long responses.
  if (recorded.body.length > MAX_OF_RESULT && live.body.length > MAX_OF_RESULT && !FAILED.test(live.body)) return false
  return flagsOf(recorded, true).some(({ path, value }) => (live.json.valueAt(path) ?? value) !== value)
}

const FAILED = /"(?:ok|success\w*)"\s*:\s*false/i

/** Checks of the fields that report success, the clearest first. @param isCall false if the request only reads. */
export function flagChecks(answer: Answer, isCall: boolean): string[] {
  return flagsOf(answer, isCall).map(({ path, value }) => `${pathOf(path)} == ${JSON.stringify(value)}`)
}

/** Checks that a response of GraphQL or JSON-RPC, or a batch of them, has no errors. */
export function noErrorChecks({ json: { leaves } }: Answer): string[] {
  const isBatch = typeof leaves[0]?.path[0] === 'number'
  const root = isBatch ? '$[*]' : '$'
  const has = (name: string): boolean => leaves.some(({ path }) => path[Number(isBatch)] === name)
  return [
    ...(has('data') ? [`${root}.errors not exists`, `${root}.errors[0] not exists`] : []),
    ...(has('result') ? [`${root}.error not exists`, '$.error == null'] : []),
  ]
}

function pathOf(steps: JsonKey[]): string {
  return formatJsonPath({ steps })
}

function isError({ path: [name], value }: Leaf): boolean {
  return name === 'errors' || (name === 'error' && Boolean(value) && value !== '0')
}

function flagsOf({ body, json }: Answer, isCall: boolean): Leaf[] {
  const isResult = isCall && body.length <= MAX_OF_RESULT
  const flags = json.leaves.filter(({ path, value }) => {
    if (value !== true) return false
    const name = String(path.at(-1))
    if (!SUCCESS.test(name)) return isResult && RESULT.test(name)
    return isResult || path.length === 1 || (isCall && !path.some(Number.isInteger))
  })
  const outcomes = json.leaves.filter(
    ({ path, value }) =>
      path.length === 1 && OUTCOMES.some(([name, good]) => name.test(String(path[0])) && good.test(String(value))),
  )
  return [...flags.toSorted((one, other) => one.path.length - other.path.length), ...outcomes]
}
