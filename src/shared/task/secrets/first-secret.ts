import { joinPath } from '../../plain-input.ts'
import { MASK } from '../masking.ts'
import type { TaskSpec } from '../task.ts'
import { archivedSpec } from './mask-spec.ts'
import { SHORTEST_SECRET } from './secret-spellings.ts'

/** All variables of the environment are masked, but these are settings: an address without a login, a switch, a number or a time. */
const SETTING = /^(?:\w+:\/\/[^/?@]+(?:\/[\w.-]{0,15})*|true|false|[\d.]{1,5}[a-z]{0,2})$/i

/** The path of a secret in a task, such as `env.TOKEN`; null if it has none. */
export function firstSecretIn(spec: TaskSpec): string | null {
  return firstMasked(archivedSpec(spec), spec, '')
}

function firstMasked(shown: unknown, real: unknown, path: string): string | null {
  if (shown === real) return null
  if (typeof shown === 'string') {
    if (typeof real !== 'string' || !shown.includes(MASK) || SETTING.test(real)) return null
    return real.length - shown.replaceAll(MASK, '').length >= SHORTEST_SECRET ? path : null
  }
  for (const [key, part] of Object.entries(Object(shown) as object)) {
    const place = Array.isArray(shown) ? `${path}[${key}]` : joinPath(path, key)
    const found = firstMasked(part, (Object(real) as Record<string, unknown>)[key], place)
    if (found !== null) return found
  }
  return null
}
