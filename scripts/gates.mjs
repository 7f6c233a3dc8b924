// The checks behind `npm test` and `npm run check`: format, lint, both type checks and the tests. The last line is
// `N passed, N failed`.
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { constants, getPriority, setPriority } from 'node:os'
import { delimiter, join } from 'node:path'
import { modernNode } from './node.mjs'
import { child, quietChild, root, say } from './process.mjs'
import { DESKTOP_TOOLS, haveTestTools, TOOLS } from './ready.mjs'
import { installedElectron, installElectron } from './test-electron.mjs'
import { lastLines, resultsOf, slowestFiles } from './test-results.mjs'

const modules = join(root, 'node_modules')
const oxlint = [join(modules, 'oxlint', 'bin', 'oxlint')]
/** Less optimizing and garbage collection in V8. This saves ESLint and vue-tsc about a fifth of their CPU time. */
const V8_FLAGS = [
  '--invocation-count-for-maglev=2000',
  '--invocation-count-for-turbofan=50000',
  '--min-semi-space-size=64',
  '--initial-old-space-size=1500',
]
/** For Vue components and JavaScript. */
const eslint = [
  ...V8_FLAGS,
  join(modules, 'eslint', 'bin', 'eslint.js'),
  '--cache',
  '--cache-location',
  join(modules, '.cache', 'eslint/'),
  '--max-warnings',
  '0',
  '.',
]
/** Formats like Prettier, in a fortieth of its time. */
const oxfmt = [join(modules, 'oxfmt', 'bin', 'oxfmt'), '--check']
/** TypeScript 7 is several times as fast, but the checks of Vue files need the previous version. */
const typesOfMain = [join(modules, 'typescript-native', 'bin', 'tsc'), '-p', 'tsconfig.node.json']
const typesOfRenderer = [...V8_FLAGS, join(modules, 'vue-tsc', 'bin', 'vue-tsc.js'), '-p', 'tsconfig.web.json']

const VITEST = join(modules, 'vitest', 'vitest.mjs')
const PROGRESS = join(root, 'scripts', 'progress-reporter.mjs')

const MISSING_TOOLS = { name: 'Installation of the programs that the tests need' }

/**
 * Runs every check, even after one has failed, so that the log shows all problems. Resolves with the exit code.
 * @param complete whether to test clusters of real processes and the packages too.
 */
export async function runChecks({ complete }) {
  if (!havePrograms()) return conclude({ passed: 0, failures: [...(await staticGates()), MISSING_TOOLS] })
  // Exits after the other listeners have passed the signal on to vitest.
  process.once('SIGTERM', () => setImmediate(() => process.exit(143)))
  const { failedGates, results } = await (complete ? allChecks() : fasterChecks())
  return conclude({
    passed: results.reduce((total, { passed }) => total + passed, 0),
    failures: [...failedGates, ...results.flatMap(({ failures }) => failures)],
    retried: results.flatMap(({ retried }) => retried),
    notes: [...slowestFiles(results.flatMap(({ files }) => files)), electronNote()],
  })
}

/** Installs what is missing. Returns whether the tests can run; without an Electron, most of them can. */
function havePrograms() {
  const needsDisplay = installElectron() !== null && process.platform === 'linux'
  say(electronNote())
  return haveTestTools({ ...TOOLS, ...(needsDisplay && DESKTOP_TOOLS) })
}

function electronNote() {
  const electron = installedElectron()
  return electron === null
    ? "Skipped: the tests of the desktop app, its package and Electron's Node. No Electron could be installed."
    : `The desktop tests use ${electron.name}.`
}

/**
 * The cluster tests mostly wait and the package tests use one core, so both run in parallel with the rest. The cluster
 * tests check time limits, so everything that starts after them gets a lower priority.
 */
async function allChecks() {
  const clusters = vitest(['--project=cluster'], 'cluster')
  lowerPriority()
  const packages = vitest(['--project=package'], 'package')
  const failedGates = await staticGates()
  return { failedGates, results: [await otherTests(), ...(await onElectronsNode()), await clusters, await packages] }
}

/** Lint and type checks get a lower priority, so that they use the CPU while tests wait. */
async function fasterChecks() {
  say('To test clusters of real processes and the packages too, use: npm run check')
  const others = otherTests()
  lowerPriority()
  return { failedGates: await staticGates(), results: [await others] }
}

