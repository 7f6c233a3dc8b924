// The two tiers of tests. `npm test` is the first: format, lint, both type checks and the tests that need only Node.
// `npm run test:system` is the second: the tests that need other programs. The last line is `N passed, N failed`.
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { constants, getPriority, setPriority } from 'node:os'
import { delimiter, join } from 'node:path'
import { child, quietChild, root, say } from './process.mjs'
import { installedElectron, installElectron } from './test-electron.mjs'
import { lastLines, resultsOf, slowestFiles } from './test-results.mjs'
import { DESKTOP_TOOLS, haveTestTools, TOOLS } from './test-tools.mjs'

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

/** `npm test`. With arguments of vitest, such as a folder or `--watch`, it runs only the tests that they select. */
export async function testFirstTier(args) {
  if (args.includes('--watch')) return child(process.execPath, [VITEST, '--mode=first-tier', ...args], { cwd: root })
  if (args.length === 0) return concludeAll(await firstTier())
  const results = await vitest(['--mode=first-tier', ...args], 'some', { reporter: 'default' })
  const hint = `No test of the first tier matches. For the second, use: npm run test:system -- ${args.join(' ')}`
  return conclude({ ...results, notes: results.files.length === 0 ? [hint] : [] })
}

/** `npm run test:system`. With arguments of vitest, such as `--project e2e`, it runs only the tests that they select. */
export async function testSecondTier(args) {
  if (!havePrograms()) return conclude({ passed: 0, failures: [MISSING_TOOLS] })
  if (args.length === 0) return concludeAll(await secondTier(), [electronNote()])
  const results = /--project[= ]electron\b/.test(args.join(' '))
    ? await onElectronsNode(args, 'default')
    : [await vitest(['--mode=second-tier', ...args], 'some', { reporter: 'default' })]
  return concludeAll(results, [electronNote()])
}

/** `npm run check`. Runs every check, even after one has failed, so that the log shows all problems. */
export async function testBothTiers() {
  if (!havePrograms()) return concludeAll([...(await firstTier()), { failures: [MISSING_TOOLS] }])
  return concludeAll(await secondTier(firstTier), [electronNote()])
}

/** Lint and type checks run beside the tests, because a third of the time these wait. */
async function firstTier() {
  const [tests, failures] = await Promise.all([vitest(['--mode=first-tier'], 'first-tier'), staticGates()])
  return [{ failures }, tests]
}

/**
 * The cluster tests mostly wait and the package tests use one core, so both run in parallel with the rest. A starved
 * node counts as lost, so everything that starts after them gets a lower priority.
 * @param before other tests that run beside these two, and before the rest
 */
async function secondTier(before = async () => []) {
  const part = (name, projects) => vitest(['--mode=second-tier', ...projects.map((one) => `--project=${one}`)], name)
  const clusters = part('cluster', ['cluster'])
  lowerPriority()
  const packages = part('package', ['package'])
  const inOrder = [...(await before()), await part('others', ['!cluster', '!package']), ...(await onElectronsNode())]
  return [...inOrder, await clusters, await packages]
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
  const { code, output } = await quietChild(process.execPath, args)
  say(`${name}: ${code === 0 ? 'passed' : 'FAILED'}`)
  if (output.trim() !== '') process.stderr.write(output.trimEnd() + '\n')
  return { name, hasPassed: code === 0 }
}

/**
 * Runs vitest with these arguments. Resolves with its {@link resultsOf results}.
 * @param name of the report
 * @param options the `reporter` that writes the output, and the `node` that runs vitest, with further variables
 */
async function vitest(args, name, { reporter = PROGRESS, node = process.execPath, env = {} } = {}) {
  const report = join(modules, '.cache', `vitest-${name}.json`)
  mkdirSync(join(modules, '.cache'), { recursive: true })
  rmSync(report, { force: true })
  const reporters = [`--reporter=${reporter}`, '--reporter=json', `--outputFile.json=${report}`]
  const PATH = [join(modules, '.bin'), process.env.PATH ?? '', '/usr/sbin'].join(delimiter)
  const code = await child(node, [VITEST, 'run', ...reporters, ...args], {
    cwd: root,
    env: { ...process.env, ...env, PATH },
  })
  const results = existsSync(report)
    ? resultsOf(JSON.parse(readFileSync(report, 'utf8')), name === 'electron' ? " on Electron's Node" : '')
    : { passed: 0, failures: [], files: [] }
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

/** The same for several results, with the slowest files. */
function concludeAll(results, notes = []) {
  const all = (field) => results.flatMap((result) => result[field] ?? [])
  return conclude({
    passed: all('passed').reduce((total, passed) => total + passed, 0),
    failures: all('failures'),
    notes: [...slowestFiles(all('files')), ...notes],
  })
}
