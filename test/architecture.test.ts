import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import ts from 'typescript'
import { describe, expect, test } from 'vitest'
import { writeKitTypes } from '../scripts/kit-types.mjs'
import { startChunks } from '../scripts/start-chunks.ts'

/** Import directions as in ARCHITECTURE.md. `type`: only types may be imported. */
const MAY_IMPORT: Record<string, Record<string, 'all' | 'type'>> = {
  shared: {},
  data: { shared: 'all', system: 'all' },
  content: { shared: 'all' },
  proto: { shared: 'all' },
  auth: {},
  java: { shared: 'all' },
  script: { shared: 'all', auth: 'all', content: 'all', proto: 'all', system: 'all' },
  engine: {
    shared: 'all',
    auth: 'all',
    content: 'all',
    data: 'all',
    proto: 'all',
    system: 'all',
    script: 'all',
    java: 'all',
  },
  backend: { shared: 'all', system: 'all' },
  system: { shared: 'all' },
  node: { shared: 'all', backend: 'type', engine: 'type', monitor: 'type' },
  api: { shared: 'all', system: 'all', backend: 'type', monitor: 'type' },
  imports: { shared: 'all', content: 'all', script: 'all', java: 'all' },
  record: { shared: 'all', content: 'all', engine: 'all', imports: 'all' },
  report: { shared: 'all' },
  monitor: { shared: 'all', system: 'all', engine: 'all' },
  demo: { shared: 'all' },
  config: { shared: 'all' },
  host: { shared: 'all', system: 'all', config: 'all', backend: 'all' },
  ahead: { engine: 'all' },
  'task-files': {
    shared: 'all',
    content: 'all',
    data: 'all',
    proto: 'all',
    system: 'all',
    config: 'all',
    script: 'all',
    engine: 'all',
    imports: 'all',
  },
  kit: {
    shared: 'all',
    engine: 'all',
    backend: 'all',
    system: 'all',
    node: 'all',
    config: 'all',
    app: 'all',
    report: 'all',
    'task-files': 'all',
  },
  project: {
    system: 'all',
    content: 'all',
    shared: 'all',
    data: 'all',
    proto: 'all',
    script: 'all',
    backend: 'all',
    api: 'all',
    'task-files': 'all',
  },
  app: {
    data: 'all',
    monitor: 'all',
    project: 'all',
    ahead: 'all',
    'task-files': 'all',
    shared: 'all',
    proto: 'all',
    script: 'all',
    engine: 'all',
    backend: 'all',
    system: 'all',
    node: 'all',
    api: 'all',
    imports: 'all',
    record: 'all',
    report: 'all',
    demo: 'all',
    config: 'all',
  },
  desktop: {
    project: 'all',
    shared: 'all',
    app: 'all',
    api: 'all',
    config: 'all',
    system: 'all',
    report: 'all',
    record: 'type',
  },
  cli: {
    host: 'all',
    project: 'all',
    'task-files': 'all',
    shared: 'all',
    content: 'all',
    system: 'all',
    data: 'all',
    proto: 'all',
    ahead: 'all',
    app: 'all',
    api: 'all',
    config: 'all',
    imports: 'all',
    record: 'all',
    report: 'all',
    demo: 'all',
  },
  preload: { shared: 'all' },
  renderer: { shared: 'all' },
}

