import { autocompletion, completionStatus, type Completion, type CompletionSource } from '@codemirror/autocomplete'
import type { Extension } from '@codemirror/state'
import { Decoration, EditorView, MatchDecorator, ViewPlugin, type ViewUpdate } from '@codemirror/view'
import { MAX_OFFERS, openBraces, withVariable } from '../fields/variable-menu.ts'

export interface VariableSource {
  offers: (typed: string) => Pick<Completion, 'label' | 'detail'>[]
  /** Called when the list of suggestions opens and closes. */
  choosing: (isOpen: boolean) => void
}

const marker = new MatchDecorator({ regexp: /\{\{[^{}]*\}\}/g, decoration: Decoration.mark({ class: 'cm-variable' }) })
const marks = ViewPlugin.define(
  (view) => ({
    found: marker.createDeco(view),
    update(update: ViewUpdate): void {
      this.found = marker.updateDeco(update, this.found)
    },
  }),
  { decorations: ({ found }) => found },
)

/** Highlights variables, and suggests them after `{{`. */
export function variables({ offers, choosing }: VariableSource): Extension {
  const source: CompletionSource = ({ state, pos }) => {
    const line = state.doc.lineAt(pos)
    const braces = openBraces(line.text, pos - line.from)
    if (braces === null) return null
    const options = offers(braces.typed)
      .slice(0, MAX_OFFERS)
      .map((offer) => ({ ...offer, apply: insert }))
    return { from: line.from + braces.from, filter: false, options }
  }
  return [
    marks,
    autocompletion({ override: [source], icons: false, activateOnTypingDelay: 0, interactionDelay: 0 }),
    EditorView.updateListener.of(({ state, startState }) => {
      if (completionStatus(state) !== completionStatus(startState)) choosing(completionStatus(state) !== null)
    }),
  ]
}

function insert(view: EditorView, { label }: Completion, from: number, to: number): void {
  const end = view.state.doc.lineAt(to).to
  const { text, caret } = withVariable(view.state.sliceDoc(from, end), to - from, { from: 0, typed: '' }, label)
  view.dispatch({
    changes: { from, to: end, insert: text },
    selection: { anchor: from + caret },
    userEvent: 'input.complete',
  })
}
