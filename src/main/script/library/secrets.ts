import type { ModuleFactory } from '../user-context.ts'

/** `k6/secrets`: reads secrets from the test's environment variables, whichever secret source the script asks for. */
export const createSecrets: ModuleFactory = ({ env }) => {
  const source = {
    // Errors are rejections, as in k6.
    async get(name: string): Promise<string> {
      const value = Object.hasOwn(env, name) ? env[name] : undefined
      if (value === undefined) {
        throw new Error(`The secret "${name}" is missing. Give it as an environment variable: -e ${name}=VALUE`)
      }
      return await Promise.resolve(value)
    },
  }
  return { default: { ...source, source: () => source } }
}
