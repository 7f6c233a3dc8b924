import type { ChartPoint } from '../results/summary.ts'
import { plannedUsers } from '../results/views/planned-users.ts'
import { plannedUsersAt } from './plan-line.ts'
import { hasScenarios, scenarioNames } from '../task/parts.ts'

type Corner = [ms: number, users: number]
type Second = Pick<ChartPoint, 'atMs' | 'inFlight' | 'steps'>

/** Like `plannedUsers`, but with the users who still finish a visit after the plan has removed them. */
export function activeUsers(points: readonly Second[], ...of: Parameters<typeof plannedUsers>): Corner[] {
  const [spec, scenario, ...progress] = of
  const plan = plannedUsers(...of)
  const names = hasScenarios(spec) ? scenarioNames(spec) : undefined
  const finishing = new Map<number, number>()
  ;(names ?? [undefined]).forEach((name, index) => {
    if (name !== (scenario ?? name)) return
    const line = name === scenario ? plan : plannedUsers(spec, name, ...progress)
    for (const [ms, users] of finishingUsers(points, line, (point) => (names ? point.steps?.[index] : point)?.inFlight))
      finishing.set(ms, (finishing.get(ms) ?? 0) + users)
  })
  return withFinishing(
    plan,
    [...finishing].sort(([a], [b]) => a - b),
  )
}

/** Reads only the seconds from just before each fall of the plan until its users have left, because a run can last for days. */
function finishingUsers(
  points: readonly Second[],
  plan: readonly Corner[],
  inVisit: (point: Second) => number | undefined,
): Corner[] {
  const found: Corner[] = []
  let next = 0
  plan.forEach(([fromMs, from], i) => {
    const [toMs, to] = plan[i + 1] ?? [fromMs, from]
    if (to >= from || fromMs > (points.at(-1)?.atMs ?? 0)) return
    while ((points[next + 1]?.atMs ?? Infinity) < fromMs) next++
    while (next < points.length) {
      const point = points[next++]!
      const users = point.atMs < fromMs ? 0 : Math.max(0, (inVisit(point) ?? 0) - plannedUsersAt(plan, point.atMs))
      found.push([point.atMs, users])
      if (users === 0 && point.atMs >= toMs) break
    }
  })
  return found
}

/** Around the seconds with such users, the line goes from second to second instead of along the plan. */
function withFinishing(plan: readonly Corner[], finishing: readonly Corner[]): Corner[] {
  const hasSome = (i: number): boolean => (finishing[i]?.[1] ?? 0) > 0
  const line: Corner[] = []
  let next = 0
  finishing.forEach(([ms, users], i) => {
    const isMeasured = hasSome(i - 1) || hasSome(i)
    for (; next < plan.length && plan[next]![0] <= ms; next++) if (!isMeasured || next === 0) line.push(plan[next]!)
    if (isMeasured || hasSome(i + 1)) line.push([ms, plannedUsersAt(plan, ms) + users])
    // What follows is not measured yet.
    if (hasSome(i) && i === finishing.length - 1) line.push([ms, plannedUsersAt(plan, ms)])
  })
  return [...line, ...plan.slice(next)]
}
