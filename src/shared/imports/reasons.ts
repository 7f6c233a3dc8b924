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
  'at-random': 'warning',
  auth: 'warning',
  'auth-for-all': 'warning',
  'auth-kind': 'warning',
  'auth-value': 'warning',
  automatic: 'note',
  'aws-scope': 'warning',
  'base-path': 'advice',
  'body-file': 'write',
  browser: 'note',
  'browser-cookies': 'warning',
  certificate: 'warning',
  check: 'verdict',
  'choose-data': 'note',
  'choose-file': 'write',
  code: 'write',
  condition: 'write',
  conditional: 'note',
  'connect-timeout': 'note',
  'curl-config': 'write',
  'dangling-ref': 'warning',
  'data-file': 'note',
  deprecated: 'note',
  disabled: 'note',
  dynamic: 'warning',
  'ensure-ignored': 'note',
  executor: 'warning',
  expansion: 'write',
  'expect-ignored': 'advice',
  'external-ref': 'warning',
  extraction: 'write',
  'fewer-rounds': 'warning',
  file: 'warning',
  'file-part': 'write',
  'first-element': 'warning',
  'fixed-ids': 'write',
  fraction: 'note',
  'further-certificates': 'warning',
  glob: 'warning',
  'host-value': 'warning',
  jar: 'note',
  'k6-inner': 'note',
  'k6-script': 'verdict',
  'later-value': 'note',
  'load-unknown': 'verdict',
  local: 'note',
  'log-line': 'note',
  'log-method': 'warning',
  'made-up': 'warning',
  'made-up-id': 'warning',
  metric: 'verdict',
  network: 'warning',
  'no-body': 'write',
  'no-header': 'note',
  'no-host': 'warning',
  'no-property': 'warning',
  'no-request': 'note',
  'no-sample': 'write',
  'no-target': 'warning',
  'not-http': 'warning',
  'not-proxied': 'note',
  'not-selected': 'note',
  'not-strict': 'note',
  'number-unknown': 'warning',
  'once-per-iteration': 'warning',
  'one-by-one': 'warning',
  'one-scenario': 'warning',
  'only-some': 'warning',
  optional: 'note',
  'other-host': 'advice',
  'other-script': 'verdict',
  outdated: 'warning',
  output: 'note',
  'outside-config': 'advice',
  overridden: 'note',
  'parameter-place': 'warning',
  password: 'warning',
  'pause-unknown': 'warning',
  'placeholder-file': 'warning',
  'plan-beside': 'verdict',
  preflight: 'note',
  'processor-built-in': 'warning',
  'processor-elsewhere': 'warning',
  'processor-function': 'advice',
  'processor-metric': 'advice',
  'processor-package': 'warning',
  'processor-syntax': 'warning',
  'processor-unknown': 'advice',
  'processor-unreadable': 'warning',
  'processor-variable': 'warning',
  proxied: 'note',
  'ramping-users': 'warning',
  refused: 'warning',
  removed: 'note',
  retry: 'note',
  'rows-saved': 'advice',
  script: 'write',
  'second-auth': 'warning',
  socks: 'write',
  static: 'note',
  'status-checked': 'advice',
  'step-threshold': 'verdict',
  submetric: 'verdict',
  tail: 'note',
  'too-many': 'warning',
  tunnel: 'note',
  unanswered: 'warning',
  'unix-socket': 'write',
  unknown: 'warning',
  'unread-setting': 'warning',
  unreadable: 'warning',
  unsupported: 'warning',
  upgrade: 'warning',
  value: 'warning',
  webhook: 'note',
  websocket: 'warning',
  'whole-run': 'verdict',

  // Of the chains of an OpenAPI document.
  elsewhere: 'note',
  'ends-record': 'note',
  failed: 'note',
  'left-behind': 'warning',
  'list-grown': 'warning',
  'needs-failed': 'note',
  'no-id': 'note',
  'no-room': 'note',
  'not-own': 'note',
  'of-session': 'note',
  'other-server': 'note',
  untried: 'note',

  // Of collections.
  'as-written': 'note',
  'auth-challenge': 'warning',
  'auth-gone': 'note',
  'aws-query': 'warning',
  'certificate-unusable': 'warning',
  'empty-secret': 'warning',
  'environment-open': 'advice',
  'file-variables': 'warning',
  'host-fails': 'warning',
  'http-version': 'warning',
  interactive: 'advice',
  'json-comments': 'warning',
  'json-in-quotes': 'advice',
  'key-omitted': 'warning',
  'list-value': 'warning',
  'machine-name': 'warning',
  'missing-api': 'verdict',
  'no-collection': 'warning',
  'no-file': 'note',
  'no-reference': 'warning',
  'no-such-variable': 'note',
  'no-upload': 'warning',
  'no-url': 'warning',
  'no-value': 'warning',
  'not-in-postman': 'note',
  'not-understood': 'warning',
  'number-shortened': 'advice',
  'one-timeout': 'warning',
  'over-environment': 'warning',
  package: 'verdict',
  'passphrase-omitted': 'warning',
  'perhaps-set': 'note',
  prompt: 'note',
  redefined: 'warning',
  'same-name': 'warning',
  'secret-as-written': 'warning',
  'secret-shown': 'advice',
  'stored-cookies': 'advice',
  'tools-differ': 'warning',
  'unknown-host': 'warning',
  'upload-type': 'warning',

  // Of JMeter plans.
  'after-error': 'warning',
  'all-disabled': 'write',
  'at-once': 'warning',
  cache: 'advice',
  charset: 'write',
  'computed-setting': 'warning',
  'computed-upload': 'write',
  'cookie-header': 'advice',
  counter: 'warning',
  'default-property': 'note',
  'default-timeout': 'advice',
  dummy: 'warning',
  'empty-line': 'warning',
  'end-of-file': 'warning',
  endless: 'warning',
  'file-filter': 'warning',
  'first-bytes': 'warning',
  'first-file': 'write',
  'fresh-cookies': 'warning',
  'in-order': 'warning',
  'in-turn': 'warning',
  'invalid-in-url': 'advice',
  'json-lists': 'warning',
  'late-users': 'warning',
  'least-rate': 'warning',
  'long-pause': 'warning',
  'lost-property': 'warning',
  'nameless-header': 'warning',
  'no-module': 'warning',
  'no-number': 'advice',
  'no-schedule': 'warning',
  'no-users': 'note',
  'ntlm-domain': 'advice',
  'number-format': 'write',
  'one-jar': 'warning',
  'one-row': 'advice',
  'one-schedule': 'warning',
  'only-request': 'warning',
  'open-property': 'warning',
  'own-counter': 'warning',
  'own-rows': 'warning',
  'page-files': 'warning',
  'pause-spread': 'advice',
  'request-headers': 'warning',
  'row-per-iteration': 'warning',
  'rows-drawn': 'advice',
  'script-file': 'write',
  'several-servers': 'write',
  'short-row': 'warning',
  'side-script': 'warning',
  'skips-values': 'warning',
  'sync-timer': 'warning',
  'taken-as-unset': 'advice',
  'tcp-code': 'write',
  'text-condition': 'note',
  'too-many-groups': 'write',
  unchecked: 'verdict',
  'unchecked-script': 'verdict',
  'unended-loop': 'warning',
  'unset-in-url': 'advice',
  untranslated: 'write',
  'variable-host': 'warning',
  'whole-child': 'warning',
  'written-file': 'warning',
}

/**
 * Reasons that only the imports of earlier releases have saved. Such a task still lacks what the mark names, although
 * today's import would not. Those that are not listed are warnings. All have the text of `outdated`.
 */
const FORMER: Record<string, Exclude<ReasonKind, 'warning'>> = {
  'disabled-field': 'note',
  'saved-answers': 'note',
  'ends-iteration': 'note',
  environment: 'note',
  'at-most': 'advice',
  'last-value': 'write',
  'next-loop': 'advice',
  'of-left-out': 'note',
  'other-group': 'write',
}

/** These only say that their `name` in `env` has no value. */
const ASK_FOR_VALUE: readonly Reason[] = [
  'as-written',
  'default-property',
  'empty-secret',
  'host-fails',
  'key-omitted',
  'no-property',
  'no-value',
  'passphrase-omitted',
  'secret-as-written',
]

/** These say that a made-up server stands for one that the file does not name. */
const ASK_FOR_SERVER: readonly Reason[] = ['host-value', 'no-host', 'unknown-host', 'variable-host']

/** The parts of a load that a flag can replace. */
export type LoadPart = 'users' | 'rate' | 'length' | 'ramp'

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
