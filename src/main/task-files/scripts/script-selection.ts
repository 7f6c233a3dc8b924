import { AppError, problem, type Problem } from '../../../shared/errors.ts'
import { isRecord } from '../../../shared/records.ts'
import { didYouMean } from '../../../shared/suggest.ts'
import { withoutScenario } from '../../../shared/task/thresholds/scenario-thresholds.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import type { Fields } from '../sources/task-source.ts'
import { msg } from '../../../shared/messages/en/start.ts'

/** `--scenario` and `--once` for scripts. All functions throw AppError `bad-input`. */

/** Returns the name if the script has such a scenario. */
export function knownScenario({ scenarios }: Fields, name: string | undefined): string | undefined {
  const known = isRecord(scenarios) ? Object.keys(scenarios) : []
  if (name !== undefined && !known.includes(name))
    throw new AppError('bad-input', `The script has no scenario ${name}.`, {
      hint: known.length === 0 ? 'Remove --scenario, because the script has no scenarios.' : didYouMean(name, known),
    })
  return name
}

/** Applies `--scenario a,b` to the options. A single name stays in the flags, because other flags can change its load. */
export function withChosenScenarios(
  options: Fields,
  flags: RunFlags,
  notes: Problem[],
): { options: Fields; flags: RunFlags } {
  const { scenario = '', ...others } = flags
  const all = Object(options['scenarios']) as Fields
  if (!scenario.includes(',') || Object.hasOwn(all, scenario)) return { options, flags }
  refuseLoadFlags('--scenario with several names', flags)
  const names = scenario.split(',').map((name) => knownScenario(options, name.trim()))
  const isLeftOut = (name: string | null): boolean => name !== null && Object.hasOwn(all, name) && !names.includes(name)
  const thresholds = { ...(Object(options['thresholds']) as Fields) }
  for (const metric of Object.keys(thresholds).filter((one) => isLeftOut(withoutScenario(one).scenario))) {
    notes.push(problem(metric, msg('start.thresholdOfOther')))
    delete thresholds[metric]
  }
  const scenarios = Object.fromEntries(Object.entries(all).filter(([name]) => !isLeftOut(name)))
  return { options: { ...options, scenarios, thresholds }, flags: others }
}

/** Gives each scenario one user and one iteration. It keeps its function, variables and tags. */
export function withOneIteration(options: Fields, flags: RunFlags, task: Fields): Fields {
  refuseLoadFlags('--once', flags)
  if (task['load'] !== undefined || task['scenarios'] !== undefined)
    throw new AppError('bad-input', '--once cannot replace the load of a task file.', { hint: 'Use stampede try.' })
  const { vus: _, duration: __, iterations: ___, stages: ____, scenarios, ...others } = options
  const written = Object.entries(Object(scenarios) as Record<string, Fields>)
  if (written.length === 0) return { ...others, vus: 1, iterations: 1 }
  if (written.length > 1 && flags.scenario === undefined)
    throw new AppError('bad-input', '--once needs to know which scenarios to run.', {
      hint: `Choose them, e.g. --scenario ${written
        .map(([name]) => name)
        .slice(0, 2)
        .join(',')}.`,
    })
  const once = (scenario: Fields): Fields => ({
    ...Object.fromEntries(
      Object.entries(scenario).filter(([name]) => ['exec', 'env', 'tags', 'options'].includes(name)),
    ),
    executor: 'shared-iterations',
    vus: 1,
    iterations: 1,
  })
  return { ...others, scenarios: Object.fromEntries(written.map(([name, scenario]) => [name, once(scenario)])) }
}

function refuseLoadFlags(
  what: string,
  { user, users, connections, duration, requests, iterationsPerUser, stage, rate }: RunFlags,
): void {
  if ([user, users, connections, duration, requests, iterationsPerUser, stage, rate].some((flag) => flag !== undefined))
    throw new AppError('bad-input', `${what} cannot be combined with flags that set the load.`, {
      hint: 'Remove --vus, --duration, --iterations, --stage and --rate.',
    })
}
