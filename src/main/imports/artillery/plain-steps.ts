import type { AuthSpec, FlowPart, StepSpec } from '../../../shared/task/task.ts'
import { formatThinkTime } from '../../../shared/task/steps/steps.ts'
import { peek } from '../common/accounting.ts'
import { FoundAuth } from '../common/auth.ts'
import type { FilesBeside } from '../common/files-beside.ts'
import { withKnownValues } from '../common/flow-parts.ts'
import { member, record, text } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import { asJson, capturedBy, capturesIn, EACH, isStrictIn, withJsonValues, type Captured } from './captures.ts'
import { judgedBy, type TextOf } from './expectations.ts'
import { namesIn, wholeNamesIn } from './expressions.ts'
import { partOf, type Call } from './flow.ts'
import { stepRequestOf } from './request.ts'
import { functionNames, type Script } from './script.ts'
import { followsRedirects } from './transport.ts'
import type { ScriptValues } from './values.ts'

interface Context {
  script: Script
  values: ScriptValues
  notes: ImportNotes
  files: FilesBeside
  server: string | undefined
}

/** Turns requests into the steps of a task without code. */
export class PlainSteps {
  auth: { auth?: AuthSpec } = {}
  /** Whether a step has checks that come from `expect`. */
  hasExpectations = false
  readonly #context: Context

  constructor(context: Context) {
    this.#context = context
  }

  build(calls: readonly Call[], parts: readonly FlowPart[]): { steps: StepSpec[]; flow: FlowPart[] } {
    const { script, values, notes, files, server } = this.#context
    const compared = comparedIn(calls)
    const used = new Set([...peek(() => usedIn(calls, script)), ...compared])
    const typed = wholeNamesIn(calls.map(({ request: { json, body } }) => [json, typeof body === 'object' && body]))
    const captured = calls.map((call) => withJsonValues(this.#capturedBy(call, used), typed))
    const skeleton = calls.map(({ name, once }, i) => {
      const extract = captured[i]!.map((one) => [values.nameOf(one.name), extractionOf(one, compared)])
      return {
        name,
        extract: Object.fromEntries(extract) as Record<string, string>,
        ...(once === undefined ? {} : { once }),
      } as StepSpec
    })
    const texts: TextOf[] = []
    const { built, flow } = withKnownValues(skeleton, parts, (i, isKnown, isCertain) => {
      // Artillery captures before it compares, whereas a step checks first.
      const own = capturedNames(calls[i]!)
      texts[i] = (written) =>
        [...namesIn([written])].some((name) => own.includes(name)) ? null : values.compared(written, isCertain)
      for (const hook of ['beforeRequest', 'afterResponse'])
        for (const name of functionNames(calls[i]!.request[hook]))
          notes.skip(partOf(calls[i]!, `${hook} ${name}`), 'script')
      return stepRequestOf({ call: calls[i]!, config: script.config, values, notes, files, server, isKnown })
    })
    const { judged, hasExpectations } = judgedBy(calls, texts, script.config, notes)
    this.hasExpectations = hasExpectations
    const pairs = [...typed].map((name) => [values.nameOf(name), values.nameOf(asJson(name))])
    const outlines = withUsedForms(skeleton, [built, flow, judged], pairs)
    const found = new FoundAuth(
      calls.map((call) => authOf(call, values)),
      notes,
      undefined,
      (template) => template.replace(/\{\{vars\.([\w-]+)\}\}/g, (_, name: string) => values.vars[name] ?? ''),
    )
    this.auth = found.ofTask
    const someFollow = calls.some(({ request }) => followsRedirects(request))
    const steps = calls.map((call, i): StepSpec => {
      const { extract = {}, ...step } = outlines[i]!
      const { checks, stops } = judged[i]!
      return {
        ...step,
        ...found.authorized(built[i]!, i),
        ...(Object.keys(extract).length === 0 ? {} : { extract }),
        ...(checks.length === 0 ? {} : { checks }),
        ...(call.pause.maxMs === 0 ? {} : { thinkTime: formatThinkTime(call.pause) }),
        ...(someFollow && !followsRedirects(call.request) ? { follow: false as const } : {}),
        ...(stops ? {} : { onFailure: 'stop-if-missing' as const }),
      }
    })
    return { steps, flow }
  }

  #capturedBy(call: Call, used: ReadonlySet<string>): Captured[] {
    return capturedBy(call.request, used, isStrictIn(this.#context.script.config)).filter(
      ({ name, expression, isText }) => {
        if (expression === null) this.#context.notes.skip(partOf(call, name), 'extraction')
        else this.#context.values.defineExtracted(this.#context.values.nameOf(name), isText)
        return expression !== null
      },
    )
  }
}

function extractionOf({ name, expression, isStrict, isJson, isText }: Captured, compared: ReadonlySet<string>): string {
  if (isStrict || name.includes(EACH)) return expression!
  // Artillery writes a missing JSON value as JavaScript does. For a condition, it must be falsy.
  return `${expression} or ${JSON.stringify(isJson ? '""' : isText || compared.has(name) ? '' : 'undefined')}`
}

/**
 * A value can be extracted twice, as text and as JSON. Removes the extraction that is not needed.
 * @param uses the requests and the flow.
 * @param pairs the two names of each such value.
 */
function withUsedForms(steps: readonly StepSpec[], uses: unknown, pairs: readonly (readonly string[])[]): StepSpec[] {
  const used = new Set([...JSON.stringify(uses).matchAll(/\bstep\.([\w-]+)/g)].map(([, name]) => name))
  const unused = new Set(pairs.flatMap(([plain, json]) => (!used.has(json) ? [json] : used.has(plain) ? [] : [plain])))
  return steps.map((step) => ({
    ...step,
    extract: Object.fromEntries(Object.entries(step.extract ?? {}).filter(([name]) => !unused.has(name))),
  }))
}

/** The names that requests use, also in the defaults of the script. */
function usedIn(calls: readonly Call[], { config }: Script): Set<string> {
  const sent = calls.map(({ request: { expect: _, match: __, ...others } }) => others)
  const expected = calls.flatMap((call) =>
    [...namesIn([call.request['expect'], call.request['match']])].filter((name) => !capturedNames(call).includes(name)),
  )
  return new Set([...namesIn([sent, config['defaults'], member(config['http'], 'defaults')]), ...expected])
}

function capturedNames({ request }: Call): unknown[] {
  return capturesIn(request).map((one) => one['as'])
}

/** The names in conditions of requests. */
function comparedIn(calls: readonly Call[]): Set<string> {
  const texts = calls.map(({ request }) => text(request['ifTrue']) ?? '')
  return new Set(texts.flatMap((one) => one.match(/[A-Za-z_][\w.]*/g) ?? []))
}

function authOf({ request }: Call, values: ScriptValues): AuthSpec | null {
  const { user, pass } = record(request['auth'])
  if (user === undefined) return null
  const template = (value: unknown): string => values.template(text(value) ?? '', () => false)
  return { type: 'basic', username: template(user), password: template(pass) }
}