/** Folders in order: each may import those before it. '' stands for the files beside the folders. */
const LAYERS: Record<string, string[]> = {
  'main/engine/': [
    'json',
    'schedule',
    'queues',
    'shared-values',
    'transport',
    'request',
    'measure',
    'iteration',
    'code',
    'script',
    'threads',
    'try',
    'run',
    'process',
    '',
  ],
  'main/engine/iteration/': ['extraction', 'targets', 'pages', 'state', 'flow', '', 'recorders'],
  'main/engine/code/': ['', 'artillery', 'bruno', 'dot-http', 'jmeter', 'lane'],
  'main/script/': ['', 'waiting', 'compile', 'library', 'api', 'load'],
  'main/script/api/': ['user', 'http', 'sockets', 'grpc', 'modules', ''],
  'main/engine/transport/': ['common', 'streams', 'http1', 'challenge', 'http2', 'websocket', ''],
  'main/backend/': ['', 'memory', 'sqlite', 'redis', 'combined', 'open'],
  'main/backend/redis/': ['link', 'envelopes', 'files', 'store', 'cluster', ''],
  'main/imports/jmeter/': [
    'document',
    'code',
    'variables',
    'elements',
    'requests',
    'scripts',
    'samplers',
    'load',
    'flow',
    '',
  ],
  'main/imports/': [
    'common',
    'artillery',
    'curl',
    'jmeter',
    'openapi',
    'chains',
    'postman',
    'insomnia',
    'taurus',
    'formats',
    'collections',
    '',
  ],
  'main/task-files/': ['sources', 'fields', 'scripts', ''],
  'main/app/': ['files', 'request-log', 'nodes', 'lifecycle', 'cluster', '', 'single-run'],
  'main/cli/': ['input', 'output', 'commands', ''],
  'main/record/': ['browser', 'traffic', 'values', ''],
  'main/report/': ['locales', 'page', 'client', ''],
  'shared/': [
    'messages',
    '',
    'locales',
    'changes',
    'task',
    'environments',
    'imports',
    'task-text',
    'results',
    'upgrade',
    'result-files',
    'diagnosis',
    'capacity',
    'cluster',
    'sockets',
    'charts',
    'compare',
    'overview',
    'tables',
    'contract',
  ],
  'shared/task/': [
    '',
    'code',
    'request',
    'expressions',
    'thresholds',
    'data',
    'load',
    'steps',
    'values',
    'stored',
    'users',
    'workload',
    'scenarios',
    'variants',
    'running',
    'monitors',
    'secrets',
    'commands',
    'lists',
    'schema',
    'upkeep',
  ],
  'shared/results/': ['', 'counting', 'views', 'verdict', 'scenarios'],
  'shared/results/counting/': ['totals', 'series', 'figures', ''],
  'shared/task/schema/': ['parts', 'rules', ''],
  'shared/diagnosis/': ['evidence', 'rules', 'goals', ''],
  'main/node/': ['shares', 'common', 'leadership', 'worker', 'master', 'run', 'coordinator', 'jobs', ''],
  'renderer/src/': [
    'locales',
    'stores',
    'composables',
    'labels',
    'components',
    'project',
    'charts',
    'run',
    'tasks',
    'history',
    'compare',
    'capacity',
    'nodes',
    'settings',
    'editor',
    'record',
    'environments',
    'shell',
    '',
  ],
  'renderer/src/editor/': [
    'fields',
    'code',
    'connection',
    'monitors',
    'data',
    'load',
    'checks',
    'request',
    'steps',
    'scenarios',
    'removals',
    'step-code',
    'script',
    'try',
    'tree',
    'names',
    'import',
    'draft',
    'strips',
    '',
  ],
}

/** Parts that may use only these packages. All others may use any. */
const PACKAGES: Record<string, string[]> = {
  shared: ['zod', 'fastest-levenshtein', 'yaml', 'acorn', 'ipaddr.js', 'dot-properties', '../package.json'],
  preload: ['electron'],
}

/** The walk over the parts of a task, its expansion, its schema, and the code that edits tasks. */
const MAY_READ_SCENARIOS = [
  'shared/task/parts.ts',
  'shared/task/scenarios/scenarios.ts',
  'shared/task/schema/',
  'shared/task/upkeep/',
  'renderer/src/editor/',
]

const source = fileURLToPath(new URL('../src/', import.meta.url))

interface Import {
  from: string
  /** Path from src, or the name of a package. */
  to: string
  /** Whether `to` is in src. */
  local: boolean
  typeOnly: boolean
}

const files = filesIn('')
const imports = files.flatMap(importsOf)

