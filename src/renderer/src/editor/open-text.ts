import type { Edit, TextEdit } from './code/text-edit.ts'
import type { Draft } from './draft.ts'

/** The part of the YAML view that the editor needs even while that view is not loaded. */

/** The text in the YAML view, while it is shown. */
export const openTexts = new WeakMap<Draft, TextEdit>()
/** Texts that were invalid when the user left them, by the id of their task, or by the draft of a new task. */
export const unappliedTexts = new Map<string | Draft, Edit>()

/** Applies what was typed in the YAML view. If that is invalid, shows it and returns false. */
export async function applyText(draft: Draft): Promise<boolean> {
  const isApplied = (await openTexts.get(draft)?.apply()) ?? !unappliedTexts.has(draft.id ?? draft)
  if (!isApplied) draft.page = 'yaml'
  return isApplied || draft.form.script !== null
}
