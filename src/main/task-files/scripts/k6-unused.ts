import { problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import { K6_SETTINGS } from '../sources/k6-flags.ts'
import type { RunFlags } from '../sources/run-flags.ts'

/** Variables that are read elsewhere, or that ask for what Stampede does anyway. */
const OTHERS = /^K6_(VUS|DURATION|ITERATIONS|STAGES|LOCAL_IPS|SUMMARY_EXPORT|NO_USAGE_REPORT|CSV_FILENAME)$/
const OF_OUTPUTS = /^K6_(OUT|WEB_DASHBOARD(_EXPORT)?)$/
const OF_OTLP =
  /^K6_OTEL_(EXPORTER_(PROTOCOL|TYPE)|(GRPC|HTTP)_EXPORTER_(ENDPOINT|INSECURE)|HTTP_EXPORTER_URL_PATH|EXPORT_INTERVAL|HEADERS|SERVICE_(NAME|VERSION)|TLS_(CERTIFICATE|CLIENT_(CERTIFICATE|KEY)|INSECURE_SKIP_VERIFY)|METRIC_PREFIX)$/

/** Names each `K6_*` variable that neither Stampede nor the script reads, and `--rps`, which means something else here. */
export function unusedSettings({ env: read = {} }: ScriptSpec, flags: RunFlags, env: NodeJS.ProcessEnv): Problem[] {
  const isUsed = (name: string): boolean =>
    OF_OUTPUTS.test(name)
      ? flags.readsK6Outputs === true
      : OTHERS.test(name) ||
        OF_OTLP.test(name) ||
        Object.hasOwn(read, name) ||
        K6_SETTINGS.some(({ variable }) => variable === name)
  const unused = Object.keys(env).filter((name) => name.startsWith('K6_') && env[name] !== '' && !isUsed(name))
  return [
    ...unused.map((path) => problem(path, msg('k6.noEffect'))),
    ...(flags.hasRpsFlag === true ? [problem('--rps', msg('k6.rpsFlag'))] : []),
  ]
}
