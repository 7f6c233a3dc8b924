import { msg } from '../../messages/en/upkeep.ts'
import { defined } from '../../records.ts'
import { hasVariables } from '../expressions/template-text.ts'
import { EXPRESSIONS, MASK, maskNamed, replaceVariables } from '../masking.ts'
import { writtenHeaderName } from '../request/header-name.ts'
import { isSecretHeader } from '../secret-names.ts'
import type { RequestSpec, StepSpec } from '../task.ts'
import { noteOf, warningNote, type MergeNote } from './merge-types.ts'
import type { Adapted } from './adapted-recording.ts'
import { fieldPairs, type FieldPairs } from './field-pairs.ts'
import type { Link } from './match-steps.ts'
import { urlParts, mapFields, plainValue, urlOfParts, withNewFields, type Field } from './request-fields.ts'
import { expectedStatus } from './step-likeness.ts'
import { isPasswordValue } from './task-accounts.ts'
import { namesBehind, stepValueNames, valueNamesIn, withExtractions } from './value-names.ts'

/**
 * What the site has changed in one step. A task does not know what the tester has edited, so the names of fields are
 * taken as the site's, and their values as the tester's.
 */

export interface StepChange {
  details: MergeNote[]
  otherValues: MergeNote[]
  /** The step of the task with the changes. @param withValues also takes the values of `otherValues`. */
  updated(withValues: boolean): StepSpec
}

