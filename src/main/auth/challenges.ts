/** One way to authenticate that a server offers in `WWW-Authenticate` (RFC 9110 §11). */
export interface Challenge {
  /** As the server has written it. */
  scheme: string
  /** Data in Base64, as NTLM sends it; empty if there is none. */
  token: string
  /** By their names in lower case. */
  parameters: Map<string, string>
}

/** Commas separate both challenges and their parameters, except within quotes. */
const ITEM = /(?:"(?:[^"\\]|\\.)*"?|[^,"])+/gs
const SCHEME = /^([\w!#$%&'*+.^`|~-]+)(?:$|\s+(?![\s=]))/
const TOKEN = /^[\w.~+/-]+=*$/
const PARAMETER = /([\w*-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|(\S*))/gs
/** A server's names end up in error messages. */
const MAX_NAMED = 5
const MAX_NAME_LENGTH = 30

/** @param fields the values of all `WWW-Authenticate` fields of a response. Each may hold several challenges. */
export function parseChallenges(fields: readonly string[]): Challenge[] {
  const challenges: Challenge[] = []
  for (const item of fields.flatMap((field) => field.match(ITEM) ?? []).map((one) => one.trim())) {
    const [start = '', scheme] = SCHEME.exec(item) ?? []
    const rest = item.slice(start.length)
    const token = scheme !== undefined && TOKEN.test(rest) ? rest : ''
    if (scheme !== undefined) challenges.push({ scheme, token, parameters: new Map() })
    for (const [, name = '', quoted, plain = ''] of token === '' ? rest.matchAll(PARAMETER) : [])
      challenges.at(-1)?.parameters.set(name.toLowerCase(), quoted?.replace(/\\(.)/gs, '$1') ?? plain)
  }
  return challenges
}

export function hasScheme({ scheme }: Challenge, wanted: string): boolean {
  return scheme.toLowerCase() === wanted.toLowerCase()
}

/** Lists what a server offers, such as `Basic, Digest (SHA-1)`. */
export function offeredSchemes(challenges: readonly Challenge[]): string {
  const names = challenges.map(({ scheme, parameters }) => {
    const variant = ['algorithm', 'qop'].flatMap((name) => parameters.get(name) ?? []).join(', ')
    return (variant === '' ? scheme : `${scheme} (${variant})`).slice(0, MAX_NAME_LENGTH)
  })
  return [...new Set(names)].slice(0, MAX_NAMED).join(', ')
}
