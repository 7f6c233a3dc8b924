import xpath from 'xpath'
import type { MarkupQuery } from './markup.ts'
import { syntaxNodes } from './syntax-nodes.ts'
import { documentOf, type XPathDocument } from './xpath-document.ts'

/** `name`, `prefix:name` or `prefix:*` in a path. */
interface NameTest {
  prefix: string | null
  localName?: string
  matches(node: Element | Attr): boolean
}

type Class<T> = new () => T

/** The library exports these classes without types. */
const { NodeTest, FunctionCall, VariableReference, XNodeSet, XPath, XPathContext } = xpath as unknown as {
  NodeTest: Record<'NameTestQName' | 'NameTestPrefixAny', Class<NameTest>>
  FunctionCall: Class<{ functionName: string }>
  VariableReference: Class<{ variable: string }>
  XNodeSet: Class<xpath.XPathNodeSet & { stringForNode(node: Node): string }>
  XPath: new (expression: object) => { evaluate(context: object): unknown }
  XPathContext: Class<object>
}

const EMPTY = documentOf({ body: Buffer.from('<empty/>'), hasHtmlType: false })!
/** The document that is being searched. */
let current = EMPTY

/** Compiles XPath 1.0; throws if it is invalid. @param namespaces URIs by prefix. */
export function xpathQuery(expression: string, namespaces: Readonly<Record<string, string>>): MarkupQuery {
  const parsed = xpath.parse(expression)
  const nodes = syntaxNodes((parsed as unknown as { expression: object }).expression)
  for (const node of nodes)
    if (node instanceof NodeTest.NameTestQName || node instanceof NodeTest.NameTestPrefixAny) {
      const uri = node.prefix !== null && Object.hasOwn(namespaces, node.prefix) ? namespaces[node.prefix] : undefined
      node.matches = (candidate) => hasName(candidate, node, uri, current)
    }
  // The library reports unknown functions and wrong arguments only when a document leads it there.
  for (const node of nodes)
    if (node instanceof FunctionCall || node instanceof VariableReference)
      new XPath(node).evaluate(Object.assign(new XPathContext(), { expressionContextNode: EMPTY.root.documentElement }))
  return (markup, within) => {
    const document = documentOf(markup)
    if (document === null) return null
    current = document
    const result = parsed.evaluate({ node: (within ?? document.root) as unknown as Node })
    if (!(result instanceof XNodeSet)) return { values: [result.stringValue()], exists: result.booleanValue() }
    const found = result.toArray()
    const values = found.map((node) => {
      const text = result.stringForNode(node)
      return document.isHtml && node.nodeType !== node.ATTRIBUTE_NODE ? text.trim() : text
    })
    return { values, exists: result.booleanValue(), nodes: () => found }
  }
}

/**
 * More lenient than XPath, because each server chooses its own prefixes: `//Fault not exists` must not pass on a
 * `SOAP-ENV:Fault`. An element matches in any namespace, unless the task or the document declares the prefix of the test.
 * @param uri the namespace that the task declares for the prefix.
 */
function hasName(node: Element | Attr, test: NameTest, uri: string | undefined, document: XPathDocument): boolean {
  const { prefix, localName } = test
  if (node.localName == null || node.prefix === 'xmlns') return false
  if (document.isHtml)
    return node.nodeName.slice(prefix === null ? 0 : node.nodeName.indexOf(':') + 1) === localName?.toLowerCase()
  if (localName !== undefined && node.localName !== localName) return false
  if (prefix === null) return node.nodeType !== node.ATTRIBUTE_NODE || node.prefix == null
  if (uri !== undefined) return node.namespaceURI === uri
  return node.namespaceURI !== null && (document.prefixes.get(prefix)?.has(node.namespaceURI) ?? true)
}
