import { parse, type AnyNode, type Program } from 'acorn'
import { changedBy } from './changed-names.ts'
import { ANY, newUses, noteUses, type Uses } from './code-uses.ts'
import { needsRequestObjects } from './simple-uses.ts'
import { boundBy, isFunction, literalText, nameOf, namesOfPattern, walk } from './syntax-tree.ts'
import { watchedPlaces, type WatchedPlace } from './watched-places.ts'

/** Parses each script of a task once, and keeps what the checks before a run and the engine need to know of it. */

interface ParsedCode {
  /** The first syntax error. A script that has one does nothing. */
  error: { message: string; position: number } | null
  /** It has an `await` at its top level, so its function must be async. */
  isAsync: boolean
  uses: Uses
  /** The names that it declares at its top level. */
  declared: string[]
  /** The names that it may declare, assign or delete anywhere. */
  changed: Set<string>
  /** It may use `pm.request` in more than the simple ways. */
  needsRequestObjects: boolean
  parts: Statement[]
  /** The calls of `require` with a text, except within a `try`, which expects that the module may be missing. */
  required: { name: string; start: number; isAlways: boolean }[]
  /** The outer ones first. */
  watched: WatchedPlace[]
}

/** A statement at the top level of a script. */
interface Statement {
  /** What it declares or assigns. */
  names: string[]
  uses: Uses
}

/** Editors parse a new text after each key, and `eval` can get any number of texts. */
const KEPT = { scripts: 4000, characters: 2 ** 24 }
const known = new Map<string, ParsedCode>()
let knownCharacters = 0

/** @param text undefined for a script whose text is not at hand, which may use anything. */
export function parsedCode(text: string | undefined): ParsedCode {
  if (text === undefined) return unknownCode()
  let parsed = known.get(text)
  if (parsed !== undefined) return parsed
  try {
    parsed = read(text)
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    // It is nested more deeply than the stack allows.
    parsed = unknownCode()
  }
  knownCharacters += text.length
  if (known.size >= KEPT.scripts || knownCharacters > KEPT.characters) {
    known.clear()
    knownCharacters = text.length
  }
  known.set(text, parsed)
  return parsed
}

function emptyCode(): ParsedCode {
  const lists = { declared: [], parts: [], required: [], watched: [] }
  return { error: null, isAsync: false, uses: newUses(), changed: new Set(), needsRequestObjects: false, ...lists }
}

function unknownCode(): ParsedCode {
  const parsed = emptyCode()
  for (const kind of ['columns', 'variables', 'sets'] as const) parsed.uses[kind].add(ANY)
  parsed.changed.add(ANY)
  return parsed
}

function read(text: string): ParsedCode {
  const parsed = emptyCode()
  const program = programOf(text, parsed)
  if (program === null) return parsed
  const own = new Map<AnyNode, Set<string>>()
  walk(program, [], (node, path) => {
    const scope = path.findLast(isFunction) ?? program
    for (const name of boundBy(node)) own.set(scope, (own.get(scope) ?? new Set<string>()).add(name))
    for (const name of changedBy(node, path)) parsed.changed.add(name)
    parsed.needsRequestObjects ||= needsRequestObjects(node, path)
    if ('params' in node) own.set(node, new Set(node.params.flatMap(namesOfPattern)))
  })
  for (const statement of program.body) {
    const uses = newUses()
    walk(statement, [program], (node, path) => {
      const isOwn = (name: string): boolean => path.some((scope) => own.get(scope)?.has(name))
      noteUses(node, path, isOwn, uses)
      parsed.required.push(...requiredBy(node, path).filter(() => !isOwn('require')))
    })
    const declared = declaredBy(statement)
    parsed.declared.push(...declared)
    parsed.parts.push({ names: [...declared, ...assignedBy(statement)], uses })
    for (const kind of Object.keys(uses) as (keyof Uses)[]) for (const name of uses[kind]) parsed.uses[kind].add(name)
  }
  parsed.watched = watchedPlaces(program, parsed.uses.words)
  return parsed
}

/** A script is the body of a function, which is async only if it must be. */
function programOf(text: string, parsed: ParsedCode): Program | null {
  for (const allowAwaitOutsideFunction of [false, true])
    try {
      const options = { allowReturnOutsideFunction: true, allowHashBang: false, allowAwaitOutsideFunction }
      const program = parse(text, { ecmaVersion: 'latest', ...options })
      Object.assign(parsed, { error: null, isAsync: allowAwaitOutsideFunction })
      return program
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error
      // The message of the parser can quote a regular expression, and ends with the position.
      const message = error.message.replace(/: \/.*|\s*\(\d+:\d+\)$/s, '')
      parsed.error = { message, position: (error as SyntaxError & { pos: number }).pos }
    }
  return null
}

function declaredBy(statement: AnyNode): string[] {
  return statement.type === 'VariableDeclaration' ? statement.declarations.flatMap(boundBy) : boundBy(statement)
}

/** `sign` for `sign = …`, and for `helpers.sign = …`. */
function assignedBy(statement: AnyNode): string[] {
  const isAssignment = statement.type === 'ExpressionStatement' && statement.expression.type === 'AssignmentExpression'
  const name = isAssignment ? nameOf((statement.expression as { left: AnyNode }).left) : null
  return name === null ? [] : [name]
}

const CONDITIONAL = /Function|^(?:If|Switch)Statement$|^(?:Conditional|Logical)Expression$/

function requiredBy(node: AnyNode, path: readonly AnyNode[]): ParsedCode['required'] {
  if (node.type !== 'CallExpression' || node.callee.type !== 'Identifier' || node.callee.name !== 'require') return []
  const name = literalText(node.arguments[0])
  if (name === null || path.some(({ type }) => type === 'TryStatement')) return []
  return [{ name, start: node.start, isAlways: !path.some(({ type }) => CONDITIONAL.test(type)) }]
}
