import { usedVariables } from '../../../shared/environments/variables.ts'
import { changingResult, problem, type Problem } from '../../../shared/errors.ts'
import { isJMeterPlan } from '../../../shared/imports/jmeter-plan.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'

/** The import of a JMeter plan inserts the values of properties, and of variables in loads. So it needs those of the environment. */

export interface PlanNames {
  properties: string[]
  variables: string[]
}

const PROPERTY =
  /(?:\$\{__(?:P|property)\(|(?:props\.(?:get\w*|containsKey)\(|props\[|getProp\w+\()\s*(?:["']|&#?\w+;))([A-Za-z_][\w.-]*)/g
const VARIABLE = /\$\{([A-Za-z_][\w.-]*)\}/g

/** What a plan reads. Nothing for other files. */
export function planNames(text: string): PlanNames {
  const found = (pattern: RegExp): string[] =>
    isJMeterPlan(text) ? [...new Set([...text.matchAll(pattern)].map(([, name]) => name!))] : []
  return {
    properties: found(PROPERTY),
    variables: found(VARIABLE).filter((name) => text.includes(`"Argument.name">${name}<`)),
  }
}

/** The import does not get the secrets of an environment, because the stored task would contain them. */
export function ignoredSecrets(
  names: PlanNames | undefined,
  spec: TaskSpec,
  secrets: readonly string[] = [],
): Problem[] {
  return secrets
    .filter((name) => names?.properties.includes(name) === true && !usedVariables(spec).includes(name))
    .map((name) => changingResult(problem('', msg('start.secretProperty', { name }))))
}
