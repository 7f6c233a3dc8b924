import { writeCsv } from '../../../shared/csv.ts'
import { jsonIfValid } from '../../../shared/if-valid.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { ACCOUNTS_FILE, OWN_ACCOUNTS } from '../../../shared/imports/data-files.ts'
import { ofEach } from '../../../shared/records.ts'
import { hasVariables } from '../../../shared/task/expressions/template-text.ts'
import { isPasswordName, isSecretHeader } from '../../../shared/task/secret-names.ts'
import { secretVariableName } from '../../../shared/task/secrets/system-variables.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { record } from '../common/foreign.ts'
import { givenValues } from '../common/given-values.ts'
import { refusal, type ImportOptions } from '../common/notes.ts'
import { variableFor } from '../openapi/security.ts'
import { Caller, environmentNamesIn } from './caller.ts'
import { userFieldIn, type Account } from './login.ts'

/** What the user has given to get in: headers, and an account or a file of accounts. */
export interface Access {
  caller: Caller
  account: Account | undefined
  headers: Record<string, string>
  /** The user has given an account or a secret header, so the description's own schemes are not needed. */
  isGiven: boolean
  /** For the task. A secret header is in `env`, where it is masked. */
  settings: Pick<TaskSpec, 'data'> & { env: Record<string, string> }
  /** The value of a name in `env`. */
  variable: (name: string) => string | undefined
}

/** Throws AppError `bad-input`. */
export function accessOf({ chains = {}, line, environments, dataFiles }: ImportOptions): Access {
  const env: Record<string, string> = {}
  const headers = ofEach(chains.headers ?? {}, (value, name) => {
    if (!isSecretHeader(name) || hasVariables(value)) return value
    const variable = secretVariableName(variableFor(name))
    env[variable] = value
    return `{{env.${variable}}}`
  })
  for (const name of environmentNamesIn(headers)) env[name] ??= ''
  const given = givenValues(environments)
  // Only the user's own headers read the environment. A description could ask for any variable of it.
  const variable = (name: string): string | undefined =>
    env[name] || given[name] || (name in env && line?.variable?.(name)) || undefined
  const caller = new Caller(line, variable, chains.insecure === true)
  caller.credentials = { headers }
  const [file] = dataFiles ?? []
  const row = chains.account ?? (file && record(jsonIfValid(file.text.split('\n')[0]!)))
  const access = { caller, headers, variable, isGiven: row !== undefined || Object.keys(headers).some(isSecretHeader) }
  if (row === undefined) return { ...access, account: undefined, settings: { env } }

  const values = new Map<string, unknown>(Object.entries(row))
  const columns = [...values.keys()]
  const password = columns.find(isPasswordName)
  const name = userFieldIn(columns) ?? columns.find((column) => column !== password)
  if (name === undefined || password === undefined || values.get(name) === '')
    throw refusal(msg('chains.noAccount'), msg('chains.accountColumns'), 'account')
  const account = { name: `users.${name}`, password: `users.${password}` }
  caller.ofUser.set(account.name, values.get(name)).set(account.password, values.get(password))
  const content = chains.account && writeCsv([columns, [chains.account.name, chains.account.password]], ',')
  const source = content === undefined ? { jsonl: file!.name, columns } : { csv: ACCOUNTS_FILE, content }
  return { ...access, account, settings: { env, data: { users: { ...source, ...OWN_ACCOUNTS, secret: [password] } } } }
}
