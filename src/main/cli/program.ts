import { Command, CommanderError, Option } from 'commander'
import { AppError } from '../../shared/errors.ts'
import { VERSION } from '../../shared/version.ts'
import { addCluster } from './commands/cluster/add-cluster.ts'
import type { CacheFlags } from './commands/cache.ts'
import type { DemoFlags } from './commands/demo.ts'
import type { DemoServerFlags } from './commands/demo-server.ts'
import type { DocsFlags } from './commands/docs.ts'
import type { InitFlags } from './commands/init.ts'
import { addHealthFlags } from './commands/health.ts'
import type { SentinelFlags, WorkerFlags } from './commands/members.ts'
import type { DrainFlags, NodesFlags } from './commands/nodes.ts'
import type { Entries } from '../app/single-run/open-app.ts'
import type { CompareFlags, ReportFlags } from './commands/results.ts'
import type { ServeFlags } from './commands/serve.ts'
import type { RecordFlags, ReplayFlags } from './commands/record.ts'
import type { ImportFlags } from './commands/task-files.ts'
import type { HandOverFlags } from './commands/hand-over.ts'
import type * as Tasks from './commands/tasks.ts'
import type { TrendFlags } from './commands/trend.ts'
import { addClusterFlags, addNodeFlags, addStoreFlags, collect, refuseJoinCode } from './input/cluster-flags.ts'
import type { NodeFlags } from '../config/node-flags.ts'
import { withK6Arguments, withRefusedK6Flags } from './input/k6-arguments.ts'
import { REQUEST_LOG_FLAGS } from './input/request-log-flags.ts'
import type { RunFlags } from '../task-files/sources/run-flags.ts'
import { addRunFlags, addTryFlags, withVariable } from './input/add-run-flags.ts'
import type { StoreFlags } from './input/stored.ts'
import { singleQuoteWarning } from '../task-files/sources/windows.ts'
import { textOfError } from '../../shared/error-text.ts'
import { EXIT, exitCodeOfError } from './output/exit-codes.ts'
import { printFailure, setLogFormat } from './output/json-log.ts'
import { terminalLanguage } from '../config/language.ts'
import { LOG_TEXT, VARIANT_FLAGS } from './input/run-flag-groups.ts'
import { hideUnusedFlags, unusedFlagWarnings } from './input/unused-flags.ts'
import { warningPrinter } from '../config/print-warning.ts'

const DATA_DIR = 'folder for tasks and runs'
const SEARCH_OUT = 'write report.html, report.md or result.json; repeatable'

const HELP = `
Examples:
  stampede demo
  stampede init --example login
  stampede run https://staging.example.test/ -r 500 -d 30s --threshold "p99<200ms"
  stampede serve --open
  stampede cluster join
`

/** Parses the arguments, runs the command and resolves with the exit code. Never throws. */
export async function runCommandLine(argv: string[], entries: Entries): Promise<number> {
  let exitCode: number = EXIT.passed
  const program = buildProgram(
    entries,
    (code) => {
      exitCode = code
    },
    argv[0],
  )
  try {
    refuseJoinCode(argv)
    const warning = singleQuoteWarning(argv)
    if (warning !== null) process.stderr.write(`warning: ${warning}\n`)
    if (argv.length === 0) program.outputHelp()
    else await program.parseAsync(withK6Arguments(argv, process.env), { from: 'user' })
    return exitCode
  } catch (error) {
    return printError(error)
  }
}

type AddCommands = (program: Command, entries: Entries, done: (code: number) => void) => void

/** Maps each command to the function that adds it, in the order in which `--help` lists them. */
const COMMANDS = new Map<string, AddCommands>([
  ['run', addRun],
  ['try', addTry],
  ['demo', addDemo],
  ['demo-server', addDemo],
  ['capacity', addCapacity],
  ['sweep', addSweep],
  ['serve', addServe],
  ['cluster', addCluster],
  ['worker', addMembers],
  ['sentinel', addMembers],
  ['task', addTasks],
  ['stop', addTasks],
  ['rate', addTasks],
  ['users', addTasks],
  ['scale', addTasks],
  ['history', addHistory],
  ['report', addResults],
  ['compare', addResults],
  ['trend', addResults],
  ['init', addInit],
  ['import', addImport],
  ['record', addRecord],
  ['nodes', addNodes],
  ['drain', addNodes],
  ['resume', addNodes],
  ['cache', addCache],
  ['doctor', addDoctor],
  ['docs', addDocs],
])

