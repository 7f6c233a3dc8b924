import {
  type LeftOutRequest,
  type RecordingResult,
  type ReviewStep,
  type ValueChoice,
} from '../../shared/contract/recording.ts'
import { literally, literalVar } from '../../shared/task/expressions/template-text.ts'
import { ofEach } from '../../shared/records.ts'
import { writeCsv } from '../../shared/csv.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/imports.ts'
import { MASK, maskNamed } from '../../shared/task/masking.ts'
import { stepsIn, transactionsIn } from '../../shared/task/steps/flow.ts'
import { MAX_STEPS } from '../../shared/task/steps/steps.ts'
import { requireTaskSpec } from '../../shared/task/schema/task-schema.ts'
import type { FlowPart, StepSpec, TaskSpec } from '../../shared/task/task.ts'
import type { RecordedResponses } from '../../shared/task/upkeep/merge-types.ts'
import { StepNames } from '../imports/common/names.ts'
import { requestLabels } from '../imports/common/request-labels.ts'
import { transactionFlow, type Trigger } from '../imports/common/transactions.ts'
import { pauseOf } from '../imports/formats/har-entries.ts'
import { basicLogin, type Credentials } from './traffic/credentials.ts'
import { correlate } from './values/correlate.ts'
import { idsIn, type DrawnValues } from './values/drawn-values.ts'
import { enteredHider, type HideEntered } from './traffic/entered-texts.ts'
import { isGone, MAX_SENT, mostNeeded, withoutRows } from './fewer-steps.ts'
import { onlyWaits, stepPauses, stepRounds } from './rounds.ts'
import { sendsWholeDocument } from './shared-documents.ts'
import { byImportance, leftOutAs, lostRequest, unsentRequests } from './left-out.ts'
import type { Play } from './traffic/player.ts'
import { proposedChecks, type Proposal } from './proposed-checks.ts'
import { recordedEntries, recordedRequests, type RecordedRequest } from './traffic/recorded-request.ts'
import { recordedResponses } from './recorded-responses.ts'
import { isAsRecorded, isOtherWay, recordedRequest, refusalOf, type Step } from './traffic/recorded-step.ts'
import { ACCOUNTS_FILE, OWN_ACCOUNTS } from '../../shared/imports/data-files.ts'
import { OF_USERS, reviewOf, type Reviewed } from './review.ts'
import { listedItems, withAnyAddress, type ListedItem } from './listed-items.ts'
import { savedChecks, withMarks, type Saved } from './saved-texts.ts'
import { chosenChecks, type CheckChoices } from './step-checks.ts'
import { OwnObjects, requireSavedValues } from './writes.ts'
import { socketMessages } from './traffic/socket-messages.ts'
import { triggersOf } from './triggers.ts'
import { withoutFailedLogins } from './failed-logins.ts'
import { flowOf, needsOf, sentItems, tiesOf, withDependents, type Needs } from './dropped-steps.ts'
import { inputsOf, typedValues, type TypedValues } from './traffic/typed-values.ts'

/** What the user has sent and entered. */
export interface Recording {
  requests: RecordedRequest[]
  typed: TypedValues
  hide: HideEntered
  /** The click or page that has led to each request. */
  triggers: ReadonlyMap<RecordedRequest, Trigger>
  /** Requests that are left out because the replay is limited to `MAX_SENT`. */
  late: RecordedRequest[]
  /** The other requests that are not replayed, if they may change data or a script has sent them. */
  unsent: LeftOutRequest[]
  /** The number of all other requests that are not sent: the files that the browser loads for a page. */
  ignored: number
  /** What the page has sent over WebSockets. */
  socketMessages: string[]
}

