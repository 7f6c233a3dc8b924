import { msg } from '../../../messages/en/task.ts'
import type { Text } from '../../../messages/message.ts'
import { problem, type Problem } from '../../../errors.ts'
import { isOfApiClient } from '../../import-record.ts'
import { hasBody } from '../parts/body-schema.ts'
import { stepsIn } from '../../steps/flow.ts'
import { formatDuration } from '../../../duration.ts'
import { findHeader } from '../../request/header-name.ts'
import { profileDuration, totalIterations, type LoadPlan } from '../../load/load.ts'
import { protocolOf } from '../../protocol.ts'
import { likelyMethod } from '../parts/request-schema.ts'
import { readTaskUrl } from '../../request/target-url.ts'
import { taskLoad, type LimitingData } from '../../workload/task-load.ts'
import { maskVariables } from '../../masking.ts'
import type { RequestSpec, TaskSpec } from '../../task.ts'
import { holdWarnings } from '../parts/hold-schema.ts'
import { broadcastWarnings } from '../parts/socket-schema.ts'
import { newUserWarnings } from './code-problems.ts'
import { msg as expressionMsg } from '../../../messages/en/expressions.ts'
import { loopRowWarnings } from '../../users/row-problems.ts'
import { drawWarnings } from '../../users/drawn-uses.ts'
import { logoutWarnings } from '../../users/logout.ts'
import { itemWarnings } from '../../values/item-problems.ts'
import { linkWarnings } from '../../steps/followed-links.ts'

/** Warnings about settings that are allowed but probably not intended. */
export function warningsOf(spec: TaskSpec, writtenUrls: readonly string[]): Problem[] {
  if (spec.script !== undefined) return []
  // The tool of a collection sends its odd requests alike, and its scripts may still change them.
  const isOfCollection = isOfApiClient(spec.imported?.from)
  const requests = isOfCollection ? [] : (spec.steps?.map(({ request }) => request) ?? [spec.request])
  const ofRequests = requests.flatMap((request, i) => {
    const warnings = requestWarnings(request, writtenUrls[i] ?? '')
    return spec.steps === undefined
      ? warnings
      : warnings.map((warning) => ({ ...warning, path: `steps[${i}].${warning.path}` }))
  })
  const rows = rowsWarning(spec)
  return [
    ...ofRequests,
    ...(rows === false ? [] : [rows]),
    ...loopRowWarnings(spec),
    ...itemWarnings(spec),
    ...linkWarnings(spec),
    ...drawWarnings(spec),
    ...logoutWarnings(spec),
    ...repeatedOnceWarnings(spec),
    ...movedOnceWarnings(spec),
    ...broadcastWarnings(spec),
    ...holdWarnings(spec),
    ...newUserWarnings(spec),
  ]
}

/** Warns of steps with `once: user` that the flow executes again. */
function repeatedOnceWarnings({ steps = [], flow = [] }: TaskSpec): Problem[] {
  const inFlow = new Set(stepsIn(flow))
  return steps
    .filter(({ name, once }) => once === 'user' && inFlow.has(name))
    .map(({ name }) => problem('flow', msg('warning.onceInFlow', { name }), msg('warning.removeFromFlow')))
}

/** Warns of steps with `once: user` that are written after repeated steps. With a flow, only those after all of them. */
function movedOnceWarnings({ steps = [], flow }: TaskSpec): Problem[] {
  const isRepeated = steps.map(({ once }) => once === undefined)
  const at = flow === undefined ? isRepeated.indexOf(true) : isRepeated.lastIndexOf(true)
  const inFlow = stepsIn(flow ?? [])
  return steps.flatMap(({ name, once }, i) =>
    once === 'user' && at >= 0 && i > at && !inFlow.includes(name)
      ? [
          problem(
            `steps[${i}].once`,
            msg('warning.onceMoved', { name, other: steps[at]!.name }),
            msg('warning.useLeave'),
          ),
        ]
      : [],
  )
}

