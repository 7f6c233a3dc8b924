import type { AnyNode, CallExpression, ExportDefaultDeclaration, Identifier, NewExpression } from 'acorn'
import MagicString from 'magic-string'
import type { CompiledModule } from './compiled-script.ts'
import { exportsOf, importedBy, openExportsOf, problemOfImport, type Imported } from './link-modules.ts'
import { ASYNC_BODY, hoistRedeclared, syncBody } from './print-functions.ts'
import { printFirstIteration, printGlobals, replaceName } from './print-globals.ts'
import { printWaits } from './print-waits.ts'
import { isTypeScript, type SourceModule } from './source-module.ts'
import { lineBreaksIn, memberName, parentOf, visitAll } from './syntax-tree.ts'
import { wrap } from './text-edits.ts'
import type { Waits } from './waits.ts'

/** The index of each module in `$modules`: the files, then the built-in modules. */
export type Positions = ReadonlyMap<SourceModule | string, number>

/**
 * Prints a module as the body of a function. Its text is edited in place, so that line numbers are kept. Imported names
 * become properties of `$modules`. Exports become getters there, so that importers see later changes to a variable.
 */
export function printModule(
  module: SourceModule,
  waits: Waits,
  positions: Positions,
  globalVariables: ReadonlySet<string>,
  unread: ReadonlySet<AnyNode>,
): CompiledModule {
  const code = new MagicString(module.text)
  const [before, after] = aroundModule(module, waits.functions.has(module.program), positions)

  if (module.text.startsWith('#!')) code.update(0, 2, '//')
  printImportedNames(code, module, positions)
  const globals = printGlobals(code, module, globalVariables)
  printExpressions(code, module, waits, unread)
  removeExports(code, module)
  for (const position of module.missingSemicolons) code.appendLeft(position, ';')

  const isStrict = !module.isCommonJs || startsWithUseStrict(module)
  const start = [isStrict ? '"use strict";' : '', globals, before, waits.chains.declarationsOf(module.program)]
  start.push(hoistRedeclared(code, module.program, module))
  return {
    file: module.file,
    code: `${start.join('')} ${code.toString()}\n${after}`,
    isAsync: module.awaits,
    ...(!module.isCommonJs && { openExports: openExportsOf(module).map((one) => positions.get(one)!) }),
    ...(module.text.includes('# sourceMappingURL=') && {
      edits: { mappings: code.generateMap().mappings, offset: start.join('').length + 1 },
    }),
    dependencies: [...module.imports].map(([specifier, imported]) => ({
      specifier,
      builtIn: typeof imported === 'string' ? imported : null,
      index: positions.get(imported)!,
      ...(typeof imported !== 'string' && !hasImport(module, specifier) && !needsAwait(imported) && { isLazy: true }),
    })),
  }
}

/** An ES module pauses before its first statement. Its exports and function declarations exist from then on. */
function aroundModule(module: SourceModule, mayWait: boolean, positions: Positions): [before: string, after: string] {
  if (module.isCommonJs) {
    const [before, after] = mayWait ? (module.awaits ? ASYNC_BODY : syncBody()) : ['', '']
    return module.awaits ? [`return (async () => {${before}`, `${after}})()`] : [`{${before}`, `${after}}`]
  }
  const getters = exportsOf(module).map(
    ([name, value]) =>
      `get ${JSON.stringify(name)}() { return ${typeof value === 'string' ? value : valueOf(value, positions)} }`,
  )
  const link = `${valueOf({ from: module }, positions)} = {${getters.join(', ')}};`
  if (!module.awaits) return [`return function*(){let $_value;${link}yield;`, '}.call(this)']
  if (!mayWait) return [`return async function*(){${link}yield;`, '}.call(this)']
  const [before, after] = ASYNC_BODY
  return [`return async function*(){${before}${link}$_frame.resume(yield $_frame.release());`, `${after}}.call(this)`]
}

function hasImport({ program }: SourceModule, specifier: string): boolean {
  return program.body.some((node) => 'source' in node && node.source?.value === specifier)
}

/** Whether a module depends on a top-level `await`. `require()` cannot wait for that, so it is executed in advance. */
function needsAwait(module: SourceModule): boolean {
  const reached = new Set([module])
  for (const { awaits, imports } of reached) {
    if (awaits) return true
    for (const imported of imports.values()) if (typeof imported !== 'string') reached.add(imported)
  }
  return false
}

/** Edits outer expressions before inner ones, because several can start or end at the same position. */
function printExpressions(code: MagicString, module: SourceModule, waits: Waits, unread: ReadonlySet<AnyNode>): void {
  const copied = new Set(copiedValues(module.nodes))
  for (const node of module.nodes) {
    // `withOwnFields()` comes first, because it must enclose an `await` of the same expression.
    if (copied.has(node)) printCopy(code, node)
    if (unread.has(node)) wrap(code, node, ' $support.withoutBody(', ')')
    printWaits(code, node, module, waits)
    printFirstIteration(code, node)
  }
}

