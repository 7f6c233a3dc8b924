import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { msg } from '../../../shared/messages/en/imports.ts'
import { mapStrings } from '../../../shared/records.ts'
import { backoffMs, MAX_RETRY_WAIT_MS, retryRule } from '../../../shared/task/steps/retry.ts'
import { literally, variablesOf } from '../../../shared/task/expressions/template-text.ts'
import { parseTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import { MASK } from '../../../shared/task/masking.ts'
import type { AuthSpec, RequestSpec, StepSpec, TaskSpec } from '../../../shared/task/task.ts'
import { mergedHeaders } from '../../../shared/task/request/header-name.ts'
import { refusal, shorten, type Line } from '../common/notes.ts'
import { scalar } from '../openapi/parameters.ts'
import { answerOf, failure, answerHeader, type Answer } from './answers.ts'
import { MARK, UNIQUE } from './bodies.ts'

/** Sends single steps as one user, with the values that earlier steps have given. */

/** By variable, such as `step.order` or `users.name`. */
export type Values = Map<string, unknown>

/** What all requests of a task get. */
export interface Credentials {
  auth?: AuthSpec
  headers?: RequestSpec['headers']
}

type Sent = Pick<StepSpec, 'request' | 'auth'>

const NAMED = /\{\{(json )?((?:step|draw|users)\.[\w.-]+)\}\}/g
const MAX_REASON = 200
const RETRY = retryRule(true)

/** The values with which an iteration begins. */
export function newValues(): Values {
  const letters = Array.from({ length: 8 }, () => String.fromCharCode(97 + randomInt(26)))
  return new Map([[UNIQUE, MARK + letters.join('')]])
}

export function environmentNamesIn(value: unknown): string[] {
  const names: string[] = []
  mapStrings(value, (text) => {
    for (const one of variablesOf(text)) if (one.kind === 'env') names.push(one.name)
    return text
  })
  return names
}

export class Caller {
  credentials: Credentials = {}
  /** The account, and the token of its login. */
  readonly ofUser: Values = new Map()
  /** Logs in again. */
  renew: (() => Promise<unknown>) | undefined
  readonly #line: Line | undefined
  readonly #variable: (name: string) => string | undefined
  readonly #transport: Partial<TaskSpec['transport']>

  /** @param variable looks up a name of `env`. */
  constructor(line: Line | undefined, variable: (name: string) => string | undefined, insecure: boolean) {
    this.#line = line
    this.#variable = variable
    this.#transport = { insecure }
  }

  /** Why no task can hold a step; undefined if one can. */
  problemOf(step: Sent): string | undefined {
    const parsed = parseTaskSpec(
      this.#taskOf(
        step,
        () => '1',
        () => '1',
      ),
    )
    return parsed.ok ? undefined : parsed.problems[0]?.message
  }

  /** Waits for a rate limit, and renews a login that has expired. Throws AppError `bad-input` if a variable has no value. */
  async send(step: Sent, values: Values = new Map()): Promise<Answer> {
    let answer = await this.sendOnce(step, values)
    const statuses = step.request.method === 'DELETE' ? RETRY.statuses : [429]
    for (let n = 0; statuses.includes(answer.status) && n < RETRY.times; n += 1) {
      await sleep(
        Math.min(1000 * Number(answerHeader(answer, 'retry-after')) || backoffMs(RETRY, n, 0.5), MAX_RETRY_WAIT_MS),
      )
      answer = await this.sendOnce(step, values)
    }
    if (answer.status !== 401 || this.renew === undefined) return answer
    await this.renew()
    return this.sendOnce(step, values)
  }

  async sendOnce(step: Sent, values: Values = new Map()): Promise<Answer> {
    const secrets = [...this.ofUser].flatMap(([name, value]) => (isOfName(name) ? [] : [scalar(value)]))
    const variable = (name: string): string => {
      const value = this.#variable(name)
      if (value === undefined) throw refusal(msg('chains.noValue', { name }), msg('chains.setValue', { name }))
      secrets.push(value, value.replace(/^\w+ /, ''))
      return value
    }
    const parsed = parseTaskSpec(this.#taskOf(step, (name) => values.get(name) ?? this.ofUser.get(name), variable))
    if (!parsed.ok) return failure(parsed.problems[0]!.message)
    const answer = answerOf(await this.#line!.send(parsed.value))
    const why = secrets.filter(({ length }) => length >= 4).reduce((all, one) => all.replaceAll(one, MASK), answer.why)
    return { ...answer, why: shorten(why.replace(/\p{Cc}/gu, ' '), MAX_REASON) }
  }

  /** A task of one request. Its values are in `env`, so that they are escaped as in a run. */
  #taskOf(
    { request, auth: own }: Sent,
    valueOf: (name: string) => unknown,
    variable: (name: string) => string,
  ): object {
    const { auth: common, headers = {} } = this.credentials
    const auth = own === 'none' ? undefined : (own ?? common)
    const written = { request: { ...request, headers: mergedHeaders(headers, request.headers) }, auth }
    const env = Object.fromEntries(environmentNamesIn(written).map((name) => [name, variable(name)]))
    const filled = mapStrings(written, (text) =>
      text.replace(NAMED, (_, asJson: string | undefined, name: string) => {
        if (asJson !== undefined) return literally(JSON.stringify(valueOf(name) ?? null))
        const key = name.replace(/\W/g, '_')
        env[key] = scalar(valueOf(name))
        return `{{env.${key}}}`
      }),
    )
    return { load: { connections: 1, requests: 1 }, ...filled, env, transport: this.#transport }
  }
}

function isOfName(variable: string): boolean {
  return /^users\..*(?:name|user|mail|login)$/i.test(variable)
}