/**
 * Builds the commands with their flags.
 * @param done receives the exit code of the command that was run.
 * @param wanted the first argument. If it names a command, the others are left out, which saves about 10 ms.
 */
export function buildProgram(entries: Entries, done: (code: number) => void, wanted = ''): Command {
  const program = new Command('stampede')
    .description('Load testing that keeps exactly to the set rate and shows whether you can trust the result.')
    .version(VERSION)
    .exitOverride()
    .addHelpText('after', HELP.trimEnd())
    .addHelpText('afterAll', '\nThe manual: stampede docs [TOPIC]')
  const only = COMMANDS.get(wanted)
  for (const add of only === undefined ? new Set(COMMANDS.values()) : [only]) add(program, entries, done)
  for (const command of program.commands) command.exitOverride()
  hideUnusedFlags(program)
  program.hook('preAction', async (_, command) => {
    const { lang, log } = command.opts<{ lang?: string; log?: string }>()
    if (log !== undefined) setLogFormat(log, command.name())
    if (terminalLanguage(lang) === 'zh-CN') await import('../../shared/locales/load-chinese.ts')
    const loads = command.opts<{ users?: string; rate?: string }>()
    if (command.name() !== 'sweep' && `${loads.users}${loads.rate}`.includes(','))
      (await import('./input/load-lists.ts')).refuseLoadLists(loads)
    unusedFlagWarnings(command).forEach(warningPrinter(command.opts()))
  })
  return program
}

function addRun(program: Command, entries: Entries, done: (code: number) => void): void {
  const command = addRunFlags(
    program
      .command('run')
      .argument('[url|task.yaml|-]')
      .description('run a test on this machine or a cluster')
      .addHelpText(
        'after',
        '\nFiles of other tools and the folder of a collection run like a task file.\nWith a k6 script, the flags of `k6 run` work too, such as --config and --no-thresholds.',
      ),
  )
  withRefusedK6Flags(command).action(orExplain(entries, done, async () => (await import('./commands/run.ts')).run))
}

/** The action of a command that takes a task. With `--explain`, the command itself is not even loaded. */
function orExplain<F extends RunFlags>(
  entries: Entries,
  done: (code: number) => void,
  load: () => Promise<(target: string | undefined, flags: F, entries: Entries) => Promise<number>>,
): (target: string | undefined, flags: F, command: Command) => Promise<void> {
  return async (target, flags, command) =>
    done(
      flags.explain === true
        ? await (await import('./commands/explain.ts')).explain(target, command, entries)
        : await (
            await load()
          )(target, flags, entries),
    )
}

function addTry(program: Command, entries: Entries, done: (code: number) => void): void {
  addTryFlags(
    program
      .command('try')
      .argument('[url|task.yaml|-]')
      .description('execute one iteration for each branch, and print its requests, responses, values and checks')
      .option('--full', 'print up to 64 KiB of each body')
      .option('--show-tokens', 'do not mask cookies, tokens and other fields because of their names')
      .option('--inspect <port>', 'let code in steps wait for a debugger on this port of 127.0.0.1, e.g. 9229')
      .option('--allow-host <host>', 'allow redirects to this public host, * for any; repeatable', collect),
  ).action(orExplain(entries, done, async () => (await import('./commands/try.ts')).tryCommand))
}

function addDemo(program: Command, entries: Entries, done: (code: number) => void): void {
  addRunFlags(
    program
      .command('demo')
      .description('run a test against a built-in demo target')
      .option('--bottleneck', 'ramp up until a small shop gets slow, and show why'),
  ).action(async (given: DemoFlags, command: Command) => {
    const { demo, demoTask, staysHere } = await import('./commands/demo.ts')
    if (await staysHere(given)) command.setOptionValueWithSource('local', true, 'default')
    const flags: DemoFlags = command.opts()
    if (flags.explain !== true) return done(await demo(flags, entries))
    const { explain } = await import('./commands/explain.ts')
    done(await explain(undefined, command, entries, () => demoTask('http://127.0.0.1:7411/', flags, entries)))
  })
  program
    .command('demo-server')
    .description('start only the demo target, a small shop with a login, to try your own tasks on it')
    .option('--port <n>', 'port to listen on, 0 for any free port', '7411')
    .option('--host <address>', 'address to listen on', '127.0.0.1')
    .action(async (flags: DemoServerFlags) => done(await (await import('./commands/demo-server.ts')).demoServer(flags)))
}

