import type { ReviewStep, Unproven } from '../../shared/contract/recording.ts'
import { escaped } from '../imports/common/extractions.ts'
import type { DrawnValues } from './values/drawn-values.ts'
import type { Proposal } from './proposed-checks.ts'
import { isAsRecorded, lacksBody, type Step } from './traffic/recorded-step.ts'
import { addedAt, placesOfRecorded, shownText, type ShownText, type UniqueText } from './shown-text.ts'
import { written, type Piece } from './traffic/text.ts'
import { drawnNames, isDraft, isOfSession, isWrite, type OwnObjects } from './writes.ts'

/**
 * Proves the writes of a recording by checks that find their unique texts in later responses.
 *
 * Only the iteration's own object is sure to show the iteration's own text. Other users overwrite a shared object, and
 * push the text off the first page of a shared list. There, the check looks for a mark: digits that all texts of this run
 * have in that field, and no text of an earlier run.
 */

/** A text that a write saves. */
export interface SavedText extends UniqueText {
  /** In `draw`. */
  name: string
  write: Step
  /** The name of its mark in `vars`. Texts for the same field of the same address share one. */
  mark: string
  /** The name of its random part in `draw`. */
  ending: string
  /** A later response showed it in the recording, but none did in the replay. */
  isMissing: boolean
  /** A later response showed it in the replay, but the recording lacks its body. */
  isUnrecorded: boolean
}

export interface SavedCheck extends Proposal {
  text: string
  /** False for the response to the write itself, which can repeat the text without having saved it. */
  isProof: boolean
}

export interface Saved {
  texts: SavedText[]
  /** For each step. */
  checks: SavedCheck[][]
  /** Writes without a unique text whose new object a later step reads, which fails if there is none. */
  found: ReadonlySet<Step>
}

interface Replay {
  steps: readonly Step[]
  /** The same steps, in groups that are sent at once. */
  rounds: readonly (readonly Step[])[]
  own: OwnObjects
  /** The name of the user in the replay. */
  user: string
  isOtherUser: boolean
}

/** A form can have many texts. A few of them show that it was saved. */
const MAX_OF_WRITE = 3
const MARK_DIGITS = 6

/** @param taken the names in `vars`. */
export function savedChecks(replay: Replay, drawn: DrawnValues, taken: Iterable<string>): Saved {
  const { steps, own } = replay
  const texts = savedTexts(steps, drawn, new Set([...taken, ...drawn.templates.keys()]))
  const checks = steps.map((): SavedCheck[] => [])
  for (const text of texts) {
    const hasName = drawn.templates.get(text.name)!.some((piece) => isVariable(piece, /^users\./))
    const fellows = texts.flatMap(({ name, write }) => (write === text.write ? [name] : []))
    for (const { step, check } of checksOfText(text, hasName, replay)) {
      const ofStep = checks[steps.indexOf(step)]!
      if (ofStep.filter((other) => fellows.includes(other.text)).length < MAX_OF_WRITE) ofStep.push(check)
    }
  }
  const reads = steps.filter((step) => step.request.method === 'GET' && step.request.response.status < 300)
  return { texts, checks, found: new Set(reads.flatMap((step) => own.creatorsOf(step))) }
}

function savedTexts(steps: readonly Step[], drawn: DrawnValues, taken: Set<string>): SavedText[] {
  const marks = new Map<string, string>()
  const free = (base: string): string => (taken.has(base) ? free(`${base}_`) : (taken.add(base), base))
  return drawn.texts.flatMap((recorded): SavedText[] => {
    const { name, live } = drawn.get(recorded)!
    const digits = digitsIn(live, drawn.templates.get(name)!)
    if (digits === undefined) return []
    const senders = steps.filter((step) => step.request.method !== 'GET' && sends(step, name))
    // A request with a name such as `list` or `check-in` has saved the text if another response shows it.
    const isShown = steps.some((step) => !sends(step, name) && step.live?.body.includes(digits) === true)
    const writes = senders.filter(isWrite)
    const write = writes.find((step) => !isDraft(step)) ?? writes[0] ?? (isShown ? senders[0] : undefined)
    if (write === undefined) return []
    const { place } = write.values.find((value) => drawnNames(value).includes(name))!
    const field = `${write.request.url.pathname} ${place.name}`
    if (!marks.has(field)) marks.set(field, free(`${name}_mark`))
    const text = { recorded, live, digits }
    const reads = steps.slice(steps.indexOf(write) + 1).filter((step) => !sends(step, name))
    const isMissing =
      reads.every((step) => step.live?.body.includes(digits) !== true) &&
      reads.some(({ request }) => request.response.body.includes(recorded))
    const isUnrecorded = reads.some((step) => lacksBody(step) && step.live!.body.includes(digits))
    return [{ ...text, name, write, mark: marks.get(field)!, ending: free(`${name}_digits`), isMissing, isUnrecorded }]
  })
}

