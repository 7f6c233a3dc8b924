import type { ModuleFactory } from '../user-context.ts'
import {
  DEFAULT_SOURCE,
  ENVIRONMENT_SOURCE,
  isSecretOfSource,
  secretName,
} from '../../../shared/task/secret-sources.ts'

/** `k6/secrets`: reads secrets from `--secret-source`, or without any source from the test's environment variables. */
export const createSecrets: ModuleFactory = ({ env }) => {
  const hasSources = Object.keys(env).some(
    (name) => isSecretOfSource(name) && !name.startsWith(secretName(ENVIRONMENT_SOURCE, '')),
  )
  const source = (from: string): { get(key: string): Promise<string> } => ({
    // Errors are rejections, as in k6.
    async get(key) {
      const name = hasSources ? secretName(from, key) : key
      if (Object.hasOwn(env, name)) return await Promise.resolve(env[name]!)
      throw new Error(
        hasSources
          ? `The secret "${key}" is missing in the source "${from}" of --secret-source.`
          : `The secret "${key}" is missing. Give it as an environment variable: -e ${key}=VALUE. In the app, add it under Variables.`,
      )
    },
  })
  return { default: { ...source(DEFAULT_SOURCE), source } }
}
