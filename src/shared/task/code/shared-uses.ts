import type { AnyNode, CallExpression } from 'acorn'
import { literalText, nameOf } from './syntax-tree.ts'

/**
 * Finds what a script does with the values that users share: `get NAME` and `set NAME`. The name is {@link ANY_NAME} if it
 * is computed. The same with `jmeter ` in front counts only in a task that has JMeter's adapter.
 */

export const ANY_NAME = '\0'

const READS = /^(?:get|has|keys)$/
const WRITES = /^(?:set|unset)$/
const PROPERTY_READS = /^(?:__P|__property|__isPropDefined|getProperty|getPropDefault)$/
const PROPERTY_WRITES = /^(?:__setProperty|setProperty|clearProperty)$/
const WRITES_OF_PROPS = /^(?:put\w*|setProperty|remove|clear)$/

/** @param method of `pm.shared`; null if that is used as a whole. @param call of that method. */
export function noteSharedUse(method: string | null, call: CallExpression | null, uses: Set<string>): void {
  const name = (method === 'keys' ? null : literalText(call?.arguments[0])) ?? ANY_NAME
  if (!WRITES.test(method ?? '')) uses.add(`get ${name}`)
  if (!READS.test(method ?? '')) uses.add(`set ${name}`)
}

/** JMeter's properties and the counters of all threads are kept in `pm.shared`. */
export function noteJMeterCall({ callee, arguments: given }: CallExpression, method: string, uses: Set<string>): void {
  const note = (does: 'get' | 'set', name: AnyNode | undefined, prefix = 'property'): unknown =>
    uses.add(`jmeter ${does} ${prefix} ${literalText(name) ?? ANY_NAME}`)
  const isMethod = callee.type === 'MemberExpression'
  // Groovy's `props[name] = value` is translated to `putAt(props, name, value)`.
  const named = isMethod && isProps(callee.object) ? given : isProps(given[0]) ? given.slice(1) : null
  if (named !== null) note(WRITES_OF_PROPS.test(method) ? 'set' : 'get', named[0])
  else if (PROPERTY_WRITES.test(method)) note('set', given[0])
  else if (PROPERTY_READS.test(method)) note('get', given[0])
  else if (method === '__eval' || method === '__evalVar') note('get', undefined)
  else if (method === 'counter' && literalText(given[1])?.toLowerCase() !== 'true') note('set', given[0], 'counter')
  else if (method === 'nextCount' && !given.some(isPerUser)) note('set', given[0], 'counter')
}

function isProps(node: AnyNode | undefined): boolean {
  if (node?.type === 'CallExpression') return /^get(?:JMeter)?Properties$/.test(nameOf(node.callee) ?? '')
  return node?.type === 'Identifier' && node.name === 'props'
}

function isPerUser(node: AnyNode): boolean {
  return (
    node.type === 'ObjectExpression' && node.properties.some((one) => 'key' in one && nameOf(one.key) === 'perUser')
  )
}
