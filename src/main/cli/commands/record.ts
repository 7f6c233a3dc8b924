import { openAsBlob } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import {
  canSave,
  type LeftOutRequest,
  type LoginOutcome,
  type ReviewItem,
  type Unproven,
} from '../../../shared/contract/recording.ts'
import { AppError } from '../../../shared/errors.ts'
import { ACCOUNTS_FILE } from '../../../shared/imports/data-files.ts'
import { textOfFile } from '../../../shared/imports/file-text.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { quoteForAnyShell } from '../../../shared/shell-command.ts'
import { MAX_STEPS } from '../../../shared/task/steps/steps.ts'
import { readTargetUrl } from '../../../shared/task/request/target-url.ts'
import { aboutTime } from '../../../shared/task/scenarios/load-amount.ts'
import { NO_REPLAY, reusedText } from '../../../shared/task/upkeep/login-values.ts'
import { plannedTask, withTimesOf } from '../../../shared/task/upkeep/test-plan.ts'
import { writtenUsers } from '../../../shared/task/load/load.ts'
import { sendsPassword } from '../../../shared/task/users/logout.ts'
import { visitLength } from '../../../shared/task/workload/visit-length.ts'
import { MAX_PAUSE_MS } from '../../imports/formats/har-entries.ts'
import type { Credentials } from '../../record/traffic/credentials.ts'
import type { RecordedTask } from '../../record/recorded-task.ts'
import { accountOfFlags, writeAccounts, type AccountFlags } from '../input/account-flags.ts'
import { planOfFlags, type PlanFlags } from '../input/plan-flags.ts'
import { fit, pad } from '../output/terminal.ts'
import type { IntoFlags } from './record-into.ts'
import { firstSignal } from './signals.ts'
import { requireNewFile, writeTaskFile } from './task-files.ts'
import { taskYaml } from '../../../shared/task-text/task-yaml.ts'
import { IMPORT_LIMITS } from '../../../shared/input-limits.ts'
import { parseJson } from '../../../shared/json-text.ts'

/** Commands that turn a recorded visit to a site into a task, including its dynamic values. */

export interface ReplayFlags extends PlanFlags, IntoFlags, AccountFlags {
  output?: string
  insecure?: boolean
  /** False leaves out the pauses between the requests. */
  thinkTime: boolean
}

export interface RecordFlags extends ReplayFlags {
  browser?: string
  headless?: boolean
  /** Also write the recording. */
  har?: string
}

/** Maximum size of a recording, including its responses, in characters. */
const MAX_OF_RECORDING = 2 ** 28

/** `stampede record`: records a visit in a browser, and writes it as a task file. */
export async function record(given: string, flags: RecordFlags): Promise<number> {
  const target = readTargetUrl(given)
  if (!target.ok) throw new AppError('bad-input', target.message, { hint: target.hint })
  if (flags.har !== undefined) requireNewFile(flags.har)
  await requireUsable(flags)
  const credentials = await accountOfFlags(flags)
  const [{ findBrowser }, { openBrowser }, { MAX_REQUESTS }, { recordSite }] = await Promise.all([
    import('../../record/browser/find-browser.ts'),
    import('../../record/browser/open-browser.ts'),
    import('../../record/browser/recorder.ts'),
    import('../../record/record-site.ts'),
  ])
  const path = flags.browser ?? findBrowser()
  if (path === null) throw new AppError('cannot-start', msg('record.noBrowser'), { hint: msg('record.nameBrowser') })
  const recording = await recordSite({
    url: target.url,
    open: () => openBrowser({ path, headless: flags.headless === true, insecure: flags.insecure === true }),
    until: firstSignal(),
    opened: ({ address }, recorder) => {
      void recorder.full.then(() => print(`The recording ends here, because it has ${MAX_REQUESTS} requests.`))
      print(
        flags.headless === true
          ? `Recording. Control the browser at ${address}, then press Ctrl-C here.`
          : 'Recording. Use the site as a visitor would, then close the browser or press Ctrl-C here.',
      )
    },
  })
  if (flags.har !== undefined) await writeFile(flags.har, JSON.stringify(recording), { flag: 'wx', mode: 0o600 })
  return writeRecorded(recording, credentials, flags)
}

