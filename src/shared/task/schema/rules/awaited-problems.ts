import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/flow.ts'
import { joinPath } from '../../../plain-input.ts'
import { fieldOwner } from '../../expressions/field-names.ts'
import { variablesOf } from '../../expressions/template-text.ts'
import { workloadsIn } from '../../scenarios/scenarios.ts'
import type { TaskSpec } from '../../task.ts'
import { valuesOfAuth } from '../../values/used-values.ts'
import { awaitingOfAuth, awaitingOfHeader, valuesOfHeader, type Sending } from '../../users/awaited-values.ts'
import { codeValues } from '../../steps/code-values.ts'
import { extractedNames } from '../../values/expression-variables.ts'
import { blocksIn } from '../../steps/flow.ts'
import { keepsUsers } from '../../users/user-rows.ts'

/** `auth` or a header for all steps that needs a value, in one scenario. */
interface Use {
  /** Where it is written. */
  path: string
  /** Null: `auth`. */
  header: string | null
  values: string[]
  sendings: Sending[]
  /** Some step would send it if it had the values, because it has none of its own. */
  isWanted: boolean
  workload: TaskSpec
}

/** Reports `auth` and the headers for all steps whose value cannot come before any request that would send them. */
export function awaitedProblems(task: TaskSpec): Problem[] {
  return usesOf(task).flatMap((all) => {
    const { path, header, values, workload } = all[0]!
    if (!all.some(({ isWanted }) => isWanted) || all.some(isSent)) return []
    const name = values.join(', step.')
    return problem(
      path,
      header === null ? msg('awaited.authNever', { name }) : msg('awaited.headerNever', { header, name }),
      msg(keepsUsers(workload.load) ? 'awaited.extractEarlier' : 'awaited.keepUsers'),
    )
  })
}

/** Names the headers for all steps that a login lacks without need. */
export function awaitedWarnings(task: TaskSpec): Problem[] {
  return usesOf(task).flatMap((all) => (all.some(isSent) ? all.flatMap(lateForLogin).slice(0, 1) : []))
}

function isSent({ sendings }: Pick<Use, 'sendings'>): boolean {
  return sendings.some((one) => one !== 'never')
}

/** By the place where they are written. Names that nothing provides are reported elsewhere. */
function usesOf(task: TaskSpec): Use[][] {
  const workloads = workloadsIn(task)
  const uses = workloads.flatMap(({ name, spec }) => usesIn(spec, task, name))
  if (uses.length === 0) return []
  const provided = workloads.flatMap(({ spec }) => extractedNames(spec))
  const known = uses.filter(({ values }) => values.every((name) => provided.includes(name)))
  return [...Map.groupBy(known, ({ path }) => path).values()]
}

function usesIn(workload: TaskSpec, task: TaskSpec, scenario: string): Use[] {
  const own = task.scenarios?.[scenario]
  const placed = (isOwn: boolean, path: string): string => (isOwn ? `${joinPath('scenarios', scenario)}.${path}` : path)
  const ofHeaders = Object.entries(workload.headers ?? {}).flatMap(([header, value]) => {
    const values = valuesOfHeader(value)
    if (values.length === 0) return []
    const { sendings } = awaitingOfHeader(workload, [header, value], codeValues(workload))
    const path = placed(Object.hasOwn(own?.headers ?? {}, header), joinPath('headers', header))
    const isWanted = workload.steps === undefined || isSent(awaitingOfHeader(workload, [header, value], values))
    return { path, header, values, sendings, isWanted, workload }
  })
  const values = valuesOfAuth(workload.auth).map(fieldOwner)
  if (values.length === 0) return ofHeaders
  const { sendings } = awaitingOfAuth(workload)
  const isWanted = workload.steps?.some(({ auth }) => auth === undefined) !== false
  return [
    ...ofHeaders,
    { path: placed(own?.auth !== undefined, 'auth'), header: null, values, sendings, isWanted, workload },
  ]
}

/** The flow begins after the login. A value that it makes without any response could have been drawn before. */
function lateForLogin({ path, header, values, sendings, workload: { steps = [], flow } }: Use): Problem[] {
  const logins = sendings.filter((_, i) => steps[i]!.once === 'user')
  if (header === null || logins.length === 0 || logins.some((one) => one !== 'never')) return []
  const sets = blocksIn(flow).flatMap((block) => ('set' in block ? block : []))
  const isMade = (name: string): boolean =>
    sets.some(({ set, value }) => set === name && variablesOf(value).every(({ kind }) => kind !== 'step')) &&
    steps.every(({ extract = {} }) => !Object.hasOwn(extract, name))
  if (!values.every(isMade)) return []
  const name = values[0]!
  return [problem(path, msg('awaited.afterLogin', { header, name }), msg('draw.oncePerUser', { name }))]
}