/** Fields that no user fills in. */
const ISSUED = /csrf|xsrf|token|nonce|state$|signature|etag|if-match/i
const GRAPHQL = /^\s*(?:query|mutation|subscription|fragment)\b[^]*\{/
const MAX_SHOWN = 40
/** The forms of the checks that a recording proposes. */
const PROPOSED =
  /^(?:header location contains |body not matches |\$\S*\.errors?(?:\[0\])? |\$\S* == (?:true|false|0|200|"(?:ok|success)")$)|^body contains ".*(?:success|saved|sent|created|added|updated|stored|(?:log|sign)[-_ ]?o(?:ut|ff)|退出|注销|登出)|\{\{(?:draw\.|vars\.[\w-]+_mark)/i

export function isProposedCheck(check: string): boolean {
  return /^status (?:== \d+|< 400)$/.test(check) || PROPOSED.test(check)
}

export function stepChange(adapted: Adapted, link: Link): StepChange {
  const fields = fieldPairs(link)
  const request = requestChange(adapted, link, fields)
  const checks = checkChanges(adapted, link)
  const outdated = [...(adapted.outdated.get(link.old) ?? [])]
  const { step } = link.old
  const ofExtractions = outdated.map(([name, now]) =>
    noteOf(msg(Object.keys(now).length === 0 ? 'merge.valueGone' : 'merge.valueMoved', { step: step.name, name })),
  )
  return {
    details: [...request.details, ...ofExtractions, ...checks.details],
    otherValues: [...request.otherValues, ...checks.otherValues],
    updated: (withValues) => {
      const { extract: left } = withExtractions(step, (name) => (outdated.some(([one]) => one === name) ? null : name))
      const extract = Object.assign({}, left, ...outdated.map(([, now]) => now)) as Record<string, string>
      return defined<StepSpec>({
        ...step,
        request: request.updated(withValues),
        extract: Object.keys(extract).length === 0 ? undefined : extract,
        checks: checks.updated(withValues),
      })
    },
  }
}

interface Change<T> extends Omit<StepChange, 'updated'> {
  updated(withValues: boolean): T
}

function requestChange(adapted: Adapted, link: Link, { pairs, added, removed }: FieldPairs): Change<RequestSpec> {
  const { name: step, request: old } = link.old.step
  const isCommon = (name: string): boolean =>
    writtenHeaderName(adapted.workload.headers ?? {}, name) !== undefined ||
    (/^authorization$/i.test(name) && (link.old.step.auth ?? adapted.workload.auth) !== undefined)
  const fresh = added.filter(({ kind, name }) => kind !== 'header' || !isCommon(name))
  // A further header may be the tester's. It goes only with the value that it needs.
  const isLost = (name: string): boolean => [...adapted.outdated.values()].some((names) => names.has(name))
  const gone = removed.filter(({ kind, value }) => kind !== 'header' || stepValueNames(value).some(isLost))
  const retaken = pairs.filter((pair) => adapted.retaken.get(link.old)?.has(pair[0].key) === true || isIssuedNow(pair))
  const rewritten = pairs.filter(isRewritten)
  const others = pairs.filter(
    (pair) =>
      ![...retaken, ...rewritten].includes(pair) &&
      !hasVariables(pair[0].value) &&
      plainValue(pair[0]) !== plainValue(pair[1]),
  )
  const path = `/${urlParts(link.now.step.request.url).segments.join('/')}`
  const details = [
    ...(link.isMoved ? [msg('merge.otherPath', { step, path })] : []),
    ...fieldMessages(step, { pairs, added: fresh, removed: gone }),
    ...retaken.map(([, { name }]) => msg('merge.otherSource', { step, name })),
    ...rewritten.map(() => msg('merge.otherBody', { step })),
  ]
  const updated = (withValues: boolean): RequestSpec => {
    const isNamed = (name: string, list: Field[]): boolean =>
      list.some((one) => one.kind === 'header' && one.name === name)
    const only = (request: RequestSpec, keeps: (name: string) => boolean): RequestSpec => ({
      ...request,
      headers: Object.fromEntries(Object.entries(request.headers).filter(([name]) => keeps(name))),
    })
    const now = only(
      link.now.step.request,
      (name) => isNamed(name, fresh) || (/^content-type$/i.test(name) && fresh.length > 0),
    )
    const whole =
      fresh.length + gone.length === 0
        ? old
        : withNewFields(
            only(old, (name) => !isNamed(name, gone)),
            now,
          )
    const taken = new Map(
      [...retaken, ...rewritten, ...(withValues ? others : [])].map(([, one]) => [one.key, one.value]),
    )
    const request = mapFields(whole, ({ key, value }) => taken.get(key) ?? value)
    const { segments } = urlParts(now.url)
    return link.isMoved ? { ...request, url: urlOfParts({ ...urlParts(request.url), segments }) } : request
  }
  return { details: details.map(noteOf), otherValues: others.map((pair) => valueNote(step, pair)), updated }
}

function fieldMessages(step: string, { pairs, added, removed }: FieldPairs): ReturnType<typeof msg>[] {
  const renamed = pairs.filter(([old, now]) => removed.includes(old) && added.includes(now))
  const isLeft = (field: Field): boolean => !renamed.flat().includes(field) && field.kind !== 'body'
  const hasOtherKind =
    renamed.some(([old, now]) => old.kind !== now.kind) || [...added, ...removed].some(({ kind }) => kind === 'body')
  return [
    ...(hasOtherKind ? [msg('merge.otherBody', { step })] : []),
    ...renamed.flatMap(([{ name }, { name: now }]) =>
      name === now ? [] : [msg('merge.fieldRenamed', { step, name, now })],
    ),
    ...added
      .filter(isLeft)
      .map(({ kind, name }) => msg(kind === 'header' ? 'merge.newHeader' : 'merge.newField', { step, name })),
    ...removed.filter(isLeft).map(({ name }) => msg('merge.fieldGone', { step, name })),
  ]
}

/** A value that was fixed comes from a response now, and is none that a tester would choose. */
function isIssuedNow([old, now]: [Field, Field]): boolean {
  if (hasVariables(old.value) || old.kind === 'path' || stepValueNames(now.value).length === 0) return false
  return plainValue(old) === '' || ISSUED.test(old.name)
}

/** A query of GraphQL and the elements of XML belong to the page, although they are sent as one value. */
function isRewritten([old, now]: [Field, Field]): boolean {
  const [before, after] = [plainValue(old), plainValue(now)]
  if (/(?:^|\.)sha256Hash$/.test(old.name)) return before !== after
  const words = (text: string, pattern: RegExp): string =>
    [
      ...new Set(
        replaceVariables(text, '0')
          .replace(/"[^"]*"/g, '')
          .match(pattern),
      ),
    ].join()
  const pattern = GRAPHQL.test(after)
    ? /[A-Za-z_]\w*/g
    : after.trimStart().startsWith('<')
      ? /<[\w:.-]+/g
      : /[^&=]+(?==)/g
  return (old.kind === 'body' || GRAPHQL.test(after)) && words(before, pattern) !== words(after, pattern)
}

function valueNote(step: string, [old, now]: [Field, Field]): MergeNote {
  const shown = (field: Field): string => {
    const isSecret =
      (field.kind === 'header' && isSecretHeader(field.name)) || valueNamesIn(now.value).some(isPasswordValue)
    const text = isSecret ? MASK : maskNamed(field.name, plainValue(field))
    return `"${text.length > MAX_SHOWN ? `${text.slice(0, MAX_SHOWN).toWellFormed()}…` : text}"`
  }
  if (old.kind === 'body') return noteOf(msg('merge.otherText', { step }))
  const recorded = hasVariables(now.value) ? msg('merge.varying') : shown(now)
  const values = { step, name: old.name, value: shown(old), recorded }
  return noteOf(old.kind === 'path' ? msg('merge.otherId', values) : msg('merge.otherValue', values))
}

function checkChanges(adapted: Adapted, link: Link): Change<string[] | undefined> {
  const { name: step, checks, follow } = link.old.step
  const [before, after] = [expectedStatus(link.old.step), expectedStatus(link.now.step)]
  // The response of a step that follows redirects is that of a later request in the recording.
  if (adapted.workload.transport.follow && follow !== false && after?.startsWith('3') === true)
    return { details: [], otherValues: [], updated: () => checks }
  const hasOtherStatus = before !== undefined && after !== undefined && before !== after
  const failing = (checks ?? []).filter((check) => !check.startsWith('status ') && !stillHolds(adapted, link, check))
  const [proposed, own] = [failing.filter((one) => PROPOSED.test(one)), failing.filter((one) => !PROPOSED.test(one))]
  return {
    details: [
      ...(hasOtherStatus ? [noteOf(msg('merge.otherStatus', { step, status: after, former: before }))] : []),
      ...proposed.map((check) => noteOf(msg('merge.checkOutdated', { step, check }))),
    ],
    otherValues: own.map((check) => warningNote(msg('merge.ownCheckFails', { step, check }))),
    updated: (withValues) => {
      const kept = checks
        ?.filter((check) => !(withValues ? failing : proposed).includes(check))
        .map((check) => (hasOtherStatus && check === `status == ${before}` ? `status == ${after}` : check))
      if (!hasOtherStatus && proposed.length === 0) return kept
      return [...new Set([...kept!, ...(link.now.step.checks ?? []).filter((check) => !check.startsWith('status '))])]
    },
  }
}

function stillHolds({ responses, recordedNames, workload }: Adapted, { now: { step } }: Link, check: string): boolean {
  if (step.checks?.includes(check) === true) return true
  const filled = check.replace(EXPRESSIONS, (whole, inner: string) => {
    // The digits of a drawn text are missing if the text is.
    const names = [...recordedNames].filter(([name]) => namesBehind(`{{${name}}}`, workload.draw).has(inner))
    const texts = names.flatMap(([name, recorded]) =>
      name === inner || / contains /.test(check) ? (responses?.textOf(recorded) ?? []) : [],
    )
    const text = texts.length === 1 ? texts[0] : null
    // A page may escape other characters.
    return text != null && /^[\p{L}\d .-]+$/u.test(text) ? text : whole
  })
  if (hasVariables(filled)) return true
  const known = responses?.holds(step.name, filled) ?? null
  if (known !== null) return known
  const target = /^header location contains "(\/.*)"$/.exec(check)?.[1]
  if (target === undefined) return true
  const targets = (step.checks ?? []).filter((one) => one.startsWith('header location contains "/'))
  const redirects = expectedStatus(step)?.startsWith('3') !== false
  return redirects && (targets.length === 0 || targets.some((one) => one.includes(target)))
}
