import { dirname } from 'node:path'
import type { ChainsInput } from '../../../shared/contract/contract.ts'
import { AppError, inputError, type Problem } from '../../../shared/errors.ts'
import { OWN_ACCOUNTS } from '../../../shared/imports/data-files.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { ofEach } from '../../../shared/records.ts'
import { parseTemplate } from '../../../shared/task/expressions/template-text.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { plannedTask } from '../../../shared/task/upkeep/test-plan.ts'
import { terminalLanguage } from '../../config/language.ts'
import type { Line } from '../../imports/common/notes.ts'
import { parseHeaders } from '../../task-files/fields/request.ts'
import { givenValues } from '../../task-files/sources/env-flag.ts'
import { downloadSource, lineToServer, NoAccessError } from '../../task-files/sources/import-source.ts'
import { environmentValue } from '../../task-files/sources/windows.ts'
import { accountOfFlags, writeAccounts, type AccountFlags } from '../input/account-flags.ts'
import { planOfFlags, type PlanFlags } from '../input/plan-flags.ts'
import { words } from '../output/words.ts'

/** What `stampede import` needs to turn an OpenAPI document into chains: the way in, and the consent to a trial. */

export interface ChainsFlags extends AccountFlags, PlanFlags {
  try?: boolean
  single?: boolean
  header?: string[]
  login?: string
  insecure?: boolean
  csv?: string[]
  env?: string[]
  output?: string
  lang?: string
}

/** Stands for a document that only a user who has logged in can download. */
const UNKNOWN_DOCUMENT = '{"openapi":"3.0.0","paths":{}}'

/** Throws AppError `bad-input`. */
export async function chainsOfFlags(
  flags: ChainsFlags,
  signal: AbortSignal,
): Promise<{ chains?: ChainsInput; line?: Line }> {
  const headers = headersOf(flags)
  planOfFlags(flags)
  if (flags.single === true) return {}
  if (flags.login !== undefined && flags.user === undefined && flags.csv === undefined)
    throw new AppError('bad-input', '--login needs an account.', { hint: 'Add --user NAME, or --csv FILE.' })
  const account = flags.csv === undefined ? await accountOfFlags(flags) : null
  const { login, insecure = false } = flags
  const beginTrial = (origin: string): void =>
    void process.stderr.write(`${words(terminalLanguage(flags.lang))('trying', { origin })}\n`)
  return {
    chains: { headers, insecure, ...(account && { account }), ...(login !== undefined && { login }) },
    line: lineToServer({ variable: environmentValue, signal, ...(flags.try === true && { beginTrial }) }),
  }
}

/** The headers with the values of their variables. Throws AppError `bad-input`. */
export function sentHeaders(flags: ChainsFlags): Record<string, string> {
  const given = givenValues(flags.env)
  const valueOf = (name: string): string => {
    const found = given.get(name) ?? environmentValue(name)
    if (found !== undefined) return found
    throw new AppError('bad-input', msg('chains.noValue', { name }), { hint: msg('chains.setValue', { name }) })
  }
  return ofEach(headersOf(flags), (value) => {
    const parsed = parseTemplate(value)
    const parts = parsed.ok ? parsed.parts : [value]
    return parts
      .map((part) => (typeof part === 'string' ? part : part.kind === 'env' ? valueOf(part.name) : ''))
      .join('')
  })
}

/** Throws AppError `bad-input`. */
export function headersOf({ header = [] }: ChainsFlags): Record<string, string> {
  const problems: Problem[] = []
  const headers = ofEach(parseHeaders(header, problems), (value) => [value].flat().join(', '))
  const [first, ...others] = problems
  if (first !== undefined) throw inputError([first, ...others])
  return headers
}

/** If that fails and the user has an account or accepts any certificate, the import downloads the document itself. */
export async function download(url: string, headers: Record<string, string>, flags: ChainsFlags): Promise<string> {
  const hasOwnWay = flags.single !== true && (flags.user ?? flags.csv ?? flags.insecure) !== undefined
  return downloadSource(url, headers).catch((error: unknown) => {
    if (!hasOwnWay || !(error instanceof NoAccessError)) throw error
    return UNKNOWN_DOCUMENT
  })
}

/** Applies the flags for the load, and moves the account into a file beside the task. */
export async function finishedChains(
  spec: TaskSpec,
  flags: ChainsFlags,
): Promise<{ spec: TaskSpec; accounts: string | null }> {
  const { name, users, ramp, duration, threshold } = flags
  const isPlanned = (name ?? users ?? ramp ?? duration ?? threshold) !== undefined
  const planned = isPlanned ? plannedTask(spec, { ...planOfFlags(flags), loginOnce: false }) : spec
  const { content = null, secret = [] } = planned.data?.['users'] ?? {}
  const accounts = await writeAccounts(content, dirname(flags.output ?? '.'))
  return {
    spec: accounts === null ? planned : { ...planned, data: { users: { csv: accounts, ...OWN_ACCOUNTS, secret } } },
    accounts,
  }
}
