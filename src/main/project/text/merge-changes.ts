import { isSame } from '../../../shared/plain-input.ts'
import { isRecord } from '../../../shared/records.ts'
import { formerKey, withOrigins, type Part } from './origins.ts'
import { respelled } from './respelled.ts'

type Fields = Record<string, unknown>

/**
 * Applies the changes from `before` to `after` to a value as a file writes it. The file may leave out defaults, or use
 * another notation than `before`, such as `50/s` for 50. Whatever did not change stays as it is written, even if it moves.
 */
export function mergeChanges(file: unknown, before: unknown, after: unknown): unknown {
  return merged(file, withOrigins(before, after))
}

function merged(file: unknown, part: Part, written = part.match && writtenAt(file, part.match)): unknown {
  const { value, match, children } = part
  if (written !== undefined && isSame(match?.value, value)) return written
  if (Array.isArray(value)) return children.map((child) => merged(file, child))
  if (typeof value === 'string' && typeof match?.value === 'string') return respelled(written, match.value, value)
  if (!isRecord(value)) return value
  if (isRecord(written) && isRecord(match?.value ?? {})) return mergedFields(file, part, written)
  return Object.fromEntries(children.map((child) => [child.key, merged(file, child)]))
}

function mergedFields(file: unknown, { match, children }: Part, written: Fields): Fields {
  const before = (match?.value ?? {}) as Fields
  const entries = Object.entries(written).flatMap(([name, value]): [string, unknown][] => {
    const child = children.find(({ key }) => key === name) ?? children.find((one) => formerKey(one) === name)
    if (child === undefined) return before[name] === undefined ? [[name, value]] : []
    return [
      [
        String(child.key),
        child.match === undefined && before[name] === undefined ? merged(file, child, value) : merged(file, child),
      ],
    ]
  })
  // A new field follows the field that precedes it in `after`.
  let place = 0
  for (const child of children) {
    const found = entries.findIndex(([name]) => name === child.key)
    if (found >= 0) place = found + 1
    else if (!isSame(before[child.key], child.value))
      entries.splice(place++, 0, [String(child.key), merged(file, child)])
  }
  return Object.fromEntries(entries)
}

/** How the file writes a part of `before`. Undefined if it leaves it out, or has another structure there. */
function writtenAt(file: unknown, { key, parent }: Part): unknown {
  if (parent === undefined) return file
  const holder = writtenAt(file, parent)
  if (typeof key === 'string') return isRecord(holder) && Object.hasOwn(holder, key) ? holder[key] : undefined
  return Array.isArray(holder) && holder.length === parent.children.length ? holder[key] : undefined
}