/** Removes the `import` statements, and replaces imported names and `import.meta`. */
function printImportedNames(code: MagicString, module: SourceModule, positions: Positions): void {
  for (const node of module.program.body) {
    if (node.type !== 'ImportDeclaration') continue
    code.update(node.start, node.end, `;${lineBreaksIn(module.text.slice(node.start, node.end))}`)
    for (const specifier of node.specifiers) {
      const references = module.variables.get(specifier.local)?.references ?? []
      if (references.length === 0) continue
      const imported = importedBy(module, specifier.local)!
      const missing = problemOfImport(module, specifier, imported)
      // Such a script is refused when it is read. One that is stored already runs until it needs the value.
      const value = missing
        ? `($user.abort(${JSON.stringify(`${missing.path}: ${missing.message}`)}).value)`
        : valueOf(imported, positions)
      for (const { identifier } of references) replaceName(code, identifier as Identifier, value)
    }
  }
  if (module.text.includes('import.meta')) {
    const meta = `$support.importMeta(${JSON.stringify(module.file)})`
    visitAll(module.program, (node) => {
      if (node.type === 'MetaProperty' && node.meta.name === 'import') code.update(node.start, node.end, meta)
    })
  }
}

function valueOf({ from, name }: Imported, positions: Positions): string {
  return `$modules[${positions.get(from)!}]${name === undefined ? '' : member(name)}`
}

function member(name: string): string {
  return /^[\p{L}$_][\p{L}\d$_]*$/u.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`
}

function removeExports(code: MagicString, module: SourceModule): void {
  for (const node of module.program.body) {
    if (node.type === 'ExportDefaultDeclaration') printDefault(code, node, module)
    else if (node.type === 'ExportNamedDeclaration' && node.declaration)
      code.update(node.start, node.start + 'export'.length, ' ')
    else if (node.type.startsWith('Export'))
      code.update(node.start, node.end, `;${lineBreaksIn(module.text.slice(node.start, node.end))}`)
  }
}

/** A default export without a name gets the name `$default`. */
function printDefault(code: MagicString, { start, declaration }: ExportDefaultDeclaration, module: SourceModule): void {
  const { text } = module
  const keywords = /^export\s+default\b/.exec(text.slice(start))?.[0] ?? 'export default'
  const end = start + keywords.length
  const isDeclaration = declaration.type === 'FunctionDeclaration' || declaration.type === 'ClassDeclaration'
  code.update(start, end, `${isDeclaration ? ' ' : 'const $default ='}${lineBreaksIn(keywords)}`)
  if (isDeclaration && !declaration.id) {
    const beforeName = /^(async\s+)?(function\s*\*?|class)/.exec(text.slice(declaration.start))![0]
    code.appendLeft(declaration.start + beforeName.length, ' $default ')
  } else if (declaration.type === 'Identifier' && isTypeScript(module.file) && !module.variables.has(declaration)) {
    // A global variable or a type.
    code.appendLeft(end, ` typeof ${declaration.name} === "undefined" ? globalThis.${declaration.name} :`)
  }
}

function startsWithUseStrict({ program }: SourceModule): boolean {
  const [first] = program.body
  return first?.type === 'ExpressionStatement' && first.directive === 'use strict'
}

/** Functions that see only the own properties of their arguments, or let another object stand for them. */
const LISTING =
  /^(?:Object\.(?:assign|create|entries|getOwnProperty\w+|hasOwn|keys|values)|Reflect\.(?:ownKeys|getOwn\w+)|Proxy(?:\.revocable)?|(?:hasOwnProperty|propertyIsEnumerable)\.call)$/
/** Expressions whose value cannot be a response. */
const NO_RESPONSE = new Set(['Literal', 'ObjectExpression', 'ArrayExpression', 'SpreadElement'])

/** Finds the expressions whose fields a module lists or copies, such as `x` in `{ ...x }` and `Object.keys(x)`. */
function copiedValues(nodes: readonly AnyNode[]): AnyNode[] {
  const found: AnyNode[] = []
  for (const node of nodes) {
    if (node.type === 'SpreadElement' && parentOf(node).type === 'ObjectExpression') found.push(node.argument)
    else if (node.type === 'ForInStatement') found.push(node.right)
    else if (node.type === 'VariableDeclarator' && node.init && hasRest(node.id)) found.push(node.init)
    else if (node.type === 'AssignmentExpression' && hasRest(node.left)) found.push(node.right)
    else if (node.type === 'CallExpression' || node.type === 'NewExpression') found.push(...listedBy(node))
  }
  return found.filter(({ type }) => !NO_RESPONSE.has(type))
}

/** Makes the fields of a response ordinary properties, if the expression is one. See `lazy-fields.ts`. */
function printCopy(code: MagicString, node: AnyNode): void {
  wrap(code, node, ' $support.withOwnFields(', ')')
}

function hasRest(pattern: AnyNode): boolean {
  return pattern.type === 'ObjectPattern' && pattern.properties.at(-1)?.type === 'RestElement'
}

function listedBy({ callee, arguments: given }: CallExpression | NewExpression): AnyNode[] {
  const name = callee.type === 'MemberExpression' ? `${lastName(callee.object)}.${lastName(callee)}` : lastName(callee)
  if (!LISTING.test(name)) return []
  return name === 'Object.assign' ? given : given.slice(0, 1)
}

function lastName(node: AnyNode): string {
  if (node.type === 'Identifier') return node.name
  return node.type === 'MemberExpression' ? (memberName(node) ?? '') : ''
}