function sends({ values }: Step, name: string): boolean {
  return values.some((value) => drawnNames(value).includes(name))
}

function isVariable(piece: Piece, pattern: RegExp): boolean {
  return typeof piece !== 'string' && pattern.test(piece.variable)
}

const RANDOM_PART = /^digits \d+$/

function digitsIn(live: string, pieces: readonly Piece[]): string | undefined {
  const patternOf = (piece: Piece): string =>
    typeof piece === 'string'
      ? escaped(piece)
      : isVariable(piece, RANDOM_PART)
        ? `(\\d{${piece.variable.split(' ')[1]}})`
        : '.*?'
  return new RegExp(`^${pieces.map(patternOf).join('')}$`).exec(live)?.[1]
}

/** Whose text a response is sure to show under load: that of its iteration, one of this run, or none. */
type Certainty = 'own' | 'run' | 'none'

interface Showing extends ShownText {
  step: Step
  certainty: Certainty
  /** The last write before it that has sent the text; the step itself if it is one. */
  write: Step
  isSearched: boolean
}

/**
 * Checks the response to each write, each search for the text, and the best read after each write.
 * @param hasName whether the text contains the user's name, which a page may escape for another user.
 */
function checksOfText(text: SavedText, hasName: boolean, replay: Replay): { step: Step; check: SavedCheck }[] {
  const all = showings(text, replay)
  const reads = all.filter(({ step, write, isSearched }) => step !== write && !isSearched)
  const hasSafe = all.some(({ step, write, certainty }) => step !== write && certainty !== 'none')
  const best = [...Map.groupBy(reads, ({ write }) => write).values()].map(
    (some) =>
      some.find(({ certainty }) => certainty === 'own') ??
      some.find(({ certainty }) => certainty === 'run') ??
      (hasSafe ? undefined : some[0]),
  )
  return all
    .filter((one) => best.includes(one) || (!reads.includes(one) && one.certainty !== 'none'))
    .map(({ step, write, subject, operator, certainty }) => {
      const [how, variable] =
        certainty === 'run'
          ? ['contains', `vars.${text.mark}`]
          : operator === null || hasName
            ? ['contains', `draw.${text.ending}`]
            : [operator, `draw.${text.name}`]
      const check: SavedCheck = {
        kind: certainty === 'run' ? 'savedInRun' : 'saved',
        check: `${subject} ${how} "{{${variable}}}"`,
        text: text.name,
        isProof: step !== write,
        ...(certainty === 'none' && { canFailUnderLoad: true }),
      }
      return { step, check }
    })
}

function showings(text: SavedText, replay: Replay): Showing[] {
  const { steps, rounds, user } = replay
  let { write } = text
  return steps.slice(steps.indexOf(write)).flatMap((step): Showing[] => {
    const { request, live } = step
    const isSent = sends(step, text.name)
    if (isSent && isWrite(step)) write = step
    const isDuringWrite = step !== write && rounds.some((round) => round.includes(write) && round.includes(step))
    if (live === null || live.status >= 300 || !isAsRecorded(step) || isDuringWrite) return []
    const isSearched = isSent && step !== write
    const shown = shownText(live, text, isSearched, user)
    if (shown === null || placesOfRecorded(request.response.body, text).length === 0) return []
    return [{ ...shown, step, write, isSearched, certainty: certaintyOf(step, shown, text, replay) }]
  })
}

