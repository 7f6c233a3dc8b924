import type { AnyNode, CallExpression } from 'acorn'
import { partsRead } from './request-reads.ts'
import { noteJMeterCall, noteSharedUse } from './shared-uses.ts'
import { literalText, nameOf } from './syntax-tree.ts'

/**
 * What a script may use, by its syntax tree. Comments and texts that it passes nowhere do not count. The lists only rule
 * things out: what code really reads and sets shows in the run.
 */
export interface Uses {
  /**
   * Its names and properties, pairs such as `shared.set`, and the keywords `await`, `if` and `this`. Also `changes NAME` for
   * a variable that it surely sets or removes, and `reads PART` for what it may read of a request.
   */
  words: Set<string>
  /** All its short texts. */
  texts: Set<string>
  /** The texts that it passes to a function, and the properties by which it may read a variable. */
  names: Set<string>
  /** The names in its texts such as `{{name}}`. */
  braces: Set<string>
  /** What it reads from data files, what it reads from the environment, and the variables that it sets. */
  columns: Set<string>
  variables: Set<string>
  sets: Set<string>
  /** Such as `put orders`. */
  queues: Set<string>
  /** The calls of `pm.metrics`, such as `time backend`. */
  metrics: Set<string>
  /** Such as `set orders`, see `shared-uses.ts`. */
  shared: Set<string>
}

/** Among the columns, variables, sets and metrics: it computes a name. */
export const ANY = '\0any'
/** Among the columns and variables: it fills in a computed text, which may name any. */
export const MAYBE = '\0maybe'
/** Among the words: it does what no syntax tree shows, as with `eval`, or by passing `pm` on. */
export const OPAQUE = '\0opaque'

const MAX_TEXT = 2000
/** Postman's older globals, as in `data.user`, and Artillery's `context.vars.user` and `process.env.KEY`. */
const HOLDERS = new Set(['data', 'environment', 'globals', 'vars', 'env'])
const SETTER = /^set(?:\w*Var(?:iable)?)?$/
const CHANGES_VARIABLE =
  /^(?:(?:variables|environment|collectionVariables)\.(?:un)?set|postman\.\w+(?<!get)EnvironmentVariable)$/
const KEYWORDS: Readonly<Partial<Record<AnyNode['type'], string>>> = {
  AwaitExpression: 'await',
  IfStatement: 'if',
  ConditionalExpression: 'if',
  LogicalExpression: 'if',
  ThisExpression: 'this',
}

export function newUses(): Uses {
  const kinds = [
    'words',
    'texts',
    'names',
    'braces',
    'columns',
    'variables',
    'sets',
    'queues',
    'metrics',
    'shared',
  ] as const
  return Object.fromEntries(kinds.map((kind) => [kind, new Set()])) as unknown as Uses
}

/** @param path the nodes around it, the innermost last. @param isOwn whether the script declares or assigns a name there. */
export function noteUses(node: AnyNode, path: readonly AnyNode[], isOwn: (name: string) => boolean, uses: Uses): void {
  const parent = path.at(-1)!
  const keyword = 'async' in node && node.async ? 'await' : KEYWORDS[node.type]
  if (keyword !== undefined) uses.words.add(keyword)
  if (node.type === 'CallExpression') return noteCall(node, uses)
  const text = node.type === 'TemplateElement' ? node.value.cooked : node.type === 'Literal' ? node.value : null
  if (typeof text === 'string') {
    if (text.length <= MAX_TEXT) uses.texts.add(text)
    for (const name of namesInBraces(text)) uses.braces.add(name)
    return
  }
  if (node.type !== 'Identifier' && node.type !== 'MemberExpression') return
  const name = nameOf(node)
  if (name === null) return
  uses.words.add(name)
  const isKey = 'computed' in parent && !parent.computed && Reflect.get(parent, 'object') !== node
  // `const { set } = pm.variables` counts where the object stands.
  if (node.type === 'Identifier' && isKey && Reflect.get(parent, 'value') !== node) return
  const holder = node.type === 'MemberExpression' ? nameOf(node.object) : null
  for (const part of partsRead(name, node, path)) uses.words.add(`reads ${part}`)
  if (holder !== null) uses.words.add(`${holder}.${name}`)
  if (node.type === 'MemberExpression' && (node.computed || HOLDERS.has(holder ?? ''))) uses.names.add(name)
  noteAccess({ node, name, holder, parent, call: path.at(-2) }, isOwn, uses)
}

/** A name or a property, and what is done with it. */
interface Access {
  node: AnyNode
  name: string
  /** The name of the object that has the property. */
  holder: string | null
  parent: AnyNode
  call: AnyNode | undefined
}

