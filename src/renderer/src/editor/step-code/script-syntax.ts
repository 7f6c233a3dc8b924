import { javascriptLanguage } from '@codemirror/lang-javascript'
import { parse } from 'acorn'

/** Reads scripts for the editor. They are only parsed. */

/** The first syntax error. A script is the body of an async function, so it may return and await. */
export function syntaxErrorIn(text: string): { line: number; message: string } | null {
  try {
    parse(text, { ecmaVersion: 'latest', allowReturnOutsideFunction: true, allowAwaitOutsideFunction: true })
    return null
  } catch (error) {
    const { loc, message } = error as SyntaxError & { loc?: { line: number } }
    return { line: loc?.line ?? 1, message: message.replace(/ \(\d+:\d+\)$/, '') }
  }
}

/** What a script declares at its top level, with the parameters of functions. The script may be unfinished. */
export function declaredIn(text: string): { label: string; detail: string }[] {
  const { topNode } = javascriptLanguage.parser.parse(text)
  const textOf = (node: { from: number; to: number } | null): string => (node ? text.slice(node.from, node.to) : '')
  return ['FunctionDeclaration', 'ClassDeclaration', 'VariableDeclaration']
    .flatMap((kind) => topNode.getChildren(kind))
    .flatMap((declaration) => declaration.getChildren('VariableDefinition'))
    .map((name) => {
      const value = name.nextSibling?.name === 'Equals' ? name.nextSibling.nextSibling : name.parent
      return { label: textOf(name), detail: textOf(value?.getChild('ParamList') ?? null).replace(/\s+/g, ' ') }
    })
}