/** Throws AppError `bad-input` for a recording (HAR) without requests or without responses. */
export function readRecording(document: unknown): Recording {
  const entries = recordedEntries(document)
  const inputs = inputsOf(document)
  const passwords = inputs.filter(({ isPassword }) => isPassword)
  const { requests, failed, mistyped } = withoutFailedLogins(recordedRequests(entries), passwords)
  if (requests.length === 0) throw new AppError('bad-input', msg('record.noRequests'), { hint: msg('record.useSite') })
  if (requests.every(({ response }) => response.body === ''))
    throw new AppError('bad-input', msg('record.noResponses'), { hint: msg('record.saveWithContent') })
  const sent = withoutPolls(requests)
  const needed = mostNeeded(
    sent.map((request) => ({ request })),
    MAX_SENT,
  ).map(({ request }) => request)
  const typed = typedValues(inputs, requests, mistyped)
  const hide = enteredHider(document, typed)
  const polls = requests.filter((request) => !sent.includes(request)).map((request) => leftOutAs('repeated', request))
  const logins = failed.map((request) => leftOutAs('failedLogin', request))
  const unsent = [...logins, ...unsentRequests(entries, requests), ...polls]
  return {
    requests: needed,
    hide,
    triggers: triggersOf(document, requests, hide),
    late: sent.filter((request) => !needed.includes(request)),
    typed,
    unsent,
    ignored: entries.length - sent.length - unsent.length,
    socketMessages: socketMessages(document, entries, requests, typed),
  }
}

/** Of repeated polls with the same response, keeps the first two. Any request other than GET restarts the count. */
function withoutPolls(requests: readonly RecordedRequest[]): RecordedRequest[] {
  const counts = new Map<string, number>()
  const withoutNumbers = (text: string): string => text.replace(/\d+/g, '')
  return requests.filter(({ method, url, isPage, response }) => {
    if (method !== 'GET') counts.clear()
    if (isPage || method !== 'GET') return true
    const exchange = `${url.pathname} ${withoutNumbers(`${url.search} ${response.status} ${response.body}`)}`
    const count = (counts.get(exchange) ?? 0) + 1
    counts.set(exchange, count)
    return count <= 2
  })
}

export interface CorrelateOptions {
  /** Another user, with whom more dynamic values are found. */
  credentials?: Credentials | null
  play: Play
  /** Called before each step with the number of steps before it. */
  onStep?: (sent: number) => void
}

/** A recording whose dynamic values are known. */
export interface Correlated {
  recording: Recording
  /** In the order of the task. */
  steps: Step[]
  /** The same steps, in groups that are sent at once. */
  rounds: Step[][]
  /** The checks of success for each step. */
  proposals: Proposal[][]
  saved: Saved
  listed: ListedItem[]
  objects: OwnObjects
  lost: Step[]
  /** Requests for further elements of a list. */
  rows: RecordedRequest[]
  /** Requests beyond the number of steps that a task can have. */
  late: RecordedRequest[]
  texts: ReadonlyMap<string, string>
  drawn: DrawnValues
  users: Credentials[]
}

/** Sends the requests once more, to find the dynamic values. Throws AppError `bad-input` if the login fails. */
export async function correlateRecording(
  recording: Recording,
  { credentials = null, play, onStep }: CorrelateOptions,
): Promise<Correlated> {
  const { requests, typed, triggers } = recording
  const found = await correlate(requests, typed, credentials, play, onStep)
  const useless = found.steps.filter((step) => isGone(step) || onlyWaits(step, triggers))
  const working = found.steps.filter((step) => !useless.includes(step))
  const useful = withoutRows(working)
  const needed = mostNeeded(useful, MAX_STEPS, ({ extract }) => extract.size > 0)
  const rounds = stepRounds(needed, triggers)
  const steps = rounds.flat()
  const late = useful.flatMap((step) => (steps.includes(step) ? [] : [step.request]))
  const own = { name: typed.user?.value ?? '', password: typed.password?.value ?? '' }
  const objects = new OwnObjects(steps)
  requireSavedValues(steps, objects)
  const replay = { steps, rounds, own: objects, user: (credentials ?? own).name, isOtherUser: credentials !== null }
  return {
    recording,
    ...found,
    steps,
    rounds,
    proposals: proposedChecks(steps, typed.user?.value, recording.hide),
    saved: savedChecks(replay, found.drawn, found.texts.keys()),
    listed: listedItems(rounds, objects),
    objects,
    lost: [...found.lost, ...useless],
    rows: working.flatMap((step) => (useful.includes(step) ? [] : [step.request])),
    late: [...late, ...recording.late],
    users: typed.password === null ? [] : credentials === null ? [own] : [own, credentials],
  }
}

