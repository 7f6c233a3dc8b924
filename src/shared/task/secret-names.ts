/** The names whose values are masked. All masking uses this list; requests add a few names of their own. */

const PASSWORD = /pass[-_]?(?:wor[dt]|wd|phrase|code)|pwd|(?:^|[-_.[]|user)(?:pass|pw)\d?\]?$|密码|口令/i
const OTHER_SECRET = /token|secret|credential|signature|jwt|(?:api|access|private)[-_]?key|session(?:[-_]?id)?$/i

/** In responses these names stay visible, because they often explain an error. */
const ONLY_IN_PARAMETERS = /key(?!word)|auth(?!ors?$)|session|^sig$|^code$|(?:^|_)(?:pass|pw)_/i
const ONLY_IN_VARIABLES = /passw|auth(?!or(?!i[sz]))/i
const ONLY_IN_HEADERS =
  /^(?:(?:proxy-)?authorization|(?:set-)?cookie|www-authenticate|authentication-info)$|^x-auth|session|(?<!idempotency|websocket|surrogate|cache)-key$/i

export function isPasswordName(name: string): boolean {
  return PASSWORD.test(name)
}

/** Whether a name means a secret wherever it stands. */
export function isSecretName(name: string): boolean {
  return PASSWORD.test(name) || OTHER_SECRET.test(name)
}

/** For variables, query parameters and the fields of a request body. */
export function isSecretParameter(name: string): boolean {
  return isSecretName(name) || ONLY_IN_PARAMETERS.test(name)
}

/** For imported variables and columns. Unlike masking, this takes a value out of the task, so `sortKey` is none. */
export function isSecretVariable(name: string): boolean {
  return isSecretName(name) || ONLY_IN_VARIABLES.test(name)
}

export function isSecretHeader(name: string): boolean {
  return isSecretName(name) || ONLY_IN_HEADERS.test(name)
}