function noteAccess(access: Access, isOwn: (name: string) => boolean, uses: Uses): void {
  const { node, name, holder, parent } = access
  const isMember = parent.type === 'MemberExpression' && parent.object === node
  /** Null if it is computed, or if the object is used as a whole. */
  const property = isMember ? nameOf(parent) : null
  const isGlobal = node.type === 'Identifier' && !isOwn(name)
  const isOfPm = holder === 'pm' || holder === 'insomnia'
  const isPassedOn = property === null && parent.type !== 'UnaryExpression'
  if (name === 'iterationData' || (isOfPm && name === 'variables')) noteRead(access, property, uses.columns)
  if (isOfPm && (name === 'variables' || name === 'environment')) noteRead(access, property, uses.variables)
  if (isOfPm && /^(?:\w*[vV]ariables|\w*[eE]nvironment|globals)$/.test(name) && isPassedOn) uses.sets.add(ANY)
  if ((isGlobal && name === 'data' && isMember) || (holder !== null && name === 'vars'))
    uses.columns.add(property ?? ANY)
  if (isGlobal && name === 'environment' && isMember) uses.variables.add(property ?? ANY)
  if (isOfPm && name === 'metrics') noteMetric(access, property, uses.metrics)
  const method = access.call?.type === 'CallExpression' && access.call.callee === parent ? access.call : null
  const takesShared = name === 'pm' && parent.type === 'VariableDeclarator' && takes(parent.id, 'shared')
  if (takesShared || (isOfPm && name === 'shared')) noteSharedUse(property, method, uses.shared)
  const isCalled = parent.type === 'CallExpression' && parent.callee === node
  if (SETTER.test(name) && holder !== null && !isCalled) uses.sets.add(ANY)
  const isApi = /^(?:pm|postman|insomnia|globalThis)$/.test(name) || (isGlobal && name === 'data')
  // `const { metrics } = pm`
  if (name === 'pm' && parent.type === 'VariableDeclarator' && takes(parent.id, 'metrics')) uses.metrics.add(ANY)
  if ((isApi && isPassedOn) || (isGlobal && (name === 'eval' || name === 'Function'))) uses.words.add(OPAQUE)
}

function takes(pattern: AnyNode, name: string): boolean {
  return pattern.type === 'ObjectPattern' && pattern.properties.some((one) => 'key' in one && nameOf(one.key) === name)
}

function noteMetric({ parent, call }: Access, type: string | null, metrics: Set<string>): void {
  const name = call?.type === 'CallExpression' && call.callee === parent ? literalText(call.arguments[0]) : null
  metrics.add(type === null || name === null ? ANY : `${type} ${name}`)
}

/** @param method of a scope of variables. */
function noteRead({ parent, call }: Access, method: string | null, read: Set<string>): void {
  if (method !== null && /^(?:set|unset|clear|name)$/.test(method)) return
  const text = call?.type === 'CallExpression' && call.callee === parent ? literalText(call.arguments[0]) : null
  if (method === 'replaceIn' && text !== null) for (const name of namesInBraces(text)) read.add(name)
  else if (method === 'replaceIn') read.add(MAYBE)
  else read.add(method === 'get' || method === 'has' ? (text ?? ANY) : ANY)
}

function noteCall(call: CallExpression, uses: Uses): void {
  const { callee, arguments: given } = call
  const [name, first] = [nameOf(callee), literalText(given[0])]
  for (const text of given.map(literalText)) if (text !== null && text.length <= MAX_TEXT) uses.names.add(text)
  if (name === null) return
  // Groovy's `props[name] = value` is translated to `putAt(props, name, value)`.
  if (given[0]?.type === 'Identifier') uses.words.add(`${given[0].name}.${name}`)
  if (SETTER.test(name)) uses.sets.add(first ?? ANY)
  const method = callee.type === 'MemberExpression' ? `${nameOf(callee.object)}.${name}` : ''
  if (first !== null && CHANGES_VARIABLE.test(method)) uses.words.add(`changes ${first}`)
  noteJMeterCall(call, name, uses.shared)
  if (name === 'getEnvironmentVariable') uses.variables.add(first ?? ANY)
  if (name === 'replaceIn' && first === null) uses.words.add('replaceIn(…)')
  const isOfQueues = callee.type === 'MemberExpression' && nameOf(callee.object) === 'queues'
  if (isOfQueues && /^(?:put|take) [A-Za-z_][\w-]{0,63}$/.test(`${name} ${first ?? ''}`))
    uses.queues.add(`${name} ${first}`)
}

/** Also those of `{{pm NAME}}`. */
export function namesInBraces(text: string): string[] {
  if (!text.includes('{{')) return []
  return [...text.matchAll(/\{\{([^{}]{1,200})\}\}/g)].flatMap(([, written = '']) => [
    written,
    written.trim().replace(/^pm\s+["']?(.*?)["']?$/s, '$1'),
  ])
}
