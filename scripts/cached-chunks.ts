// Prepares the large files that a run loads at its start for `src/main/system/code-cache.ts`. V8 can save the code of a
// script after it has run, but not that of an ES module. So the code of each file moves into a function in a CommonJS
// file. What remains of the module passes its imports to that function, and exports the results.
import { basename } from 'node:path'
import { parse, type Identifier, type ImportDeclaration, type Literal, type Program } from 'acorn'
import { analyze } from 'eslint-scope'
import MagicString from 'magic-string'
import type { Plugin, Rolldown } from 'vite'
import { visitAll } from '../src/main/script/compile/syntax-tree.ts'

/** See `start-chunks.ts`. */
const START_CHUNK = /^chunks\/(engine|process|command|app|user|script|starting|reading|summary)-parts-/

/** The files with these modules are loaded only for task files or for steps, but then at the start. */
const START_MODULE =
  /[\\/](?:yaml[\\/]dist[\\/]public-api\.js|(?:compile-steps|iteration-lane|iteration-recorder)\.ts)$/

/** What a thread for code loads: these modules with their imports, and the packages of `lazy-packages.ts`. */
const CODE_MODULE = /[\\/]coded-steps\.ts$|^\0lazy-package:/

/** A smaller file compiles as fast as its cache is read. */
const MIN_CHARS = 16_000

/** Functions of modules that take up to 10 ms to load, and that many threads never call. */
const LOADED_AT_FIRST_CALL = /^node:(?:crypto\.(?:create|random)|v8\.get|stream\/consumers\.)/

export function cachedChunks(): Plugin {
  return {
    name: 'cached-chunks',
    generateBundle(_, bundle) {
      const chunks = Object.values(bundle).filter((file) => file.type === 'chunk')
      const forCode = chunksForCode(chunks)
      for (const chunk of chunks) {
        const isEarly = START_CHUNK.test(chunk.fileName) || chunk.moduleIds.some((id) => START_MODULE.test(id))
        if (!isEarly && !(forCode.has(chunk.fileName) && chunk.code.length >= MIN_CHARS)) continue
        const fileName = chunk.fileName.replace(/\.js$/, '.cjs')
        const { module, script } = splitModule(chunk.code, basename(fileName), '../code-cache.js', isEarly)
        chunk.code = module
        this.emitFile({ type: 'asset', fileName, source: script })
      }
    },
  }
}

function chunksForCode(chunks: Rolldown.OutputChunk[]): Set<string> {
  const roots = chunks.filter(({ moduleIds }) => moduleIds.some((id) => CODE_MODULE.test(id)))
  const names = new Set(roots.map(({ fileName }) => fileName))
  for (const name of names)
    for (const imported of chunks.find(({ fileName }) => fileName === name)?.imports ?? []) names.add(imported)
  return names
}

/**
 * Splits a module as the bundler writes it: with imports, and one list of exports. Throws if one of its functions
 * changes an exported variable, because other modules would keep the old value.
 * @param scriptName the file name under which `script` is saved, in the folder of the module.
 * @param loader how the module imports `code-cache.ts`.
 * @param isEarly whether it is always loaded before a thread is prepared for users' code. See {@link builtinImport}.
 */
export function splitModule(
  code: string,
  scriptName: string,
  loader: string,
  isEarly: boolean = true,
): { module: string; script: string } {
  const program = parse(code, { ecmaVersion: 'latest', sourceType: 'module', ranges: true })
  const body = new MagicString(code)
  const imports: string[] = []
  const imported: string[] = []
  const exported: { local: string; name: string }[] = []
  for (const node of program.body) {
    if (node.type === 'ImportDeclaration' && isEarly && String(node.source.value).startsWith('node:'))
      body.overwrite(node.start, node.end, builtinImport(node))
    else if (node.type === 'ImportDeclaration') {
      imports.push(code.slice(node.start, node.end))
      imported.push(...node.specifiers.map(({ local }) => local.name))
      body.remove(node.start, node.end)
    } else if (node.type === 'ExportNamedDeclaration' && node.declaration === null && node.source === null) {
      exported.push(...node.specifiers.map((one) => ({ local: nameOf(one.local), name: nameOf(one.exported) })))
      body.remove(node.start, node.end)
    }
  }
  const locals = exported.map(({ local }) => local)
  refuseChanges(program, new Set(locals), scriptName)
  visitAll(program, (node) => {
    if (node.type === 'ImportExpression') body.overwrite(node.start, node.start + 'import'.length, '__import')
    if (node.type === 'MetaProperty' && node.meta.name === 'import') body.overwrite(node.start, node.end, '__meta')
  })
  const parameters = ['__meta', '__import', ...imported].join(', ')
  const values = ['import.meta', '(id) => import(id)', ...imported].join(', ')
  return {
    script: `module.exports = (function (${parameters}) { "use strict"; ${body.toString()}\nreturn [${locals.join(', ')}];\n});\n`,
    module: [
      ...imports,
      `import { loadWithCache as __load } from "${loader}";`,
      `const __values = __load(import.meta.dirname + "/${scriptName}")(${values});`,
      `const ${exported.map((_, i) => `__${i} = __values[${i}]`).join(', ')};`,
      `export { ${exported.map(({ name }, i) => `__${i} as ${name}`).join(', ')} };\n`,
    ].join('\n'),
  }
}

/**
 * Takes a module of Node from `process.getBuiltinModule`. An import would also call its getters, such as
 * `crypto.webcrypto` and `fs.promises`, which load further modules in each thread. Files that are loaded later keep their
 * imports, because that function does not exist where scripts are executed.
 */
function builtinImport({ source, specifiers }: ImportDeclaration): string {
  return specifiers
    .map((specifier) => {
      const member = specifier.type === 'ImportSpecifier' ? `.${nameOf(specifier.imported)}` : ''
      if (LOADED_AT_FIRST_CALL.test(`${source.value}${member}`))
        return `const ${specifier.local.name} = ((load) => (...args) => load(${source.raw})${member}(...args))(process.getBuiltinModule);`
      return `const ${specifier.local.name} = process.getBuiltinModule(${source.raw})${member};`
    })
    .join(' ')
}

function nameOf(name: Identifier | Literal): string {
  return name.type === 'Identifier' ? name.name : String(name.value)
}

function refuseChanges(program: Program, exported: ReadonlySet<string>, file: string): void {
  const options = { ecmaVersion: 2026, sourceType: 'module' } as const
  const top = analyze(program as never, options).scopes[1]!
  const changed = top.variables.filter(
    ({ name, references }) =>
      exported.has(name) && references.some((one) => one.isWrite() && one.from.variableScope !== top),
  )
  if (changed.length > 0)
    throw new Error(`${file} changes exported variables: ${changed.map(({ name }) => name).join(', ')}`)
}
