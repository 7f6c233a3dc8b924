import { K6_OPTION_NAMES } from '../k6-option-names.ts'
import { ofEach } from '../../records.ts'
import { MASKED_FILE, maskAllValues, masksIn, objectOf, unmaskedValues, type Plain } from './masked-values.ts'
import { MASK } from '../masking.ts'
import { secretsOfScript } from './script-secrets.ts'
import { withoutRunData, type ScriptSpec } from '../script.ts'
import { containsSecret, spellingsOf } from './secret-spellings.ts'

/** Masks and restores the secrets in the script of a task. `mask-spec.ts` does this for the whole task. */

/** The fields of a script that can contain masks. */
const MASKED_PARTS = ['env', 'files', 'options'] as const
/** Only files up to this size are searched for a private key. In characters of base64. */
const LARGEST_KEY_FILE = 64 * 1024

/**
 * Masks the environment of a script, its private keys, and options that it took from the environment. Removes the data
 * of its last run.
 */
export function maskScript(script: ScriptSpec): ScriptSpec {
  const { env, files, options } = script
  return {
    ...withoutRunData(script),
    ...(env === undefined ? {} : { env: maskAllValues(env) }),
    ...(files === undefined ? {} : { files: ofEach(files, (file) => (hasKey(file) ? MASKED_FILE : file)) }),
    ...(options === undefined
      ? {}
      : { options: maskOptions(withMaskedTags(options, script), Object.values(env ?? {})) }),
  }
}

/** Replaces the masks by the stored values. Works for the `script` of a task and of a scenario. */
export function unmaskedScript(given: Plain, stored: Partial<ScriptSpec> = {}): Plain {
  const restored = MASKED_PARTS.flatMap((part) => {
    const values = objectOf(given[part])
    if (values === null) return []
    const plain = unmaskedValues(values, stored[part])
    return [[part, part === 'options' ? withStoredTags(plain, stored.options) : plain] as const]
  })
  return { ...given, ...Object.fromEntries(restored) }
}

/** Returns the paths of the masks in a script. */
export function masksOfScript(script: Partial<ScriptSpec> = {}): string[] {
  const scenarios = Object.entries(objectOf(script.options?.['scenarios']) ?? {})
  return [
    ...MASKED_PARTS.flatMap((part) => masksIn(script[part] ?? {}, `script.${part}`)),
    ...masksIn(tagsOf(script.options), 'script.options.tags'),
    ...scenarios.flatMap(([name, one]) => masksIn(tagsOf(one), `script.options.scenarios.${name}.tags`)),
  ]
}

/** Masks the tags that contain a secret from the script's environment. Other tags stay, because they label the run. */
export function withMaskedTags(options: Plain, { env = {}, modules }: ScriptSpec): Plain {
  return changeTags(options, (tags) => {
    const secrets = spellingsOf(secretsOfScript({ env, modules }).certain)
    return ofEach(tags, (value) => (containsSecret(String(value), secrets) ? MASK : value))
  })
}

function withStoredTags(options: Plain, stored: Plain = {}): Plain {
  return changeTags(options, (tags, scenario) =>
    unmaskedValues(tags, tagsOf(scenario === undefined ? stored : objectOf(stored['scenarios'])?.[scenario])),
  )
}

/** Applies `change` to the tags of the options, and to those of each of their scenarios. */
function changeTags(options: Plain, change: (tags: Plain, scenario?: string) => Plain): Plain {
  const changed = <T>(owner: T, scenario?: string): T =>
    Object.keys(tagsOf(owner)).length === 0 ? owner : { ...owner, tags: change(tagsOf(owner), scenario) }
  const scenarios = objectOf(options['scenarios'])
  return { ...changed(options), ...(scenarios === null ? {} : { scenarios: ofEach(scenarios, changed) }) }
}

function tagsOf(owner: unknown): Plain {
  return objectOf(objectOf(owner)?.['tags']) ?? {}
}

/**
 * Removes the options that can contain secrets: `tlsAuth`, the `env` of each scenario, and unknown ones such as `cloud`.
 * A run does not need them. The certificate and the variables were copied to other fields of the task, and are masked
 * there.
 */
function maskOptions(options: Plain, secrets: readonly string[]): Plain {
  const { tlsAuth: _, ...shown } = Object.fromEntries(
    Object.entries(options).filter(([name]) => K6_OPTION_NAMES.includes(name)),
  )
  const { scenarios, userAgent } = shown
  if (typeof scenarios === 'object' && scenarios !== null)
    shown['scenarios'] = ofEach(scenarios as Record<string, Plain>, withoutEnv)
  // The user agent can contain a token, which makes a firewall let the load test through.
  if (typeof userAgent === 'string') {
    // The search for encoded secrets skips short ones.
    const hasPlainSecret = secrets.some((secret) => secret !== '' && userAgent.includes(secret))
    if (hasPlainSecret || containsSecret(userAgent, spellingsOf(secrets))) shown['userAgent'] = MASK
  }
  return shown
}

function withoutEnv(scenario: Plain): Plain {
  const { env: _, ...others } = Object(scenario) as Plain
  return others
}

function hasKey(file: string): boolean {
  return (
    file.length <= LARGEST_KEY_FILE &&
    new TextDecoder().decode(Uint8Array.fromBase64(file)).includes('PRIVATE KEY-----')
  )
}