function requestWarnings(request: RequestSpec, writtenUrl: string): Problem[] {
  const url = readTaskUrl(maskVariables(writtenUrl).text)
  const rare = likelyMethod(request.method)
  const warnings: (Problem | false)[] = [
    rare !== null &&
      problem(
        'request.method',
        msg('warning.method', { method: request.method }),
        msg('hint.didYouMean', { name: rare }),
      ),
    url.ok &&
      url.fragment !== '' &&
      problem(
        'request.url',
        msg('warning.fragment', { fragment: url.fragment.replace(/=.+/s, '=…').slice(0, 60) }),
        msg('warning.fragmentRemoved'),
      ),
    hasBody(request) &&
      (request.body ?? request.bodyBase64) !== '' &&
      ['GET', 'HEAD'].includes(request.method) &&
      problem('request.body', msg('warning.bodyUnusual', { method: request.method }), msg('warning.post')),
    protocolOf(request.url) === 'tcp' &&
      /\\[rn]$/.test(request.send ?? '') &&
      problem('request.send', msg('warning.backslash'), msg('warning.writeLineBreak')),
    jsonWarning(request),
    formWarning(request),
  ]
  return warnings.filter((warning) => warning !== false)
}

/** Warns if data in `unique` mode runs out before the planned end of the load. */
function rowsWarning(spec: TaskSpec): Problem | false {
  const { endsWith, load } = endOf(spec)
  if (endsWith === null || endsWith.iterations === 0) return false
  const rows = msg(endsWith.iterations < endsWith.rows ? 'data.rowsInLoops' : 'data.rowsUsedOnce', {
    count: endsWith.iterations.toLocaleString('en'),
  })
  const lasts =
    load?.model === 'open'
      ? msg('data.last', { duration: formatDuration(Math.round(profileDuration(load.profile))) })
      : msg(totalIterations(spec.load) === undefined ? 'data.mayRunOut' : 'data.tooFew')
  return problem(
    `data.${endsWith.name}`,
    msg('data.runEnds', { name: endsWith.name, rows, lasts }),
    msg('data.addRowsOrRepeat'),
  )
}

function endOf(spec: TaskSpec): { load: LoadPlan | null; endsWith: LimitingData | null } {
  try {
    return taskLoad(spec)
  } catch {
    return { load: null, endsWith: null } // A load that never ends is reported as a problem elsewhere.
  }
}

/** Warns about a body such as `user=ada&page=1` without a content type. Base64, which can end with `=`, is no form. */
function formWarning({ headers, body = '' }: RequestSpec): Problem | false {
  return (
    findHeader(Object.entries(headers), 'content-type') === undefined &&
    /^[\p{L}\p{N}_.%$[\]-]+=[^=\r\n][^\r\n]*\r?\n?$/u.test(body.slice(0, 4096)) &&
    problem('request.headers', expressionMsg('warning.formWithoutType'), expressionMsg('warning.useForm'))
  )
}

/** Warns about JSON without a content type, and about a body that is declared as JSON but does not parse. */
function jsonWarning(request: RequestSpec): Problem | false {
  const type = findHeader(Object.entries(request.headers), 'content-type')
  if (
    type === undefined &&
    protocolOf(request.url) === 'http' &&
    /^\s*(?:\[\s*)?\{(?:\s*"|\{\s*json\s)/.test(request.body ?? '')
  )
    return problem('request.headers', msg('warning.noContentType'), msg('warning.addContentType'))
  if (request.body === undefined || request.body === '' || !/\bjson\b/i.test(String(type))) return false
  try {
    JSON.parse(request.body.replace(/\{\{[^{}]*\}\}/g, '0'))
    return false
  } catch (error) {
    return problem(
      'request.body',
      describe(request.body, error instanceof Error ? error.message : ''),
      msg('warning.jsonAsWritten'),
    )
  }
}

function describe(body: string, message: string): Text {
  const position = /position (\d+)/.exec(message)?.[1]
  const before = body.slice(0, position === undefined ? body.length : Number(position))
  const line = before.split('\n').length
  const bracket = body.charAt(before.length)
  if (/,\s*$/.test(before.slice(-200)) && (bracket === '}' || bracket === ']'))
    return msg('warning.jsonComma', { line: before.trimEnd().split('\n').length, bracket })
  return msg('warning.jsonInvalid', { line })
}
