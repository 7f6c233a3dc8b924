// The entry point of `npm start`, `npm test` and `npm run check|build|dev|bench|dist|screenshots`. It sets up
// everything that is missing. It runs before packages are installed, so it uses only built-in modules.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { findDesktop, runDesktop } from './desktop.mjs'
import { conclude, testBothTiers, testFirstTier, testSecondTier } from './gates.mjs'
import { child, root, say } from './process.mjs'
import { build, installPackages, prepare } from './ready.mjs'

const cliPath = join(root, 'out', 'main', 'cli.js')
const [mode = 'start', ...args] = process.argv.slice(2)

const modes = {
  start: () => (args.length > 0 ? cli(args) : desktop('run')),
  dev: () => desktop('dev'),
  build: () => 0,
  prepare: () => 0,
  test: () => testFirstTier(args),
  'test:system': () => testSecondTier(args),
  'test:chaos': chaos,
  'test:peers': () => script('test/peers/run.ts'),
  'test:public': () => script('test/peers/public/run.ts'),
  'test:walks': () => script('test/walks/run.ts'),
  'test:capacity': () => script('test/capacity/run.ts'),
  'test:deb': () => script('test/deb/run.ts'),
  'test:kubernetes': () => script('test/kubernetes/run.ts'),
  'test:team': () => script('test/team/run.ts'),
  'test:windows': () => script('test/windows/run.ts'),
  check: testBothTiers,
  stall: () => script('scripts/stall.ts'),
  dist,
  screenshots: () => script('scripts/screenshots.mjs'),
  bench: () => script('bench/bench.ts'),
  'bench:ui': () => script('bench/ui/ui.ts'),
  'bench:cluster': () => script('bench/cluster/promises.ts'),
  'bench:builds': () => script('bench/one-core/run.ts'),
}

/** Runs a file of this checkout with the arguments of this command. */
function script(path) {
  return child(process.execPath, [join(root, path), ...args])
}

/** Builds the package for servers, or the desktop installers: for this system, or as the flags of electron-builder say. */
function dist() {
  if (args[0] === 'server') return script('scripts/release/server-package.ts')
  return child(process.execPath, [join(root, 'node_modules', 'electron-builder', 'cli.js'), ...args], { cwd: root })
}

/**
 * Runs the long random tests: generated tasks, then faults in simulated clusters. Flags select one of them: --tasks the
 * first, --processes faults in real processes, --failovers those of Redis, and any other the second. Each chaos.ts
 * describes its flags.
 */
async function chaos() {
  const runIn = (folder) => script(`test/${folder}/chaos.ts`)
  if (args.length === 0) return (await runIn('generated')) || runIn('cluster')
  if (args.some((arg) => /^--tasks(=|$)/.test(arg))) return runIn('generated')
  if (args.some((arg) => /^--failovers(=|$)/.test(arg))) return runIn('cluster/processes/failovers')
  return runIn(args.includes('--processes') ? 'cluster/processes/chaos' : 'cluster')
}

/**
 * Runs the command line in this process, so that stdio, signals and exit code work directly. Returns undefined, because
 * the program continues after the import.
 */
async function cli(words) {
  process.chdir(process.env.INIT_CWD ?? root)
  process.argv = [process.execPath, cliPath, ...words]
  await import(pathToFileURL(cliPath).href)
  return undefined
}

/** Opens the window. If that is not possible, serves the console for a browser, and prints the reason. */
async function desktop(how) {
  const found = findDesktop()
  if (found.binary === null) return consoleInstead(found.reason, found.display)
  if (how === 'dev')
    return child(process.execPath, [join(root, 'node_modules/electron-vite/bin/electron-vite.js'), 'dev'])
  const { code, reason } = await runDesktop(found.binary)
  return reason === null ? code : consoleInstead(reason, found.display)
}

function consoleInstead(reason, hasDisplay) {
  say(`${reason} Starting the browser console instead.`)
  return cli(['serve', ...(hasDisplay ? ['--open'] : [])])
}

const required = Number.parseInt(JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).engines.node.slice(2))
if (Number.parseInt(process.versions.node) < required) {
  say(`Stampede needs Node ${required} or newer, but this is Node ${process.versions.node}.`)
  process.exit(3)
}
const run = Object.hasOwn(modes, mode) ? modes[mode] : null
if (run === null) {
  say(`"${mode}" is not a valid command. Use one of: ${Object.keys(modes).join(', ')}.`)
  process.exit(2)
}
const isInstalled = mode === 'prepare' || installPackages()
const isReady = isInstalled && (await (mode === 'prepare' ? prepare() : build()))
const isTest = ['test', 'test:system', 'check'].includes(mode)
// Exits after the other listeners have passed the signal on to vitest.
if (isTest) process.once('SIGTERM', () => setImmediate(() => process.exit(143)))
const code = isReady ? await run() : isTest ? conclude({ passed: 0, failures: [{ name: 'Installation or build' }] }) : 1
if (code !== undefined) process.exitCode = code
