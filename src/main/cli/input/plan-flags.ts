import { AppError } from '../../../shared/errors.ts'
import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import { plannedTask, type TestPlan } from '../../../shared/task/upkeep/test-plan.ts'

/** The flags that give a recorded task its name, load and thresholds. */
export interface PlanFlags {
  name?: string
  users?: string
  ramp?: string
  duration?: string
  threshold?: string[]
  loginEachTime?: boolean
}

const FLAG_OF_PATH: [RegExp, string][] = [
  [/^name/, '--name'],
  [/^load\.ramp/, '--ramp'],
  [/^load\.(?:users|connections)/, '--users'],
  [/^load/, '--duration'],
  [/^thresholds/, '--threshold'],
]

/** Throws AppError `bad-input`. It tries the plan on a sample, so that no visit is recorded in vain. */
export function planOfFlags({ users, threshold, loginEachTime, name, ramp, duration }: PlanFlags): TestPlan {
  if (users !== undefined && !/^\d+$/.test(users))
    throw new AppError('bad-input', `--users takes a number, not "${users}".`, {
      hint: 'To send the requests again as another user, give the name with --user.',
    })
  const count = users === undefined ? undefined : Number(users)
  const loginOnce = count !== undefined && loginEachTime !== true
  const plan = { name, users: count, ramp, duration, thresholds: threshold, loginOnce }
  const sample = requireTaskSpec({
    load: { rate: 1, duration: '30s' },
    steps: [{ name: '(a step)', request: { url: 'http://localhost/' } }],
    flow: [{ transaction: '(a transaction)', do: ['(a step)'] }],
  })
  try {
    plannedTask(sample, plan)
  } catch (error) {
    const [first] = error instanceof AppError ? error.problems : []
    if (first === undefined) throw error
    const flag = FLAG_OF_PATH.find(([path]) => path.test(first.path))?.[1] ?? first.path
    const hint =
      flag === '--threshold'
        ? 'Example: "each transaction: p95 < 1s". Add thresholds on single transactions to the task afterwards.'
        : first.hint
    throw new AppError('bad-input', `${flag}: ${first.message}`, hint === undefined ? {} : { hint })
  }
  return plan
}