export interface TaskOptions {
  /** How values are written, by id of the ReviewItem. By default as found. */
  choices?: ReadonlyMap<string, ValueChoice>
  /** Ids of the proposed checks that are switched off. */
  checksOff?: ReadonlySet<string>
  /** Ids of checks that are off by default, and switched on. */
  checksOn?: ReadonlySet<string>
  /** The indexes of the steps to leave out, with all that need them. */
  dropped?: ReadonlySet<number>
  /** The users of the load test. If there are none, those of the recording and the replay are used. */
  accounts?: readonly Credentials[]
  /** False leaves out the pauses of the user. */
  thinkTime?: boolean
  /** Accept any certificate. */
  insecure?: boolean
}

export interface RecordedTask extends Pick<
  RecordingResult,
  'review' | 'different' | 'replacing' | 'leftOut' | 'leftOutRequests' | 'socketMessages' | 'shortened'
> {
  /** Refers to `users.csv` if there are values for each user. */
  spec: TaskSpec
  /** The users of the load test. Empty if nobody has logged in. */
  users: readonly Credentials[]
  outline: ReviewStep[]
  /** The content of `users.csv`, with the passwords. */
  data: string | null
  responses: RecordedResponses
}

/** Builds a task that repeats the visit with many users. */
export function taskOf(correlated: Correlated, options: TaskOptions = {}): RecordedTask {
  const { accounts = [], thinkTime = true, insecure = false } = options
  const { checksOff = new Set<string>(), checksOn = new Set<string>() } = options
  const { recording, steps, drawn } = correlated
  const { requests, hide } = recording
  const labels = stepLabels(steps, hide)
  const { reviewed, needs, dropped } = chosenIn(correlated, labels, options)
  const isKept = (_: unknown, i: number): boolean => !dropped.has(i)
  const kept = steps.filter(isKept)
  const users = accounts.length === 0 ? correlated.users : accounts
  const leftOut = leftOutOf(correlated)
  const used = usedVariables(kept, reviewed)
  const data = dataOf(
    users,
    reviewed.columns.filter(([name]) => used.has(`users.${name}`)),
  )
  const { outline, flow } = outlineOf(correlated, labels, needs, {
    checksOff,
    checksOn,
    used,
    anyItems: reviewed.anyItems,
    dropped,
  })
  const pauses = thinkTime ? pausesOf(correlated, kept) : new Map<Step, number>()
  return {
    spec: requireTaskSpec({
      name: requests[0]!.url.host,
      load: { rate: 1, duration: '30s' },
      thresholds: ['errors < 1%'],
      ...(data && {
        data: {
          users: { csv: ACCOUNTS_FILE, ...OWN_ACCOUNTS, ...(data.secret.length > 0 && { secret: data.secret }) },
        },
      }),
      ...variablesOf(correlated, used, outline),
      ...(insecure ? { transport: { insecure } } : {}),
      ...(hasBasic(kept)
        ? { auth: { type: 'basic', username: '{{users.name}}', password: '{{users.password}}' } }
        : {}),
      steps: stepsOf(steps, { used, reviewed, pauses, outline, drawn }).filter(isKept),
      flow,
    }),
    users,
    data: data?.text ?? null,
    review: sentItems(reviewed.items, dropped),
    outline,
    responses: recordedResponses(
      correlated,
      outline.map(({ name }) => name),
    ),
    ...warningsOf(steps, labels, dropped),
    leftOut: leftOut.length,
    leftOutRequests: leftOut,
    socketMessages: recording.socketMessages,
  }
}

function warningsOf(
  steps: readonly Step[],
  labels: readonly string[],
  dropped: ReadonlySet<number>,
): Pick<RecordedTask, 'different' | 'replacing' | 'shortened'> {
  const labelsWhere = (holds: (i: number) => boolean): string[] => [
    ...new Set(labels.filter((_, i) => !dropped.has(i) && holds(i))),
  ]
  return {
    different: steps.flatMap((step, i) => {
      if (dropped.has(i) || isAsRecorded(step) || isOtherWay(steps, i)) return []
      return [`${labels[i]}: ${refusalOf(step) ?? step.live?.status ?? '–'} / ${step.request.response.status}`]
    }),
    replacing: labelsWhere((i) => sendsWholeDocument(steps, i)),
    shortened: labelsWhere((i) => steps[i]!.request.isShortened === true),
  }
}

