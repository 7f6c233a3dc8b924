import type { imports } from '../messages/en/imports.ts'
import type { MessageData } from '../messages/message.ts'
import type { Gap } from '../task/import-record.ts'

/** Why an import leaves something out, and what each reason means for a run. */

type Suffix<Key> = Key extends `imports.skipped.${infer Rest}` ? Rest : never
/** The end of the key of a message `imports.skipped.…`. */
export type Reason = Suffix<keyof typeof imports>

/**
 * - `write` and `verdict`: a {@link Gap}, which refuses the run.
 * - `warning`: the load differs from that of the file. Each run says so, and its headline is amber.
 * - `advice`: the load is that of the file, but perhaps not what the user wants. Each run says so.
 * - `note`: nothing differs, or the user has asked for it. Only the import lists it.
 *
 * An importer can make a gap of any single item, such as a missing file in a request that writes.
 */
export type ReasonKind = Gap | 'warning' | 'advice' | 'note'

const KINDS: Record<Reason, ReasonKind> = {
  // Of several formats, and of those that have no list below.
  abort: 'warning',
  'all-phases': 'warning',
  auth: 'warning',
  'auth-for-all': 'warning',
  'auth-kind': 'warning',
  'auth-value': 'warning',
  automatic: 'advice',
  'aws-scope': 'warning',
  'base-path': 'warning',
  'body-file': 'warning',
  browser: 'advice',
  'browser-cookies': 'warning',
  certificate: 'warning',
  check: 'verdict',
  'choose-data': 'warning',
  'choose-file': 'warning',
  code: 'warning',
  compressed: 'warning',
  condition: 'warning',
  conditional: 'advice',
  'connect-timeout': 'advice',
  'dangling-ref': 'warning',
  'data-file': 'warning',
  deprecated: 'note',
  disabled: 'note',
  dynamic: 'warning',
  'ensure-ignored': 'advice',
  executor: 'warning',
  expansion: 'warning',
  'expect-ignored': 'advice',
  'external-ref': 'warning',
  extraction: 'warning',
  'fewer-rounds': 'warning',
  file: 'warning',
  'file-part': 'warning',
  'first-element': 'warning',
  'fixed-ids': 'write',
  fraction: 'warning',
  'further-certificates': 'warning',
  glob: 'warning',
  'host-value': 'warning',
  jar: 'advice',
  'k6-inner': 'advice',
  'k6-script': 'warning',
  'last-pause': 'warning',
  'later-value': 'warning',
  local: 'advice',
  'log-line': 'warning',
  'log-method': 'warning',
  'made-up': 'warning',
  'made-up-id': 'warning',
  metric: 'warning',
  network: 'warning',
  'no-body': 'warning',
  'no-header': 'advice',
  'no-host': 'warning',
  'no-property': 'warning',
  'no-request': 'advice',
  'no-sample': 'write',
  'no-target': 'warning',
  'not-http': 'warning',
  'not-proxied': 'advice',
  'not-selected': 'note',
  'not-strict': 'advice',
  'number-unknown': 'warning',
  'of-iterations': 'warning',
  'once-per-iteration': 'warning',
  'one-by-one': 'warning',
  'one-scenario': 'warning',
  'only-some': 'warning',
  optional: 'note',
  'other-host': 'advice',
  'other-script': 'warning',
  outdated: 'warning',
  output: 'advice',
  'outside-config': 'warning',
  overridden: 'note',
  'parameter-place': 'warning',
  password: 'warning',
  'pause-unknown': 'warning',
  'placeholder-file': 'warning',
  'plan-beside': 'warning',
  preflight: 'advice',
  'processor-built-in': 'warning',
  'processor-elsewhere': 'warning',
  'processor-function': 'warning',
  'processor-metric': 'advice',
  'processor-package': 'warning',
  'processor-syntax': 'warning',
  'processor-unknown': 'warning',
  'processor-unreadable': 'warning',
  'processor-variable': 'warning',
  proxied: 'advice',
  'ramping-users': 'warning',
  refused: 'warning',
  removed: 'advice',
  retry: 'warning',
  'rows-saved': 'advice',
  script: 'warning',
  'second-auth': 'warning',
  socks: 'warning',
  static: 'advice',
  'status-checked': 'advice',
  'step-threshold': 'warning',
  submetric: 'warning',
  tail: 'advice',
  'too-many': 'warning',
  tunnel: 'advice',
  unanswered: 'warning',
  unknown: 'warning',
  'unread-setting': 'warning',
  unreadable: 'warning',
  unsupported: 'warning',
  value: 'warning',
  webhook: 'note',
  websocket: 'warning',
  'whole-run': 'warning',

  // Of collections.
  'as-written': 'advice',
  'auth-challenge': 'warning',
  'auth-gone': 'warning',
  'aws-query': 'warning',
  'certificate-unusable': 'warning',
  'disabled-field': 'note',
  'empty-secret': 'warning',
  'ends-iteration': 'warning',
  environment: 'advice',
  'environment-open': 'warning',
  'file-variables': 'warning',
  'http-version': 'warning',
  interactive: 'warning',
  'json-comments': 'warning',
  'key-omitted': 'warning',
  'list-value': 'warning',
  'machine-name': 'warning',
  'missing-api': 'warning',
  'no-collection': 'warning',
  'no-file': 'warning',
  'no-reference': 'warning',
  'no-value': 'warning',
  'not-in-postman': 'note',
  'not-understood': 'warning',
  'null-in-data': 'warning',
  'number-as-written': 'warning',
  'number-shortened': 'warning',
  'object-in-data': 'warning',
  'one-timeout': 'warning',
  'over-environment': 'warning',
  'passphrase-omitted': 'warning',
  'path-value': 'warning',
  'perhaps-set': 'warning',
  prompt: 'warning',
  redefined: 'warning',
  'same-name': 'warning',
  'saved-answers': 'note',
  'secret-as-written': 'warning',
  'secret-shown': 'advice',
  'stored-cookies': 'advice',
  'tools-differ': 'warning',
  'unknown-host': 'warning',
  'upload-type': 'warning',

  // Of JMeter plans.
  'after-error': 'warning',
  'all-disabled': 'warning',
  'at-most': 'advice',
  'at-once': 'warning',
  'at-random': 'warning',
  'breaks-thread': 'warning',
  cache: 'warning',
  charset: 'warning',
  'computed-setting': 'warning',
  'computed-upload': 'warning',
  'cookie-header': 'advice',
  counter: 'warning',
  'default-property': 'note',
  'default-timeout': 'advice',
  'empty-line': 'warning',
  'end-of-file': 'warning',
  endless: 'warning',
  'every-iteration': 'warning',
  'every-nth': 'warning',
  'file-filter': 'warning',
  'first-bytes': 'warning',
  'first-file': 'warning',
  'fresh-cookies': 'warning',
  'in-order': 'warning',
  'in-turn': 'warning',
  'json-lists': 'warning',
  'large-data': 'warning',
  'last-value': 'warning',
  'late-users': 'warning',
  'least-rate': 'warning',
  'long-pause': 'warning',
  'lost-property': 'warning',
  'next-loop': 'advice',
  'no-module': 'warning',
  'no-number': 'warning',
  'no-schedule': 'warning',
  'no-users': 'note',
  'not-encoded': 'warning',
  'ntlm-domain': 'warning',
  'number-format': 'warning',
  'of-left-out': 'warning',
  'one-jar': 'warning',
  'one-schedule': 'warning',
  'only-request': 'warning',
  'open-property': 'warning',
  'other-group': 'warning',
  'own-counter': 'warning',
  'own-rows': 'warning',
  'page-files': 'warning',
  'pause-spread': 'advice',
  'plain-setup': 'warning',
  'request-headers': 'warning',
  'row-per-iteration': 'warning',
  'rows-drawn': 'advice',
  'setup-each': 'warning',
  'setup-once': 'warning',
  'setup-pauses': 'warning',
  'several-servers': 'warning',
  'short-row': 'warning',
  'skips-values': 'warning',
  'sync-timer': 'warning',
  'taken-as-unset': 'warning',
  'text-condition': 'note',
  'too-many-groups': 'warning',
  unchecked: 'verdict',
  'unchecked-script': 'verdict',
  undefined: 'warning',
  'unended-loop': 'warning',
  untranslated: 'warning',
  'variable-host': 'warning',
  'whole-child': 'warning',
  'written-file': 'warning',
}