describe('source code', () => {
  test('imports only in the directions of the architecture', () => {
    const wrong = imports.filter(
      ({ from, to, local, typeOnly }) => local && !allowed(partOf(from), partOf(to), typeOnly),
    )
    expect(wrong.map(({ from, to }) => `${from} → ${to}`)).toEqual([])
  })

  test('imports Electron only in the desktop app and the preload script', () => {
    const wrong = imports.filter(({ from, to }) => to === 'electron' && !['desktop', 'preload'].includes(partOf(from)))
    expect(wrong.map(({ from }) => from)).toEqual([])
  })

  test('uses no I/O in shared code and no Node modules in the renderer', () => {
    const wrong = imports.filter(
      ({ from, to, local }) =>
        !local &&
        (!(PACKAGES[partOf(from)]?.includes(to) ?? true) || (partOf(from) === 'renderer' && to.startsWith('node:'))),
    )
    expect(wrong.map(({ from, to }) => `${from} → ${to}`)).toEqual([])
  })

  test.each(Object.entries(LAYERS))('in %s, imports only from folders before its own', (place, layers) => {
    const layerOf = (path: string): number => layers.indexOf(path.slice(place.length).split('/').slice(0, -1)[0] ?? '')
    const here = files.filter((path) => path.startsWith(place))
    expect(here.filter((path) => layerOf(path) < 0)).toEqual([])
    const wrong = imports.filter(
      ({ from, to }) => from.startsWith(place) && to.startsWith(place) && layerOf(to) > layerOf(from),
    )
    expect(wrong.map(({ from, to }) => `${from} → ${to}`)).toEqual([])
  })

  test.each(['shared/task/workload/', 'main/app/'])('has at most 20 files in each folder of %s', (place) => {
    const folders = Map.groupBy(
      files.filter((path) => path.startsWith(place)),
      (path) => dirname(path),
    )
    expect([...folders].flatMap(([folder, inside]) => (inside.length > 20 ? folder : []))).toEqual([])
  })

  test('has at most 40 files in any folder', () => {
    const folders = Map.groupBy(files, (path) => dirname(path))
    expect([...folders].flatMap(([folder, inside]) => (inside.length > 40 ? folder : []))).toEqual([])
  })

  test('has no two folders that import each other', () => {
    const arrows = new Set(
      imports.filter(({ local }) => local).map(({ from, to }) => `${folderOf(from)} → ${folderOf(to)}`),
    )
    const pairs = [...arrows].filter((arrow) => {
      const [from = '', to = ''] = arrow.split(' → ')
      return from < to && arrows.has(`${to} → ${from}`)
    })
    expect(pairs).toEqual([])
  })

  test('reads the cause of an ending from the key of a text only for older results', () => {
    const comparesKey =
      /(?:[=!]==|case|(?:startsWith|includes|has)\()\s*['`](?:verdict|live|remark|warning)\.|(?:verdict|live)\)?\\\./
    const found = files.filter((path) => comparesKey.test(readFileSync(join(source, path), 'utf8')))
    expect(found).toEqual(['shared/upgrade/ending.ts'])
  })

  test('starts and tries only the tasks that one function has prepared', () => {
    const having = (pattern: RegExp): string[] =>
      files.filter((path) => pattern.test(readFileSync(join(source, path), 'utf8'))).sort()
    expect(having(/\bas PreparedTask\b/)).toEqual(['main/task-files/prepare-run.ts'])
    expect(having(/\{ type: 'start', runId/)).toEqual(['main/api/runner.ts'])
    const importers = (file: string): string[] =>
      imports.filter(({ to, typeOnly }) => to === file && !typeOnly).map(({ from }) => from)
    // A recording has no files or flags, and its replay must reach the recorded servers, whatever the environment is.
    expect(
      importers('main/engine/try/try-once.ts').filter(
        (path) => !/^main\/(?:engine|app\/lifecycle\/(?:try-|step-lifecycle))/.test(path),
      ),
    ).toEqual(['main/record/finished-replay.ts'])
    expect(having(/export async function try\w+\(\s*[^,]*: TaskSpec/).filter((path) => partOf(path) === 'app')).toEqual(
      [],
    )
    expect(having(/stderr\.write.*warning/).filter((path) => ['app', 'task-files'].includes(partOf(path)))).toEqual([])
  })

  test('derives the figures of a run in one place', () => {
    const having = (pattern: RegExp): string[] =>
      files.filter((path) => pattern.test(readFileSync(join(source, path), 'utf8'))).map((path) => basename(path))
    const calls = imports
      .filter(({ to }) => basename(to) === 'threshold-watch.ts')
      .flatMap(({ from }) =>
        (readFileSync(join(source, from), 'utf8').match(/\bfiguresOf\(/g) ?? []).map(() => basename(from)),
      )
    expect(calls).toEqual(['run-figures.ts'])
    expect(having(/new ThresholdWatch\(/)).toEqual(['run-figures.ts'])
    expect(having(/\b(?:achievedRate|begunRate)\(/).sort()).toEqual(['joint-rates.ts', 'run-rates.ts'])
  })

  test('gives the engine and the counting workloads, never tasks', () => {
    const found = files
      .filter((path) => /^(?:main\/engine|shared\/results\/counting)\//.test(path))
      .filter((path) => /\bTaskSpec\b/.test(readFileSync(join(source, path), 'utf8')))
    expect(found).toEqual([])
  })

  test('keeps the requests of a user apart from its iteration, and the kind of a load inside its feed', () => {
    const textOf = (path: string): string => readFileSync(join(source, 'main/engine', path), 'utf8')
    expect(textOf('iteration/state/iteration.ts')).not.toMatch(/CompiledRequest|\b(?:whole|file|ofCode)\b/)
    expect(textOf('iteration/iteration-lane.ts')).not.toMatch(/CompiledRequest|LaneSink/)
    expect(textOf('threads/thread-run.ts')).not.toContain('instanceof')
  })

  test('does not accept a task where a workload is needed', () => {
    const program = programOf(['shared/task/workload.ts'])
    const checker = program.getTypeChecker()
    const typeIn = (file: string, name: string): ts.Type => {
      const module = checker.getSymbolAtLocation(program.getSourceFile(join(source, 'shared/task', file))!)!
      return checker.getDeclaredTypeOfSymbol(checker.tryGetMemberInModuleExports(name, module)!)
    }
    const [task, workload] = [typeIn('task.ts', 'TaskSpec'), typeIn('workload.ts', 'Workload')]
    expect(checker.isTypeAssignableTo(workload, task)).toBe(true)
    expect(checker.isTypeAssignableTo(task, workload)).toBe(false)
  })

  test('reads the scenarios of a task only through its module of parts', () => {
    const readers = readersOfScenarios()
    expect(readers).toContain('shared/task/scenarios/scenarios.ts')
    expect(readers.filter((path) => !MAY_READ_SCENARIOS.some((start) => path.startsWith(start)))).toEqual([])
  }, 300_000)

  test('executes the code of steps only after checking the rights of the thread', () => {
    const importers = imports.filter(({ to, typeOnly }) => to.endsWith('code/lane/coded-steps.ts') && !typeOnly)
    expect(importers.map(({ from }) => from)).toEqual(['main/engine/code/lane/load-runtime.ts'])
  })

  test('has no import cycles', () => {
    const ofTools = ['../bench/', '../scripts/'].flatMap(filesIn).flatMap(importsOf)
    expect(cyclesIn([...imports, ...ofTools])).toEqual([])
  })

  test('exports no function name from more than two files', () => {
    const exported = files.flatMap((path) => exportedFunctions(path).map((name) => ({ name, path })))
    const common = [...Map.groupBy(exported, ({ name }) => name)].filter(([, places]) => places.length > 2)
    expect(common.map(([name, places]) => `${name}: ${places.map(({ path }) => path).join(', ')}`)).toEqual([])
  })

  test('contains the modules that the build bundles for a fast start', () => {
    expect(startChunks).not.toThrow()
  })

  test('compiles to the type declarations of the library', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'stampede-types-'))
    try {
      expect(await writeKitTypes(folder)).toBe(true)
    } finally {
      rmSync(folder, { recursive: true })
    }
  })
})

describe('a unit test', () => {
  const tests = ['../test/shared/', '../test/main/', '../test/renderer/']
    .flatMap(filesIn)
    .filter((path) => path.endsWith('.test.ts'))
  const sourceFolderOf = (path: string): string =>
    dirname(path.replace('../test/', '').replace(/^renderer\//, 'renderer/src/'))
  const stemOf = (path: string): string => basename(path).replace(/\..*/, '')

  test('lies in a folder that src has too', () => {
    expect(tests.filter((path) => !existsSync(join(source, sourceFolderOf(path))))).toEqual([])
  })

  test('lies in the folder of the source file that it is named after', () => {
    const misplaced = tests.filter((path) => {
      const named = importsOf(path).filter(
        ({ to, local, typeOnly }) => local && !typeOnly && stemOf(to) === stemOf(path),
      )
      return named.length > 0 && !named.some(({ to }) => dirname(to) === sourceFolderOf(path))
    })
    expect(misplaced).toEqual([])
  })
})

/** The code in a folder. Its path and the returned ones start at src. */
function filesIn(folder: string): string[] {
  return readdirSync(join(source, folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.(ts|mjs|vue)$/.test(path) && !path.endsWith('.d.ts'))
    .map((path) => folder + path.split(sep).join('/'))
}

/** Compiles without packages and comments, whose types no test needs. */
function programOf(paths: readonly string[]): ts.Program {
  const options = { strict: true, types: [], lib: ['lib.esnext.d.ts'], module: ts.ModuleKind.Preserve }
  const host = { ...ts.createCompilerHost(options), jsDocParsingMode: ts.JSDocParsingMode.ParseNone }
  host.resolveModuleNameLiterals = (names, from) =>
    names.map(({ text }) => ({
      resolvedModule: /^\..*\.ts$/.test(text)
        ? { resolvedFileName: join(dirname(from), text), extension: ts.Extension.Ts }
        : undefined,
    }))
  return ts.createProgram(
    paths.map((path) => join(source, path)),
    options,
    host,
  )
}

/**
 * The files that read the field `scenarios` of a task. Results have a field of that name too, so its type decides. In a
 * component, which the compiler cannot read, the name of its owner does.
 */
function readersOfScenarios(): string[] {
  const having = (ending: string, pattern: RegExp): string[] =>
    files.filter((path) => path.endsWith(ending) && pattern.test(readFileSync(join(source, path), 'utf8')))
  const paths = having('.ts', /\bscenarios\b/)
  const program = programOf(paths)
  const checker = program.getTypeChecker()
  const isRead = (node: ts.Node): boolean => {
    if (!ts.isIdentifier(node) && !ts.isStringLiteral(node)) return ts.forEachChild(node, isRead) === true
    if (node.text !== 'scenarios') return false
    const { parent } = node
    const isAccess =
      (ts.isPropertyAccessExpression(parent) || ts.isElementAccessExpression(parent)) && parent.expression !== node
    const read = isAccess ? parent : ts.isBindingElement(parent) ? parent.name : null
    return read !== null && /\b(?:ScenarioSpec|WithCode)\b/.test(checker.typeToString(checker.getTypeAtLocation(read)))
  }
  return [
    ...paths.filter((path) => isRead(program.getSourceFile(join(source, path))!)),
    ...having('.vue', /\bspec(?:\.value)?[?!]?\.scenarios\b/),
  ]
}

/** Includes arrow functions. A function with overloads counts once. */
function exportedFunctions(path: string): string[] {
  const pattern = /^export (?:(?:async )?function\*? (\w+)|const (\w+)(?::[^=\n]+)? = (?:async )?(?:<[^>]*>)?\()/gm
  const found = readFileSync(join(source, path), 'utf8').matchAll(pattern)
  return [...new Set(Array.from(found, ([, declared, assigned]) => (declared ?? assigned)!))]
}

/** Treats a file directly in `src/main` as a folder. */
function folderOf(path: string): string {
  const folder = dirname(path)
  return folder === 'main' ? path : folder
}

function allowed(from: string, to: string, typeOnly: boolean): boolean {
  if (from === to) return true
  const right = MAY_IMPORT[from]?.[to]
  return right === 'all' || (right === 'type' && typeOnly)
}

/** Files directly in `main` that belong to another part. */
const PART_OF_FILE: Record<string, string> = { index: 'desktop' }

/** Returns the part of a file: `main/engine/run/plan.ts` → engine, `main/cli.ts` → cli. */
function partOf(path: string): string {
  const [side = '', second = ''] = path.split('/')
  if (side !== 'main') return side
  const part = second.replace(/\.ts$/, '')
  return PART_OF_FILE[part] ?? part
}

function importsOf(path: string): Import[] {
  const text = readFileSync(join(source, path), 'utf8')
  const code = path.endsWith('.vue')
    ? [...text.matchAll(/<script[^>]*>([\s\S]*?)<\/script>/g)].map((match) => match[1]).join('\n')
    : text
  const found: Import[] = []
  const add = (specifier: ts.Node | undefined, typeOnly: boolean): void => {
    if (specifier === undefined || !ts.isStringLiteralLike(specifier)) return
    const to = specifier.text.startsWith('.')
      ? relative(source, join(source, dirname(path), specifier.text))
          .split(sep)
          .join('/')
      : specifier.text
    const local = to !== specifier.text && !to.startsWith('../')
    found.push({ from: path, to, local, typeOnly })
  }
  // Each access to `ts` goes through two getters, which is slow for millions of nodes.
  const {
    forEachChild,
    isCallExpression,
    isExportDeclaration,
    isImportDeclaration,
    isImportTypeNode,
    isLiteralTypeNode,
    SyntaxKind,
  } = ts
  const visit = (node: ts.Node): void => {
    if (isImportDeclaration(node)) add(node.moduleSpecifier, isTypeOnly(node.importClause))
    else if (isExportDeclaration(node)) add(node.moduleSpecifier, node.isTypeOnly)
    else if (isCallExpression(node) && node.expression.kind === SyntaxKind.ImportKeyword) add(node.arguments[0], false)
    else if (isImportTypeNode(node) && isLiteralTypeNode(node.argument)) add(node.argument.literal, true)
    forEachChild(node, visit)
  }
  visit(ts.createSourceFile(path, code, ts.ScriptTarget.Latest))
  return found
}

function isTypeOnly(clause: ts.ImportClause | undefined): boolean {
  if (clause === undefined) return false
  if (clause.phaseModifier === ts.SyntaxKind.TypeKeyword) return true
  const names = clause.namedBindings
  return (
    clause.name === undefined &&
    names !== undefined &&
    ts.isNamedImports(names) &&
    names.elements.every((element) => element.isTypeOnly)
  )
}

/** Finds cycles by depth-first search. Each is reported once, as its path. */
function cyclesIn(edges: Import[]): string[] {
  const next = Map.groupBy(edges, ({ from }) => from)
  const done = new Set<string>()
  const cycles: string[] = []
  const walk = (path: string, trail: string[]): void => {
    if (trail.includes(path)) cycles.push([...trail.slice(trail.indexOf(path)), path].join(' → '))
    if (trail.includes(path) || done.has(path)) return
    for (const { to } of next.get(path) ?? []) walk(to, [...trail, path])
    done.add(path)
  }
  for (const path of next.keys()) walk(path, [])
  return cycles
}
