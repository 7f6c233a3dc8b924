import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/monitors.ts'
import { msg as requestMsg } from '../../../messages/en/request.ts'
import { EXPRESSIONS, MASK, replaceVariables } from '../../masking.ts'
import { parseMetricSelector } from '../../metric-selector.ts'
import type { MonitorSpec } from '../../monitor.ts'
import { monitorUrl, mapMonitorTexts, type MonitorValues } from '../../monitors/filled-monitors.ts'
import { filledText, variableOf } from '../../request/filled-url.ts'
import { writtenHeaderName } from '../../request/header-name.ts'
import { headerValueProblem } from '../../request/header-rules.ts'
import { readTargetUrl } from '../../request/target-url.ts'
import { transportConflicts } from '../parts/transport-schema.ts'

/**
 * Reports fields of monitors that do not fit together, and variables that cannot be replaced.
 * @param values null if they are not known yet.
 */
export function monitorProblems(monitors: readonly MonitorSpec[], values: MonitorValues | null): Problem[] {
  const ofMonitors = monitors.flatMap((monitor, i) => {
    const found = [...conflicts(monitor), ...queryProblems(monitor), ...repeatedNames(monitor.series ?? [], 'series')]
    mapMonitorTexts(monitor, (text, path) => {
      found.push(...variableProblems(text, path, values))
      return text
    })
    return found.map((one) => ({ ...one, path: `monitors[${i}].${one.path}` }))
  })
  return [...repeatedNames(monitors, 'monitors'), ...ofMonitors]
}

function repeatedNames(list: readonly { name: string }[], at: string): Problem[] {
  return list.flatMap(({ name }, i) =>
    list.findIndex((one) => one.name === name) === i
      ? []
      : problem(`${at}[${i}].name`, msg('monitors.nameTaken', { name }), msg('monitors.rename')),
  )
}

/** Only a Prometheus server can evaluate PromQL. */
function queryProblems({ type, series = [] }: MonitorSpec): Problem[] {
  const hint = msg('monitors.example', { example: 'jobs_waiting{queue="mail"}' })
  return series.flatMap(({ query }, i) =>
    type === 'prometheus' || parseMetricSelector(replaceVariables(query, 'x'))
      ? []
      : problem(`series[${i}].query`, msg('monitors.selectorInvalid'), hint),
  )
}

function conflicts(monitor: MonitorSpec): Problem[] {
  const header = monitor.auth && writtenHeaderName(monitor.headers ?? {}, 'Authorization')
  return [
    ...transportConflicts({ ...monitor }).map((one) => ({ ...one, path: one.path.replace('transport.', '') })),
    ...(header === undefined
      ? []
      : [problem(`headers.${header}`, requestMsg('auth.headerTwice', { header }), requestMsg('hint.removeOne'))]),
  ]
}

function variableProblems(text: string, path: string, values: MonitorValues | null): Problem[] {
  const variables = text.match(EXPRESSIONS) ?? []
  const found = variables.flatMap((variable) => {
    const read = variableOf(variable)
    const example = '{{env.NAME}}, {{vars.name}}'
    if (read === null)
      return problem(path, msg('monitors.variableUnsupported', { variable }), msg('monitors.example', { example }))
    return values === null || Object.hasOwn(values[read.kind] ?? {}, read.name)
      ? []
      : problem(
          path,
          msg('monitors.variableMissing', { variable }),
          msg('monitors.defineVariable', { kind: read.kind }),
        )
  })
  if (values === null || variables.length === 0 || found.length > 0 || isValid(text, path, values)) return found
  // The usual messages would quote the value, which may be a secret.
  return [problem(path, msg('monitors.valueInvalid'), msg('monitors.checkValues'))]
}

function isValid(text: string, path: string, values: MonitorValues): boolean {
  const filled = filledText(text, values)
  if (filled.includes(MASK)) return true
  if (path === 'url') return readTargetUrl(monitorUrl(text, values)).ok
  return !/^(headers|auth\.token)/.test(path) || headerValueProblem(filled) === null
}