/** `stampede import --correlate`: like `record`, but reads a HAR file that another program has recorded. */
export async function importRecording(source: string, flags: ReplayFlags): Promise<number> {
  const ignored = ['server', 'select'].find((name) => name in flags)
  if (ignored !== undefined)
    throw new AppError(
      'bad-input',
      `--${ignored} cannot be used with --correlate, which sends all requests to the recorded server.`,
      {
        hint: 'Record the test system, or import without --correlate. "run --target URL" sends a task to another server.',
      },
    )
  await requireUsable(flags)
  const credentials = await accountOfFlags(flags)
  collectGarbageEarly()
  const file = await openAsBlob(source)
  const recording = parseJson(
    await textOfFile(file, basename(source), MAX_OF_RECORDING, { responses: true }),
    IMPORT_LIMITS,
  )
  return writeRecorded(recording, credentials, flags)
}

/** Finds mistakes in the flags before anything is recorded or sent. */
async function requireUsable(flags: ReplayFlags): Promise<void> {
  const { output, into } = flags
  if (output !== undefined) requireNewFile(output)
  planOfFlags(flags)
  if (into !== undefined) await (await import('./record-into.ts')).requireDestination({ ...flags, into })
}

/**
 * Searching long responses makes much garbage, and V8 would let its heap grow to several times what is in use. These
 * settings halve the peak memory for 200 MB of JSON, and cost no noticeable time.
 */
function collectGarbageEarly(): void {
  setFlagsFromString('--semi-space-growth-factor=1')
  setFlagsFromString('--heap-growing-percent=30')
}

async function writeRecorded(recording: unknown, credentials: Credentials | null, flags: ReplayFlags): Promise<number> {
  const [{ correlateRecording, readRecording, taskOf }, { createPlayer }, { loginOutcome, replayFinished }] =
    await Promise.all([
      import('../../record/recorded-task.ts'),
      import('../../record/traffic/player.ts'),
      import('../../record/finished-replay.ts'),
    ])
  const read = readRecording(recording)
  const hasLogin = read.typed.password !== null
  if (credentials !== null && !hasLogin)
    print('WARNING: --user has no effect, because no login was found in the recording.')
  const as = credentials === null || !hasLogin ? '' : ` as ${credentials.name}`
  print(`Sending the requests once more${as}, to find the values that change. This changes data, as the visit did.`)
  const insecure = flags.insecure === true
  const correlated = await correlateRecording(read, { credentials, play: createPlayer({ insecure }) })
  const asRecorded = taskOf(correlated, { thinkTime: flags.thinkTime, insecure })
  const { into } = flags
  const hasOwnLoad = into === undefined || flags.addScenario !== undefined
  const file =
    into !== undefined && hasOwnLoad ? await (await import('../../project/single-file.ts')).openSingleFile(into) : null
  const plan = withTimesOf(file?.spec.load ?? {}, planOfFlags(flags))
  const logsInOnce = hasOwnLoad && plan.loginOnce === true
  const onStart = (): void =>
    print(`Running the finished task for two iterations of one user${as}. This changes data two more times.`)
  const replay = logsInOnce ? await replayFinished(correlated, { insecure, onStart }) : NO_REPLAY
  const login = logsInOnce ? loginOutcome(asRecorded.spec, replay) : undefined
  const recorded = hasOwnLoad ? { ...asRecorded, spec: plannedTask(asRecorded.spec, plan, replay) } : asRecorded
  if (into !== undefined) {
    printReview(recorded)
    if (login !== undefined) printLogin(login)
    await (await import('./record-into.ts')).recordInto(recorded, { ...flags, into }, writeAccounts)
    return 0
  }
  const users = await writeAccounts(recorded.data, flags.output === undefined ? '.' : dirname(flags.output))
  const task = taskYaml(withUsers(recorded.spec, users))
  if (flags.output === undefined) process.stdout.write(task)
  else await writeTaskFile(flags.output, task, 'Choose another name, e.g. -o other.yaml')
  printReview(recorded)
  if (login !== undefined) printLogin(login)
  if (read.ignored > 0) print(`Images, scripts and other files of the pages that are left out: ${read.ignored}.`)
  printNextSteps(recorded, users, flags.output)
  return 0
}

function withUsers(spec: RecordedTask['spec'], users: string | null): RecordedTask['spec'] {
  return users === null ? spec : { ...spec, data: { users: { ...spec.data!['users']!, csv: users } } }
}

