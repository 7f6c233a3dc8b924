import type { LoginOutcome } from '../../shared/contract/recording.ts'
import type { TryStep } from '../../shared/contract/try-event.ts'
import { ACCOUNTS_FILE, withDataFiles } from '../../shared/imports/data-files.ts'
import { isSame } from '../../shared/plain-input.ts'
import { fieldOwner } from '../../shared/task/expressions/field-names.ts'
import { findHeader } from '../../shared/task/request/header-name.ts'
import { requireTaskSpec } from '../../shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { logInOnce, type LoggedInOnce } from '../../shared/task/upkeep/login-once.ts'
import { mayWrite, NO_REPLAY, type Reloads, type ReusedValue } from '../../shared/task/upkeep/login-values.ts'
import { executeIterations } from '../engine/try/try-once.ts'
import { problemOf } from './problem.ts'
import { taskOf, type Correlated } from './recorded-task.ts'
import { onlyWorkload } from '../../shared/task/workload.ts'

/**
 * The first replay logs in and repeats the visit once. Only a second iteration of the same user shows which values are new
 * with each load of their page, and whether the site accepts the others again.
 */

export type FinishedReplay = Reloads & Pick<LoginOutcome, 'failure' | 'problem'>

export interface ReplayOptions {
  insecure: boolean
  /** Called before each run of two iterations. */
  onStart: () => void
  signal?: AbortSignal
}

/** Each run writes to the site. */
const MAX_RUNS = 3
/** Between two loads of a page, so that an id that is made of the current second differs. */
const PAUSE_MS = 1100

/**
 * Runs two iterations of a user who logs in once, at first with all pages that may give a write something new. If that
 * moves pages into the login, the changed task runs too, so the result describes a task that has run, or has a `problem`.
 * Sends nothing if the visit has no such login, or repeats no write.
 */
export async function replayFinished(
  correlated: Correlated,
  { insecure, onStart, signal }: ReplayOptions,
): Promise<FinishedReplay> {
  let reloads = NO_REPLAY
  let passed: Reloads | undefined
  try {
    const { spec, data } = taskOf(correlated, { accounts: correlated.users.slice(-1), insecure })
    const withData = data === null ? spec : withDataFiles(spec, [{ name: ACCOUNTS_FILE, text: data }])
    const recorded = requireTaskSpec({ ...withData, load: { users: 1, duration: '1m' } })
    const plain = logInOnce(recorded)
    if (plain?.task.steps!.some((step) => step.once === undefined && mayWrite(step)) !== true) return NO_REPLAY
    reloads = { ...reloads, cookies: cookiesOfLogin(correlated, recorded, plain) }
    for (let run = 1; ; run++) {
      const { task, repeatedPages } = logInOnce(recorded, undefined, reloads)!
      onStart()
      const sent = await executeIterations(onlyWorkload(task), {
        count: 2,
        pauseMs: repeatedPages.length > 0 ? PAUSE_MS : 0,
        signal,
      })
      signal?.throwIfAborted()
      const failure = failureIn(sent)
      if (failure === undefined) {
        passed = reloads
        reloads = withoutLasting(reloads, task, sent)
        if (isSame(logInOnce(recorded, undefined, reloads)!.repeatedPages, repeatedPages)) return reloads
        if (run === MAX_RUNS) return passed
      }
      // The site needs a page to be loaded again, although its values stay the same.
      else if (passed !== undefined) return passed
      else if (run < MAX_RUNS && failure.iteration === 2 && repeatedPages.includes(failure.step))
        reloads = { ...reloads, unrepeatable: [...reloads.unrepeatable, failure.step] }
      else return { ...reloads, failure }
    }
  } catch (error) {
    signal?.throwIfAborted()
    return passed ?? { ...reloads, problem: problemOf(error) }
  }
}

/**
 * The cookies that a step of the login has set in the first replay. Those that the rest of the visit renews anyway, as
 * with a session that is stored in its cookie, are left out.
 */
function cookiesOfLogin(
  { steps }: Correlated,
  recorded: TaskSpec,
  { task, repeatedPages }: LoggedInOnce,
): ReusedValue[] {
  const set = steps.flatMap(({ live }, i) => {
    const step = recorded.steps![i]!.name
    const { once } = task.steps!.find(({ name }) => name === step)!
    const part = repeatedPages.includes(step) ? 'user' : (once ?? 'iteration')
    return (live?.headers ?? []).flatMap(([header, field]) => {
      const [, name, value] = (/^set-cookie$/i.test(header) && /^\s*([^=;]+)=([^;]+)/.exec(field)) || []
      return name === undefined || value === 'deleted' || value === '""' ? [] : [{ name, value, step, part }]
    })
  })
  return set
    .filter(({ name, value, part }, at) => {
      const isNew = set.findIndex((one) => one.name === name && one.value === value) === at
      const isRenewed = set.some((one) => one.name === name && one.value !== value && one.part === 'iteration')
      return part === 'user' && isNew && !isRenewed
    })
    .map(({ name, step }) => ({ name, step }))
}

function failureIn(sent: readonly TryStep[]): LoginOutcome['failure'] {
  const failed = sent.find(({ ok }) => !ok)
  if (failed === undefined) return undefined
  const iteration = sent.filter(({ name }) => name === failed.name).indexOf(failed) + 1
  return { step: failed.name, iteration, status: failed.status }
}

/** Adds what two iterations have shown to be the same in both. */
function withoutLasting(
  { lasting, unrepeatable, cookies }: Reloads,
  task: TaskSpec,
  sent: readonly TryStep[],
): Reloads {
  const pairs = task.steps!.flatMap((step) => {
    const [first, second] = sent.filter(({ name }) => name === step.name)
    return first && second ? [{ step, first, second }] : []
  })
  const writes = pairs.filter(({ step }) => mayWrite(step))
  return {
    lasting: [...lasting, ...pairs.flatMap(({ first, second }) => equalValues(first, second))],
    unrepeatable,
    cookies: cookies.filter(
      ({ name, step }) =>
        unrepeatable.includes(step) ||
        writes.some(({ first, second }) => sentCookie(first, name) !== sentCookie(second, name)),
    ),
  }
}

function equalValues(first: TryStep, second: TryStep): string[] {
  const fields = Map.groupBy(Object.keys(first.extracted), fieldOwner)
  return [...fields].flatMap(([name, all]) =>
    all.every((one) => first.extracted[one] === second.extracted[one]) ? [name] : [],
  )
}

function sentCookie({ sent }: TryStep, name: string): string {
  const pairs = (findHeader(sent?.headers ?? [], 'cookie') ?? '').split(/;\s*/)
  return pairs.filter((pair) => pair.startsWith(`${name}=`)).join()
}

/** What logging in once does to a recorded task; undefined if it has no login that can run once. */
export function loginOutcome(recorded: TaskSpec, replay: FinishedReplay): LoginOutcome | undefined {
  const once = logInOnce(recorded, undefined, replay)
  if (once === null) return undefined
  const { repeatedPages, reusedValues } = once
  const { problem } = replay
  const failure = recorded.steps!.some(({ name }) => name === replay.failure?.step) && replay.failure
  return { repeatedPages, reusedValues, ...(failure && { failure }), ...(problem && { problem }) }
}
