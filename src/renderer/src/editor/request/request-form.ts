import type { ResponseSource } from '../../../../shared/task/expressions/expect.ts'
import { isSecureUrl, protocolOf, SCHEMES, type Protocol } from '../../../../shared/task/protocol.ts'
import type { RequestSpec } from '../../../../shared/task/task.ts'
import { filled } from '../fields/filled.ts'
import { pairsOf, type Pair } from '../fields/pairs.ts'
import { defined } from '../../../../shared/records.ts'
import { heartbeatForm, heartbeatInput, type HeartbeatForm, type SendAs } from './heartbeat-form.ts'
import { holdInput, type HoldForm } from './hold-form.ts'
import { socketIoForm, socketIoInput, type SocketIoForm } from './socket-io-form.ts'
import { addressOf, protocolOfForm, type FormAddress } from './request-protocol.ts'

/** One request as typed. Fields of the protocols that are not selected are kept, but not sent to the parser. */
export interface RequestForm extends FormAddress, HoldForm {
  method: string
  headers: Pair[]
  bodyKind: BodyKind
  body: string
  /** Content of a file. */
  bodyBase64: string | null
  /** A large file on the disk. It is sent unless another file is chosen. */
  upload?: RequestSpec['upload']
  /** A path with columns of a data file. It is used if no file is chosen. */
  bodyFile?: string | undefined
  form: Pair[]
  parts: PartRow[]
  /** For WebSocket and TCP. */
  send: string
  /** If true, an empty `send` is sent as an empty message. If false, the iteration then only opens a connection. */
  sendsEmpty?: boolean
  sendAs: SendAs
  /** Text areas only produce LF, but many TCP protocols need CRLF. */
  lineEnds: 'lf' | 'crlf'
  expect: string
  socketio: SocketIoForm
  /** The WebSocket is closed after the step. */
  close?: boolean | undefined
  heartbeat?: HeartbeatForm
  /** HTTP only: the response is read as a stream. */
  stream: '' | 'sse' | 'chunks'
  /** The gRPC message, as JSON. */
  message: string
  messagePause?: string | undefined
  /** Name of the .proto file that `descriptor` was built from. If both are empty, server reflection is used. */
  proto: string
  descriptor: string
}

export type BodyKind = 'text' | 'form' | 'multipart' | 'file'

/** A part of a multipart form: a text, or the content of a file. */
export interface PartRow {
  name: string
  value: string
  base64: string | null
  upload?: RequestSpec['upload']
  /** Like `bodyFile`. */
  file?: string | undefined
  filename: string
  /** The part has `filename=""`, as browsers send it if no file is chosen. */
  hasEmptyFilename?: boolean
  contentType: string
}

export function requestForm(spec: RequestSpec): RequestForm {
  return {
    // The POST of a gRPC call is not the user's choice.
    method: protocolOf(spec.url) === 'grpc' ? 'GET' : spec.method,
    ...addressOf(spec),
    headers: pairsOf(spec.headers),
    bodyKind: bodyKindOf(spec),
    body: spec.body ?? '',
    bodyBase64: spec.bodyBase64 ?? null,
    upload: spec.upload,
    bodyFile: spec.bodyFile,
    form: pairsOf(spec.form),
    parts: (spec.multipart ?? []).map(
      ({ name, value = '', base64 = null, upload, file, filename, contentType = '' }) => ({
        name,
        value,
        base64,
        upload,
        file,
        filename: filename ?? '',
        hasEmptyFilename: filename === '',
        contentType,
      }),
    ),
    ...sentForm(spec),
    sendsEmpty: (spec.send ?? spec.sendHex ?? spec.sendBase64) === '',
    expect: spec.expect ?? '',
    socketio: socketIoForm(spec.socketio),
    close: spec.close,
    ...(spec.heartbeat && { heartbeat: heartbeatForm(spec.heartbeat) }),
    stream: spec.stream ?? '',
    hold: spec.hold,
    maxSilence: spec.maxSilence,
    message: spec.message ?? '',
    messagePause: spec.messagePause,
    proto: spec.proto ?? '',
    descriptor: spec.descriptor ?? '',
  }
}

function bodyKindOf(spec: RequestSpec): BodyKind {
  if (spec.form !== undefined) return 'form'
  if (spec.multipart !== undefined) return 'multipart'
  return (spec.bodyBase64 ?? spec.upload ?? spec.bodyFile) === undefined ? 'text' : 'file'
}

/** Returns the input for the parser: only the fields of the URL's protocol. */
export function requestInput(form: RequestForm): Record<string, unknown> {
  const { url, method } = form
  const headers = headersInput(form.headers)
  const expect = form.expect === '' ? {} : { expect: form.expect }
  const protocol = protocolOfForm(form)
  switch (protocol) {
    case 'http':
      return {
        method,
        url,
        headers,
        ...bodyOf(form),
        ...(form.stream === '' ? {} : { stream: form.stream, ...expect, ...holdInput(form) }),
      }
    case 'grpc':
      return {
        url,
        headers,
        ...filled({
          message: form.message,
          messagePause: form.messagePause ?? '',
          proto: form.descriptor === '' ? '' : form.proto,
          descriptor: form.descriptor,
        }),
        ...expect,
        ...holdInput(form),
      }
    case 'websocket':
      return {
        url,
        headers,
        ...(form.socketio.isOn ? { socketio: socketIoInput(form.socketio) } : sentOf(form)),
        ...expect,
        ...defined<object>({
          close: form.close,
          heartbeat: form.socketio.isOn ? undefined : heartbeatInput(form.heartbeat),
        }),
        ...holdInput(form),
      }
    case 'tcp':
      return { url, ...sentOf(form), ...expect }
    default:
      return protocol satisfies never
  }
}