const ORIGINS: Record<ReviewItem['origin'], string> = {
  extracted: 'from the response of step',
  user: `from ${ACCOUNTS_FILE}`,
  password: `from ${ACCOUNTS_FILE}`,
  typed: 'text that was entered',
  time: 'time of the request',
  random: 'a new id each time',
  lost: 'as recorded; the page did not offer it again',
  fixed: 'as recorded',
}
const MAX_LEFT_OUT = 50
const MAX_UNSURE = 10
const MAX_MESSAGES = 10
/** Column widths in the review: the first column, a field name within that column, and a value. */
const WIDTH = 56
const MAX_NAME = 20
const MAX_VALUE = 24

function printReview(recorded: RecordedTask): void {
  const { spec, review, different, replacing = [], leftOutRequests, socketMessages = [], shortened = [] } = recorded
  const [, other] = recorded.users
  if (socketMessages.length > 0)
    print(
      'WARNING: the page sent these messages over a WebSocket. They are not part of the task, so the data that they create will be missing:',
    )
  for (const message of socketMessages.slice(0, MAX_MESSAGES)) print(`  ${message}`)
  if (socketMessages.length > MAX_MESSAGES) print(`  and ${socketMessages.length - MAX_MESSAGES} more`)
  const steps = spec.steps?.length ?? 0
  const leftOut = leftOutRequests.length
  print(`${steps} requests${leftOut === 0 ? '' : `, ${leftOut} left out`}. Values that differ for each user:`)
  const items = review.filter(({ origin }) => origin !== 'fixed')
  for (const item of items) {
    const { value, from, origin } = item
    const source = from === undefined ? ORIGINS[origin] : `${ORIGINS[origin]} ${from.step}: ${from.expression}`
    print(`${pad(placesOf(item), WIDTH)}  ${pad(fit(value.replace(/\s+/g, ' '), MAX_VALUE), MAX_VALUE)}  ${source}`)
  }
  if (items.length === 0) print('  none')
  const unsure = review.filter(({ canBelongToUser }) => canBelongToUser)
  if (unsure.length > 0)
    print(
      other === undefined
        ? 'Ids that are sent as recorded. If they differ by user, send the requests as another user (--user NAME):'
        : `Ids that are sent as recorded, also for ${other.name}. Each user may need their own:`,
    )
  for (const item of unsure.slice(0, MAX_UNSURE)) print(`${pad(placesOf(item), WIDTH)}  ${item.value}`)
  if (unsure.length > MAX_UNSURE) print(`  and ${unsure.length - MAX_UNSURE} more`)
  printOutline(recorded)
  if (different.length > 0) print('Responses that differ from the recorded ones (now / recorded); check these steps:')
  for (const line of different) print(`  ${line}`)
  if (replacing.length > 0)
    print(
      'WARNING: these requests send a whole document as recorded. Virtual users will overwrite each other’s changes:',
    )
  for (const line of replacing) print(`  ${line}`)
  printList('The recording is very large. Only the beginning of these responses was searched for values:', shortened)
  printList(
    'Not in the task, although they can change data:',
    leftOutRequests.filter(isMissed).map((one) => `${one.request}: ${reasonFor(one)}`),
  )
  printList(
    'Left out:',
    leftOutRequests
      .filter((one) => !isMissed(one))
      .map((one) => `${one.reason === 'limit' ? 'some GET requests' : one.request}: ${reasonFor(one)}`),
  )
}

function isMissed(leftOut: LeftOutRequest): boolean {
  return canSave(leftOut) && leftOut.reason !== 'failedLogin'
}

function printLogin({ repeatedPages, reusedValues, failure, problem }: LoginOutcome): void {
  if (problem !== undefined)
    print(`WARNING: the finished task could not be tried, so check it before a run. The reason: ${problem.message}`)
  if (repeatedPages.length > 0)
    print(`Each iteration loads these again, because its writes need new values: ${repeatedPages.join(', ')}.`)
  if (reusedValues.length > 0)
    print(
      `The writes of each iteration send these values of the login again: ${reusedText(reusedValues)}. If one must be new each time, use --login-each-time.`,
    )
  if (failure !== undefined)
    print(
      `WARNING: ${failure.step} failed in iteration ${failure.iteration} of a user who logs in once (status ${failure.status ?? '–'}). Check that step, or use --login-each-time.`,
    )
}