function addCapacity(program: Command, entries: Entries, done: (code: number) => void): void {
  const { options } = addRunFlags(
    program
      .command('capacity')
      // Runs after the warning that the flag has no effect.
      .hook('preAction', (command) => void command.setOptionValue('profile', undefined))
      .argument('[url|task.yaml|-]')
      .description("find the highest load that meets the thresholds, starting at the task's own")
      .option(
        '--by <what>',
        'raise the number of users, or the rate (default, unless a scenario has users or users have accounts)',
      )
      .option('--ceiling <load>', 'most users or highest rate to try, e.g. 500 or 600/h')
      .option('--hold <time>', 'how long to measure the answer at least', '20s'),
  ).action(orExplain(entries, done, async () => (await import('./commands/capacity.ts')).capacity))
  options.find(({ long }) => long === '--out')!.description = SEARCH_OUT
}

function addSweep(program: Command, entries: Entries, done: (code: number) => void): void {
  const { options } = addRunFlags(
    program
      .command('sweep')
      .hook('preAction', async (command) => {
        const loads = (await import('../app/single-run/search-flags.ts')).sweepFlags(command.opts())
        for (const [name, value] of Object.entries({ ...loads, profile: undefined, scale: undefined }))
          command.setOptionValueWithSource(name, value, 'cli')
      })
      .argument('[url|task.yaml|-]')
      .description('test a list of loads, and show throughput against response time')
      .option('--hold <time>', 'how long to measure each load at least', '20s'),
  ).action(orExplain(entries, done, async () => (await import('./commands/capacity.ts')).capacity))
  const texts: Record<string, string> = {
    '--out': SEARCH_OUT,
    '--rate': 'rates to test, e.g. 10,20,40 or 600,1200/h',
    '--users': 'numbers of virtual users to test, e.g. 1,2,4,8; with rates, one number of users who take turns',
  }
  for (const option of options) option.description = texts[option.long ?? ''] ?? option.description
}

function addInit(program: Command, _entries: Entries, done: (code: number) => void): void {
  program
    .command('init')
    .argument('[file]', 'where to write (default: task.yaml, or the name of the example)')
    .description('write a commented task file, or an example')
    .option('--example [name]', 'write this example, such as login, smoke, spike or soak; without a name, list them')
    .action(async (file: string | undefined, flags: InitFlags) =>
      done(await (await import('./commands/init.ts')).init(file, flags)),
    )
}

function addDocs(program: Command, entries: Entries, done: (code: number) => void): void {
  program
    .command('docs')
    .argument('[topic...]', 'a page, a section such as steps/log-out, a flag, or words to search for')
    .allowUnknownOption()
    .description('open the manual; it needs no network')
    .option('--print', 'print the text instead of opening a browser (default in a pipe, or without a desktop)')
    .addOption(
      new Option('--port <n>', 'serve the manual on this port of 127.0.0.1, 0 for any free port').conflicts('print'),
    )
    .action(async (words: string[], flags: DocsFlags) =>
      done(await (await import('./commands/docs.ts')).docs(words.join(' '), flags, entries.renderer)),
    )
}

function addCache(program: Command, _entries: Entries, done: (code: number) => void): void {
  program
    .command('cache')
    .description("list the files that this machine has received for runs; with sudo, also its worker service's")
    .option('--clear', 'delete all that no run is using')
    .option('--data-dir <folder>', DATA_DIR)
    .option('--json', 'print JSON')
    .option('--lang <language>', 'en or zh-CN')
    .action(async (flags: CacheFlags) => done(await (await import('./commands/cache.ts')).cache(flags)))
}