/** The `hold` that is in use. Only streams, WebSockets and gRPC calls can have one. */
export function holdOf(form: RequestForm): string | undefined {
  const source = responseSource(form)
  return source === 'http' || source === 'tcp' ? undefined : form.hold
}

export function responseSource(form: RequestForm): ResponseSource {
  const protocol = protocolOfForm(form)
  return protocol === 'http' ? form.stream || protocol : protocol
}

function sentForm({ send, sendHex, sendBase64 }: RequestSpec): Pick<RequestForm, 'send' | 'sendAs' | 'lineEnds'> {
  if (sendHex !== undefined) return { send: sendHex, sendAs: 'hex', lineEnds: 'lf' }
  if (sendBase64 !== undefined) return { send: sendBase64, sendAs: 'base64', lineEnds: 'lf' }
  const text = send ?? ''
  const both = /\r\n/.test(text) && !/(^|[^\r])\n|\r(?!\n)/.test(text)
  return { send: both ? text.replaceAll('\r\n', '\n') : text, sendAs: 'text', lineEnds: both ? 'crlf' : 'lf' }
}

/** Returns the text with the selected line endings. */
export function sentText({ send, lineEnds }: Pick<RequestForm, 'send' | 'lineEnds'>): string {
  return lineEnds === 'crlf' ? send.replaceAll('\n', '\r\n') : send
}

function sentOf(form: RequestForm): { send?: string; sendHex?: string; sendBase64?: string } {
  if (form.send === '' && form.sendsEmpty !== true) return {}
  switch (form.sendAs) {
    case 'text':
      return { send: sentText(form) }
    case 'hex':
      return { sendHex: form.send }
    case 'base64':
      return { sendBase64: form.send }
  }
}

export function headersInput(rows: readonly Pair[]): RequestSpec['headers'] {
  return valuesByName(rows.map(({ name, value }) => ({ name: name.trim(), value })))
}

/** Collects repeated names into a list, so that the header or field is sent several times. */
function valuesByName(rows: readonly Pair[]): Record<string, string | string[]> {
  const values = new Map<string, string | string[]>()
  for (const { name, value } of rows) {
    if (name.trim() === '' && value.trim() === '') continue
    const former = values.get(name)
    values.set(name, former === undefined ? value : [former, value].flat())
  }
  return Object.fromEntries(values)
}

function bodyOf({
  bodyKind,
  body,
  bodyBase64,
  upload,
  bodyFile = '',
  form,
  parts,
}: RequestForm): Record<string, unknown> {
  switch (bodyKind) {
    case 'text':
      return body === '' ? {} : { body }
    case 'file':
      if (bodyBase64 !== null) return { bodyBase64 }
      return upload === undefined ? filled({ bodyFile }) : { upload }
    case 'form':
      return form.length === 0 ? {} : { form: valuesByName(form) }
    case 'multipart':
      return parts.length === 0 ? {} : { multipart: parts.map(partOf) }
  }
}

function partOf({
  name,
  value,
  base64,
  upload,
  file,
  filename,
  hasEmptyFilename,
  contentType,
}: PartRow): Record<string, unknown> {
  return {
    name,
    ...((upload ?? file) !== undefined ? defined<object>({ upload, file }) : base64 === null ? { value } : { base64 }),
    ...(hasEmptyFilename === true ? { filename } : {}),
    ...filled({ filename, contentType }),
  }
}

/** Selects a type of body. Form bodies set their own content type, so a JSON Content-Type header is removed. */
export function setBodyKind(form: RequestForm, kind: BodyKind): void {
  form.bodyKind = kind
  if (kind === 'form' || kind === 'multipart')
    form.headers = form.headers.filter(
      ({ name, value }) => !(/^\s*content-type\s*$/i.test(name) && /json/i.test(value)),
    )
}

/** Changes the scheme of a URL and keeps the host and TLS. Parts that the new protocol does not support are removed. */
export function withProtocol(url: string, protocol: Protocol): string {
  if (protocolOf(url) === protocol && url !== '') return url
  const scheme = SCHEMES[protocol][isSecureUrl(url) ? 1 : 0]
  const rest = url.replace(/^[a-z][a-z0-9+.-]*:\/\//i, '')
  if (rest === '') return protocol === 'http' ? '' : `${scheme}://`
  return `${scheme}://${protocol === 'tcp' ? rest.replace(/[/?#].*$/s, '') : rest}`
}

/** Returns the method in a gRPC URL, such as `shop.v1.Cart/Add`, or '' if there is none. */
export function calledMethod(url: string): string {
  return /^(?:grpcs?:\/\/|\{\{)[^/]*\/([\w.]+\/\w+)$/i.exec(url)?.[1] ?? ''
}

/** Replaces the method in a gRPC URL. */
export function withMethod(url: string, method: string): string {
  return `${/^(?:[a-z]+:\/\/|\{\{)[^/?#]*/i.exec(url)?.[0] ?? 'grpc://127.0.0.1:50051'}/${method}`
}
