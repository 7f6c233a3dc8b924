/** A script with what it sees in k6. `like-k6.test.ts` holds Stampede to it, and `test/peers` the real k6. */
export interface ScriptCase {
  /** Imports and init code. */
  init?: string
  /** The body of an async default function. It calls `see(value)`, or `attempt(function)` to see its result. */
  body: string
  files?: Record<string, string>
  seen: string
  /** The first release of k6 in which the script sees this. */
  since?: string
}

export type ScriptCases = Record<string, ScriptCase>

export const ENTRY = 'tests/script.js'

/** The server at BASE answers with the body of the request. What the script has seen is the body of `/seen`. */
export function filesOf({ init = '', body, files = {} }: ScriptCase): Record<string, string> {
  const script = `import http from 'k6/http'
    import { check, group, sleep } from 'k6'
    const seen = []
    const see = (...values) => { seen.push(...values.map(String)) }
    const attempt = (call) => { try { see(call()) } catch (error) { see(error instanceof TypeError ? 'TypeError' : 'throws') } }
    const echo = (text = '') => http.post(__ENV.BASE, String(text))
    const slow = (name) => { see('(' + name); echo(); sleep(0.01); see(name + ')') }
    ${init}
    export default async function () {
      ${body}
      http.post(__ENV.BASE + '/seen', seen.join(' '))
    }`
  return { ...files, [ENTRY]: script }
}