function addDoctor(program: Command, entries: Entries, done: (code: number) => void): void {
  addClusterFlags(
    program
      .command('doctor')
      .description('check this machine and the cluster connection')
      .option('--self-test', 'check this installation instead: a run, TLS, a script, the store and a report')
      .option('--data-dir <folder>', DATA_DIR)
      .option('--json', 'print JSON'),
  ).action(async (flags: StoreFlags & { selfTest?: boolean }) => {
    if (flags.selfTest === true) done(await (await import('./commands/self-test.ts')).selfTest(flags, entries.cli))
    else done(await (await import('./commands/doctor.ts')).doctor(flags))
  })
}

/** Commands that show or control the nodes of a cluster. */
function addNodes(program: Command, _entries: Entries, done: (code: number) => void): void {
  const add = (usage: string, text: string, timeout: string): Command =>
    addClusterFlags(
      program
        .command(usage)
        .description(text)
        .option('--timeout <time>', timeout)
        .option('--data-dir <folder>', DATA_DIR)
        .option('--json', 'print JSON'),
    )
  add('nodes', 'show nodes, master and recent elections', 'longest time to wait, then exit with code 3 (default: 1m)')
    .option('--wait <n>', 'wait until n workers are ready')
    .action(async (flags: NodesFlags) => done(await (await import('./commands/nodes.ts')).nodes(flags)))
  add(
    'drain <node>',
    'move the load of a node (name or id) to other nodes, and wait until it is idle',
    'longest time to wait, then exit with code 3 (default: 1m)',
  ).action(async (node: string, flags: DrainFlags) =>
    done(await (await import('./commands/nodes.ts')).drain(node, flags)),
  )
  add(
    'resume <node>',
    'let a drained node receive load again',
    'longest time to wait, then exit with code 3 (default: 1m)',
  ).action(async (node: string, flags: DrainFlags) =>
    done(await (await import('./commands/nodes.ts')).resume(node, flags)),
  )
}

function addImport(program: Command, _entries: Entries, done: (code: number) => void): void {
  const command = program
    .command('import')
    .description(
      'create a task file from a cURL command, HAR, OpenAPI, Postman, Bruno, Insomnia, .http, JMeter, Artillery, Taurus, k6 options or vegeta targets',
    )
    .argument(
      '<file|->',
      'the file, folder of a collection or URL to import, optionally preceded by its format: curl, har, openapi, postman, bruno, http, insomnia, jmeter, artillery, taurus, k6 or vegeta',
    )
    .argument('[file|-]')
    .option('-o, --output <task.yaml>', 'output file (default: standard output)')
    .option(
      '--server <url>',
      'send to this base URL instead of the one in the file; for OpenAPI, part of a server name works too',
    )
    .option(
      '-e, --env <NAME=value>',
      'value of a variable in the file, a file with an exported environment, or the name of an environment in the file; repeatable',
      collect,
    )
    .option(
      '--csv <file>',
      'Postman: data file (CSV or JSON) whose columns are variables. OpenAPI: the accounts',
      collect,
    )
    .option('--csv-encoding <name>', 'its encoding, if that is not UTF-8, e.g. windows-1252 or gbk')
    .option('--config <file>', 'Artillery: config file for the script')
    .option('--select <request>', 'import only these requests, e.g. "GET /orders/*"; repeatable', collect)
    .option('--drop <name>', 'save the task without this gap, which would refuse its runs; repeatable', collect)
    .option('--no-think-time', 'leave out the pauses of a recording')
    .option('--try', 'OpenAPI: try the chains on the server, which creates, changes and deletes records of its own')
    .option('--single', 'OpenAPI: single requests in random order, instead of chains')
    .option('-H, --header <"Name: value">', 'OpenAPI: a header for the download and all requests; repeatable', collect)
    .option('--login <path>', 'OpenAPI: where to log in, if the description does not say')
    .option(
      '--correlate',
      'HAR: send the requests once more to find their dynamic values, and extract them in the task',
    )
    .option('--lang <language>', 'en or zh-CN')
  addReplayFlags(command).action(
    async (first: string, second: string | undefined, flags: ImportFlags & ReplayFlags & { correlate?: boolean }) =>
      done(
        flags.correlate === true
          ? await (await import('./commands/record.ts')).importRecording(second ?? first, flags)
          : await (
              await import('./commands/task-files.ts')
            ).importFile(second === undefined ? [first] : [first, second], flags),
      ),
  )
}

