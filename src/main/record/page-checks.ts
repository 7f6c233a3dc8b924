import type { Answer } from './recorded-request.ts'

/** What an HTML page shows if a form was accepted, and if the user is logged in. */

const SUCCESS_CLASS =
  /class=(["'])(?:[\w -]* )?(?:(?:alert|flash|notice|messages?|msg|toast|notification)[-_]+)?success(?: [\w -]*)?\1/g
const LOGOUT_ADDRESS =
  /(?:href|action)=["'][^"'<>]{0,300}?((?:\b[a-z_]{1,20}=\/?|\/)?(?:log|sign)[-_]?(?:out|off))(?![a-z])/gi
const LOGOUT_TEXT = />\s*((?:log|sign) ?(?:out|off)|退出登录|退出|注销|登出)\s*</gi

export const NO_ERROR_BOX = `body not matches ${JSON.stringify('class="(error|errorlist|[a-z -]*(alert|flash|notice)[ -](danger|error))[ "]')}`
export const NO_LOGIN_FORM = 'body not matches "type=.?password"'

/** Checks for a box that confirms a form. @param before the page with the form, which must not have the box. */
export function successBoxChecks({ body }: Answer, before: Answer | undefined): string[] {
  const boxes = Array.from(body.matchAll(SUCCESS_CLASS), ([box]) => box)
  return checksFor(boxes, before)
}

/** Checks for a link that logs out. @param login the login page, which must not have the link. */
export function logoutChecks({ body }: Answer, login: Answer | undefined): string[] {
  const links = [LOGOUT_ADDRESS, LOGOUT_TEXT].flatMap((link) => Array.from(body.matchAll(link), ([, text]) => text!))
  return checksFor(links, login)
}

function checksFor(texts: readonly string[], other: Answer | undefined): string[] {
  return [...new Set(texts)]
    .filter((text) => other?.body.includes(text) !== true)
    .map((text) => `body contains ${JSON.stringify(text)}`)
}
