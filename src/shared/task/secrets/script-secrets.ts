import type { ScriptSpec } from '../script.ts'
import { isSecretParameter } from '../secret-names.ts'
import { isSecretOfSource } from '../secret-sources.ts'

/**
 * Finds the secrets among the values that a script gets from its environment and its `setup()`. Many of these are
 * addresses or settings, and masking them would make the names of requests and checks useless.
 */

export interface FoundSecrets {
  /** Values whose names mark them as secret. They are masked everywhere. */
  certain: string[]
  /** Values that might be secret. They are masked only in the requests and responses of error samples. */
  possible: string[]
}

/** Shorter values are often settings, whatever their name: `USE_AUTH=true`. */
const MIN_LENGTH = 8
/** A setup can return thousands of values, and each secret makes the search slower. */
const MAX_OF_SETUP = 100
const URL_START = /^[a-z][\w+.-]*:\/\//
const PATH_OR_HOST = /^(?:\/[\w./-]*|(?:localhost|\d{1,3}(?:\.\d{1,3}){3}|[a-z\d.-]+\.[a-z]{2,})(?::\d+)?)$/
const NAME_OF_ADDRESS = /ur[il]|host|path|endpoint|domain|server/i
const TOKEN = /^(?=.*\d)(?=.*[a-z])\S{16,}$/i

export function secretsOfScript({
  env = {},
  localEnv = {},
  modules = {},
  setupData = 'null',
}: Partial<Pick<ScriptSpec, 'env' | 'localEnv' | 'modules' | 'setupData'>>): FoundSecrets {
  const read = namesReadAsSecrets(modules)
  const variables = Object.entries(env)
  const others = variables.filter((one) => !isAddress(one))
  const ofSetup = secretsOfSetup(JSON.parse(setupData))
  return {
    certain: [
      ...variables.flatMap(([name, value]) =>
        read.has(name) || isSecretOfSource(name) ? [value] : secretsOfUrl(value),
      ),
      ...others.filter(isNamedAsSecret).map(([, value]) => value),
      ...secretsOfMachine(localEnv),
      ...ofSetup.certain,
    ],
    possible: [...others.map(([, value]) => value), ...ofSetup.possible],
  }
}

/** Most variables of a machine are harmless, so only the names decide. `PWD` is the current folder, not a password. */
function secretsOfMachine({ PWD: _, OLDPWD: __, ...variables }: Record<string, string>): string[] {
  return Object.entries(variables).flatMap((one) =>
    !isAddress(one) && isNamedAsSecret(one) ? [one[1]] : secretsOfUrl(one[1]),
  )
}

/** @param data what the setup of a script or of steps has produced. */
export function secretsOfSetup(data: unknown): FoundSecrets {
  const texts = textsIn(data, '').filter((one) => !isAddress(one))
  const first = (found: typeof texts): string[] => found.slice(0, MAX_OF_SETUP).map(([, value]) => value)
  return {
    certain: first(texts.filter(isNamedAsSecret)),
    possible: first(texts.filter(([, value]) => TOKEN.test(value))),
  }
}

/** Each text with the name of the field that contains it. */
function textsIn(value: unknown, name: string): [string, string][] {
  if (typeof value === 'string') return [[name, value]]
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, part]) => textsIn(part, Array.isArray(value) ? name : key))
}

/** A password can look like a host or a path. So the name decides: `AUTH_HOST` is an address, `PASSWORD` is not. */
function isAddress([name, value]: readonly [string, string]): boolean {
  if (URL_START.test(value)) return true
  return PATH_OR_HOST.test(value) && (NAME_OF_ADDRESS.test(name) || !isNamedAsSecret([name, value]))
}

function isNamedAsSecret([name, value]: readonly [string, string]): boolean {
  return value.length >= MIN_LENGTH && isSecretParameter(name)
}

/** The password of a URL, and the values of its secret parameters. */
function secretsOfUrl(value: string): string[] {
  const url = value.includes('://') ? URL.parse(value) : null
  return url === null ? [] : [url.password, ...[...url.searchParams].filter(isNamedAsSecret).map(([, text]) => text)]
}

/** The names in calls such as `secrets.get('NAME')`, in modules that import `k6/secrets`. */
function namesReadAsSecrets(modules: Record<string, string>): Set<string> {
  const texts = Object.values(modules).filter((text) => text.includes('k6/secrets'))
  return new Set(texts.flatMap((text) => [...text.matchAll(/\.get\(\s*['"`]([^'"`]+)/g)].map(([, name]) => name!)))
}
