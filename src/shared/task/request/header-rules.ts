import { msg } from '../../messages/en/request.ts'
import type { Text } from '../../messages/message.ts'
import { show } from '../../suggest.ts'

/** Why a header cannot be sent, and how to correct it. */
export interface HeaderRefusal {
  message: Text
  hint: Text
}

/** Headers that the transport sets itself. Set by hand, they would break the framing or contradict the transport. */
const SET_BY_TRANSPORT: Record<string, Text> = {
  'content-length': msg('header.contentLength'),
  'transfer-encoding': msg('header.transferEncoding'),
  connection: msg('header.connection'),
  'keep-alive': msg('header.keepAlive'),
  'proxy-connection': msg('header.proxyConnection'),
  upgrade: msg('header.http2'),
  'http2-settings': msg('header.http2'),
  expect: msg('header.expect'),
  te: msg('hint.remove'),
  trailer: msg('hint.remove'),
}

export function headerNameProblem(name: string): HeaderRefusal | null {
  if (name === '') return { message: msg('header.nameMissing'), hint: msg('header.example') }
  if (/\s/.test(name))
    return {
      message: msg('header.nameSpaces', { name: show(name) }),
      hint: msg('hint.didYouMeanValue', { value: show(name.trim().replace(/\s+/g, '-')) }),
    }
  const bad = /[^!#$%&'*+.^_`|~0-9a-z-]/i.exec(name)
  if (bad !== null)
    return {
      message: msg('header.nameCharacter', { character: show(bad[0]), name: show(name) }),
      hint: msg('header.nameLetters'),
    }
  const own = Object.hasOwn(SET_BY_TRANSPORT, name.toLowerCase()) ? SET_BY_TRANSPORT[name.toLowerCase()] : undefined
  return own === undefined ? null : { message: msg('header.reserved', { name }), hint: own }
}

export function headerValueProblem(value: string): HeaderRefusal | null {
  if (/[\r\n]/.test(value)) return { message: msg('header.lineBreak'), hint: msg('header.removeLineBreak') }
  if (/[\u0000-\u0008\u000a-\u001f\u007f]/.test(value))
    return { message: msg('header.controlCharacter'), hint: msg('hint.removeThem') }
  return value.isWellFormed() ? null : { message: msg('header.surrogate'), hint: msg('header.pasteAgain') }
}

/** Whether the transport sets this header itself. Importers leave such headers out. */
export function isSetByTransport(name: string): boolean {
  return Object.hasOwn(SET_BY_TRANSPORT, name.toLowerCase())
}
