import { readFileSync } from 'node:fs'
import { parse } from 'yaml'

/**
 * Returns the first YAML example of a page of the manual that contains `text`, ready for `runFlow`.
 * @param server replaces scheme and host of each address, such as `http://127.0.0.1:8080`. WebSocket addresses stay such.
 */
export function manualExample(page: string, text: string, server: string): Record<string, unknown> {
  const manual = readFileSync(new URL(`../../docs/reference/${page}`, import.meta.url), 'utf8')
  const example = [...manual.matchAll(/^```yaml\r?\n([^]*?)^```/gm)].find(([, block]) => block!.includes(text))?.[1]
  if (example === undefined) throw new Error(`${page} has no example with "${text}"`)
  const { origin } = new URL(server)
  const address = /\b(http|ws)s?:\/\/(?:localhost|127\.0\.0\.1|[\w.-]*example(?:\.\w+)?|[\w.-]+\.test)(?::\d+)?/g
  return parse(example.replace(address, (_, scheme: string) => origin.replace(/^(http|ws)/, scheme)))
}
