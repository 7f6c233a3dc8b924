import { withoutBrackets } from '../../../shared/task/request/url-host.ts'

/**
 * Returns the host in a typed text, or null if there is none: `https://Api.Example.com/x` and `api.example.com:8080`
 * both give `api.example.com`.
 */
export function typedHost(text: string): string | null {
  const typed = text.trim()
  const url = /^[a-z][a-z0-9+.-]*:\/\//i.test(typed) ? typed : `http://${typed}`
  if (typed === '' || /\s/.test(typed) || !URL.canParse(url)) return null
  const host = withoutBrackets(new URL(url).hostname)
  return host === '' ? null : host
}
