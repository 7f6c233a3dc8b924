import type { Environment } from '../../shared/environments/environment.ts'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { mapStrings } from '../../shared/records.ts'
import { isSecretField } from '../../shared/task/secret-names.ts'
import { scriptsIn, textOfCode } from '../../shared/task/code-parts.ts'
import { secretLiterals } from '../../shared/task/secrets/code-secrets.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { only } from './task-parts.ts'
import { REQUEST_TEXTS } from './task-secrets.ts'
import { mapParts } from '../../shared/task/parts.ts'

/** Groups: name, start of the value. */
const PAIRS = [
  // JSON and JavaScript
  /(?<![\w-])([\w-]{1,100})["']?\s{0,9}[:=]\s{0,9}["'`]([^"'`\s][^"'`\n]{0,99})/g,
  // Queries and forms
  /(?:^|[?&])([\w.[\]%-]{1,100})=([^&#"'`\s]{1,100})/g,
  // XML
  /<([\w.:-]{1,100})(?:\s[^<>]{0,300})?>([^<\s][^<]{0,99})/g,
  /\b(Bearer) ([\w.~+/-]{20})/g,
]
/** A variable, or an address as in `tokenUrl`. */
const NO_SECRET = /\{\{|\$\{|^(?:https?:)?\//

export function isPlainSecret(name: string, value: string): boolean {
  return value !== '' && !NO_SECRET.test(value) && (name === 'Bearer' || isSecretField(name, value))
}

/** The names of the values in a text that look like secrets. */
export function secretNamesIn(text: string): string[] {
  return PAIRS.flatMap((pattern) =>
    [...text.matchAll(pattern)].flatMap(([, name = '', value = '']) => (isPlainSecret(name, value) ? name : [])),
  )
}

/** Turns the variables of an environment that look like secrets into secrets, unless its `former` version has them too. */
export function withoutPlainSecrets(
  given: Environment,
  former?: Environment,
): { environment: Environment; secretValues: Record<string, string> } {
  const { variables = {}, secrets = [] } = given
  const secretValues = Object.fromEntries(
    Object.entries(variables).filter(
      ([name, value]) => isPlainSecret(name, value) && value !== former?.variables?.[name],
    ),
  )
  const names = Object.keys(secretValues)
  if (names.length === 0) return { environment: given, secretValues }
  const others = Object.fromEntries(Object.entries(variables).filter(([name]) => !names.includes(name)))
  return { environment: { ...given, variables: others, secrets: [...secrets, ...names] }, secretValues }
}

/**
 * The names of values that look like secrets, in a task as it is saved. The user has written them into its file, or a
 * reference could change what is sent, as in scripts, code, body files, and values with escapes.
 */
export function plainSecretsIn(spec: TaskSpec): string[] {
  const names = new Set<string>()
  const check = (name = '', value = ''): void => {
    if (isPlainSecret(name, value)) names.add(name)
  }
  const search = (text: string): string => {
    for (const name of secretNamesIn(text)) names.add(name)
    return text
  }
  mapStrings(spec.script?.modules, search)
  for (const { code } of scriptsIn(spec)) for (const { name } of secretLiterals(textOfCode(code) ?? '')) names.add(name)
  mapParts(spec, (part) => {
    for (const [name, value] of Object.entries(objectFields(part['vars']))) check(name, String(value))
    mapStrings(only(objectFields(part['request']), ...REQUEST_TEXTS), search)
    return part
  })
  return [...names]
}
