import { visibleLines } from '../../../shared/control-characters.ts'
import { answerText } from '../../../shared/results/model-answer.ts'
import { recordedText } from '../../../shared/task/thresholds/own-metrics.ts'
import type { TryStep } from '../../../shared/contract/contract.ts'
import type { TryEvent } from '../../../shared/contract/try-event.ts'
import { translateField } from '../../../shared/locales/translate.ts'
import { texts, type Language } from '../../../shared/messages/message.ts'
import { maskBody, maskHead, maskHeader, maskResponseBody } from '../../../shared/task/masking.ts'
import { visible, type painter } from './terminal.ts'
import { encodedLinkIn } from '../../../shared/task/steps/followed-links.ts'
import { requestLine } from '../../../shared/task/protocol.ts'

/** Writes requests and responses for people, with `>` before what is sent and `<` before what is received. */

export interface TryStyle {
  language: Language
  paint: ReturnType<typeof painter>
  /** Show all of a body that was kept, not only its start. */
  isFull: boolean
  /** Do not mask headers and fields because of their names. */
  showsTokens: boolean
}

const WORDS = {
  setup: { en: 'Setup', 'zh-CN': '准备' },
  iteration: { en: 'Iteration', 'zh-CN': '迭代' },
  branch: { en: 'another branch', 'zh-CN': '另一个分支' },
  teardown: { en: 'Teardown', 'zh-CN': '清理' },
  found: { en: 'found', 'zh-CN': '实际为' },
  binary: { en: 'binary data', 'zh-CN': '二进制数据' },
  more: { en: '… (--full shows up to 64 KiB)', 'zh-CN': '…（--full 最多显示 64 KiB）' },
  pageText: {
    en: '(text of the HTML page; --full shows its source)',
    'zh-CN': '（HTML 页面的文本；--full 显示其源码）',
  },
  recorded: { en: 'metric', 'zh-CN': '指标' },
  pageError: { en: 'The page says', 'zh-CN': '页面提示' },
  skipped: { en: 'skipped by its code', 'zh-CN': '已被代码跳过' },
  retry: { en: 'Refused; sent again after', 'zh-CN': '被拒绝；重发前等待' },
  noResponse: { en: 'no response', 'zh-CN': '无响应' },
  passed: { en: 'PASSED', 'zh-CN': '通过' },
  partly: { en: 'PASSED, except for the steps that were not reached', 'zh-CN': '通过（未执行到的步骤除外）' },
  failed: { en: 'FAILED', 'zh-CN': '未通过' },
}

const SHOWN_CHARACTERS = 1000
const SHOWN_LINES = 15

export function eventLines(event: TryEvent, style: TryStyle): string[] {
  const { language, paint } = style
  switch (event.type) {
    case 'stage':
      if (event.iteration !== undefined)
        return ['', paint('bold', `${WORDS.iteration[language]} ${event.iteration} (${WORDS.branch[language]})`)]
      return ['', paint('bold', [WORDS[event.stage][language], event.scenario].filter(Boolean).join(': '))]
    case 'request':
      return ['', ...stepLines(style.showsTokens ? event.step : masked(event.step), style)]
    case 'check':
      return [`  ${marked(event.ok, event.name, style)}`]
    case 'message':
      return prefixed(event.isSent ? '>' : '<', bodyLines(style.showsTokens ? event.text : maskBody(event.text), style))
    case 'note':
      return ['', visibleLines(translateField(language, texts({ message: event.message }), 'message'))]
    case 'error':
      return ['', marked(false, translateField(language, texts({ message: event.message }), 'message'), style)]
  }
}

export function resultLine(hasPassed: boolean, isComplete: boolean, style: TryStyle): string {
  return marked(hasPassed, WORDS[!hasPassed ? 'failed' : isComplete ? 'passed' : 'partly'][style.language], style)
}