/** What each step needs of earlier ones, if the values are written in this way. */
export function stepNeeds(correlated: Correlated, choices: ReadonlyMap<string, ValueChoice>): Needs {
  return chosenIn(correlated, stepLabels(correlated.steps, correlated.recording.hide), { choices }).needs
}

function chosenIn(
  { steps, users, listed, objects }: Correlated,
  labels: readonly string[],
  { choices = new Map(), dropped = new Set() }: TaskOptions,
): { reviewed: Reviewed; needs: Needs; dropped: Set<number> } {
  const reviewed = reviewOf(steps, labels, choices, users, listed)
  const needs = needsOf(steps, objects, reviewed)
  const all = withDependents(dropped, needs)
  const sent = new Set(steps.flatMap(({ values }, i) => (all.has(i) ? [] : values)))
  const anyItems = reviewed.anyItems.filter(({ variables }) => !sent.isDisjointFrom(variables))
  return { reviewed: { ...reviewed, anyItems }, needs, dropped: all }
}

/** The pause after each step that remains, ms. */
function pausesOf({ rounds, recording }: Correlated, kept: readonly Step[]): Map<Step, number> {
  const remaining = rounds
    .map((round) => round.filter((step) => kept.includes(step)))
    .filter(({ length }) => length > 0)
  return new Map(stepPauses(remaining, recording.triggers).map((ms, i) => [kept[i]!, ms]))
}

function variablesOf(
  { texts, drawn, saved }: Correlated,
  used: ReadonlySet<string>,
  outline: readonly ReviewStep[],
): Pick<TaskSpec, 'vars' | 'draw'> {
  const checks = outline.flatMap((step) => step.checks.flatMap(({ check, isOn }) => (isOn ? [check] : [])))
  const templates = [...drawn.templates].filter(([name]) => used.has(`draw.${name}`))
  const { draw, vars: marks } = withMarks(templates, saved, checks)
  const vars = [...[...texts].filter(([name]) => used.has(`vars.${name}`)), ...marks]
  return {
    ...(vars.length === 0 ? {} : { vars: ofEach(Object.fromEntries(vars), literalVar) }),
    ...(draw.length === 0 ? {} : { draw: Object.fromEntries(draw) }),
  }
}

function leftOutOf({ lost, late, rows, recording }: Correlated): LeftOutRequest[] {
  return byImportance([
    ...lost.map(lostRequest),
    ...late.map((request) => leftOutAs('limit', request)),
    ...rows.map((request) => leftOutAs('repeated', request)),
    ...recording.unsent,
  ])
}

/** The names, transactions and checks of the steps. */
function outlineOf(
  correlated: Correlated,
  labels: readonly string[],
  needs: Needs,
  choices: CheckChoices,
): { outline: ReviewStep[]; flow: FlowPart[] } {
  const { steps, rounds, recording } = correlated
  const unique = new StepNames()
  const names = labels.map((label) => unique.of(label))
  const triggers = steps.map(({ request }) => recording.triggers.get(request))
  const numbers = rounds.flatMap((round, n) => round.map(() => n))
  const flow = transactionFlow(names, triggers, numbers)
  const transactions = flow.flatMap((part) => stepsIn([part]).map(() => transactionsIn([part])[0] ?? ''))
  const checks = chosenChecks(correlated, choices)
  const ties = tiesOf(steps, needs, choices.dropped)
  const outline = names.map((name, i) => ({ name, transaction: transactions[i]!, ...checks[i]!, ...ties[i]! }))
  return { outline, flow: flowOf(new Set(names.filter((_, i) => !choices.dropped.has(i))), flow) }
}

/** Whether the page has sent the name and the password in a header. */
function hasBasic(steps: readonly Step[]): boolean {
  return steps.some(({ values }) =>
    values.some(
      ({ origin, place: { where, value } }) =>
        origin === 'password' && where === 'header' && basicLogin(value) !== null,
    ),
  )
}

