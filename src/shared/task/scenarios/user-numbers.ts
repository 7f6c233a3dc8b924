import { peakUsers, type LoadPlan } from '../load/load.ts'
import type { InitialNumbers, UserNumbering } from '../load/user-numbering.ts'
import type { TaskSpec } from '../task.ts'
import { holdsAccounts, mayHaveUserRows, usersReading } from '../users/user-rows.ts'
import { highestUserNumber, scriptUsers, userOffsets, userReuse, withoutUnplanned } from './scenario-users.ts'
import { scaledLimit } from '../load/scaled-load.ts'
import { rowsPerUser } from '../steps/loop-rows.ts'

/**
 * Each scenario numbers its users from 1, but rows of accounts and `__VU` belong to the whole task. The planned users of a
 * scenario have a range there. Users that are added during the run follow all ranges, in the order in which a rising
 * factor would add them. So no two scenarios use the same number, and a factor for the whole load leaves none unused.
 */

/** The key of the numbering for `__VU`. The other keys are names of data. */
export const OF_SCRIPT = ''

/** The number of a scenario's user in the whole task. @param offset that of the planned users. */
export function numberInTask(id: number, offset: number, numbering?: UserNumbering): number {
  const own = numbering?.counts[numbering.index] ?? 0
  if (numbering?.initial !== undefined && id <= own) return numberAsInK6(id, numbering, numbering.initial)
  if (numbering === undefined || own === 0 || id <= own) return id + offset
  // User k of n is added at the factor (k − ½) / n. At the same factor, earlier scenarios come first.
  return numbering.counts.reduce((number, count, index) => {
    const reached = (2 * id - 1) * count + own - (index > numbering.index ? 1 : 0)
    return number + Math.max(0, Math.floor(reached / (2 * own)) - count)
  }, numbering.planned)
}

/** The users that rates add up to their `maxVUs` follow the initial users of all scenarios, in turns. */
function numberAsInK6(id: number, { counts, index }: UserNumbering, initial: InitialNumbers): number {
  const added = id - initial.counts[index]!
  if (added <= 0) return initial.offset + id
  return counts.reduce(
    (number, count, i) => number + Math.min(count - initial.counts[i]!, i <= index ? added : added - 1),
    initial.highest,
  )
}

function scriptNumbering(scenarios: readonly TaskSpec[], index: number): UserNumbering {
  const ranges = withoutUnplanned(scenarios)
  const [counts, highest, reuse] = [scenarios.map(scriptUsers), highestUserNumber(ranges), userReuse(ranges, index)]
  const numbering = { counts, index, planned: highest, ...(reuse && { reuse }) }
  if (ranges === scenarios) return numbering
  const initial = { counts: ranges.map(scriptUsers), offset: userOffsets(ranges)[index]!, highest }
  return { ...numbering, initial, planned: counts.reduce((sum, count, i) => sum + count - initial.counts[i]!, highest) }
}

/** The numberings that one of the scenarios needs. */
export function numberingsOf(scenarios: readonly TaskSpec[], index: number): Record<string, UserNumbering> {
  const own = scenarios[index]!
  if (own.script !== undefined) return { [OF_SCRIPT]: scriptNumbering(scenarios, index) }
  const files = Object.entries(own.data ?? {}).filter(
    ([name, file]) => mayHaveUserRows(file) && usersReading([own], name) > 0,
  )
  return Object.fromEntries(
    files.map(([name]) => [
      name,
      { counts: scenarios.map((spec) => usersReading([spec], name)), index, planned: usersReading(scenarios, name) },
    ]),
  )
}

/** The most users of a load that can keep a row, including added ones. */
export function usersWithRows(spec: TaskSpec, load: LoadPlan): number {
  return load.model === 'closed' ? peakUsers(load) : scaledLimit(spec.load.userPool ?? 0, load.limitScale)
}

/** The accounts that run out if the scenarios have these numbers of users; null if there are enough. */
export function missingAccounts(
  scenarios: readonly TaskSpec[],
  users: readonly number[],
  mayReuse = true,
): { name: string; rows: number; needed: number } | null {
  const lacking = scenarios.flatMap(({ data, script }, index) =>
    Object.entries(script === undefined ? numberingsOf(scenarios, index) : {}).flatMap(([name, numbering]) => {
      const file = data![name]!
      if (!holdsAccounts(scenarios, name, file)) return []
      const { rows = Infinity, reuse = file.mode === 'auto' } = file
      const needed = numberInTask(users[index]!, 0, numbering) * rowsPerUser(scenarios, name)
      return !(reuse && mayReuse) && needed > rows ? [{ name, rows, needed }] : []
    }),
  )
  return lacking.sort((a, b) => b.needed - a.needed)[0] ?? null
}