function stepLines(step: TryStep, style: TryStyle): string[] {
  const { name, ok, sent, head, body, page, timings, extracted, checks, error } = step
  const { language } = style
  const status = step.grpcStatus === undefined ? step.status : `gRPC ${step.grpcStatus}`
  const answer = step.answer && answerText(step.answer)
  const title = [name || requestLine(step), status, `${timings.totalMs.toFixed(1)} ms`, answer]
    .filter(Boolean)
    .join('  ')
  const withBody = (lines: string[], text: string): string[] =>
    text === '' ? lines : [...lines, ...(lines.length === 0 ? [] : ['']), ...bodyLines(text, style)]
  const binary = (bytes: number): string => `(${WORDS.binary[language]}, ${bytes} B)`
  const request = [requestLine(step), ...(sent?.headers ?? []).map((field) => field.join(': '))]
  const response = head.split('\r\n').filter(Boolean)
  const received =
    page !== undefined && page.text !== '' && !ok && !style.isFull
      ? [...response, '', WORDS.pageText[language], ...bodyLines(page.text, style)]
      : withBody(response, body.includes('\0') ? binary(step.bodyBytes) : body)
  const results = [
    ...codeLines(step, style),
    ...(step.retryInMs === undefined ? [] : [`${WORDS.retry[language]} ${step.retryInMs} ms`]),
    ...(page?.errors ?? []).map((text) => visible(`${WORDS.pageError[language]}: ${text}`)),
    ...Object.entries(extracted).map(([key, value]) => visible(`${key} = ${bodyLines(value, style).join(' ')}`)),
    ...(step.recorded ?? []).map((one) => visible(`${WORDS.recorded[language]} ${recordedText(one)}`)),
    ...checks.map((check) => {
      const actual = translateField(language, check, 'actual')
      const found = check.isTest ? `: ${actual}` : ` (${WORDS.found[language]}: ${actual})`
      return marked(check.ok, check.expression + (check.ok ? '' : found), style)
    }),
    ...encodedLinkIn(step)
      .flatMap((one) => [translateField(language, one, 'message'), translateField(language, one, 'hint')])
      .map(visible),
    ...(error === null ? [] : [marked(false, translateField(language, error, 'message'), style)]),
  ]
  // It has no request, or its code has skipped that or failed before it.
  if (
    (step.code?.isOfFlow ?? step.code?.isSkipped ?? step.code?.thrownAt) !== undefined &&
    sent === undefined &&
    step.status === null
  )
    return [
      marked(
        ok,
        step.code?.isSkipped && !step.code.isPlaceholder ? `${name}  ${WORDS.skipped[language]}` : name,
        style,
      ),
      ...results.map((line) => `  ${line}`),
    ]
  return [
    marked(ok, title, style),
    ...prefixed(
      '>',
      withBody(request, sent?.binaryBytes === undefined ? (sent?.body ?? '') : binary(sent.binaryBytes)),
    ),
    ...prefixed('<', received),
    ...results.map((line) => `  ${line}`),
  ]
}

/** The requests and the log of a step's code. */
function codeLines({ code }: TryStep, style: TryStyle): string[] {
  const { language, paint } = style
  const requests = (code?.requests ?? []).map(({ method, url, status, totalMs }) =>
    visible(`pm.sendRequest: ${method} ${url}  ${status ?? WORDS.noResponse[language]}  ${totalMs.toFixed(1)} ms`),
  )
  const log = (code?.log ?? []).flatMap(({ level, text }) =>
    bodyLines(text, style).map((line) => `${paint('dim', level === 'info' ? 'log:' : `${level}:`)} ${visible(line)}`),
  )
  return [...requests, ...log]
}

function masked(step: TryStep): TryStep {
  const { sent, head, body, checks } = step
  const shown = {
    ...step,
    head: maskHead(head, Infinity),
    body: maskResponseBody(body),
    checks: checks.map((check) => ({ ...check, actual: maskResponseBody(check.actual) })),
  }
  if (sent === undefined) return shown
  const headers = sent.headers.map(([name, value]): [string, string] => [name, maskHeader(name, value)])
  return { ...shown, sent: { ...sent, headers, body: maskBody(sent.body) } }
}

function bodyLines(text: string, { isFull, language }: TryStyle): string[] {
  const lines = text.trimEnd().split(/\r?\n/)
  if (isFull || (text.length <= SHOWN_CHARACTERS && lines.length <= SHOWN_LINES)) return lines
  return [...text.slice(0, SHOWN_CHARACTERS).split(/\r?\n/).slice(0, SHOWN_LINES), WORDS.more[language]]
}

function prefixed(sign: string, lines: readonly string[]): string[] {
  return lines.map((line) => `  ${sign} ${visible(line.replaceAll('\t', '  '))}`.trimEnd())
}

function marked(ok: boolean, text: string, { paint }: TryStyle): string {
  return `${ok ? paint('green', '✓') : paint('red', '✕')} ${visible(text.replace(/[\r\n\t]+/g, ' '))}`
}
