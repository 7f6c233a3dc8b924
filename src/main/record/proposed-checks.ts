import type { ProposedCheck } from '../../shared/contract/recording.ts'
import { parseCheck } from '../../shared/task/expressions/check.ts'
import { Checks } from '../engine/measure/checks.ts'
import type { HideEntered } from './traffic/entered-texts.ts'
import { flagChecks, noErrorChecks } from './traffic/json-results.ts'
import { headerOf, type Answer } from './traffic/recorded-request.ts'
import { isAsRecorded, redirectOf, redirectQueryOf, sendsLogin, type Step } from './traffic/recorded-step.ts'
import { acceptedChecks } from './traffic/refusals.ts'

/** Proposes checks of success beyond the status, because many sites report a failure with status 200. */

export type Proposal = Pick<ProposedCheck, 'check' | 'kind' | 'failedInReplay' | 'canFailUnderLoad'>

/** Checks of one kind, the best first. At most one of them is proposed. */
type Candidates = [kind: Proposal['kind'], checks: string[]]

/** The checks for each step. @param user the name of the recorded user. */
export function proposedChecks(steps: readonly Step[], user: string | undefined, hide: HideEntered): Proposal[][] {
  const login = steps.findIndex(sendsLogin)
  return steps.map((step, i) => {
    const { method, response, isShortened } = step.request
    // With a status such as 201, `Location` names the new object, which is another one each time.
    if (response.status >= 300) return redirectChecks(step, user)
    const { live } = step
    if (live === null || response.body === '' || isShortened === true) return []
    const { isJson } = response.json
    const candidates = isJson ? jsonCandidates(step) : pageCandidates(steps, i, login, hide)
    return candidates.flatMap(([kind, checks]): Proposal[] => {
      const recorded = checks.filter((check) => holds(check, response))
      const check = recorded.find((one) => holds(one, live))
      if (check !== undefined) return [{ kind, check }]
      // The site has refused to save. Without the check, the test would pass although it saves nothing.
      const isRefused = method !== 'GET' && live.status < 300 && !isAsRecorded(step)
      return isRefused && recorded.length > 0 ? [{ kind, check: recorded[0]!, failedInReplay: true }] : []
    })
  })
}

function redirectChecks(step: Step, user: string | undefined): Proposal[] {
  return [redirectOf(step, user), redirectQueryOf(step)].flatMap((part): Proposal[] =>
    part === null ? [] : [{ kind: 'redirect', check: `header location contains ${JSON.stringify(part)}` }],
  )
}

function jsonCandidates({ request: { method, url, response } }: Step): Candidates[] {
  const isCall = method !== 'GET' || /graphql/i.test(url.pathname)
  return [
    ['noError', isCall ? noErrorChecks(response) : []],
    ['success', flagChecks(response, isCall)],
  ]
}

function pageCandidates(steps: readonly Step[], i: number, login: number, hide: HideEntered): Candidates[] {
  const step = steps[i]!
  const { method, response } = step.request
  const pageBefore = (at: number): Answer | undefined => steps.slice(0, at).findLast(isWholePage)?.request.response
  const short = method === 'GET' ? [] : acceptedChecks(response, step.live!, hide)
  const candidates = short.map((check): Candidates => [check.startsWith('body not') ? 'noError' : 'success', [check]])
  if (!isHtml(response)) return candidates
  const form = formAnsweredBy(steps, i)
  // The page after a login can mention earlier failed logins.
  if (short.length === 0 && form >= 0 && form !== login)
    candidates.push(['success', successBoxChecks(response, pageBefore(form))], ['noError', [NO_ERROR_BOX]])
  if (login >= 0 && i >= login && isWholePage(step)) {
    const loginPage = pageBefore(login)
    const hasForm = loginPage !== undefined && !holds(NO_LOGIN_FORM, loginPage)
    const isLoggedOut = steps.slice(login + 1, i + 1).some(({ request }) => LOGOUT.test(request.url.href))
    candidates.push([
      'loggedIn',
      [...logoutChecks(response, loginPage), ...(hasForm && !isLoggedOut ? [NO_LOGIN_FORM] : [])],
    ])
  }
  return candidates
}

const LOGOUT = /(?:log|sign)[-_]?(?:out|off)/i

/** The index of the step that sent the form whose result this step shows, also after redirects; -1 if there is none. */
export function formAnsweredBy(steps: readonly Step[], i: number): number {
  if (steps[i]!.request.method !== 'GET') return i
  const status = steps[i - 1]?.request.response.status ?? 0
  return status >= 300 && status < 400 ? formAnsweredBy(steps, i - 1) : -1
}

function isWholePage({ request: { isPage, response } }: Step): boolean {
  return isPage && response.status < 300 && isHtml(response)
}

function isHtml(answer: Answer): boolean {
  return /html/i.test(headerOf(answer, 'content-type') ?? '')
}

/** Evaluates a check with the code that does so in a run, which reads only the beginning of a very long response. */
export function holds(expression: string, { exchange }: Answer): boolean {
  const parsed = parseCheck(expression)
  if (!parsed.ok) return false
  const checks = new Checks([parsed.check])
  const counts = new Float64Array(1)
  return (exchange.body?.length ?? 0) <= checks.maxBodyBytes && checks.judge(exchange, counts, counts) === null
}

const SUCCESS_CLASS =
  /class=(["'])(?:[\w -]* )?(?:(?:alert|flash|notice|messages?|msg|toast|notification)[-_]+)?success(?: [\w -]*)?\1/g
const LOGOUT_ADDRESS =
  /(?:href|action)=["'][^"'<>]{0,300}?((?:\b[a-z_]{1,20}=\/?|\/)?(?:log|sign)[-_]?(?:out|off))(?![a-z])/gi
const LOGOUT_TEXT = />\s*((?:log|sign) ?(?:out|off)|退出登录|退出|注销|登出)\s*</gi

export const NO_ERROR_BOX = `body not matches ${JSON.stringify('class="(error|errorlist|[a-z -]*(alert|flash|notice)[ -](danger|error))[ "]')}`
const NO_LOGIN_FORM = 'body not matches "type=.?password"'

/** Checks for a box that confirms a form. @param before the page with the form, which must not have the box. */
function successBoxChecks({ body }: Answer, before: Answer | undefined): string[] {
  const boxes = Array.from(body.matchAll(SUCCESS_CLASS), ([box]) => box)
  return containsChecks(boxes, before)
}

/** Checks for a link that logs out. @param login the login page, which must not have the link. */
function logoutChecks({ body }: Answer, login: Answer | undefined): string[] {
  const links = [LOGOUT_ADDRESS, LOGOUT_TEXT].flatMap((link) => Array.from(body.matchAll(link), ([, text]) => text!))
  return containsChecks(links, login)
}

function containsChecks(texts: readonly string[], other: Answer | undefined): string[] {
  return [...new Set(texts)]
    .filter((text) => other?.body.includes(text) !== true)
    .map((text) => `body contains ${JSON.stringify(text)}`)
}
