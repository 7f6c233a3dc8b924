import { isDeepStrictEqual } from 'node:util'
import type { CodeAction } from '../../src/shared/task/code.ts'
import type { FlowPart, Loop, Transaction } from '../../src/shared/task/task.ts'
import { CODE_ENDINGS, CODES, RETRIES, type Step, type Workload } from './generator.ts'
import type { Answer, Entry } from './server.ts'
import { DrawnValues, keepsMark } from './user-values.ts'
import { maySkipRows } from '../../src/shared/task/steps/loop-rows.ts'

/**
 * The rules of docs/reference/steps.md and docs/reference/flow.md as a program, without any code of the engine. It executes a task with the
 * answers in the server's ledger, and throws at the first request that is not the one that the manual prescribes.
 */

/** What the result of a run must say. */
export interface Counts {
  iterations: number
  failed: number
  relogins: number
  refreshes: number
  refusedRefreshes: number
  retries: number
  missedCleanups: number
  /** In the order of the iterations. A user who gives up takes undefined. */
  passed: ({ put: string } | { taken: string | undefined })[]
  /** The steps and transactions that were executed. */
  parts: Record<string, { requests: number; failed: number }>
  /** By transaction with `includePauses`: the longest sum of `pause` in one execution that has passed, ms. */
  pausedMs: Record<string, number>
}

type Values = Record<string, string | undefined>

interface User {
  isLoggedIn: boolean
  hasLostValue: boolean
  values: Values
  cookies: Map<string, string>
  drawn: DrawnValues
}

type Outcome = 'passed' | 'failed' | 'refused'

const NO_ANSWER: Answer = { status: 0, body: {} }

/** Ends an iteration early. */
class Stop extends Error {}
/** Its transactions are not counted. */
class GiveUp extends Stop {}

export function same(what: string, seen: unknown, expected: unknown): void {
  if (!isDeepStrictEqual(seen, expected))
    throw new Error(`${what}: ${JSON.stringify(seen)} instead of ${JSON.stringify(expected)}`)
}

/** @param ledger the requests of this workload. */
export function interpret(workload: Workload, ledger: readonly Entry[], isTried: boolean): Counts {
  const entries = [...ledger]
  const ofSetup: Values = {}
  if (workload.steps.some(({ once }) => once === 'setup')) {
    const [first, last] = [entries.shift(), entries.pop()]
    same('first and last request', [first?.step, last?.step], ['setup', 'teardown'])
    ofSetup['account'] = textOf(first!.answer, 'value')
    same('value and cookies of the teardown', [last!.query.value, last!.cookies], [ofSetup['account'], []])
  }
  const counts: Counts = {
    iterations: 0,
    failed: 0,
    relogins: 0,
    refreshes: 0,
    refusedRefreshes: 0,
    retries: 0,
    missedCleanups: 0,
    parts: {},
    pausedMs: {},
    passed: [],
  }
  const sent = new Set<string>()
  const users = new Map<string | undefined, User>()
  for (const [number, requests] of Map.groupBy(entries, ({ query }) => query.iteration)) {
    // At a rate without a pool, each iteration is a new user.
    const id = requests[0]!.query.user ?? number
    if (!users.has(id))
      users.set(id, {
        isLoggedIn: false,
        hasLostValue: false,
        values: {},
        cookies: new Map(),
        drawn: new DrawnValues(sent),
      })
    new Iteration(workload, users.get(id)!, requests, counts).execute(ofSetup, isTried)
  }
  if (workload.steps.some(({ once }) => once === 'leave'))
    same(
      'users who have not logged out',
      [...users].filter(([, user]) => user.isLoggedIn).map(([id]) => id),
      [],
    )
  return counts
}

class Iteration {
  readonly #workload: Workload
  readonly #user: User
  /** The requests of the iteration that no step has explained yet. */
  readonly #left: Entry[]
  readonly #counts: Counts
  readonly #label: string
  readonly #logins: Step[]
  readonly #refresh: Step | undefined
  /** Names of the values that the user keeps. */
  readonly #kept: string[]
  readonly #transactions: { failed: boolean; pausedMs: number }[] = []
  #failed = false
  /** The values that steps have found in this iteration, and that no cleanup step has had yet. */
  readonly #uncleaned = new Set<string>()
  #isCleaning = false
  /** The latest new login was a refresh. */
  #isRefreshed = false
  readonly #firstCode: number
  #codesTaken = 0
  readonly #codes: number[] = []