/**
 * Reasons that only the imports of earlier releases have saved. Such a task still lacks what the mark names, although
 * today's import would not. Those that are not listed are warnings. All have the text of `outdated`.
 */
const FORMER: Record<string, Exclude<ReasonKind, 'warning'>> = {}

/** These only say that their `name` in `env` has no value. */
const ASK_FOR_VALUE: readonly Reason[] = [
  'as-written',
  'default-property',
  'empty-secret',
  'key-omitted',
  'no-property',
  'no-value',
  'passphrase-omitted',
  'secret-as-written',
]

/** These say that a made-up server stands for one that the file does not name. */
const ASK_FOR_SERVER: readonly Reason[] = ['host-value', 'no-host', 'unknown-host', 'variable-host']

export const REASON_PREFIX = 'imports.skipped.'

export function isReason(why: string): why is Reason {
  return Object.hasOwn(KINDS, why)
}

export function kindOfReason(why: string): ReasonKind {
  return isReason(why) ? KINDS[why] : Object.hasOwn(FORMER, why) ? FORMER[why]! : 'warning'
}

export function gapOfReason(why: string): Gap | undefined {
  const kind = kindOfReason(why)
  return kind === 'write' || kind === 'verdict' ? kind : undefined
}

export function reasonOf({ key }: MessageData): string {
  return key.slice(REASON_PREFIX.length)
}

export function hasReason(sentence: MessageData, ...reasons: readonly Reason[]): boolean {
  return reasons.some((one) => sentence.key === REASON_PREFIX + one)
}

export function asksForValue(sentence: MessageData): boolean {
  return hasReason(sentence, ...ASK_FOR_VALUE)
}

export function asksForServer(sentence: MessageData): boolean {
  return hasReason(sentence, ...ASK_FOR_SERVER)
}