function certaintyOf(step: Step, { inList }: ShownText, text: SavedText, replay: Replay): Certainty {
  const { steps, own, isOtherUser } = replay
  // If an extraction looks for the text, the step needs it anyway.
  if ([...step.extract.values()].some((one) => one.includes(`{{draw.${text.name}}}`))) return 'own'
  const isOverwritten = updates(text.write) && !own.has(text.write)
  if (isOverwritten && sends(step, text.name) && !isWrite(step)) return 'none'
  if (!isOverwritten && own.has(step)) return 'own'
  const added = addedAt(step.request.response, step.live!, text)
  // At the end of a list that grows, new texts soon stand on a later page.
  if (added !== null) return added === 'start' ? 'run' : 'none'
  if (updates(text.write)) return 'run'
  if (step === text.write && inList === null && steps.some((one) => own.creatorsOf(one).includes(step))) return 'own'
  const isDeleted = steps.some((one) => one.request.method === 'DELETE' && own.creatorsOf(one).includes(text.write))
  // Another user's list does not have the recorded text, so the replay cannot show at which end it grows.
  return isOtherUser && inList === 'some' && !isDeleted ? 'none' : 'run'
}

/** Whether a write is sure to change an existing object, rather than to create one. */
function updates({ request: { method, url } }: Step): boolean {
  return method === 'PATCH' || /\/\d+(?:\/(?:edit|update))?\/?$/.test(url.pathname)
}

/**
 * The variables of a task whose checks prove its writes.
 * @param draw the templates of the drawn values that the requests send.
 * @param checks all checks of the task.
 */
export function withMarks(
  draw: readonly (readonly [string, readonly Piece[]])[],
  { texts }: Saved,
  checks: readonly string[],
): { vars: [string, string][]; draw: [string, string][] } {
  const isUsed = (variable: string): boolean => checks.some((check) => check.includes(`{{${variable}}}`))
  const marks = new Set(texts.flatMap(({ mark }) => (isUsed(`vars.${mark}`) ? [mark] : [])))
  return {
    vars: [...marks].map((mark) => [mark, `{{once digits ${MARK_DIGITS}}}`]),
    draw: draw.flatMap(([name, pieces]): [string, string][] => {
      const text = texts.find((one) => one.name === name)
      if (text === undefined) return [[name, written(pieces)]]
      const at = pieces.findIndex((piece) => isVariable(piece, RANDOM_PART))
      // New objects need enough digits of their own to stay unique.
      const count = updates(text.write) ? text.digits.length - MARK_DIGITS : 8
      const random: Piece[] = marks.has(text.mark)
        ? [{ variable: `vars.${text.mark}` }, { variable: `digits ${count}` }]
        : [pieces[at]!]
      if (!isUsed(`draw.${text.ending}`)) return [[name, written(pieces.toSpliced(at, 1, ...random))]]
      return [
        [text.ending, written(random)],
        [name, written(pieces.with(at, { variable: `draw.${text.ending}` }))],
      ]
    }),
  }
}

/**
 * Why no check would notice if the site lost what a step saves; undefined if one would, or the step saves nothing.
 * @param outline the checks of all steps.
 * @param used the variables that the requests send.
 */
export function whyUnproven(
  step: Step,
  saved: Saved,
  outline: readonly Pick<ReviewStep, 'checks'>[],
  used: ReadonlySet<string>,
): Unproven | undefined {
  const unique = saved.texts.filter(({ name }) => used.has(`draw.${name}`) && sends(step, name))
  const texts = unique.filter(({ write }) => write === step)
  if (texts.length === 0)
    return isWrite(step) && !isOfSession(step) && !saved.found.has(step) && unique.length === 0 ? 'noText' : undefined
  const proofs = saved.checks.flatMap((checks, i) =>
    checks
      .filter(({ text, isProof }) => isProof && texts.some(({ name }) => name === text))
      .flatMap(({ check }) => outline[i]!.checks.filter((one) => one.check === check)),
  )
  if (proofs.some(({ isOn }) => isOn)) return undefined
  if (proofs.length > 0) return 'checkOff'
  if (texts.some(({ isUnrecorded }) => isUnrecorded)) return 'notRecorded'
  return texts.some(({ isMissing }) => isMissing) ? 'notInReplay' : 'notShown'
}
