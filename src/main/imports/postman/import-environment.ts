import type { EnvironmentChange } from '../../../shared/contract/environments.ts'
import { documentOf, parseEnvironments } from '../../../shared/environments/environment-schema.ts'
import type { Environment } from '../../../shared/environments/environment.ts'
import { AppError } from '../../../shared/errors.ts'
import { isPostmanEnvironmentText } from '../../../shared/imports/postman-environment.ts'
import { msg } from '../../../shared/messages/en/project.ts'
import { defined } from '../../../shared/records.ts'
import { isSecretVariable } from '../../../shared/task/secret-names.ts'
import { secretVariableName } from '../../../shared/task/secrets/system-variables.ts'
import { list, record, text } from '../common/foreign.ts'
import { uniqueName } from '../common/names.ts'
import { DeclaredVariables, resolvedText, taskVariableName } from './declared.ts'
import { IMPORT_LIMITS } from '../../../shared/input-limits.ts'
import { requireJsonWithin } from '../../../shared/json-text.ts'

/** Usual names of the variable that holds the server of a collection. */
const SERVER = /^(?:api_?)?(?:base_?)?(?:ur[il]|host|server|endpoint|base)$/i

/**
 * Converts an exported Postman environment. Its variables get the same names as in an imported collection. Throws
 * AppError `bad-input`.
 * @param existing if one of these has the same name, the values are added to it.
 */
export function importEnvironment(content: string, existing: readonly Environment[]): EnvironmentChange {
  requireJsonWithin(content, IMPORT_LIMITS)
  if (!isPostmanEnvironmentText(content)) throw new AppError('bad-input', msg('environment.notPostman'))
  const document = record(JSON.parse(content))
  const name = uniqueName(text(document['name']) ?? '', [], 'Postman')
  const replaces = existing.find((one) => one.name === name)
  const entries = entriesOf(document['values'], replaces?.secrets ?? [])
  const secrets = new Set([
    ...(replaces?.secrets ?? []),
    ...entries.filter((one) => one.isSecret).map((one) => one.name),
  ])
  const values = entries.map((one) => [one.name, one.value] as const)
  const plain = [...Object.entries(replaces?.variables ?? {}), ...values].filter(([key]) => !secrets.has(key))
  // An imported collection has its server in the URLs, not in a variable.
  const server = values.find(
    ([key, value]) => SERVER.test(key) && !secrets.has(key) && /^https?:\/\/[^{]+$/i.test(value),
  )
  const environment = defined<Environment>({
    ...replaces,
    name,
    target: URL.parse(server?.[1] ?? '')?.origin ?? replaces?.target,
    variables: plain.length === 0 ? undefined : Object.fromEntries(plain),
    secrets: secrets.size === 0 ? undefined : [...secrets],
  })
  return defined<EnvironmentChange>({
    environment: parseEnvironments(documentOf([environment]), name)[0],
    replaces,
    secretValues: Object.fromEntries(values.filter(([key, value]) => secrets.has(key) && value !== '')),
  })
}

function entriesOf(
  values: unknown,
  formerSecrets: readonly string[],
): { name: string; value: string; isSecret: boolean }[] {
  const enabled = list(values)
    .map(record)
    .filter((one) => one['enabled'] !== false && (text(one['key']) ?? '') !== '')
  const harmless = enabled.filter(({ key, type }) => type !== 'secret' && !isSecretVariable(text(key)!))
  const [all, visible] = [resolverOf(enabled), resolverOf(harmless)]
  return enabled.flatMap((entry) => {
    const key = text(entry['key'])!
    const variable = `{{${key}}}`
    const value = all(variable)
    // A value that is made from a secret is one too.
    const isSecret = !harmless.includes(entry) || value !== visible(variable) || Boolean(URL.parse(value)?.password)
    const plain = taskVariableName(key)
    const names = new Set([harmless.includes(entry) ? plain : secretVariableName(plain)])
    // Collections use the plain name if they were imported earlier, or without knowing that the value is secret.
    if (formerSecrets.includes(plain) || !isSecretVariable(key)) names.add(plain)
    return [...names].map((name) => ({ name, value: value === variable ? '' : value, isSecret }))
  })
}

function resolverOf(variables: readonly unknown[]): (written: string) => string {
  const declared = new DeclaredVariables()
  declared.add('environment', variables)
  return (written) => resolvedText(written, (name) => declared.scopes.environment.get(name)?.text)
}
