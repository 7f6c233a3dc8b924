// The checks behind `npm test`: format, lint, both type checks, then the tests. The last line is `N passed, N failed`.
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { constants, getPriority, setPriority } from 'node:os'
import { delimiter, join, relative } from 'node:path'
import { modernNode } from './node.mjs'
import { child, quietChild, root, say } from './process.mjs'
import { haveTestTools } from './ready.mjs'

const modules = join(root, 'node_modules')
const oxlint = [join(modules, 'oxlint', 'bin', 'oxlint')]
/** For Vue components and JavaScript. */
const eslint = [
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
const typesOfRenderer = [join(modules, 'vue-tsc', 'bin', 'vue-tsc.js'), '-p', 'tsconfig.web.json']

/**
 * Runs every check, even after one has failed, so that the log shows all problems. Resolves with the exit code.
 *
 * Clusters of real processes mostly wait, and npm uses one core, so their tests run beside all others. Everything but
 * the clusters has a lower priority, because their guarantees have time limits.
 */
export async function testEverything() {
  if (!haveTestTools()) return conclude({ passed: 0, failed: (await staticGates()) + 1 })
  process.once('SIGTERM', () => process.exit(143))
  const clusters = vitest(['--project=cluster'], 'cluster', quietChild)
  setPriority(Math.min(constants.priority.PRIORITY_LOW, getPriority() + constants.priority.PRIORITY_BELOW_NORMAL))
  const packages = vitest(['--project=package'], 'package', quietChild)
  const failedGates = await staticGates()
  const others = await vitest(['--project=!cluster', '--project=!package'], 'others', child)
  const results = [others, await clusters, await packages]
  for (const { output } of results) process.stdout.write(output)
  const sum = (name) => results.reduce((total, result) => total + result[name], 0)
  return conclude({
    passed: sum('passed'),
    failed: sum('failed') + failedGates,
    retried: results.flatMap(({ retried }) => retried),
  })
}

/** Runs only the tests selected by the arguments of vitest, without the other checks. */
export async function testSome(args) {
  return conclude(haveTestTools() ? await vitest(args, 'some', child) : { passed: 0, failed: 1 })
}

/** Runs two checks at a time, because the smallest machines have two cores. */
async function staticGates() {
  const lint = async () => [
    await gate('Lint (Vue, JavaScript)', eslint),
    await gate('Lint (TypeScript)', oxlint),
    await gate('Types (main, preload)', typesOfMain),
  ]
  const others = async () => [await gate('Format', oxfmt), await gate('Types (renderer)', typesOfRenderer)]
  const results = await Promise.all([lint(), others()])
  return results.flat().filter((passed) => !passed).length
}

async function gate(name, args) {
  const { code, output } = await quietChild(modernNode(), args)
  say(`${name}: ${code === 0 ? 'passed' : 'FAILED'}`)
  if (output.trim() !== '') process.stderr.write(output.trimEnd() + '\n')
  return code === 0
}

/**
 * Runs vitest with these arguments. Resolves with the number of passed and failed tests, and with those that
 * passed only at the second attempt.
 * @param name of the report
 * @param start {@link child} or {@link quietChild}
 */
async function vitest(args, name, start) {
  const report = join(modules, '.cache', `vitest-${name}.json`)
  mkdirSync(join(modules, '.cache'), { recursive: true })
  rmSync(report, { force: true })
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${report}`]
  // Puts the modern Node first in PATH, for every program that a test starts as "node".
  const PATH = [join(modules, '.bin'), process.env.PATH ?? '', '/usr/sbin'].join(delimiter)
  const ended = await start(modernNode(), [join(modules, 'vitest', 'vitest.mjs'), 'run', ...reporters, ...args], {
    cwd: root,
    env: { ...process.env, PATH },
  })
  const { code, output } = typeof ended === 'number' ? { code: ended, output: '' } : ended
  const { passed, failed, retried } = resultsIn(report)
  // A file that cannot be loaded, or an error outside of a test, fails the run without a failed test.
  return { passed, failed: Math.max(failed, code === 0 ? 0 : 1), retried, output }
}

function resultsIn(report) {
  if (!existsSync(report)) return { passed: 0, failed: 0, retried: [] }
  const { numPassedTests, numFailedTests, testResults } = JSON.parse(readFileSync(report, 'utf8'))
  const retried = testResults.flatMap(({ name, assertionResults }) =>
    assertionResults
      // The report keeps the errors of the first attempt.
      .filter(({ status, failureMessages }) => status === 'passed' && failureMessages.length > 0)
      .map(({ ancestorTitles, title, failureMessages: [error] }) => ({
        name: [relative(root, name), ...ancestorTitles.filter(Boolean), title].join(' > '),
        reason: reasonOf(error, name),
      })),
  )
  return { passed: numPassedTests, failed: numFailedTests, retried }
}

/** The first line of an error, and the line of the test file where it was thrown. */
function reasonOf(error, file) {
  const [first] = error.split('\n')
  const line = /^:(\d+)/.exec(error.split(file)[1] ?? '')?.[1]
  return line === undefined ? first : `${first} (line ${line})`
}

/** Prints the tests that needed a second attempt, then the line that scripts read. Returns the exit code. */
export function conclude({ passed, failed, retried = [] }) {
  for (const { name, reason } of retried)
    process.stdout.write(`Passed only at the second attempt: ${name}\n  First attempt: ${reason}\n`)
  process.stdout.write(`${passed} passed, ${failed} failed\n`)
  return failed === 0 ? 0 : 1
}
