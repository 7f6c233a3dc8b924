import sax from 'sax'
import { msg } from '../../../../shared/messages/en/imports.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import { refusal } from '../../common/notes.ts'
import { LimitError, tooDeep, tooLarge, XML_LIMITS } from '../../../../shared/input-limits.ts'

/** An element of an XML document. */
export interface XmlNode {
  tag: string
  attributes: Readonly<Record<string, string>>
  children: XmlNode[]
  /** The text directly inside this element. */
  text: string
}

/**
 * Parses an XML document. Entities that the document defines are never expanded, and nothing is loaded. Throws AppError
 * `bad-input`.
 * @param what the expected kind of file, for error messages.
 */
export function readXml(text: string, what: Text): XmlNode {
  const root: XmlNode = { tag: '', attributes: {}, children: [], text: '' }
  const open = [root]
  let elements = 0
  let broken: string | null = null
  const parser = sax.parser(true)
  parser.onopentag = ({ name, attributes }) => {
    if (open.length > XML_LIMITS.depth) throw new LimitError(tooDeep(XML_LIMITS, 'text'))
    if (++elements > XML_LIMITS.collections) throw new LimitError(tooLarge(XML_LIMITS, 'text'))
    const node: XmlNode = { tag: name, attributes, children: [], text: '' }
    open.at(-1)!.children.push(node)
    open.push(node)
  }
  parser.onclosetag = () => void open.pop()
  parser.ontext = (piece) => void (open.at(-1)!.text += piece)
  parser.oncdata = parser.ontext
  parser.onerror = ({ message }) => {
    // An unknown entity stays in the text as it is written.
    if (!/entity/i.test(message)) broken ??= `${message.split('\n')[0]} (${parser.line + 1})`
    parser.error = null
  }
  // XML normalizes line ends to `\n`. A real carriage return is written as an entity.
  parser.write(text.replace(/\r\n?/g, '\n')).close()
  const [top] = root.children
  if (broken === null && top !== undefined) return top
  throw refusal(msg('import.xmlBroken', { format: what, reason: broken ?? '' }), msg('import.exportAgain'))
}
