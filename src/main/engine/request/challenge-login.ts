import { writtenHeaderName } from '../../../shared/task/request/header-name.ts'
import { isChallengeAuth } from '../../../shared/task/request/auth-texts.ts'
import { parseTemplate } from '../../../shared/task/expressions/template-text.ts'
import type { AuthSpec, RequestSpec } from '../../../shared/task/task.ts'
import type { CompiledRequest, Login } from '../transport/common/compiled-request.ts'
import { variableValue, type ValueSources } from './variables.ts'

/** Keeps the random values in a login apart from those of its request. */
const FIRST_PLACE = 1 << 16

/** The login of a request with Digest or NTLM. As with any `auth`, a request's own Authorization replaces it. */
export function compileLogin(
  auth: AuthSpec | undefined,
  { headers }: RequestSpec,
  sources: ValueSources,
): CompiledRequest['login'] {
  if (!isChallengeAuth(auth) || writtenHeaderName(headers, 'authorization') !== undefined) return undefined
  let place = FIRST_PLACE
  const fields = Object.entries(auth).map(([name, text]: [string, string]) => {
    const parsed = parseTemplate(text)
    const parts = (parsed.ok ? parsed.parts : [text]).map((part) =>
      typeof part === 'string' ? { text: () => part } : variableValue(part, sources, place++),
    )
    return { name, parts }
  })
  return (n) =>
    Object.fromEntries(fields.map(({ name, parts }) => [name, parts.map((part) => part.text(n)).join('')])) as Login
}
