import type { Command } from 'commander'
import { MASK, maskProxy, maskSpec } from '../../../shared/task/secrets/mask-spec.ts'
import { withoutRepeatedScenario } from '../../../shared/task/scenarios/scenarios.ts'
import type { ScenarioSpec, TaskSpec } from '../../../shared/task/task.ts'
import { clusterSources } from '../../config/cluster.ts'
import { CLUSTER_KEYS } from '../../config/sources.ts'
import { sourcesOf } from '../../app/cluster/cluster-config.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { prepareTarget } from '../../app/single-run/prepare-target.ts'
import { searchInput, taskFlags } from '../../app/single-run/search-flags.ts'
import { searchPlanText } from '../output/search-text.ts'
import { announced } from '../output/preparation.ts'
import type { Entries } from '../../app/single-run/open-app.ts'
import type { PreparedTask } from '../../../shared/task/running/prepared-task.ts'
import { withWrittenLoads } from '../../../shared/task/load/written-load.ts'
import { loadAmount } from '../../../shared/task/scenarios/load-amount.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { terminalLanguage } from '../../config/language.ts'
import { ofEach } from '../../../shared/records.ts'
import { hasScenarios, namedScenarios } from '../../../shared/task/parts.ts'

const SOURCES: Record<string, string> = { cli: 'flag', env: 'environment', default: 'default' }

/** Cluster flags. They are printed separately, because the environment or the configuration file can also set them. */
const CLUSTER = new Set<string>([...CLUSTER_KEYS, 'allowHost', 'privateHost'])

/** `--explain`: prints every value and its source (flag > environment > task file > default). Sends nothing. */
export async function explain(
  target: string | undefined,
  command: Command,
  entries: Entries,
  prepare = (flags: RunFlags): Promise<PreparedTask> =>
    prepareTarget(target, taskFlags(target, flags), entries, { purpose: 'explain' }),
): Promise<number> {
  const flags: RunFlags = command.opts()
  const { spec } = announced(await prepare(flags), flags)
  const search = flags.hold !== undefined ? searchInput(spec, flags) : null
  for (const option of command.options.filter((candidate) => !candidate.hidden)) {
    const name = option.attributeName()
    // Commander stores --no-color as color = false.
    const given: unknown = (name === flags.by && flags.levels) || command.getOptionValue(name)
    const value = option.negate ? given === false : given
    const source = command.getOptionValueSource(name)
    if (value !== undefined && name !== 'explain' && !CLUSTER.has(name))
      process.stdout.write(
        `${option.long ?? option.flags} = ${JSON.stringify(withoutSecrets(name, value))}  (${SOURCES[source ?? ''] ?? source ?? 'default'})\n`,
      )
  }
  for (const { name, value, source } of clusterSources(
    await sourcesOf(command.name() === 'try' ? { ...flags, local: true } : flags),
  ))
    process.stdout.write(`${name} = ${value}  (${source})\n`)
  if (command.name() !== 'try' && flags.levels === undefined) {
    const { lines, notes } = loadAmount(spec)
    process.stdout.write(
      `\n${[...lines, ...notes].map((line) => translate(terminalLanguage(flags.lang), line)).join('\n')}\n`,
    )
  }
  if (search !== null) process.stdout.write(`\n${searchPlanText(spec, search, terminalLanguage(flags.lang))}`)
  const { stringify } = await import('yaml')
  process.stdout.write(
    `\nThe complete task (values without a flag come from ${target?.includes('://') === false ? 'the task file or ' : ''}the defaults):\n\n${stringify(withWrittenLoads(readable(withoutFileContents(maskSpec(spec)))), { aliasDuplicateObjects: false })}`,
  )
  return 0
}

/** Masks the secrets in the value of a flag. */
function withoutSecrets(flag: string, value: unknown): unknown {
  if (flag === 'env') return (value as string[]).map((pair) => pair.replace(/=.*/s, `=${MASK}`))
  return flag === 'proxy' ? maskProxy(value as string) : value
}

/** Prepares a task for printing: removes binary data, and the copy of the first step or scenario at its top level. */
function readable(spec: TaskSpec): object {
  if (!hasScenarios(spec)) return withReadableRequest(spec)
  const scenarios = namedScenarios(spec).map(([name, scenario]) => [name, withReadableRequest(scenario)])
  return { ...withoutRepeatedScenario(spec), scenarios: Object.fromEntries(scenarios) as object }
}

function withoutFileContents(spec: TaskSpec): TaskSpec {
  if (spec.data === undefined) return spec
  const data = ofEach(spec.data, ({ files, ...one }) => ({
    ...one,
    ...(files && {
      files: ofEach(files, (file) =>
        typeof file === 'string' ? `(${Buffer.byteLength(file, 'base64')} bytes)` : file,
      ),
    }),
  }))
  return { ...spec, data }
}

function withReadableRequest<T extends Pick<ScenarioSpec, 'request' | 'steps'>>(workload: T): object {
  const { request, ...others } = workload
  if (workload.steps !== undefined) return { ...others, steps: workload.steps.map(withShortDescriptor) }
  return request === undefined ? others : withShortDescriptor({ ...workload, request })
}

/** Replaces the gRPC descriptor, which is not readable, by its length. */
function withShortDescriptor(holder: Pick<TaskSpec, 'request'>): object {
  const { descriptor } = holder.request
  return descriptor === undefined
    ? holder
    : { ...holder, request: { ...holder.request, descriptor: `(${descriptor.length} characters)` } }
}