  constructor(workload: Workload, user: User, requests: Entry[], counts: Counts) {
    this.#workload = workload
    this.#user = user
    this.#left = requests
    this.#firstCode = Number(requests[0]!.query.code)
    this.#counts = counts
    this.#label = `iteration ${requests[0]!.query.iteration} of ${requests[0]!.scenario}`
    this.#logins = workload.steps.filter(({ once }) => once === 'user')
    this.#refresh = workload.steps.find(({ once }) => once === 'refresh')
    this.#kept = this.#logins.flatMap(({ extract = {} }) => Object.keys(extract))
  }

  execute(ofSetup: Values, isTried: boolean): void {
    const { steps, flow, cookies } = this.#workload
    const user = this.#user
    const mustLogIn = !user.isLoggedIn || user.hasLostValue
    const kept = Object.entries(user.values).filter(([name]) => !mustLogIn && this.#kept.includes(name))
    const mark = keepsMark(this.#workload) ? user.values['mark'] : undefined
    user.values = { ...ofSetup, ...Object.fromEntries(kept), mark }
    user.drawn.beginIteration()
    user.hasLostValue = false
    if (cookies !== 'user' && this.#logins.length === 0) user.cookies.clear()
    try {
      if (mustLogIn) this.#logIn(isTried ? this.#refresh : undefined)
      this.#list(flow ?? steps.filter(({ once }) => once === undefined).map(({ name }) => name))
    } catch (error) {
      if (!(error instanceof Stop)) throw error
      this.#cleanUp()
    }
    this.#logOut()
    same(`request after the end of ${this.#label}`, this.#left[0]?.step, undefined)
    this.#counts.iterations++
    if (this.#failed) this.#counts.failed++
  }

  /** The steps of inner lists are written first. */
  #cleanUp(): void {
    this.#isCleaning = true
    let isLockedOut = false
    for (const step of this.#workload.steps.filter((one) => one.cleanup && this.#hasWork(one))) {
      try {
        const mustLogIn = !this.#user.isLoggedIn
        if (mustLogIn && !isLockedOut) this.#isRefreshed = this.#renewLogin()
        if (!isLockedOut) this.#together([step], mustLogIn)
      } catch (error) {
        if (!(error instanceof Stop)) throw error
        isLockedOut = !this.#user.isLoggedIn
      }
      if (isLockedOut) this.#counts.missedCleanups++
    }
  }

  #hasWork(step: Step): boolean {
    return this.#uncleaned.has(valueOf(step)!)
  }

  /** The ledger shows whether the user has left after this iteration. */
  #logOut(): void {
    const step = this.#workload.steps.find(({ once }) => once === 'leave')
    if (step === undefined || !this.#user.isLoggedIn || !this.#isNext([step.name])) return
    this.#count(step.name, this.#step(step, [step], false) === 'failed')
    this.#user.isLoggedIn = false
  }

  /** @param refresh follows the login in Try once, where a refusal is a failure. */
  #logIn(refresh?: Step): void {
    this.#user.isLoggedIn = false
    this.#user.cookies.clear()
    for (const step of this.#logins) this.#together([step])
    if (refresh !== undefined) this.#together([refresh], true)
    this.#user.isLoggedIn = true
  }

  /** Returns whether a refresh was enough. */
  #renewLogin(): boolean {
    const [user, refresh] = [this.#user, this.#refresh]
    user.isLoggedIn = false
    user.drawn.drawAgain()
    if (refresh !== undefined) {
      const outcome = this.#step(refresh, [refresh], false)
      this.#count(refresh.name, outcome === 'failed')
      if (outcome === 'failed') this.#fail([this.#isCleaning ? 'fail-at-end' : 'stop'])
      else this.#counts[outcome === 'passed' ? 'refreshes' : 'refusedRefreshes']++
      if (outcome === 'passed') return (user.isLoggedIn = true)
      user.drawn.drawAgain()
    }
    this.#counts.relogins++
    this.#logIn()
    return false
  }

  #list(parts: readonly FlowPart[] = []): void {
    const named = (name: string): Step => this.#workload.steps.find((step) => step.name === name)!
    for (const part of parts) {
      if (typeof part === 'string') this.#together([named(part)].filter((one) => !one.cleanup || this.#hasWork(one)))
      else if ('parallel' in part) this.#together(part.parallel.map(named))
      else if ('code' in part) this.#code(part)
      else if ('put' in part) this.#put(part.value)
      else if ('take' in part) this.#take(part.as)
      else if ('if' in part) this.#list(this.#holds(part.if) ? part.do : part.else)
      else if ('choose' in part) this.#list((part.choose.find((one) => this.#isNext(one.do)) ?? part.choose.at(-1)!).do)
      else if ('transaction' in part) this.#transaction(part)
      else if ('pause' in part) for (const open of this.#transactions) open.pausedMs += parseInt(part.pause)
      else if ('repeat' in part) this.#repeat(part.repeat, part)
      else this.#loop(part)
    }
  }

  #code({ code, onFailure }: CodeAction): void {
    const [script, { values }] = [code as string, this.#user]
    const [, flag = '', name = ''] = /get\('(\w+)'.*set\('(\w+)'/.exec(script)!
    const ends = values[flag] !== 'yes'
    values[name] = String(ends)
    if (!ends) return
    if (script.includes(CODE_ENDINGS.leaves)) throw new Stop()
    if (script.includes(CODE_ENDINGS.throws) || script.includes(CODE_ENDINGS.fails))
      this.#fail([onFailure === 'stop' ? 'stop' : 'fail-at-end'])
  }

  #put(text: string): void {
    const value = this.#user.values[/{{step\.(\w+)}}/.exec(text)![1]!]
    if (value === undefined) this.#fail(['stop'])
    else this.#counts.passed.push({ put: value })
  }

  /** The step after it has the name of the value. */
  #take(name: string): void {
    const taken = this.#isNext([name]) ? this.#left[0]!.query.value : undefined
    this.#counts.passed.push({ taken })
    if (taken === undefined) throw new GiveUp()
    this.#user.values[name] = taken
  }

  /** Where the manual leaves a choice to chance, the ledger shows how it fell. */
  #isNext([first]: readonly FlowPart[]): boolean {
    return this.#left[0]?.step === first
  }

  #holds(condition: string): boolean {
    return holds(condition, (name) => this.#user.values[name])
  }

  #repeat(times: number | string, loop: Pick<Loop, 'do' | 'nextRow'>): void {
    const [min = 0, max = min] = String(times).split('-').map(Number)
    for (let done = 0; done < min || (done < max && this.#isNext(loop.do)); done++) this.#round(loop)
  }

  #round(loop: Pick<Loop, 'do' | 'nextRow'>): void {
    if (loop.nextRow !== undefined) this.#codesTaken++
    this.#list(loop.do)
  }

  #loop(loop: Loop): void {
    const { values } = this.#user
    if ('forEach' in loop) {
      const items = JSON.parse(values[loop.forEach.replace('step.', '')] ?? 'null') as string[] | null
      if (items === null || items.length > loop.limit!) return this.#fail(['stop'])
      for (const item of items) {
        values[loop.as] = item
        this.#round(loop)
      }
      return
    }
    for (let done = 0; 'until' in loop ? done === 0 || !this.#holds(loop.until) : this.#holds(loop.while); done++) {
      if (done === loop.limit) return this.#fail(['stop'])
      this.#round(loop)
    }
  }

  #transaction({ transaction: name, includePauses, do: parts }: Transaction): void {
    this.#transactions.push({ failed: false, pausedMs: 0 })
    let isGivenUp = false
    try {
      this.#list(parts)
    } catch (error) {
      isGivenUp = error instanceof GiveUp
      throw error
    } finally {
      const { failed, pausedMs } = this.#transactions.pop()!
      if (!isGivenUp) this.#count(name, failed)
      if (includePauses && !failed && !isGivenUp)
        this.#counts.pausedMs[name] = Math.max(this.#counts.pausedMs[name] ?? 0, pausedMs)
    }
  }

