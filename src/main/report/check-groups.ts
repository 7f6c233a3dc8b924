import type { Summary } from '../../shared/results/summary.ts'
import { SCRIPT_METHOD } from '../../shared/task/script.ts'

/** A group of checks as k6 passes it to `handleSummary`. */
export interface CheckGroup {
  /** Empty for the checks outside of groups. */
  name: string
  path: string
  id: string
  groups: CheckGroup[]
  checks: { name: string; path: string; id: string; passes: number; fails: number }[]
}

/** The checks in these functions of a script form separate groups. */
const STAGES = ['setup', 'teardown']

/** Builds the tree of groups from the prefixes of the check names, such as `checkout: pay: status is 200`. */
export function checkGroupsOf({ run, steps, checks }: Pick<Summary, 'run' | 'steps' | 'checks'>): CheckGroup {
  const groups = steps.filter(({ transaction }) => transaction === true).map(({ name }) => name)
  groups.push(...new Set(checks.flatMap((check) => check.groups ?? [])))
  const names = run.method === SCRIPT_METHOD ? [...groups, ...STAGES].sort((a, b) => b.length - a.length) : []
  const root = emptyGroup('', '')
  for (const { expression, passed: passes, failed: fails } of checks) {
    let group = root
    let name = expression
    for (;;) {
      const next = names.find((one) => name.startsWith(`${one}: `))
      if (next === undefined) break
      group = innerGroup(group, next)
      name = name.slice(next.length + 2)
    }
    group.checks.push({ name, path: `${group.path}::${name}`, id: expression, passes, fails })
  }
  return root
}

function innerGroup(outer: CheckGroup, name: string): CheckGroup {
  const known = outer.groups.find((group) => group.name === name)
  if (known !== undefined) return known
  const group = emptyGroup(name, `${outer.path}::${name}`)
  outer.groups.push(group)
  return group
}

function emptyGroup(name: string, path: string): CheckGroup {
  return { name, path, id: path, groups: [], checks: [] }
}

/** Converts a group to the format of `k6 run --summary-export`, which has objects keyed by name instead of lists. */
export function exportedGroup(group: CheckGroup): object {
  return {
    ...group,
    groups: Object.fromEntries(group.groups.map((one) => [one.name, exportedGroup(one)])),
    checks: Object.fromEntries(group.checks.map((check) => [check.name, check])),
  }
}
