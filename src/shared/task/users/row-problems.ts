import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/data.ts'
import type { Text } from '../../messages/message.ts'
import type { DataSpec, TaskSpec, FlowPart } from '../task.ts'
import { dataUsed } from '../stored/large-texts.ts'
import { dataPath } from '../data/data-text.ts'
import { isReadAtLogin, isReadInIterations, keepsUsers, mayHaveUserRows, usersReading } from './user-rows.ts'
import { rowsPerUser, loopData, maySkipRows, nextRowsOf, rowsPerIteration } from '../steps/loop-rows.ts'
import { msg as flowMsg } from '../../messages/en/flow.ts'
import { didYouMean, show } from '../../suggest.ts'
import { withLists } from '../steps/enabled-steps.ts'

/** Reports files with `mode: user` that cannot give each virtual user a row of its own. */
export function userRowProblems({ data = {} }: TaskSpec, workloads: readonly TaskSpec[]): Problem[] {
  return Object.entries(data).flatMap(([name, file]) => {
    if (file.mode !== 'user' || file.reuse === true) return []
    if (workloads.some((spec) => !keepsUsers(spec.load) && dataUsed(spec).includes(name)))
      return [problem(`${dataPath(name)}.mode`, msg('data.needsUsers'), msg('data.addPool'))]
    const shortage = shortageOf(name, file, workloads)
    return shortage === null ? [] : [problem(dataPath(name), shortage, msg('data.addRowsOrReuse'))]
  })
}

export function poolProblems({ load, script }: TaskSpec): Problem[] {
  if (load.userPool === undefined || script === undefined) return []
  return [problem('load.userPool', msg('data.poolWithScript'), msg('data.limitScriptUsers'))]
}

/** Warns if virtual users share an account, or log in with one row and go on with others. */
export function userRowWarnings({ data = {} }: TaskSpec, workloads: readonly TaskSpec[]): Problem[] {
  return Object.entries(data).flatMap(([name, file]) => {
    const withLogin = workloads.filter((spec) => isReadAtLogin(spec, name))
    if (file.mode === 'user' ? file.reuse !== true : withLogin.length === 0) return []
    const { rows } = file
    const mode = mayHaveUserRows(file) ? 'user' : (file.mode ?? 'sequential')
    const ofMode = (message: Text): Problem[] => [problem(`${dataPath(name)}.mode`, message, msg('data.useUserMode'))]
    if (mode !== 'user' && rows !== 1 && withLogin.some((spec) => isReadInIterations(spec, name)))
      return ofMode(msg('data.mixesAccounts', { name, mode }))
    const shortage = shortageOf(name, file, mode === 'user' ? workloads : withLogin)
    if (shortage !== null) {
      const message = mode === 'unique' ? shortage : msg('data.rowsShared', { shortage })
      return [problem(dataPath(name), message, msg('data.addUserRows'))]
    }
    const isReadAtRate = workloads.some((spec) => !keepsUsers(spec.load) && dataUsed(spec).includes(name))
    if (mode === 'user' && isReadAtRate && usersReading(workloads, name) > 0)
      return [problem(dataPath(name), msg('data.rateTakesRows', { name }), msg('data.addScenarioPool'))]
    const mayCollide = mode === 'random' || (mode === 'sequential' && !logInTogether(withLogin))
    return mayCollide && usersReading(withLogin, name) > 1 ? ofMode(msg('data.sameAccount', { name, mode })) : []
  })
}

function shortageOf(name: string, { rows = Infinity }: DataSpec, workloads: readonly TaskSpec[]): Text | null {
  const users = usersReading(workloads, name)
  const each = rowsPerUser(workloads, name)
  if (rows >= users * each) return null
  const counts = { name, rows: rows.toLocaleString('en'), users: users.toLocaleString('en') }
  return each === 1 ? msg('data.fewerRowsThanUsers', counts) : msg('data.fewerRowsForLoops', { ...counts, each })
}

/** Users that all begin at once log in during the first iterations, so they get the first rows. */
function logInTogether([first, ...others]: readonly TaskSpec[]): boolean {
  const { ramp, stages, rate } = first!.load
  return others.length === 0 && (ramp ?? stages ?? rate) === undefined
}

/** Reports a `nextRow` that names no data, and unique rows that do not last for one iteration. */
export function loopRowProblems(spec: TaskSpec): Problem[] {
  const tooShort = uniqueInLoops(spec)
    .filter(({ rows, count }) => rows < count)
    .map((file) => problem(dataPath(file.name), flowMsg('nextRow.tooFew', file), flowMsg('nextRow.addRows')))
  return [...unknownData(spec.flow ?? [], 'flow', Object.keys(spec.data ?? {})), ...tooShort]
}

export function loopRowWarnings(spec: TaskSpec): Problem[] {
  return uniqueInLoops(spec)
    .filter(({ name }) => maySkipRows(spec, name))
    .map(({ name, count }) =>
      problem(dataPath(name), flowMsg('nextRow.skips', { name, count }), flowMsg('nextRow.lowerLimit')),
    )
}

function uniqueInLoops(spec: TaskSpec): { name: string; rows: number; count: number }[] {
  return loopData(spec.flow).flatMap((name) => {
    const { mode, rows = Infinity } = spec.data?.[name] ?? {}
    return mode === 'unique' ? [{ name, rows, count: rowsPerIteration(spec, name) }] : []
  })
}

function unknownData(parts: readonly FlowPart[], path: string, known: readonly string[]): Problem[] {
  return parts.flatMap((part, i) => {
    if (typeof part === 'string') return []
    const found = nextRowsOf(part)
      .filter((name) => !known.includes(name))
      .map((name) =>
        problem(
          `${path}[${i}].nextRow`,
          flowMsg('nextRow.unknown', { value: show(name) }),
          known.length === 0 ? flowMsg('nextRow.example') : didYouMean(name, known),
        ),
      )
    withLists(part, (list, key) => {
      found.push(...unknownData(list, `${path}[${i}]${key}`, known))
      return list
    })
    return found
  })
}
