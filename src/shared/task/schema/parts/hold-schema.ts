import { parseDuration } from '../../../duration.ts'
import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/holds.ts'
import { show } from '../../../suggest.ts'
import { parseCheck } from '../../expressions/check.ts'
import { parseExtraction } from '../../expressions/extraction.ts'
import { isClosed } from '../../load/load.ts'
import { protocolOf } from '../../protocol.ts'
import { IN_BACKGROUND, UNTIL_END } from '../../steps/hold.ts'
import { stepsIn } from '../../steps/flow.ts'
import { socketUses } from '../../steps/socket-steps.ts'
import { formatThinkTime, parseThinkTime } from '../../steps/steps.ts'
import { endsByTime } from '../../steps/with-others.ts'
import type { StepSpec, TaskSpec } from '../../task.ts'
import { durationMeta, field, readDuration, type Refuse } from './task-fields.ts'

/** Reads and checks the fields with which a request holds its connection. */

const MIN_SILENCE_MS = 100
const readTime = readDuration(1)

export const holdShape = {
  hold: field(readHold, {
    type: ['string', 'number'],
    description:
      'Keep the stream or WebSocket open after its response: for a time, until the load ends (end), or while the later steps of the user run (background). Losing it is an error.',
    examples: ['30s', '20s-40s', UNTIL_END, IN_BACKGROUND],
  }).optional(),
  maxSilence: field(
    readDuration(MIN_SILENCE_MS),
    durationMeta('With hold: the connection counts as lost if no message arrives for this long.', ['30s']),
  ).optional(),
}

function readHold(value: unknown, refuse: Refuse): string | undefined {
  const text = typeof value === 'string' || typeof value === 'number' ? String(value).trim().toLowerCase() : ''
  if (text === UNTIL_END || text === IN_BACKGROUND) return text
  const time = parseThinkTime(text)
  if (time === null || time.minMs > time.maxMs)
    return refuse(msg('hold.invalid', { value: show(value) }), msg('hold.example'))
  return readTime(`${time.maxMs}ms`, refuse) && formatThinkTime(time)
}

/** A single request with `hold` has become a step by now. */
export function holdProblems(spec: TaskSpec): Problem[] {
  const silenceProblems = ({ request }: Pick<StepSpec, 'request'>, at: string): Problem[] =>
    request.maxSilence === undefined
      ? []
      : [problem(`${at}request.maxSilence`, msg('hold.silenceAlone'), msg('hold.addHold'))]
  if (spec.steps === undefined) return silenceProblems(spec, '')
  return spec.steps.flatMap((step, i) =>
    step.request.hold === undefined ? silenceProblems(step, `steps[${i}].`) : problemsOfStep(spec, step, `steps[${i}]`),
  )
}

function problemsOfStep(spec: TaskSpec, step: StepSpec, at: string): Problem[] {
  const { request, once } = step
  const { hold = '' } = request
  const protocol = protocolOf(request.url)
  const path = `${at}.request.hold`
  if (protocol === 'tcp' || (protocol === 'http' && request.stream === undefined))
    return [problem(path, msg('hold.noStream'), msg('hold.addStream'))]
  const readsBody = request.expect === undefined && protocol !== 'websocket' ? readerOfBody(step, spec) : undefined
  return [
    request.expect === 'end' && problem(`${at}.request.expect`, msg('hold.expectsEnd'), msg('hint.remove')),
    hold === UNTIL_END && !endsByTime(spec) && problem(path, msg('hold.noDuration'), msg('hold.addDuration')),
    once !== undefined &&
      (once !== 'user' || hold === UNTIL_END) &&
      problem(path, msg('hold.once', { once, hold }), msg(once === 'user' ? 'hold.inLogin' : 'hint.remove')),
    hold === IN_BACKGROUND &&
      endsIteration(spec, step) &&
      problem(path, msg('hold.nothingFollows'), msg('hold.useTime')),
    hold === IN_BACKGROUND &&
      request.close === true &&
      problem(`${at}.request.close`, msg('hold.closed'), msg('hint.remove')),
    hold === UNTIL_END &&
      stepsAfter(spec, step).some((later) => (later.request.hold ?? IN_BACKGROUND) !== IN_BACKGROUND) &&
      problem(path, msg('hold.neverReached'), msg('hold.useBackground')),
    silenceProblem(spec, step, `${at}.request.maxSilence`),
    readsBody !== undefined &&
      problem(
        path,
        msg('hold.nothingToRead', { expression: readsBody }),
        msg('hold.expectMessage', { expect: request.stream === 'chunks' ? 'chunks 1' : 'events 1' }),
      ),
  ].filter((found) => found !== false)
}

function silenceProblem({ steps = [] }: TaskSpec, step: StepSpec, path: string): Problem | false {
  const { hold = '', maxSilence } = step.request
  if (maxSilence === undefined) return false
  const uses = socketUses(steps)
  const opener = uses.find((use) => steps[use.step] === step)?.opener
  const onSocket = uses.filter((use) => use.opener === opener)
  if (new Set(onSocket.map(({ joiner }) => steps[joiner]!.request.socketio?.namespace ?? '/')).size > 1)
    return problem(path, msg('hold.namespaces'), msg('hold.ownSocket'))
  const isTooLong = onSocket.length < 2 && (parseThinkTime(hold)?.maxMs ?? Infinity) <= parseDuration(maxSilence)!
  return isTooLong && problem(path, msg('hold.silenceTooLong', { hold }), msg('hint.shorten'))
}

/** Warns of steps that a user would only reach after the load. */
export function holdWarnings(spec: TaskSpec): Problem[] {
  return (spec.steps ?? []).flatMap((step, i) => {
    const [later] = step.request.hold === UNTIL_END ? stepsAfter(spec, step) : []
    if (later === undefined) return []
    return problem(`steps[${i}].request.hold`, msg('hold.afterEnd', { step: later.name }), msg('hold.useBackground'))
  })
}

/** The steps that follow a step in its iteration, unless it is inside a block of the flow. */
function stepsAfter({ steps = [], flow, stepOrder }: TaskSpec, step: StepSpec): StepSpec[] {
  const order = flow ?? (stepOrder === 'weighted' ? [] : steps.flatMap(({ name, once }) => (once ? [] : name)))
  const later = order.includes(step.name) ? stepsIn(order.slice(order.indexOf(step.name) + 1)) : []
  return steps.filter(({ name }) => later.includes(name))
}

/** With a rate, a pause after the last step is skipped. */
function endsIteration({ steps = [], flow, stepOrder, load }: TaskSpec, step: StepSpec): boolean {
  if (step.once !== undefined || (step.thinkTime !== undefined && isClosed(load))) return false
  if (flow !== undefined) return flow.at(-1) === step.name
  return stepOrder === 'weighted' || step === steps.findLast(({ once }) => once === undefined)
}

/** The first check or extraction that needs a message. */
function readerOfBody({ checks = [], extract = {} }: StepSpec, task: TaskSpec): string | undefined {
  const ofCheck = [...checks, ...task.checks].find((text) => {
    const parsed = parseCheck(text)
    return parsed.ok && ['body', 'json', 'markup'].includes(parsed.check.subject)
  })
  const ofExtraction = Object.values(extract).find((text) => {
    const parsed = parseExtraction(text)
    return parsed.ok && !['header', 'cookie', 'status', 'timing'].includes(parsed.extraction.source)
  })
  return ofCheck ?? ofExtraction
}