/** One row for each user, with the same recorded values. */
function dataOf(
  users: readonly Credentials[],
  columns: Reviewed['columns'],
): { text: string; secret: string[] } | null {
  if (users.length === 0 && columns.length === 0) return null
  const values = columns.map(([, value]) => value)
  const names = [...(users.length === 0 ? [] : OF_USERS), ...columns.map(([name]) => name)]
  const rows = users.length === 0 ? [values] : users.map(({ name, password }) => [name, password, ...values])
  return { text: writeCsv([names, ...rows], ','), secret: names.filter((name) => maskNamed(name, '') === MASK) }
}

function usedVariables(steps: readonly Step[], { piecesOf }: Reviewed): Set<string> {
  return new Set(
    steps.flatMap(({ values }) =>
      values.flatMap((value) =>
        (piecesOf(value) ?? []).flatMap((piece) => (typeof piece === 'string' ? [] : [piece.variable])),
      ),
    ),
  )
}

function stepsOf(
  steps: readonly Step[],
  {
    used,
    reviewed,
    pauses,
    outline,
    drawn,
  }: {
    used: ReadonlySet<string>
    reviewed: Reviewed
    /** After each step, ms. */
    pauses: ReadonlyMap<Step, number>
    outline: readonly ReviewStep[]
    drawn: DrawnValues
  },
): StepSpec[] {
  return steps.map((step, i) => {
    const { request, live } = step
    // If the user chose to send a text as recorded, it has no variable, so insert the text itself.
    const written = (expression: string): string =>
      expression.replace(/\{\{draw\.([\w-]+)\}\}/g, (variable, name: string) =>
        used.has(`draw.${name}`) ? variable : JSON.stringify(literally(drawn.recorded(name))).slice(1, -1),
      )
    const clicked = reviewed.anyItems.filter((item) => steps.indexOf(item.step) <= i)
    const extract = [
      ...[...step.extract].flatMap(([name, expression]) =>
        used.has(`step.${name}`) ? [[name, withAnyAddress(written(expression), clicked)] as const] : [],
      ),
      ...reviewed.anyItems.flatMap((item) => (item.list === step ? item.extract : [])),
    ]
    const pause = pauseOf(pauses.get(step) ?? 0)
    const status = live !== null && isAsRecorded(step) ? live.status : request.response.status
    return {
      name: outline[i]!.name,
      request: recordedRequest(step, reviewed.piecesOf),
      ...(extract.length === 0 ? {} : { extract: Object.fromEntries(extract) }),
      checks: [
        isOtherWay(steps, i) ? 'status < 400' : `status == ${status}`,
        ...outline[i]!.checks.flatMap(({ check, isOn }) => (isOn ? [check] : [])),
      ],
      ...(pause === null ? {} : { thinkTime: pause }),
    }
  })
}

/** The labels of steps, without what was entered or differs each time. */
function stepLabels(steps: readonly Step[], hide: HideEntered): string[] {
  return requestLabels(
    steps.map((step) => ({
      method: step.request.method,
      url: { pathname: pathOf(step), search: step.request.url.search.replace(/%5[BD]/gi, decodeURIComponent) },
      fields: step.places.places
        .filter(({ where, path }) => where === 'form' || where === 'part' || (where === 'json' && path?.length === 1))
        .map(({ name, value }) => [name, value] as const),
      isHidden: (value) =>
        hide(value) !== value || step.values.some(({ place, live }) => place.value === value && live !== value),
    })),
  ).map(literally)
}

function pathOf({ request: { url }, values }: Step): string {
  const inPath = values.filter(({ place }) => place.where === 'path' && place.within === undefined)
  // The page makes other ids in the next recording, whose steps must have the same names. A UUID has its own pattern.
  const path = values
    .filter(({ origin, place }) => origin === 'random' && place.where === 'path' && idsIn(place.value).length === 0)
    .reduce((rest, { place }) => rest.replace(place.raw, '{id}'), url.pathname)
  return path.replace(/[^/]+/g, (segment) => {
    const { origin, isAssigned } = inPath.find(({ place }) => place.raw === segment) ?? {}
    if (origin === 'user' || origin === 'password') return `{${origin}}`
    return origin === 'typed' ? '{text}' : isAssigned === true ? '{name}' : segment
  })
}
