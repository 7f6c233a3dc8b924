import type { EnvironmentChange } from '../../../shared/contract/environments.ts'
import { environmentProblems } from '../../../shared/environments/environment-schema.ts'
import type { Environment } from '../../../shared/environments/environment.ts'
import { problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/project.ts'
import { defined, mapStrings } from '../../../shared/records.ts'
import { maskUrl } from '../../../shared/task/masking.ts'
import { isSecretField, isSecretHeader } from '../../../shared/task/secret-names.ts'
import { monitorForm, monitorsInput, withoutMonitorSecrets, type MonitorForm } from '../editor/monitors/monitor-form.ts'

export interface Row {
  name: string
  value: string
  /** The stored value of a secret. It stays unless another is typed, whatever the name becomes. */
  id?: string
  /** A draft has left out the typed value, so the user must type it again. */
  isLost?: true
  /** Only in a draft: the name of the stored variable that has the value which was left out. */
  sameAs?: string
}

/** An environment as it is typed. */
export interface EnvironmentFields {
  name: string
  target: string
  servers: Row[]
  variables: Row[]
  secrets: Row[]
  monitors: MonitorForm[]
}

export function formOf(
  { name, target = '', servers = {}, variables = {}, secrets = [], monitors = [] }: Environment,
  secretIds: Record<string, string> = {},
): EnvironmentFields {
  const rows = (values: Record<string, string>): Row[] =>
    Object.entries(values).map(([name, value]) => ({ name, value }))
  const ids = new Map(Object.entries(secretIds))
  return {
    name,
    target,
    servers: rows(servers),
    variables: rows(variables),
    secrets: secrets.map((name) => defined<Row>({ name, value: '', id: ids.get(name) })),
    monitors: monitors.map(monitorForm),
  }
}

export function changeOf(form: EnvironmentFields): EnvironmentChange {
  const secrets = recordOf(form.secrets)
  const stored = form.secrets.flatMap(({ name, id }) => (id === undefined ? [] : { name, value: id }))
  return {
    environment: defined<Environment>({
      name: form.name.trim(),
      target: form.target.trim() || undefined,
      servers: recordOf(form.servers),
      variables: recordOf(form.variables),
      secrets: secrets && Object.keys(secrets),
      // They are parsed when the environment is saved.
      monitors: monitorsInput(form.monitors).monitors as Environment['monitors'],
    }),
    secretIds: recordOf(stored) ?? {},
    secretValues: recordOf(form.secrets.filter(({ value }) => value !== '')) ?? {},
  }
}

function recordOf(rows: readonly Row[]): Record<string, string> | undefined {
  const filled = rows.filter(({ name, value, id }) => name.trim() !== '' || value !== '' || id !== undefined)
  return filled.length === 0 ? undefined : Object.fromEntries(filled.map(({ name, value }) => [name.trim(), value]))
}

/** Names that are used twice, each at its later row, such as `rows.variables.2`. @param taken the names of the other environments. */
export function repeatedNames(form: EnvironmentFields, taken: readonly string[]): Problem[] {
  const own = form.name.trim()
  const found = taken.includes(own) ? [problem('name', msg('environment.nameTaken', { name: own }), '')] : []
  for (const lists of [['servers'], ['variables', 'secrets']] as const) {
    const names = new Set<string>()
    for (const list of lists)
      for (const [i, row] of form[list].entries()) {
        const name = row.name.trim()
        if (names.has(name)) found.push(problem(`rows.${list}.${i}`, msg('environment.repeated', { name }), ''))
        if (name !== '') names.add(name)
      }
  }
  return found
}

/** Why the form cannot be saved. */
export function formProblems(form: EnvironmentFields, taken: readonly string[]): Problem[] {
  const repeated = repeatedNames(form, taken)
  return repeated.length > 0 ? repeated : environmentProblems(changeOf(form).environment)
}

/** Gives the monitors the new names of the variables and secrets that were renamed since `before`. */
export function withRenamedUses(form: EnvironmentFields, before: EnvironmentFields): EnvironmentFields {
  const namesIn = ({ variables, secrets }: EnvironmentFields): string[] =>
    [...variables, ...secrets].map(({ name }) => name.trim())
  const [now, former, renamed] = [namesIn(form), namesIn(before), new Map<string, string>()]
  for (const list of ['variables', 'secrets'] as const)
    for (const [i, { name, value, id }] of before[list].entries()) {
      const row = form[list].find((one, at) => (id === undefined ? at === i && one.value === value : one.id === id))
      if (row !== undefined && !now.includes(name) && !former.includes(row.name.trim()))
        renamed.set(name, row.name.trim())
    }
  const rename = (text: string): string =>
    text.replaceAll(/(?<=\{\{\s*(?:env|vars)\.)[\w-]+/g, (name) => renamed.get(name) ?? name)
  return { ...form, monitors: mapStrings(form.monitors, rename) }
}

const isReference = (text: string): boolean => text.includes('{{')
const withoutLogin = (url: string): string => url.replace(/^([^/]*\/\/)?[^/]*@/, '$1')

/** For drafts. A variable such as a password counts as a secret too. */
export function withoutSecrets(form: EnvironmentFields, stored: EnvironmentFields): EnvironmentFields {
  const variable = (row: Row): Row => {
    if (row.value === '' || !(isSecretField(row.name, row.value) || /\/\/[^/]*:[^/]*@/.test(row.value))) return row
    const same = stored.variables.filter(({ value }) => value === row.value)
    const sameAs = (same.find(({ name }) => name === row.name) ?? same[0])?.name
    return { ...row, value: '', ...(sameAs === undefined ? { isLost: true } : { sameAs }) }
  }
  return {
    ...form,
    target: withoutLogin(form.target),
    servers: form.servers.map(({ name, value }) => ({ name: withoutLogin(name), value: withoutLogin(value) })),
    variables: form.variables.map(variable),
    secrets: form.secrets.map((row) => (row.value === '' ? row : { ...row, value: '', isLost: true })),
    monitors: form.monitors.map((monitor) => ({
      ...withoutMonitorSecrets(monitor),
      url: maskUrl(monitor.url, isReference),
      headers: monitor.headers.map((one) =>
        isSecretHeader(one.name) && !isReference(one.value) ? { ...one, value: '' } : one,
      ),
    })),
  }
}

export function withSecrets(draft: EnvironmentFields, stored: EnvironmentFields): EnvironmentFields {
  const variable = ({ sameAs, ...row }: Row): Row => {
    if (sameAs === undefined && row.isLost !== true) return row
    const value = stored.variables.find(({ name }) => name === (sameAs ?? row.name))?.value
    return value === undefined ? { ...row, isLost: true } : { ...row, value }
  }
  // Undo can return to a row as it was typed, before its value was stored.
  const secret = (row: Row): Row => {
    const id = row.id ?? stored.secrets.find(({ name }) => name === row.name)?.id
    return row.isLost === true && id !== undefined ? { ...row, id } : row
  }
  return { ...draft, variables: draft.variables.map(variable), secrets: draft.secrets.map(secret) }
}
