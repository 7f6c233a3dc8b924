import { acceptCompletion, autocompletion } from '@codemirror/autocomplete'
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands'
import { bracketMatching, indentOnInput } from '@codemirror/language'
import { setDiagnostics } from '@codemirror/lint'
import { searchKeymap } from '@codemirror/search'
import { Compartment, EditorState, type Extension, type Line } from '@codemirror/state'
import { EditorView, highlightSpecialChars, keymap, lineNumbers, placeholder } from '@codemirror/view'
import { LANGUAGES, type CodeLanguage } from './languages.ts'
import { withChanges } from './line-ends.ts'
import { theme } from './theme.ts'
import { variables, type VariableSource } from './variables.ts'
import { createReads } from '../../stores/reads.ts'

export interface LineProblem {
  /** Counted from 1. */
  line: number
  message: string
}

export interface CodeLabels {
  attributes: Record<string, string>
  placeholder: string
  /** Translations of CodeMirror's own texts. */
  phrases: Record<string, string>
}

/** Tab is not bound to indenting, so that it leaves the editor like any other field. */
const KEYS = keymap.of([{ key: 'Tab', run: acceptCompletion }, ...defaultKeymap, ...historyKeymap, ...searchKeymap])

/** CodeMirror as the app uses it. Import this file dynamically, so that only screens with an editor load it. */
export class CodeView {
  readonly #view: EditorView
  readonly #parts = { history: new Compartment(), language: new Compartment(), labels: new Compartment() }
  /** With its original line ends. */
  #text: string
  readonly #languageReads = createReads()

  /** @param source null for scripts, which have no variables in braces. */
  constructor(parent: HTMLElement, text: string, source: VariableSource | null, onEdit: (text: string) => void) {
    this.#text = text
    const extensions: Extension = [
      [theme, KEYS, lineNumbers(), highlightSpecialChars(), bracketMatching(), indentOnInput()],
      EditorState.tabSize.of(2),
      source === null ? autocompletion({ icons: false, activateOnTyping: false }) : variables(source),
      [this.#parts.history.of(history()), this.#parts.language.of([]), this.#parts.labels.of([])],
      EditorView.updateListener.of(({ docChanged, changes, transactions }) => {
        if (docChanged && !transactions.some((one) => one.isUserEvent('load')))
          onEdit((this.#text = withChanges(this.#text, changes)))
      }),
    ]
    this.#view = new EditorView({ parent, doc: text, extensions })
  }

  /** Clears the undo history too, because the text may be that of another step. */
  setText(text: string): void {
    if (text === this.#text) return
    this.#text = text
    const { state } = this.#view
    const insert = state.toText(text)
    this.#view.dispatch({
      changes: { from: 0, to: state.doc.length, insert },
      selection: { anchor: Math.min(state.selection.main.head, insert.length) },
      effects: this.#parts.history.reconfigure([]),
      userEvent: 'load',
    })
    this.#view.dispatch({ effects: this.#parts.history.reconfigure(history()) })
  }

  async setLanguage(name: CodeLanguage): Promise<void> {
    this.#languageReads.outdate()
    // Without its colours, the text can still be edited.
    const loaded = LANGUAGES[name]().catch(() => [])
    await this.#languageReads.read(loaded, (language) =>
      this.#view.dispatch({ effects: this.#parts.language.reconfigure(language) }),
    )
  }

  setLabels(labels: CodeLabels): void {
    this.#view.dispatch({
      effects: this.#parts.labels.reconfigure([
        EditorView.contentAttributes.of({ tabindex: '0', ...labels.attributes }),
        labels.placeholder === '' ? [] : placeholder(labels.placeholder),
        EditorState.phrases.of(labels.phrases),
      ]),
    })
  }

  setProblems(problems: readonly LineProblem[]): void {
    const diagnostics = problems.map(({ line, message }) => {
      const { to, text } = this.#line(line)
      return { from: to - text.trimStart().length, to, severity: 'error' as const, message }
    })
    this.#view.dispatch(setDiagnostics(this.#view.state, diagnostics))
  }

  focus(line?: number): void {
    if (line !== undefined) this.#view.dispatch({ selection: { anchor: this.#line(line).to }, scrollIntoView: true })
    this.#view.focus()
  }

  destroy(): void {
    this.#view.destroy()
  }

  #line(number: number): Line {
    const { doc } = this.#view.state
    return doc.line(Math.max(1, Math.min(number, doc.lines)))
  }
}
