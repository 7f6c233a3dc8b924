import { problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'

type Fields = Record<string, unknown>

/**
 * Warns about variables of scenarios that the init code reads. k6 sets them only for iterations. A value that the init
 * code has merely passed on, as in `env: { HOST: __ENV.HOST || 'shop' }`, is the same in both tools.
 */
export function earlyScenarioVariables(read: Iterable<string>, options: Fields, sources: readonly string[]): Problem[] {
  const all = Object.values(Object(options['scenarios']) as Fields).map(
    (one) => Object((Object(one) as Fields)['env']) as Fields,
  )
  const differs = (name: string): boolean => {
    const values = new Set(all.flatMap((env) => (Object.hasOwn(env, name) ? [env[name]] : [])))
    if (values.size !== 1 || !/^\w+$/.test(name)) return values.size > 1
    return sources.some((text) => new RegExp(`\\b${name}['"]?\\s*:\\s*['"]`).test(text))
  }
  return [...read].filter(differs).map((name) => problem('__ENV', msg('script.earlyScenarioVariable', { name })))
}
