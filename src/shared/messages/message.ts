/**
 * Messages are the texts that the program shows its users, in their language.
 *
 * A message has an id (`key`) and values (`params`). Its English text is in `en/`, its Chinese text in `zh-CN/`. The
 * text fields of errors, results and events hold English text. The same objects also have a field `messages` with the
 * key and values of each text, so that the screens can translate it.
 */

/** Languages of the product. */
export type Language = 'en' | 'zh-CN'

/** A message, or a text from outside that has no translation, such as an error of the system. */
export type Text = string | Message

/** The texts of one language, by key. `{name}` is replaced by a value; `{{name}}` is left as it is. */
export type Catalog = Readonly<Record<string, string>>

/** A message as it is stored and sent. */
export interface MessageData {
  key: string
  /** Values by name. For a value that is itself a message, this is its English text. */
  params: Record<string, string | number>
  /** The values of `params` that are messages themselves, so that they can be translated too. */
  messages?: Record<string, MessageData>
}

/** An object whose text fields can be translated: `messages.hint` is the message behind the field `hint`. */
export interface Translatable {
  messages?: Record<string, MessageData>
}

/** Created by the function `msg` of the catalogs in `en/`. */
export class Message implements MessageData {
  readonly key: string
  readonly params: Record<string, string | number>
  declare readonly messages?: Record<string, MessageData>
  /** The English text. It is not enumerable, because the object that contains the message already stores the text. */
  declare readonly text: string

  constructor({ key, params, messages }: MessageData, text: string) {
    this.key = key
    this.params = params
    if (messages !== undefined) this.messages = messages
    Object.defineProperty(this, 'text', { value: text })
  }

  toString(): string {
    return this.text
  }
}

/** Names of the values in a text: `a` and `b` for `{a} of {b} for {{c}}`. */
type ValueNames<T extends string> = T extends `${infer Before}}${infer After}`
  ? NameAfterBrace<Before> | ValueNames<After>
  : never
type NameAfterBrace<T extends string> = T extends `${string}{${infer Name}`
  ? Name extends `{${string}`
    ? never
    : Name extends `${string}{${string}`
      ? NameAfterBrace<Name>
      : Name extends '' | `${string}${' ' | '.' | ':' | '$' | '"' | "'" | '/' | ','}${string}`
        ? never
        : Name
  : never

/** The arguments that a text needs: one object with its values, or none if the text has no placeholders. */
export type Values<T extends string> = [ValueNames<T>] extends [never]
  ? []
  : [values: Readonly<Record<ValueNames<T>, Text | number>>]

/** Creates a message. The type checker knows the keys and the names of their values. */
export type CreateMessage<C extends Catalog> = <K extends keyof C & string>(key: K, ...values: Values<C[K]>) => Message

/** The function that creates the messages of a catalog. */
export function messagesOf<const C extends Catalog>(texts: C): CreateMessage<C> {
  const plain = new Map<string, Message>()
  const create: CreateMessage<C> = (key, ...[values = {}]) => {
    const entries: [string, Text | number][] = Object.entries(values)
    const params = Object.fromEntries(entries.map(([name, value]) => [name, isMessage(value) ? value.text : value]))
    const messages = entries.filter((entry): entry is [string, Message] => isMessage(entry[1]))
    return new Message(
      { key, params, ...(messages.length === 0 ? {} : { messages: Object.fromEntries(messages) }) },
      fill(texts[key] ?? key, params),
    )
  }
  // Messages without values are cached, because some of them are needed for every failed request.
  return (key, ...values) => {
    if (values.length > 0) return create(key, ...values)
    const known = plain.get(key) ?? create(key, ...values)
    plain.set(key, known)
    return known
  }
}

/**
 * Writes texts into fields of an object that is stored or sent: `{ path, ...texts({ message, hint }) }`. Undefined
 * fields are left out.
 */
