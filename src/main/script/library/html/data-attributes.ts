import { Element, type AnyNode } from 'domhandler'
import { attributeOf } from './dom.ts'

/** Returns the value of `data-user-id` for `userId` or `user-id`. */
export function dataOf(node: AnyNode | undefined, name: string): unknown {
  const written = name.replace(/(?<!^)[A-Z]/g, '-$&').toLowerCase()
  const value = attributeOf(node, `data-${written}`)
  return value === undefined ? undefined : valueOf(value)
}

/** Returns the values of all attributes that begin with `data-`, e.g. `{ userId: 7 }`. */
export function dataValues(node: AnyNode | undefined): Record<string, unknown> | undefined {
  if (!(node instanceof Element) || Object.keys(node.attribs).length === 0) return undefined
  const values = Object.entries(node.attribs).flatMap(([name, value]) => {
    const key = /^data-(.+)/.exec(name)?.[1]?.replace(/-+(\w)/g, (_, letter: string) => letter.toUpperCase())
    return key === undefined ? [] : [[key, valueOf(value)] as const]
  })
  return Object.fromEntries(values)
}

/** Converts an attribute to its type. A number is converted only if it prints the same: `1.50` stays a string. */
function valueOf(text: string): unknown {
  if (/^[{[]/.test(text)) {
    try {
      return JSON.parse(text) as unknown
    } catch {
      return text
    }
  }
  if (text === '' || text === 'null' || text === 'undefined') return undefined
  if (text === 'true' || text === 'false') return text === 'true'
  return String(Number(text)) === text && text !== 'NaN' ? Number(text) : text
}