function printNextSteps({ spec, users: accounts }: RecordedTask, users: string | null, output?: string): void {
  const { pausesMs } = visitLength(spec)!
  if (pausesMs > 0)
    print(
      `A visit pauses for about ${aboutTime(pausesMs)}. Each pause varies around the recorded one, cut to ${aboutTime(MAX_PAUSE_MS)}.`,
    )
  const count = writtenUsers(spec.load)
  if (count === undefined) print('The task starts one visit per second. For users who stay logged in, use --users.')
  else if (accounts.length > 0 && accounts.length < count)
    print(`WARNING: ${count} users share ${accounts.length === 1 ? 'one account' : `${accounts.length} accounts`}.`)
  if (count !== undefined && spec.steps?.some((step) => step.once === undefined && sendsPassword(step)) === true)
    print('Each visit sends the password again.')
  if (users !== null) print(`Add more users to ${users}, which contains the passwords.`)
  if (output !== undefined) print(`Wrote ${output}. Run it: stampede run ${quoteForAnyShell(output)}`)
}

function printOutline({ outline }: RecordedTask): void {
  printList('Transactions:', [...new Set(outline.map(({ transaction }) => transaction))].filter(Boolean))
  const lines = outline.map(({ name }, i) => pad(fit(`${i + 1} ${name}`, WIDTH - 2), WIDTH - 2))
  const listed = outline.flatMap(({ checks }, i) =>
    checks
      .filter(({ isOn }) => isOn)
      .map(({ check, kind, failedInReplay }) => {
        const note = failedInReplay ? ' (failed in the replay)' : kind === 'savedInRun' ? ' (any text of this run)' : ''
        return `${lines[i]}  ${check}${note}`
      }),
  )
  printList('Checks of success; delete those that do not fit from the task:', listed)
  printList(
    'The body of these responses was not recorded, so only their status is checked:',
    lines.filter((_, i) => outline[i]!.lacksBody).map((line) => line.trimEnd()),
  )
  printList(
    'A run would not notice if the site lost what these requests save:',
    outline.flatMap(({ unproven }, i) => (unproven === undefined ? [] : [`${lines[i]}  ${UNPROVEN[unproven]}`])),
  )
}

const UNPROVEN: Record<Unproven, string> = {
  noText: 'it sends no text that could be found again',
  notShown: 'no later response shows its text; open the saved item while you record',
  notRecorded: 'the body of the response that shows its text was not recorded; record again',
  notInReplay: 'its text was not shown in the replay; see whether the site has saved it',
  checkOff: 'only a growing list shows its text; open the saved item while you record',
}

function printList(title: string, requests: readonly string[]): void {
  if (requests.length > 0) print(title)
  const lines = Map.groupBy(requests, (line) => line)
  for (const [line, { length }] of [...lines].slice(0, MAX_LEFT_OUT))
    print(`  ${line}${length === 1 ? '' : ` (${length} times)`}`)
  if (lines.size > MAX_LEFT_OUT) print(`  and ${lines.size - MAX_LEFT_OUT} more`)
}

/** Describes the first request and field that use a value, and counts the other uses. Omits the URL's query. */
function placesOf({ name, places }: ReviewItem): string {
  const { step, place } = places[0]!
  const field = name !== '' && place.endsWith(`: ${name}`) ? `: ${fit(name, MAX_NAME)}` : ''
  const request = field === '' ? place : place.slice(0, -name.length - 2)
  const rest = `${field}${places.length === 1 ? '' : ` and ${places.length - 1} more`}`
  return fit(`  ${step} ${request.replace(/\?.*/s, '')}`, WIDTH - rest.length) + rest
}

function reasonFor({ reason, value }: LeftOutRequest): string {
  switch (reason) {
    case 'lost':
      return value === undefined
        ? 'a value was not in any response this time'
        : `"${value.name}" was not in any response this time (recorded: ${value.recorded.replace(/\s+/g, ' ').slice(0, 40)})`
    case 'gone':
      return 'it asked for something that no longer exists'
    case 'waits':
      return 'the response was very slow, probably because of long polling'
    case 'limit':
      return `a task has at most ${MAX_STEPS} steps`
    case 'unanswered':
      return 'there was no response in the recording'
    case 'otherSite':
      return 'it goes to another site'
    case 'repeated':
      return 'the task has the first requests of this kind'
    case 'failedLogin':
      return 'it belongs to a failed login that was followed by a good one'
    case 'file':
      return 'it is a static file'
  }
}

function print(line: string): void {
  process.stderr.write(`${line}\n`)
}
