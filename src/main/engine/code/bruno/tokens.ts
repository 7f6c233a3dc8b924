import type { TokenPlan } from '../../../../shared/task/bruno-plan.ts'
import { basicValue, sendLikeAxios, type AxiosConfig } from './axios.ts'
import type { BrunoVariables } from './variables.ts'
import type { ScriptContext } from '../pm.ts'

/** The answer of an OAuth 2.0 server. */
export type TokenAnswer = Readonly<Record<string, unknown>>

const MAX_TOKENS = 100_000

/** The OAuth 2.0 tokens of a thread. Users with the same credentials share one until it expires. */
export class BrunoTokens {
  readonly #known = new Map<string, { id: string; answer: TokenAnswer; expiresAt: number }>()

  /** The promise rejects if the server gives no token. */
  answerFor(plan: TokenPlan, variables: BrunoVariables, context: ScriptContext): TokenAnswer | Promise<TokenAnswer> {
    const config = tokenRequest(plan, (text) => variables.filled(text))
    const { id, basic, form } = plan
    const account = [plan.url, basic?.username, form['client_id'], form['username'], form['scope']]
    const key = JSON.stringify([id, ...account.map((one) => variables.filled(one))])
    const known = this.#known.get(key)
    if (known !== undefined && Date.now() < known.expiresAt) return known.answer
    return sendLikeAxios(context, config).then(({ data }) => {
      const answer = Object(data) as TokenAnswer
      if (!answer['access_token']) throw new Error('the answer has no access_token')
      if (this.#known.size >= MAX_TOKENS) this.#known.delete(this.#known.keys().next().value!)
      this.#known.set(key, { id, answer, expiresAt: Date.now() + (Number(answer['expires_in']) || Infinity) * 1000 })
      return answer
    })
  }

  forget(id: string, accessToken: unknown): void {
    for (const [key, one] of this.#known)
      if (one.id === id && one.answer['access_token'] === accessToken) this.#known.delete(key)
  }
}

function tokenRequest({ url, headers, query, form, basic }: TokenPlan, fill: (text: string) => string): AxiosConfig {
  const filled = (pairs: [string, string][]): [string, string][] => pairs.map(([name, one]) => [fill(name), fill(one)])
  const fields = filled(Object.entries(form)).filter(
    ([name, one]) => one !== '' || !/^(?:scope|client_secret)$/.test(name),
  )
  return {
    method: 'POST',
    url: fill(url),
    params: new URLSearchParams(filled(query)),
    headers: {
      'Content-Type': 'application/x-www-form-urlencoded',
      Accept: 'application/json',
      ...(basic && { Authorization: basicValue(fill(basic.username), fill(basic.password)) }),
      ...Object.fromEntries(filled(Object.entries(headers))),
    },
    data: Object.fromEntries(fields),
  }
}
