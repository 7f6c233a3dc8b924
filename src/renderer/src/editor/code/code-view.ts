import {
  acceptCompletion,
  autocompletion,
  completionStatus,
  type Completion,
  type CompletionSource,
} from '@codemirror/autocomplete'
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands'
import { bracketMatching, HighlightStyle, indentOnInput, syntaxHighlighting } from '@codemirror/language'
import { setDiagnostics } from '@codemirror/lint'
import { searchKeymap } from '@codemirror/search'
import { Compartment, EditorState, type ChangeSet, type Extension, type Line } from '@codemirror/state'
import {
  Decoration,
  EditorView,
  highlightSpecialChars,
  keymap,
  lineNumbers,
  MatchDecorator,
  placeholder,
  ViewPlugin,
  type ViewUpdate,
} from '@codemirror/view'
import { tags } from '@lezer/highlight'
import { LANGUAGES, type CodeLanguage } from './languages.ts'
import { createReads } from '../../stores/reads.ts'
import { MAX_OFFERS, openBraces, withVariable } from '../fields/variable-menu.ts'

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

  /** @param completion null for a k6 script, which has no variables in braces and no completion of ours. */
  constructor(parent: HTMLElement, text: string, completion: Extension | null, onEdit: (text: string) => void) {
    this.#text = text
    const extensions: Extension = [
      [theme, KEYS, lineNumbers(), highlightSpecialChars(), bracketMatching(), indentOnInput()],
      EditorState.tabSize.of(2),
      completion ?? autocompletion({ icons: false, activateOnTyping: false }),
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

  /** Inserts whole lines: in the line of the caret if that is blank, and otherwise at the end. */
  insertLines(text: string): void {
    const { doc, selection } = this.#view.state
    const line = [doc.lineAt(selection.main.head), doc.line(doc.lines)].find((one) => one.text.trim() === '')
    const [from, insert] = line === undefined ? [doc.length, `\n${text}\n`] : [line.to, `${text}\n`]
    this.#view.dispatch({
      changes: { from, insert },
      selection: { anchor: from + insert.length },
      scrollIntoView: true,
    })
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

/**
 * Applies the changes of the editor, in which every line end is one character, to the original text. Existing line ends
 * stay as they are, even mixed ones. New lines end like the first line.
 */
export function withChanges(text: string, changes: ChangeSet): string {
  const lineEnd = /\r\n?|\n/.exec(text)?.[0] ?? '\n'
  let [position, offset] = [0, 0]
  const offsetOf = (wanted: number): number => {
    for (; position < wanted; position++) offset += text[offset] === '\r' && text[offset + 1] === '\n' ? 2 : 1
    return offset
  }
  let [result, copied] = ['', 0]
  changes.iterChanges((from, to, _, __, inserted) => {
    result += text.slice(copied, offsetOf(from)) + inserted.sliceString(0, inserted.length, lineEnd)
    copied = offsetOf(to)
  })
  return result + text.slice(copied)
}

interface VariableSource {
  offers: (typed: string) => Pick<Completion, 'label' | 'detail'>[]
  /** Called when the list of suggestions opens and closes. */
  choosing: (isOpen: boolean) => void
}

const variableMarker = new MatchDecorator({
  regexp: /\{\{[^{}]*\}\}/g,
  decoration: Decoration.mark({ class: 'cm-variable' }),
})
const variableMarks = ViewPlugin.define(
  (view) => ({
    found: variableMarker.createDeco(view),
    update(update: ViewUpdate): void {
      this.found = variableMarker.updateDeco(update, this.found)
    },
  }),
  { decorations: ({ found }) => found },
)

/** Highlights variables, and suggests them after `{{`. */
export function variableCompletion({ offers, choosing }: VariableSource): Extension {
  const source: CompletionSource = ({ state, pos }) => {
    const line = state.doc.lineAt(pos)
    const braces = openBraces(line.text, pos - line.from)
    if (braces === null) return null
    const options = offers(braces.typed)
      .slice(0, MAX_OFFERS)
      .map((offer) => ({ ...offer, apply: insertVariable }))
    return { from: line.from + braces.from, filter: false, options }
  }
  return [
    variableMarks,
    autocompletion({ override: [source], icons: false, activateOnTypingDelay: 0, interactionDelay: 0 }),
    EditorView.updateListener.of(({ state, startState }) => {
      if (completionStatus(state) !== completionStatus(startState)) choosing(completionStatus(state) !== null)
    }),
  ]
}

function insertVariable(view: EditorView, { label }: Completion, from: number, to: number): void {
  const end = view.state.doc.lineAt(to).to
  const { text, caret } = withVariable(view.state.sliceDoc(from, end), to - from, { from: 0, typed: '' }, label)
  view.dispatch({
    changes: { from, to: end, insert: text },
    selection: { anchor: from + caret },
    userEvent: 'input.complete',
  })
}

const tint = (colour: string, percent: number): string => `color-mix(in srgb, var(${colour}) ${percent}%, transparent)`
const CONTROL_STYLE = {
  border: '1px solid var(--control)',
  borderRadius: 'var(--radius-control)',
  background: 'var(--field)',
  color: 'var(--text)',
  fontSize: '12px',
}

/** All colours are variables of the app, so the editor follows its light and dark theme. */
const theme: Extension = [
  EditorView.theme({
    '&': { height: '100%', color: 'var(--text-2)', fontSize: '12.5px' },
    '&.cm-focused': { outline: 'none' },
    '.cm-scroller': { overflow: 'auto', fontFamily: 'var(--mono)', lineHeight: '20px' },
    '.cm-content': { padding: '11px 0', caretColor: 'var(--text)', outline: 'none' },
    '.cm-gutters': { border: 'none', background: 'var(--surface)', color: 'var(--text-3)' },
    '.cm-lineNumbers .cm-gutterElement': { minWidth: '36px', padding: '0 8px' },
    '.cm-placeholder': { color: 'var(--text-3)' },
    '.cm-variable': { borderRadius: '3px', background: tint('--accent', 8) },
    '.cm-variable, .cm-variable *': { color: 'var(--accent)' },
    '.cm-lintRange-error': { background: 'none', textDecoration: 'underline wavy var(--bad)' },
    '&.cm-focused .cm-matchingBracket': { background: 'none', outline: '1px solid var(--control)' },
    '&.cm-focused .cm-nonmatchingBracket': { background: 'none' },
    '.cm-searchMatch': { background: tint('--warn', 20) },
    '.cm-searchMatch-selected': { outline: '1px solid var(--warn)' },
    '.cm-panels': { zIndex: '1', borderColor: 'var(--border)', background: 'var(--raised)', color: 'var(--text)' },
    '.cm-search': { fontFamily: 'var(--font)' },
    '.cm-search input': { verticalAlign: 'middle' },
    '.cm-panel.cm-search label': { fontSize: '12px' },
    '.cm-textfield, .cm-button, .cm-button:active': CONTROL_STYLE,
    '.cm-tooltip': {
      ...CONTROL_STYLE,
      maxWidth: '560px',
      background: 'var(--surface)',
      boxShadow: 'var(--pop-shadow)',
    },
    '.cm-tooltip.cm-tooltip-autocomplete > ul': { maxHeight: '240px', padding: '4px', fontFamily: 'var(--mono)' },
    '.cm-tooltip.cm-tooltip-autocomplete > ul > li': { padding: '5px 8px', borderRadius: '4px' },
    '.cm-tooltip-autocomplete ul li[aria-selected]': { background: tint('--accent', 20), color: 'var(--text)' },
    '.cm-completionDetail': { float: 'right', marginLeft: '16px', color: 'var(--text-2)', font: '12px var(--font)' },
  }),
  syntaxHighlighting(
    HighlightStyle.define([
      { tag: [tags.propertyName, tags.tagName], color: 'var(--accent)' },
      { tag: [tags.string, tags.regexp], color: 'var(--ok)' },
      { tag: [tags.number, tags.bool, tags.null], color: 'var(--text)' },
      { tag: [tags.keyword, tags.attributeName], color: 'color-mix(in srgb, var(--p95) 75%, var(--text))' },
      { tag: tags.comment, color: 'var(--text-3)' },
    ]),
  ),
]
