import { isJson, list, record, text } from './foreign.ts'

/** The values that the user gives for an import, by name. @param environments in the format of Postman. */
export function givenValues(environments: readonly string[] = []): Record<string, string> {
  const entries = environments
    .filter(isJson)
    .flatMap((one) => list(record(JSON.parse(one))['values']))
    .map(record)
    .filter(({ enabled }) => enabled !== false)
  return Object.fromEntries(entries.map(({ key, value }) => [text(key) ?? '', text(value) ?? '']))
}

/** Only those of `--env NAME=VALUE`. */
export function flaggedValues(environments: readonly string[] = []): Record<string, string> {
  return givenValues(environments.filter((one) => isJson(one) && record(JSON.parse(one))['name'] === '--env'))
}
