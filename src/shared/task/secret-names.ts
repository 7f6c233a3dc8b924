/** The names whose values are masked. All masking uses this list; requests add a few names of their own. */

const PASSWORD = /pass[-_]?(?:wor[dt]|wd|phrase|code)|pwd|(?:^|[-_.[]|user)(?:pass|pw)\d?\]?$|密码|口令/i
const OTHER_SECRET = /token|secret|credential|signature|jwt|(?:api|access|private)[-_]?key|session(?:[-_]?id)?$/i

/** In responses these names stay visible, because they often explain an error. */
const ONLY_IN_PARAMETERS = /key(?!word)|auth(?!ors?$)|session|verifier|^sig$|^code$|(?:^|_)(?:pass|pw)_/i
const ONLY_IN_VARIABLES = /passw|auth(?!or(?!i[sz]))/i
const ONLY_IN_HEADERS =
  /^(?:(?:proxy-)?authorization|(?:set-)?cookie|www-authenticate|authentication-info)$|^x-auth|session|(?<!idempotency|websocket|surrogate|cache)-key$/i

const MIN_TOKEN = 8
/** Unlike `token_type`, these name the secret itself. */
const SECRET_ITSELF = /(?:token|secret|key|jwt)\]?$/i
const SETTING = /^(?:.{0,3}|\d{1,5}|true|false|null|none|auto)$/i

export function isPasswordName(name: string): boolean {
  return PASSWORD.test(name)
}

/** Whether a name means a secret wherever it stands. */
export function isSecretName(name: string): boolean {
  return PASSWORD.test(name) || OTHER_SECRET.test(name)
}

/** Whether a value must stay out of files and logs. Short values can be settings: `max_tokens=100`, `use_token=true`. */
export function isSecretField(name: string, value: string): boolean {
  if (isPasswordName(name)) return true
  return isSecretName(name) && (value.length >= MIN_TOKEN || (SECRET_ITSELF.test(name) && !SETTING.test(value)))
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
