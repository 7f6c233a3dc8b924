import { problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { protocolOf } from '../../../shared/task/protocol.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { unusedProxy } from './connection.ts'

/** Warns about flags that have no effect on this task, or that work differently than in curl. */
export function flagWarnings(spec: TaskSpec, flags: RunFlags): Problem[] {
  const { script, scenarios, request } = spec
  const { data = '' } = flags
  return [
    flags.var !== undefined && script !== undefined && problem('--var', msg('start.varInScript'), msg('start.useEnv')),
    flags.scenario !== undefined &&
      (script ?? scenarios) === undefined &&
      problem('--scenario', msg('start.noScenarios')),
    /^@\S+$/.test(data) &&
      problem('--data', msg('start.dataIsText', { data }), msg('start.useDataFile', { file: data.slice(1) })),
    flags.proxy === 'env' &&
      script === undefined &&
      protocolOf(request.url) !== 'http' &&
      problem('--proxy', msg('start.proxyOnlyHttp'), msg('start.nameProxy')),
    ...(flags.proxy === 'env' ? [] : unusedProxy(spec, process.env)),
  ].filter((one) => one !== false)
}
