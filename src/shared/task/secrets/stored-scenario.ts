import { isSame } from '../../plain-input.ts'
import { objectOf, type Plain } from './masked-values.ts'
import type { ScenarioSpec, StepSpec, TaskSpec } from '../task.ts'

/**
 * Finds a scenario's secrets in the stored task, even if the scenario was renamed or copied, or is the only one left.
 */

export type Secrets = { [Name in 'auth' | 'transport' | 'script' | 'steps']?: ScenarioSpec[Name] | undefined }

/**
 * Finds the stored secrets of a scenario: by its name, or else by its first request. Returns none if several scenarios
 * match, so that a scenario never gets the secrets of another.
 * @param given all scenarios of the edited task.
 */
export function secretsOfScenario(name: string, given: Plain, stored: TaskSpec): Secrets {
  const scenarios = Object.entries(stored.scenarios ?? {})
  const named = scenarios.find(([other]) => other === name)
  if (named !== undefined) return secretsOf(named[1], stored)
  const alike = scenarios.filter(([, scenario]) => sendsSame(objectOf(given[name]) ?? {}, scenario))
  const renamed = alike.filter(([other]) => !Object.hasOwn(given, other))
  return sharedSecrets(renamed.length > 0 ? renamed : alike, stored)
}

/**
 * The stored secrets for the top level of an edited task. If the edit turned one scenario into the whole task, returns
 * the secrets of that scenario.
 */
export function secretsOfTask(given: Plain, stored: TaskSpec): Secrets {
  if (given['scenarios'] !== undefined || stored.script !== undefined) return stored
  const alike = Object.entries(stored.scenarios ?? {}).filter(([, scenario]) => sendsSame(given, scenario))
  return alike.length === 0 ? stored : sharedSecrets(alike, stored)
}

/** The stored authentication of a step: by its name, or else by its request, unless that is ambiguous. */
export function authOfStep(given: Plain, stored: readonly StepSpec[]): StepSpec['auth'] {
  const named = stored.find(({ name }) => name === given['name'])
  if (named !== undefined) return named.auth
  const [first, ...others] = stored.filter(({ request }) => request.url === objectOf(given['request'])?.['url'])
  return others.every(({ auth }) => isSame(auth, first?.auth)) ? first?.auth : undefined
}

function sendsSame(given: Plain, { request, script }: ScenarioSpec): boolean {
  return isSame(given['request'], request) && objectOf(given['script'])?.['exec'] === script?.exec
}

function sharedSecrets(scenarios: readonly [string, ScenarioSpec][], task: TaskSpec): Secrets {
  const [first = {}, ...others] = scenarios.map(([, scenario]) => secretsOf(scenario, task))
  return others.every((other) => isSame(other, first)) ? first : {}
}

function secretsOf({ auth, transport, script, steps }: ScenarioSpec, task: TaskSpec): Secrets {
  return {
    auth: auth ?? task.auth,
    transport: transport ?? task.transport,
    script,
    steps: steps?.filter((step) => typeof step.auth === 'object') ?? [],
  }
}