  /** Executes one step, or several in parallel. Those that are refused are repeated once, after a new login. */
  #together(steps: readonly Step[], isRepeated = false): void {
    const { failed = [], refused = [] } = Object.groupBy(steps, (step) => this.#step(step, steps, isRepeated))
    for (const step of steps) this.#count(step.name, failed.includes(step))
    if (failed.length > 0) this.#fail(failed.map(({ onFailure = 'stop' }) => onFailure))
    if (refused.length === 0) return
    this.#isRefreshed = this.#renewLogin()
    this.#together(refused, true)
  }

  #fail(rules: readonly Step['onFailure'][]): void {
    for (const transaction of this.#transactions) transaction.failed = true
    this.#failed ||= rules.some((rule) => rule !== 'continue')
    if (rules.includes('stop') || rules.includes('next-iteration')) throw new Stop()
  }

  #step(step: Step, group: readonly Step[], isRepeated: boolean): Outcome {
    const needed = valueOf(step)
    const value = needed && this.#user.values[needed]
    const answer = needed !== undefined && value === undefined ? NO_ANSWER : this.#send(step, group, 'POST', value)
    if (answer.status === this.#workload.relogin?.status && (step.once ?? 'refresh') === 'refresh') {
      if (!isRepeated) return 'refused'
      this.#user.hasLostValue ||= this.#isRefreshed
    }
    this.#user.drawn.executed(step)
    const found = Object.entries(step.extract ?? {}).map(([name, text]) => this.#extract(name, text, answer))
    const checks = (step.checks ?? []).map((check) => holds(check, (field) => textOf(answer, field)))
    const hasPassed = answer.status === 200 && [...found, ...checks].every(Boolean)
    if (step.cleanup) this.#uncleaned.delete(needed!)
    const id = Object.keys(step.extract ?? {}).findIndex((name) =>
      this.#workload.steps.some((one) => one.cleanup && valueOf(one) === name),
    )
    const isLost = answer.status === 0 || (answer.status === 200 && checks.every(Boolean) && !found[id])
    if (step.cleanup ? !hasPassed : id >= 0 && isLost) this.#counts.missedCleanups++
    return hasPassed ? 'passed' : 'failed'
  }

