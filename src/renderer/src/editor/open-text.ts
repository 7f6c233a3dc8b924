import type { Edit, TextEdit } from './code/text-edit.ts'
import type { Draft } from './draft/draft.ts'

/** The part of the YAML view that the editor needs even while that view is not loaded. */

/** The text in the YAML view, while it is shown. */
export const openTexts = new WeakMap<Draft, TextEdit>()
/** By the id of a task, or by the draft of a new one. */
const unappliedTexts = new Map<string | Draft, { edit: Edit | null }>()

/** Holds the text of the open task that was invalid when the user left it. */
export function unappliedText(draft: Draft): { edit: Edit | null } {
  const key = draft.id ?? draft
  return unappliedTexts.getOrInsertComputed(key, () => ({ edit: null }))
}

/** A save has given the open task its first id, or another one. */
export function keepUnappliedText(draft: Draft, formerId: string | null): void {
  const kept = unappliedTexts.get(formerId ?? draft)
  unappliedTexts.delete(formerId ?? draft)
  if (kept !== undefined) unappliedTexts.set(draft.id ?? draft, kept)
}

/** Applies what was typed in the YAML view. If that is invalid, shows it and returns false. */
export async function applyText(draft: Draft): Promise<boolean> {
  const isApplied = (await openTexts.get(draft)?.apply()) ?? unappliedText(draft).edit === null
  if (!isApplied) draft.page = 'yaml'
  return isApplied || draft.form.script !== null
}