export function texts<F extends Record<string, Text | undefined>>(fields: F): TextFields<F> & Translatable {
  const given = Object.entries(fields).filter((entry): entry is [string, Text] => entry[1] !== undefined)
  const messages = given.filter((entry): entry is [string, Message] => isMessage(entry[1]))
  return {
    ...Object.fromEntries(given.map(([name, text]) => [name, english(text)])),
    ...(messages.length === 0 ? {} : { messages: Object.fromEntries(messages) }),
  } as TextFields<F> & Translatable
}

type TextFields<F> = { [K in keyof F as undefined extends F[K] ? never : K]: string } & {
  [K in keyof F as undefined extends F[K] ? K : never]?: string
}

/** Reads a text field of an object that was stored or sent, with its message. The inverse of {@link texts}. */
export function messageOfField<K extends string>(object: Translatable & { readonly [N in K]: string }, field: K): Text
export function messageOfField<K extends string>(
  object: Translatable & { readonly [N in K]?: string | null | undefined },
  field: K,
): Text | undefined
export function messageOfField(object: Translatable, field: string): Text | undefined {
  const text = (object as Record<string, unknown>)[field]
  const message = object.messages?.[field]
  if (typeof text !== 'string') return undefined
  return message === undefined ? text : new Message(message, text)
}

export function english(text: Text): string {
  return isMessage(text) ? text.text : text
}

/** Whether a message has this key, or contains a message with it. */
export function containsMessage(message: MessageData, key: string): boolean {
  return findMessage(message, key) !== undefined
}

/** The message itself if it has this key, or else the first one in it that has. */
export function findMessage(message: MessageData, key: string): MessageData | undefined {
  if (message.key === key) return message
  return Object.values(message.messages ?? {}).flatMap((inner) => findMessage(inner, key) ?? [])[0]
}

/** Applies `change` to a plain string, or to the text and the values of a message. */
export function mapText(text: Text, change: (text: string) => string): Text {
  return isMessage(text) ? new Message(mapMessage(text, change), change(text.text)) : change(text)
}

function mapMessage({ key, params, messages }: MessageData, change: (text: string) => string): MessageData {
  return {
    key,
    params: mapValues(params, (value) => (typeof value === 'string' ? change(value) : value)),
    ...(messages === undefined ? {} : { messages: mapValues(messages, (message) => mapMessage(message, change)) }),
  }
}

function mapValues<T>(values: Record<string, T>, change: (value: T) => T): Record<string, T> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, change(value)]))
}

/**
 * Returns the text of a message in the language of the catalog `texts`.
 *
 * @param text the English text, if known. It is returned if the catalog lacks the message, which happens with messages
 * from newer versions.
 */
export function write(texts: Catalog, message: MessageData, text: string = message.key): string {
  const { key, params, messages = {} } = message
  if (!Object.hasOwn(texts, key)) return text
  const values = Object.entries(params).map(([name, value]): [string, string | number] => {
    const inner = Object.hasOwn(messages, name) ? messages[name] : undefined
    return [name, inner === undefined ? value : write(texts, inner, String(value))]
  })
  return fill(texts[key] ?? text, Object.fromEntries(values))
}

/** Replaces `{name}` by the values. Braces within values are never replaced. */
export function fill(text: string, params: MessageData['params']): string {
  return text.replace(/(?<!\{)\{(\w+)\}/g, (hole, name: string, at: number) =>
    Object.hasOwn(params, name)
      ? spaced(text.charAt(at - 1), String(params[name]), text.charAt(at + hole.length))
      : hole,
  )
}

const CHINESE = /\p{Script=Han}/u

/** Separates Chinese and Latin text by a space where a value meets the text around it. */
function spaced(before: string, value: string, after: string): string {
  const apart = (text: string, written: string): boolean =>
    CHINESE.test(text) ? /[!-~]/.test(written) : /\w/.test(text) && CHINESE.test(written)
  return `${apart(before, value.charAt(0)) ? ' ' : ''}${value}${apart(after, value.charAt(value.length - 1)) ? ' ' : ''}`
}

function isMessage(value: unknown): value is Message {
  return value instanceof Message
}