function addRecord(program: Command, _entries: Entries, done: (code: number) => void): void {
  const command = program
    .command('record')
    .argument('<url>')
    .description('record a visit to a site in a browser, and create a task file that many virtual users can run')
    .option('-o, --output <task.yaml>', 'output file', 'recording.yaml')
    .option('--browser <path>', 'Chromium, Chrome or Edge (default: one that is installed)')
    .option('--headless', 'open no window; another program controls the browser')
    .option('--no-think-time', 'leave out the pauses of the visit')
    .option('--har <file>', 'also save the recording, which contains passwords')
  addReplayFlags(command).action(async (url: string, flags: RecordFlags) => {
    if (flags.into !== undefined && command.getOptionValueSource('output') === 'default') delete flags.output
    done(await (await import('./commands/record.ts')).record(url, flags))
  })
}

/** Flags for sending recorded requests once more. */
function addReplayFlags(command: Command): Command {
  return command
    .option('--user <name>', 'log in as this user; for a recording, another user finds more dynamic values')
    .option('--password-env <variable>', "variable with this user's password (default: STAMPEDE_RECORD_PASSWORD)")
    .option('--password-file <file|->', "file with this user's password")
    .option('-k, --insecure', 'accept any certificate')
    .option('--name <name>', 'name of the task')
    .option('--users <n>', 'give the task this many virtual users, who log in once')
    .option('--ramp <time>', 'time in which they start (default: 30s)')
    .option('-d, --duration <time>', 'length of its runs (default with --users: three visits, at least 2m)')
    .option(
      '-l, --threshold <expression>',
      'a threshold for it, e.g. "each transaction: p95 < 1s"; repeatable',
      collect,
    )
    .option('--login-each-time', 'the users log in at each visit')
    .option('--into <task.yaml>', 'compare the recording with this task, and update it; with -o, write a copy instead')
    .option('--scenario <name>', 'the scenario of that task; with --add-scenario, a name for the steps that it has')
    .option('--choose <transaction=choice>', 'new, recorded (new with its values), old or remove; repeatable', collect)
    .option('--after <transaction|start|end>', 'add the recorded steps at this place instead')
    .option('--add-scenario <name>', 'add the recording as a further scenario instead')
}

function addServe(program: Command, entries: Entries, done: (code: number) => void): void {
  addHealthFlags(
    addNodeFlags(
      addRequestLogFlags(program.command('serve'))
        .description('start the web console and HTTP API for this machine or a cluster')
        .argument('[folder]', 'project folder, whose task files and scripts are the tasks')
        .option('--port <n>', 'port to listen on, 0 for any free port', '7410')
        .option('--host <address>', 'address to listen on', '127.0.0.1')
        .option('--open', 'open the console in the browser')
        .option('--tls-cert <file>', 'certificate for HTTPS (PEM)')
        .option('--tls-key <file>', 'its key (PEM)')
        .option('--public-url <url>', 'proxy address that others use to open the console')
        .option('--no-local-load', 'in a cluster: send no load, and do not count as a worker')
        .addOption(logOption())
        .option('--data-dir <folder>', DATA_DIR),
    ),
  ).action(async (folder: string | undefined, flags: Named<ServeFlags>) =>
    done(await (await import('./commands/serve.ts')).serve({ ...named(flags), folder }, entries)),
  )
}

function addMembers(program: Command, entries: Entries, done: (code: number) => void): void {
  addHealthFlags(
    addNodeFlags(
      addRequestLogFlags(program.command('worker'))
        .description('join a cluster as a load generator')
        .option('--may-lead', 'allow this node to become master')
        .addOption(new Option('--exit-after-run', 'end when the next run of the cluster is over').preset('true'))
        .option('--exit-when-idle <time>', 'end when the cluster has had no run for this long, e.g. 15m')
        .addOption(logOption())
        .option('--threads <n>', 'fixed number of engine threads (default: more are added while cores are idle)')
        .option('--data-dir <folder>', 'folder where this node stores its id'),
    ),
  ).action(async (flags: Named<WorkerFlags>) =>
    done(await (await import('./commands/members.ts')).worker(named(flags), entries)),
  )
  addHealthFlags(
    addNodeFlags(
      program
        .command('sentinel')
        .description('join a cluster, watch its master, and choose a new one if it fails')
        .option('--sentinels <n>', 'total number of sentinels in the cluster', '3')
        .addOption(logOption())
        .option('--data-dir <folder>', 'folder where this node stores its id'),
    ),
  ).action(async (flags: Named<SentinelFlags>) =>
    done(await (await import('./commands/members.ts')).sentinel(named(flags))),
  )
}

