import { msg } from '../../../messages/en/request.ts'
import { show } from '../../../suggest.ts'
import { formatExpectation, parseExpectation } from '../../expressions/expect.ts'
import { hasVariables } from '../../expressions/template-text.ts'
import { replaceVariables } from '../../masking.ts'
import { MAX_BODY_BYTES } from './body-schema.ts'
import { field, refuseAs, type Refuse } from './task-fields.ts'

/** Reads the texts and bytes that a request sends, and what it expects. */

export const TOO_LARGE = msg('body.sendSmaller')
export const BASE64_META = { type: 'string', contentEncoding: 'base64', pattern: '^[A-Za-z0-9+/\\s]*={0,2}\\s*$' }

export const sentShape = {
  send: field(readText('send'), {
    type: 'string',
    description:
      'With ws:// and tcp://: text that an iteration sends, as UTF-8. Without it, an iteration only opens a connection.',
  }).optional(),
  sendBase64: field(readBase64('sendBase64'), {
    type: 'string',
    pattern: '^[A-Za-z0-9+/\\s]*={0,2}\\s*$|\\{\\{',
    description: 'Instead of send: bytes as base64. Over a WebSocket, they are sent as a binary message.',
  }).optional(),
  sendHex: field(readHex, {
    type: 'string',
    pattern: '^(0[xX])?[0-9A-Fa-f\\s:]*$|\\{\\{',
    description: 'Instead of send: bytes in hexadecimal, with two digits for each.',
    examples: ['0d0a'],
  }).optional(),
}

export function readText(name: 'body' | 'send') {
  const what = name === 'body' ? msg('body.body') : msg('body.sent')
  return (value: unknown, refuse: Refuse): string | undefined => {
    if (typeof value !== 'string')
      return refuse(msg('field.notText', { name: what, value: show(value) }), msg('body.jsonExample', { name }))
    if (!value.isWellFormed()) return refuse(msg('body.surrogate', { name: what }), msg('body.useBase64', { name }))
    return new TextEncoder().encode(value).length > MAX_BODY_BYTES
      ? refuse(msg('body.tooLarge', { name: what }), TOO_LARGE)
      : value
  }
}

export function readBase64(name: string) {
  return (value: unknown, refuse: Refuse): string | undefined => {
    if (name === 'sendBase64' && isTemplateOf(/^[A-Za-z0-9+/=\s]*$/, value)) return value
    const text = typeof value === 'string' ? value.replace(/\s+/g, '') : ''
    if (typeof value !== 'string' || text.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(text))
      return refuse(msg('base64.fieldInvalid', { name }), msg('base64.encode'))
    return text.length * 0.75 > MAX_BODY_BYTES
      ? refuse(
          msg('body.tooLarge', {
            name:
              name === 'bodyBase64'
                ? msg('body.body')
                : name === 'descriptor'
                  ? msg('body.descriptor')
                  : msg('body.sent'),
          }),
          TOO_LARGE,
        )
      : text
  }
}

/** Normalizes hexadecimal text: `0D 0a` and `0d:0a` become `0d0a`. */
function readHex(value: unknown, refuse: Refuse): string | undefined {
  if (isTemplateOf(/^(?:0x)?[\da-f\s:]*$/i, value)) return value
  const text = typeof value === 'string' ? value.replace(/[\s:]+|^0x/gi, '').toLowerCase() : ''
  if (typeof value !== 'string' || text.length % 2 !== 0 || !/^[0-9a-f]*$/.test(text))
    return refuse(msg('body.hexInvalid'), msg('body.hexExample'))
  return text.length / 2 > MAX_BODY_BYTES ? refuse(msg('body.sentTooLarge'), TOO_LARGE) : text
}

export function readExpect(value: unknown, refuse: Refuse): string | undefined {
  if (typeof value !== 'string') return refuse(msg('expect.notText'), msg('expect.quotedExample'))
  const parsed = parseExpectation(value)
  return parsed.ok ? formatExpectation(parsed.expectation) : refuseAs(refuse, parsed.problem)
}

/** Whether the text has variables, and only these characters around them. The run checks the rest, with the values. */
function isTemplateOf(characters: RegExp, value: unknown): value is string {
  if (typeof value !== 'string' || value.length > MAX_BODY_BYTES || !hasVariables(value)) return false
  return characters.test(replaceVariables(value, ''))
}
