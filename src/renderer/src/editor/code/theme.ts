import { HighlightStyle, syntaxHighlighting } from '@codemirror/language'
import type { Extension } from '@codemirror/state'
import { EditorView } from '@codemirror/view'
import { tags } from '@lezer/highlight'

const tint = (colour: string, percent: number): string => `color-mix(in srgb, var(${colour}) ${percent}%, transparent)`
const CONTROL = {
  border: '1px solid var(--control)',
  borderRadius: 'var(--radius-control)',
  background: 'var(--field)',
  color: 'var(--text)',
  fontSize: '12px',
}

/** All colours are variables of the app, so the editor follows its light and dark theme. */
export const theme: Extension = [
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
    '.cm-textfield, .cm-button, .cm-button:active': CONTROL,
    '.cm-tooltip': { ...CONTROL, maxWidth: '560px', background: 'var(--surface)', boxShadow: 'var(--pop-shadow)' },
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