function otherTests() {
  return vitest(['--project=!cluster', '--project=!package'], 'others')
}

/** Every installed command and worker runs on this Node, which has another TLS library and another heap. */
async function onElectronsNode(args = [], reporter = undefined) {
  const node = installedElectron()?.binary
  return node === undefined
    ? []
    : [await vitest(args, 'electron', { reporter, node, env: { ELECTRON_RUN_AS_NODE: '1' } })]
}

/** Programs that are started afterwards inherit the lower priority. */
function lowerPriority() {
  setPriority(Math.min(constants.priority.PRIORITY_LOW, getPriority() + constants.priority.PRIORITY_BELOW_NORMAL))
}

/** Runs only the tests selected by the arguments of vitest, without the other checks. */
export async function testSome(args) {
  if (!havePrograms()) return conclude({ passed: 0, failures: [MISSING_TOOLS] })
  const [results = { passed: 0, failures: [] }] = /--project[= ]electron\b/.test(args.join(' '))
    ? await onElectronsNode(args, 'default')
    : [await vitest(args, 'some', { reporter: 'default' })]
  return conclude({ ...results, notes: [electronNote()] })
}

/** Runs the tests that need no build and no other program. The arguments are those of vitest, such as `--watch`. */
export async function testQuick(args) {
  const quick = ['--mode=quick', ...args]
  if (args.includes('--watch')) return child(modernNode(), [VITEST, ...quick], { cwd: root })
  const results = await vitest(quick, 'quick', args.length === 0 ? {} : { reporter: 'default' })
  const hint = `No quick test matches. For those that need a build or another program, use: npm test -- ${args.join(' ')}`
  return conclude({ ...results, notes: results.files.length === 0 ? [hint] : [] })
}

/** Runs two checks at a time, because the smallest machines have two cores. Resolves with those that failed. */
async function staticGates() {
  const lint = async () => [
    await gate('Lint (Vue, JavaScript)', eslint),
    await gate('Lint (TypeScript)', oxlint),
    await gate('Types (main, preload)', typesOfMain),
  ]
  const others = async () => [await gate('Format', oxfmt), await gate('Types (renderer)', typesOfRenderer)]
  const results = await Promise.all([lint(), others()])
  return results.flat().filter(({ hasPassed }) => !hasPassed)
}

async function gate(name, args) {
  const { code, output } = await quietChild(modernNode(), args)
  say(`${name}: ${code === 0 ? 'passed' : 'FAILED'}`)
  if (output.trim() !== '') process.stderr.write(output.trimEnd() + '\n')
  return { name, hasPassed: code === 0 }
}

/**
 * Runs vitest with these arguments. Resolves with its {@link resultsOf results}.
 * @param name of the report
 * @param options the `reporter` that writes the output, and the `node` that runs vitest, with further variables
 */
async function vitest(args, name, { reporter = PROGRESS, node = modernNode(), env = {} } = {}) {
  const report = join(modules, '.cache', `vitest-${name}.json`)
  mkdirSync(join(modules, '.cache'), { recursive: true })
  rmSync(report, { force: true })
  const reporters = [`--reporter=${reporter}`, '--reporter=json', `--outputFile.json=${report}`]
  // Puts the modern Node first in PATH, for every program that a test starts as "node".
  const PATH = [join(modules, '.bin'), process.env.PATH ?? '', '/usr/sbin'].join(delimiter)
  const code = await child(node, [VITEST, 'run', ...reporters, ...args], {
    cwd: root,
    env: { ...process.env, ...env, PATH },
  })
  const results = existsSync(report)
    ? resultsOf(JSON.parse(readFileSync(report, 'utf8')), name === 'electron' ? " on Electron's Node" : '')
    : { passed: 0, failures: [], retried: [], files: [] }
  // An error outside of any test, or a crash, fails the run without an entry in the report.
  if (code !== 0 && results.failures.length === 0)
    results.failures.push({ name: `vitest ${args.join(' ')}`, reasons: [`Exit code ${code}; see its output above.`] })
  return results
}

/** Prints the last lines, and returns the exit code. */
export function conclude(results) {
  process.stdout.write(lastLines(results).join('\n') + '\n')
  return results.failures.length === 0 ? 0 : 1
}
