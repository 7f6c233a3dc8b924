import { parse, type AnyNode } from 'acorn'
import MagicString from 'magic-string'
import { constantText, lineBreaksIn } from './syntax-tree.ts'

/**
 * Development builds put each module into `eval("… //# sourceURL=…")`, where the compiler would not see it. Returns the
 * text with that code in place of these calls, on the same lines, or null if there are none.
 */
export function inlineEval(text: string, nodes: readonly AnyNode[]): string | null {
  if (!text.includes('sourceURL=')) return null
  const code = new MagicString(text)
  for (const node of nodes) {
    if (node.type !== 'CallExpression' || node.callee.type !== 'Identifier' || node.callee.name !== 'eval') continue
    const source = constantText(node.arguments[0])
    if (source?.includes('sourceURL=') !== true) continue
    code.update(
      node.start,
      node.end,
      `void(()=>{${onOneLine(source)}})()${lineBreaksIn(text.slice(node.start, node.end))}`,
    )
  }
  return code.hasChanged() ? code.toString() : null
}

function onOneLine(source: string): string {
  const code = new MagicString(source)
  parse(source, {
    ecmaVersion: 'latest',
    onComment: (_isBlock, _text, start, end) => code.update(start, end, ' '),
    onInsertedSemicolon: (position) => code.appendLeft(position, ';'),
    onToken({ type, start, end }) {
      const token = source.slice(start, end)
      if ((type.label !== 'template' && type.label !== 'string') || !token.includes('\n')) return
      // A backslash before a line break continues the line.
      const escape = (found: string): string => (!found.endsWith('\n') ? found : found.startsWith('\\') ? '' : '\\n')
      code.update(start, end, token.replace(/\\?\r?\n|\\./g, escape))
    },
  })
  return code.toString().replace(/[\r\n]/g, ' ')
}