function addRequestLogFlags(command: Command): Command {
  for (const { flags, text } of REQUEST_LOG_FLAGS) command.addOption(withVariable(new Option(flags, text)))
  return command
}

/** The `--log` flag of long-running commands. `run` defines the same flag in `run-flags.ts`. */
function logOption(): Option {
  return withVariable(new Option('--log <format>', LOG_TEXT))
}

type Named<T> = T & { name?: string }

/** Renames the flag `name` to `nodeName`, for commands in which `--name` names the node and not the task. */
function named<T extends NodeFlags>({ name, ...flags }: Named<T>): T {
  return { ...flags, ...(name === undefined ? {} : { nodeName: name }) } as unknown as T
}

const ONE_SCENARIO = 'change only this scenario; otherwise all change in proportion'

/** A command on the task store. @param words its arguments. */
type StoreCommand = (
  tasks: typeof Tasks,
  words: string[],
  flags: HandOverFlags & { all?: boolean; scenario?: string; monitor?: string[] },
) => Promise<number>

function addTasks(program: Command, entries: Entries, done: (code: number) => void): void {
  const task = program.command('task').description('manage stored tasks on this machine or a cluster').exitOverride()
  const add = (parent: Command, usage: string, text: string, run: StoreCommand): Command => {
    const [name = '', ...words] = usage.split(' ')
    const command = addStoreFlags(
      parent
        .command(name)
        .description(text)
        .option('--data-dir <folder>', DATA_DIR)
        .option('--json', 'print JSON')
        .exitOverride(),
    )
    for (const word of words) command.argument(word)
    return command.action(async () =>
      done(await run(await import('./commands/tasks.ts'), command.args, command.opts())),
    )
  }
  add(task, 'list', 'list all tasks', (tasks, _words, flags) => tasks.list(flags))
  add(task, 'show <task>', 'print a task as a file', async (tasks, [id = ''], flags) =>
    (flags.handOver ?? flags.secretFiles) === undefined
      ? tasks.show(id, flags)
      : (await import('./commands/hand-over.ts')).handOver(id, flags, entries),
  )
    .option('--hand-over <folder>', 'write a folder that runs on another machine instead; it has no secrets')
    .option('--secret-files <folder>', 'write the files with secrets that this folder lacks, such as accounts')
    .option('--environment <name>', 'with --hand-over: the environment for the command in its README')
  add(task, 'create <task.yaml>', 'store a task file', (tasks, [file = ''], flags) =>
    tasks.create(file, flags, entries),
  ).option('--monitor <[name=]url>', 'read the Prometheus metrics of the target during runs; repeatable', collect)
  const start = add(
    task,
    'start <task>',
    'run a stored task; on a cluster, do not wait for it to end',
    (tasks, [id = ''], flags) => tasks.start(id, flags, entries),
  )
    .addOption(withVariable(new Option('--environment <name>', 'use the addresses and variables of this environment')))
    .option('--allow-host <host>', 'cluster: allow load on this public host, * for any; repeatable', collect)
    .addOption(new Option('--allow-scripts', 'execute code here that another machine has saved').preset('true'))
    .option('--drop <name>', 'run without this gap of its import; repeatable', collect)
  for (const { flags, text } of VARIANT_FLAGS) start.addOption(withVariable(new Option(flags, text)))
  start.option('-d, --duration <time>', 'length of the profile')
  add(task, 'stop <task>', 'stop a task', (tasks, [id = ''], flags) => tasks.stop(id, flags))
  add(task, 'rate <task> <n>', 'change the rate of a task', (tasks, [id = '', rate = ''], flags) =>
    tasks.rateCommand(id, rate, flags),
  ).option('--scenario <name>', ONE_SCENARIO)
  add(task, 'delete <task>', 'delete a task, but keep its runs', (tasks, [id = ''], flags) => tasks.remove(id, flags))
  add(program, 'stop [run]', 'stop a running test', (tasks, [id], flags) => tasks.stopRun(id, flags)).option(
    '--all',
    'stop all running tests',
  )
  add(program, 'rate <run> <n>', 'change the rate of a running test', (tasks, [id = '', rate = ''], flags) =>
    tasks.rateOfRun(id, rate, flags),
  ).option('--scenario <name>', ONE_SCENARIO)
  add(program, 'users <run> <n>', 'change the virtual users of a running test', (tasks, words, flags) =>
    tasks.changeLoad('users', words, flags),
  ).option('--scenario <name>', ONE_SCENARIO)
  add(program, 'scale <run> <factor>', 'multiply the planned load of a running test', (tasks, words, flags) =>
    tasks.changeLoad('scale', words, flags),
  ).option('--scenario <name>', ONE_SCENARIO)
}