  /** Takes the request of a step from the ledger, compares it, and follows redirects and retries. */
  #send(step: Step, group: readonly Step[], method: string, value: string | undefined, earlier: Entry[] = []): Answer {
    const { values, cookies } = this.#user
    // Only requests of the other parallel steps may have arrived first.
    const at = this.#left.findIndex((entry) => !group.some((other) => other !== step && other.name === entry.step))
    same(`next request in ${this.#label}`, this.#left[at]?.step, step.name)
    const { answer, ...sent } = this.#left.splice(at, 1)[0]!
    const where = `of ${step.name} in ${this.#label}`
    const isLogin = step.once === 'user' || step.once === 'refresh'
    const sendsToken = this.#logins.length > 0 && !isLogin
    if (earlier.length === 0) this.#user.drawn.compare(sent.query, where)
    else same(`repeated query ${where}`, sent.query, earlier[0]!.query)
    same(`header ${where}`, sent.mark, isLogin ? undefined : values['mark'])
    same(`method ${where}`, sent.method, method)
    same(`value ${where}`, sent.query.value, value)
    same(`row of the round ${where}`, Number(sent.query.code), this.#codeOf(step, Number(sent.query.code)))
    same(`token ${where}`, sent.authorization, sendsToken ? `Bearer ${values['token']}` : undefined)
    same(`cookies ${where}`, sent.cookies, [...cookies].map((pair) => pair.join('=')).sort())
    if (answer.cookie !== undefined && this.#workload.cookies !== false) cookies.set(...answer.cookie)
    const all = [...earlier, { ...sent, answer }]
    const refusals = all.filter((entry) => entry.answer.status === 503).length
    if (answer.status === 503 && step.retry !== undefined && refusals <= RETRIES) {
      this.#count(step.name, false)
      this.#counts.retries++
    } else if (answer.status !== 302 && answer.status !== 307) return answer
    return this.#send(step, group, answer.status === 302 ? 'GET' : method, value, all)
  }

  /** If the number of rounds varies, other users take rows in between. All requests of a round still have the same. */
  #codeOf(step: Step, sent: number): number {
    const taken = step.once === undefined ? this.#codesTaken : 0
    if (maySkipRows(this.#workload, 'codes')) return (this.#codes[taken] ??= sent)
    return ((this.#firstCode - 1 + Math.max(0, taken - 1)) % CODES) + 1
  }

  /** Returns false if the step fails for lack of this value. */
  #extract(name: string, extraction: string, answer: Answer): boolean {
    const [, field = '', keep, otherwise] = /^\$\.(\w+)(?: or (?:(keep)|"(.*)"))?$/.exec(extraction)!
    const value = textOf(answer, field) ?? otherwise
    if (value === undefined && keep !== undefined) return true
    if (value === undefined && this.#kept.includes(name)) this.#user.hasLostValue = true
    this.#user.values[name] = value
    this.#uncleaned[value !== undefined && answer.status === 200 ? 'add' : 'delete'](name)
    return value !== undefined
  }

  #count(name: string, hasFailed: boolean): void {
    const part = (this.#counts.parts[name] ??= { requests: 0, failed: 0 })
    part.requests++
    if (hasFailed) part.failed++
  }
}

/** The name of the extracted value that a step sends. */
function valueOf({ request }: Step): string | undefined {
  return /{{step\.(\w+)}}/.exec(request.url)?.[1]
}

/** Evaluates a condition or a check. With a missing value, only `!=` holds. */
function holds(comparison: string, read: (name: string) => string | undefined): boolean {
  const [, name = '', operator, text] = /^(?:step|\$)\.(\w+) ([=!]=) "(.*)"$/.exec(comparison)!
  return (read(name) === text) === (operator === '==')
}

function textOf({ body }: Answer, field: string): string | undefined {
  const value = body[field]
  return Array.isArray(value) ? JSON.stringify(value) : value
}
