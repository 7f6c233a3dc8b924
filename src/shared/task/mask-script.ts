import { fromBase64, toBase64 } from '../base64.ts'
import { K6_OPTION_NAMES } from './k6-option-names.ts'
import { MASK, MASKED_KEY } from './masking.ts'
import type { ScriptSpec } from './script.ts'

/** The part of `mask-spec.ts` that concerns the script of a task. */

type Fields = Record<string, unknown>

const MASKED_FILE = toBase64(new TextEncoder().encode(MASKED_KEY))
/** Larger files are not searched for a private key, characters of base64. */
const LARGEST_KEY_FILE = 64 * 1024

/**
 * Masks the environment of a script, its private keys, and options that it took from the environment. Removes what
 * `setup()` returned, which is often a token.
 */
export function maskScript({ setupData: _, ...script }: ScriptSpec): ScriptSpec {
  const { env, files, options } = script
  return {
    ...script,
    ...(env === undefined ? {} : { env: maskValues(env, () => MASK) }),
    ...(files === undefined ? {} : { files: maskValues(files, (file) => (hasKey(file) ? MASKED_FILE : file)) }),
    ...(options === undefined ? {} : { options: maskOptions(options, Object.values(env ?? {})) }),
  }
}

/** Replaces the masks in a script, or in the part of it that a scenario has, by the stored values. */
export function unmaskedScript(given: Fields, stored: Partial<ScriptSpec> = {}): Fields {
  const restored = (['env', 'files', 'options'] as const).flatMap((part) => {
    const [values, known = {}] = [given[part], stored[part]]
    if (typeof values !== 'object' || values === null || Array.isArray(values)) return []
    const entries = Object.entries(values).map(([name, value]: [string, unknown]) => [
      name,
      isMask(value) && Object.hasOwn(known, name) ? known[name] : value,
    ])
    return [[part, Object.fromEntries(entries)] as const]
  })
  return { ...given, ...Object.fromEntries(restored) }
}

/** Returns the paths of the masks in a script. */
export function masksOfScript(script: Partial<ScriptSpec> = {}): string[] {
  return (['env', 'files', 'options'] as const).flatMap((part) =>
    Object.entries(script[part] ?? {}).flatMap(([name, value]) => (isMask(value) ? [`script.${part}.${name}`] : [])),
  )
}

/**
 * Leaves out options that a run does not read, such as `cloud.token`. The task has its own copies of `tlsAuth` and of
 * the `env` of each scenario, which are masked.
 */
function maskOptions(options: Fields, secrets: readonly string[]): Fields {
  const { tlsAuth: _, ...shown } = Object.fromEntries(
    Object.entries(options).filter(([name]) => K6_OPTION_NAMES.includes(name)),
  )
  const { scenarios, userAgent } = shown
  if (typeof scenarios === 'object' && scenarios !== null)
    shown['scenarios'] = maskValues(scenarios as Record<string, Fields>, withoutEnv)
  // Some firewalls let a load test pass because of a token in its user agent.
  if (typeof userAgent === 'string' && secrets.some((secret) => secret !== '' && userAgent.includes(secret)))
    shown['userAgent'] = MASK
  return shown
}

function withoutEnv(scenario: Fields): Fields {
  const { env: _, ...others } = Object(scenario) as Fields
  return others
}

function hasKey(file: string): boolean {
  return file.length <= LARGEST_KEY_FILE && new TextDecoder().decode(fromBase64(file)).includes('PRIVATE KEY-----')
}

function isMask(value: unknown): boolean {
  return value === MASK || value === MASKED_FILE
}

function maskValues<T>(values: Record<string, T>, mask: (value: T) => T): Record<string, T> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, mask(value)]))
}
