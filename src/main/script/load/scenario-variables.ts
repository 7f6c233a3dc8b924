import { inputError, problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'

type Fields = Record<string, unknown>

/**
 * Throws AppError `bad-input` if the init code reads a variable of a scenario, which k6 sets only for iterations. A value that
 * the init code has merely passed on, as in `env: { HOST: __ENV.HOST || 'shop' }`, is the same in both tools.
 * @param read the names that it has read. @param given the variables that it had.
 */
export function requireLateScenarioVariables(
  read: Iterable<string>,
  given: Readonly<Record<string, string>>,
  options: Fields,
  sources: readonly string[],
): void {
  const all = Object.values(Object(options['scenarios']) as Fields).map(
    (one) => Object((Object(one) as Fields)['env']) as Fields,
  )
  const differs = (name: string): boolean => {
    const values = new Set(all.flatMap((env) => (Object.hasOwn(env, name) ? [env[name]] : [])))
    if ([...values].every((value) => value === given[name])) return false
    const isWritten = (value: string): boolean =>
      sources.some((text) => new RegExp(`\\b${RegExp.escape(name)}['"]?\\s*:\\s*${value}`).test(text))
    return isWritten(`['"]`) || (values.size > 1 && !isWritten('__ENV'))
  }
  const name = [...read].find(differs)
  if (name !== undefined) throw inputError([problem('__ENV', msg('script.earlyScenarioVariable', { name }))])
}
