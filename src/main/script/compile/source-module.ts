import { parse, type AnyNode, type ImportDeclaration, type Program } from 'acorn'
import { analyze, type Reference, type ScopeManager, type Variable } from 'eslint-scope'
import { dirname, isAbsolute, relative } from 'node:path'
import MagicString from 'magic-string'
import { AppError, inputError, problem, errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import type { Text } from '../../../shared/messages/message.ts'
import type { ScriptSource } from './compiled-script.ts'
import { stripTypes } from './strip-types.ts'
import { constantText, lineBreaksIn, parentOf, parseText } from './syntax-tree.ts'

/** A module of a script, read and parsed, with its names resolved. */
export interface SourceModule {
  file: string
  /** The file as messages show it: relative to the folder of the script. */
  name: string
  /** The source as JavaScript, with any TypeScript types removed. */
  text: string
  program: Program
  isCommonJs: boolean
  missingSemicolons: readonly number[]
  /** All nodes of the program, each before its children. */
  nodes: readonly AnyNode[]
  awaits: boolean
  /** The imported modules, keyed by the path in the `import`. For a built-in module, the value is just its name. */
  imports: Map<string, SourceModule | string>
  /** Maps each identifier to the variable that it refers to. Global names are not included. */
  variables: Map<AnyNode, Variable>
  scopes: ScopeManager
  /** Where global names are used. */
  globalReferences: Reference[]
}

/**
 * Reads a script and all modules that it imports. Returns them in order of execution, the script last.
 * @param unloadable receives the files that only `require()` asks for and that cannot be loaded, with the reason.
 */
export function loadModules(
  entry: string,
  source: ScriptSource,
  unloadable = new Map<string, string>(),
): SourceModule[] {
  const modules = new Map<string, SourceModule>()
  const inOrder: SourceModule[] = []

  const load = (file: string): SourceModule => {
    const known = modules.get(file)
    if (known !== undefined) return known
    const module = readModule(file, entry, source)
    modules.set(file, module)
    for (const { specifier, node, isOptional } of importsOf(module)) {
      if (module.imports.has(specifier)) continue
      try {
        const path = source.resolve(specifier, file)
        const imported = path === null ? specifier : (isOptional ? tryToLoad : load)(path)
        if (imported !== undefined) module.imports.set(specifier, imported)
      } catch (error) {
        if (isOptional) continue
        throw hasPlace(error) ? error : refusal(module, node, errorReason(error), msg('compile.checkImport'))
      }
    }
    if (file === entry && [...modules.values()].some(computesRequire)) source.required?.forEach(tryToLoad)
    inOrder.push(module)
    return module
  }
  const tryToLoad = (file: string): SourceModule | undefined => {
    const [begun, done] = [modules.size, inOrder.length]
    try {
      return load(file)
    } catch (error) {
      // Its imports may import it in turn.
      for (const added of [...modules.keys()].slice(begun)) modules.delete(added)
      inOrder.length = done
      const [first] = hasPlace(error) ? error.problems : []
      unloadable.set(file, first === undefined ? (error as Error).message : `${first.path}: ${first.message}`)
      return undefined
    }
  }
  load(entry)
  return inOrder
}

function hasPlace(error: unknown): error is AppError {
  return error instanceof AppError && error.problems.length > 0
}

/** Whether a module uses `require` in another way than to call it with a fixed name. */
export function computesRequire(module: SourceModule): boolean {
  return module.globalReferences.some(
    ({ identifier }) => identifier.name === 'require' && !requiredModule(parentOf(identifier as AnyNode), module),
  )
}

export function isTypeScript(file: string): boolean {
  return /\.[cm]?ts$/.test(file)
}

/** The error for a place in a module. */
function refusal(module: SourceModule, node: AnyNode, message: Text, hint: Text): Error {
  return inputError([problem(fileAndLine(module, node), message, hint)])
}

/** Returns the file and line of a node, e.g. `lib/cart.js:12`. */
export function fileAndLine({ name, text }: SourceModule, { start }: { start: number }): string {
  return `${name}:${text.slice(0, start).split('\n').length}`
}

function readModule(file: string, entry: string, source: ScriptSource): SourceModule {
  const path = isAbsolute(file) ? relative(dirname(entry), file) : file
  const name = path.replaceAll('\\', '/')
  let text = source.read(file)
  try {
    if (isTypeScript(file)) text = stripTypes(text)
    let parsed = parseText(text, isTypeScript(file))
    const inlined = inlineEval(text, parsed.nodes)
    if (inlined !== null) parsed = parseText((text = inlined), isTypeScript(file))
    return { file, name, text, ...parsed, imports: new Map(), ...resolveNames(parsed.program, parsed.isCommonJs) }
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
    // Acorn gives the line in `loc` and appends it to the message. Node gives it at the start of the stack, and adds
    // further sentences to the message. Only the reason is kept.
    const { message, stack = '', loc } = error as SyntaxError & { loc?: { line: number } }
    const line = loc?.line ?? /^\S*:(\d+)\n/.exec(stack)?.[1]
    const [reason = message] = message.split(/ \(\d+:\d+\)$|\. /)
    const place = line === undefined ? name : `${name}:${line}`
    throw inputError([problem(place, msg('compile.syntax', { reason }), msg('compile.checkSyntax'))])
  }
}

function resolveNames(
  program: Program,
  isCommonJs: boolean,
): Pick<SourceModule, 'variables' | 'scopes' | 'globalReferences'> {
  const variables: SourceModule['variables'] = new Map()
  const scopes = analyze(program as unknown as Parameters<typeof analyze>[0], {
    ecmaVersion: 2024,
    sourceType: isCommonJs ? 'commonjs' : 'module',
    ignoreEval: true,
    // For syntax that it has no list of children for, it would follow `parent` too, without end.
    fallback: (node) => Object.keys(node).filter((key) => key !== 'parent'),
  })
  for (const scope of scopes.scopes) {
    for (const variable of scope.variables) {
      for (const identifier of variable.identifiers as AnyNode[]) {
        // A class name is declared again in the class's own scope. Prefer the outer variable.
        if (scope.type !== 'class' || !variables.has(identifier)) variables.set(identifier, variable)
      }
    }
    for (const { identifier, resolved } of scope.references) {
      if (resolved === null) continue
      const declaration = resolved.identifiers[0] as AnyNode | undefined
      variables.set(identifier as AnyNode, (declaration && variables.get(declaration)) ?? resolved)
    }
  }
  return { variables, scopes, globalReferences: scopes.globalScope?.through ?? [] }
}

interface ImportPlace {
  specifier: string
  node: AnyNode
  /** Whether the module may be missing. Libraries often try to `require()` modules that do not exist here. */
  isOptional: boolean
}

function importsOf(module: SourceModule): ImportPlace[] {
  const found: ImportPlace[] = []
  for (const node of module.program.body) {
    if (node.type === 'ImportDeclaration' && importsOnlyTypes(node, module)) continue
    if ('source' in node && node.source) found.push({ specifier: String(node.source.value), node, isOptional: false })
  }
  // After `const load = require`, any call with the name of a module may load it.
  const hasAlias = computesRequire(module)
  for (const node of module.nodes) {
    if (node.type === 'ImportExpression') {
      throw refusal(module, node, msg('compile.dynamicImport'), msg('compile.importAtTop'))
    }
    const specifier = requiredModule(node, module)
    if (specifier !== undefined) found.push({ specifier, node, isOptional: !specifier.startsWith('k6') })
    else if (hasAlias && node.type === 'CallExpression' && node.callee.type === 'Identifier') {
      const text = constantText(node.arguments[0]) ?? ''
      if (/^(?:k6(?:\/|$)|https:\/\/jslib\.k6\.io\/)/.test(text))
        found.push({ specifier: text, node, isOptional: true })
    }
  }
  return found
}

/** Looks up the declaration of a name. Returns the function for `function a() {}`, and `value` for `let a = value`. */
export function definitionOf(name: AnyNode, { variables }: SourceModule): AnyNode | null | undefined {
  const definition = variables.get(name)?.defs[0]
  if (definition?.type === 'FunctionName') return definition.node as AnyNode
  return definition?.type === 'Variable' && definition.node.id.type === 'Identifier'
    ? (definition.node.init as AnyNode | null)
    : undefined
}

/** Returns the specifier of `require('…')`. */
export function requiredModule(node: AnyNode, module: SourceModule): string | undefined {
  if (node.type !== 'CallExpression' || node.callee.type !== 'Identifier' || node.callee.name !== 'require') return
  const [specifier] = node.arguments
  const isGlobal = !module.variables.has(node.callee)
  return isGlobal ? constantText(specifier) : undefined
}

/** TypeScript leaves out imports whose names are only used as types. */
function importsOnlyTypes({ specifiers }: ImportDeclaration, module: SourceModule): boolean {
  return (
    isTypeScript(module.file) &&
    specifiers.length > 0 &&
    specifiers.every(({ local }) => module.variables.get(local)?.references.length === 0)
  )
}

/**
 * Development builds put each module into `eval("… //# sourceURL=…")`, where the compiler would not see it. Returns the
 * text with that code in place of these calls, on the same lines, or null if there are none.
 */
function inlineEval(text: string, nodes: readonly AnyNode[]): string | null {
  if (!text.includes('sourceURL=')) return null
  const code = new MagicString(text)
  for (const node of nodes) {
    if (node.type !== 'CallExpression' || node.callee.type !== 'Identifier' || node.callee.name !== 'eval') continue
    const source = constantText(node.arguments[0])
    if (source?.includes('sourceURL=') !== true) continue
    code.update(
      node.start,
      node.end,
      `void(()=>{${onOneLine(source)}})()${lineBreaksIn(text.slice(node.start, node.end))}`,
    )
  }
  return code.hasChanged() ? code.toString() : null
}

function onOneLine(source: string): string {
  const code = new MagicString(source)
  parse(source, {
    ecmaVersion: 'latest',
    onComment: (_isBlock, _text, start, end) => code.update(start, end, ' '),
    onInsertedSemicolon: (position) => code.appendLeft(position, ';'),
    onToken({ type, start, end }) {
      const token = source.slice(start, end)
      if ((type.label !== 'template' && type.label !== 'string') || !token.includes('\n')) return
      // A backslash before a line break continues the line.
      const escape = (found: string): string => (!found.endsWith('\n') ? found : found.startsWith('\\') ? '' : '\\n')
      code.update(start, end, token.replace(/\\?\r?\n|\\./g, escape))
    },
  })
  return code.toString().replace(/[\r\n]/g, ' ')
}
