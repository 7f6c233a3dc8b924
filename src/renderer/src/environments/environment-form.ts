import type { EnvironmentChange } from '../../../shared/contract/environments.ts'
import type { Environment } from '../../../shared/environments/environment.ts'
import { defined } from '../../../shared/records.ts'
import { monitorForm, monitorsInput, type MonitorForm } from '../editor/monitors/monitor-form.ts'

export interface Row {
  name: string
  value: string
}

/** An environment as it is typed. A secret with an empty value keeps the stored one. */
export interface EnvironmentFields {
  name: string
  target: string
  servers: Row[]
  variables: Row[]
  secrets: Row[]
  monitors: MonitorForm[]
}

export function formOf({
  name,
  target = '',
  servers = {},
  variables = {},
  secrets = [],
  monitors = [],
}: Environment): EnvironmentFields {
  const rows = (values: Record<string, string>): Row[] =>
    Object.entries(values).map(([name, value]) => ({ name, value }))
  return {
    name,
    target,
    servers: rows(servers),
    variables: rows(variables),
    secrets: secrets.map((name) => ({ name, value: '' })),
    monitors: monitors.map(monitorForm),
  }
}

/** @param replaces the environment that the form was filled from. Fields without a control are kept. */
export function changeOf(form: EnvironmentFields, replaces: Environment | undefined): EnvironmentChange {
  const secrets = recordOf(form.secrets)
  return defined<EnvironmentChange>({
    environment: defined<Environment>({
      ...replaces,
      name: form.name.trim(),
      target: form.target.trim() || undefined,
      servers: recordOf(form.servers),
      variables: recordOf(form.variables),
      secrets: secrets && Object.keys(secrets),
      // They are parsed when the environment is saved.
      monitors: monitorsInput(form.monitors).monitors as Environment['monitors'],
    }),
    replaces,
    secretValues: recordOf(form.secrets.filter(({ value }) => value !== '')),
  })
}

/** A name that occurs twice, so that one of its values would be lost. */
export function repeatedName({ servers, variables, secrets }: EnvironmentFields): string | undefined {
  const names = [...servers, ...variables, ...secrets].map(({ name }) => name.trim())
  return names.find((name, i) => name !== '' && names.indexOf(name) < i)
}

function recordOf(rows: readonly Row[]): Record<string, string> | undefined {
  const filled = rows.filter(({ name, value }) => name.trim() !== '' || value !== '')
  return filled.length === 0 ? undefined : Object.fromEntries(filled.map(({ name, value }) => [name.trim(), value]))
}