function addHistory(program: Command, _entries: Entries, done: (code: number) => void): void {
  const history = addStoreFlags(program.command('history'))
    .description('list stored runs and capacity searches, or show one')
    .option('--data-dir <folder>', DATA_DIR)
    .option('--json', 'print JSON')
    .option('--limit <n>', 'number of runs, newest first', '20')
    .option('--environment <name>', 'only the runs in this environment')
    .option('--delete', 'delete the run with this id for good')
    .option('--lang <language>', 'en or zh-CN')
  history
    .argument('[run]', 'show one run, or the levels of a search')
    .action(async (id: string | undefined, flags: StoreFlags & { limit: string; lang?: string }) =>
      done(await (await import('./commands/results.ts')).history(id, flags)),
    )
}

/** Commands that read finished runs. */
const TOLERANCE = [
  '--tolerance <amounts>',
  'accept being slower by "20% and 50ms", or "login: 50%" (default: as in the task); repeatable',
] as const

function addResults(program: Command, _entries: Entries, done: (code: number) => void): void {
  const add = (usage: string, text: string): Command =>
    addStoreFlags(
      program
        .command(usage)
        .description(text)
        .option('--data-dir <folder>', DATA_DIR)
        .option('--lang <language>', 'en or zh-CN'),
    )
  add('report <run>', 'export a stored run, a capacity search or a results file')
    .option('-o, --out <file>', 'output file, or FORMAT=FILE (default: stdout); repeatable', collect)
    .option('--format <form>', 'html, md, junit, csv, json, k6, hgrm or stampede (default: by extension)')
    .option('--baseline <run>', 'compare with a run or a results file')
    .option(...TOLERANCE, collect)
    .action(async (wanted: string, flags: ReportFlags) =>
      done(await (await import('./commands/results.ts')).report(wanted, flags)),
    )
  add('compare <runs...>', 'compare runs or results files with the first one, or two capacity searches')
    .option('-o, --out <file>', 'also write the comparison to an HTML, Markdown or JSON file; repeatable', collect)
    .option('--details', 'also print all figures, and the settings that differ')
    .option('--json', 'print JSON')
    .option('--fail-on <verdict>', 'worse: exit with code 99 if a run is clearly worse, or 2 if nothing was compared')
    .option(...TOLERANCE, collect)
    .option('--no-color', 'no colours')
    .action(async (wanted: string[], flags: CompareFlags) =>
      done(await (await import('./commands/results.ts')).compare(wanted, flags)),
    )
  add('trend <task>', 'show how the figures of a task changed from run to run')
    .option('--json', 'print JSON')
    .option('--limit <n>', 'number of runs, newest first', '50')
    .option('--environment <name>', 'only the runs in this environment (default: that of the newest run)')
    .option('--profile <kind>', 'the runs with this profile')
    .option('--scale <factor>', 'the runs with this factor')
    .option('--no-color', 'no colours')
    .action(async (task: string, flags: TrendFlags) =>
      done(await (await import('./commands/trend.ts')).trend(task, flags)),
    )
}

/** Prints every error in the same form: the message, its hint, and one line for each problem with its place. */
function printError(error: unknown): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.passed : EXIT.badInput
  if (error instanceof Error && (error as NodeJS.ErrnoException).syscall === 'uv_cwd') {
    printFailure('The current folder does not exist any more. Change to another one.\n')
    return EXIT.couldNotStart
  }
  if (!(error instanceof AppError)) {
    printFailure(`internal error: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`)
    return EXIT.internal
  }
  printFailure(`${textOfError(error)}\n`)
  return exitCodeOfError(error)
}
