import { autocompletion, currentCompletions, type CompletionSource } from '@codemirror/autocomplete'
import { javascriptLanguage } from '@codemirror/lang-javascript'
import { syntaxTree } from '@codemirror/language'
import type { Extension } from '@codemirror/state'
import { EditorView } from '@codemirror/view'
import { scriptOffers, type ScriptNames } from './script-offers.ts'

/** Bundled libraries have very long lines. */
const MOST_BEFORE_CARET = 200

/**
 * What the editor of a script has besides JavaScript's own keywords and local names.
 * @param choosing is told whether the list of completions is open.
 */
export function scriptExtension(names: () => ScriptNames, choosing: (isOpen: boolean) => void): Extension {
  const autocomplete: CompletionSource = ({ state, pos, explicit }) => {
    const line = state.sliceDoc(Math.max(state.doc.lineAt(pos).from, pos - MOST_BEFORE_CARET), pos)
    if (!explicit && !/[\w$.'"`]$/.test(line)) return null
    const isInText = /String|Comment|RegExp/.test(syntaxTree(state).resolveInner(pos, -1).name)
    const { typed, offers } = scriptOffers(line, isInText, names())
    const options = offers.map((offer) => ({ ...offer, boost: 1 }))
    return options.length === 0 ? null : { from: pos - typed.length, options, validFor: /^[\w$]*$/ }
  }
  return [
    autocompletion({ icons: false }),
    javascriptLanguage.data.of({ autocomplete }),
    EditorView.updateListener.of(({ state }) => choosing(currentCompletions(state).length > 0)),
    EditorView.lineWrapping,
    EditorView.theme({
      '&.cm-editor .cm-content': { padding: '2px 0 8px' },
      '.cm-line:has(.cm-lintRange-error)': { background: 'color-mix(in srgb, var(--bad) 7%, transparent)' },
    }),
  ]
}
